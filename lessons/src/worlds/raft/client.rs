//! A client: asks all servers, because it does not know who leads, and again until it is done.

use super::{Alarm, Do, Msg, NodeId};
use crate::prelude::*;

/// How long it waits before it asks again.
const PATIENCE: Span = Span::from_millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    servers: u32,
    /// What it waits for.
    open: Option<(OpId, u64)>,
}

impl Client {
    pub(super) fn new(servers: u32) -> Self {
        Self { servers, open: None }
    }

    fn ask(&self, ctx: &mut Context<Msg>) {
        let Some((_, command)) = self.open else { return };
        for server in 0..self.servers {
            ctx.send(NodeId(server), Msg::Command(command));
        }
        ctx.arm(Alarm::Silence, PATIENCE);
    }
}

impl Actor<Msg> for Client {
    fn on_op(&mut self, op: OpId, Do(command): Do, ctx: &mut Context<Msg>) {
        self.open = Some((op, command));
        self.ask(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let (Msg::Done(done), Some((op, command))) = (message, self.open)
            && done == command
        {
            self.open = None;
            ctx.disarm(Alarm::Silence);
            ctx.reply(op, ());
        }
    }

    fn on_timer(&mut self, _: Alarm, ctx: &mut Context<Msg>) {
        self.ask(ctx);
    }

    fn role(&self) -> &'static str {
        "client"
    }
}
