//! The operator: a client that tells members to join, to leave, to stop, or to change their tags.

use super::message::{Answer, Command, Disk, Msg, Timer};
use faultlab_core::actor::{Actor, Context, OpId, StateLines};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span};

/// How long the operator waits for an answer, and how often it asks.
const RETRY: Span = Span::from_millis(200);
const ATTEMPTS: u32 = 5;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Operator {
    /// The commands without an answer, and how often each was sent.
    open: OrderedMap<OpId, (Command, u32)>,
}

impl Operator {
    fn send(&mut self, id: OpId, command: Command, sent: u32, ctx: &mut Context<Msg>) {
        self.open.insert(id, (command, sent + 1));
        ctx.send(command.member, Msg::Command(id, command));
        ctx.arm(Timer::Retry(id), RETRY);
    }
}

impl Actor<Msg> for Operator {
    fn on_op(&mut self, id: OpId, command: Command, ctx: &mut Context<Msg>) {
        self.send(id, command, 0, ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Done(id) = message
            && self.open.remove(&id).is_some()
        {
            ctx.disarm(Timer::Retry(id));
            ctx.reply(id, Answer::Done);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Timer::Retry(id) = timer else { return };
        match self.open.remove(&id) {
            Some((command, sent)) if sent < ATTEMPTS => self.send(id, command, sent, ctx),
            _ => ctx.reply(id, Answer::TimedOut),
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        lines.number("commands without an answer", self.open.len() as u64);
    }
}
