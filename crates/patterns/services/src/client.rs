//! The outside: each operation becomes one call.

use super::calls::{Calls, Need, Split};
use super::fixed::Fixed;
use super::message::{Asked, Installed, Msg, Status, Timer, Visit};
use faultlab_core::actor::{Actor, Context, OpId, StateLines};
use faultlab_core::engine::{LocalTime, NodeId};

/// What clients ask: a route, and the endpoint at its end.
pub type Targets = Vec<(u32, u32)>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    targets: Fixed<Targets>,
    /// Its calls, each for an operation.
    pub calls: Calls<OpId>,
}

impl Client {
    /// A client that asks these targets.
    pub fn new(targets: Fixed<Targets>, calls: Calls<OpId>) -> Self {
        Self { targets, calls }
    }

    fn answer(&mut self, ctx: &mut Context<Msg>) {
        while let Some((op, status)) = self.calls.next_ended() {
            ctx.reply(op, status);
        }
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.calls.start(ctx);
    }

    fn on_op(&mut self, id: OpId, visit: Visit, ctx: &mut Context<Msg>) {
        self.calls.begin_step(None);
        let Some((route, endpoint)) = self.targets.get(visit.ask as usize).copied() else {
            return ctx.reply(id, Status::Refused);
        };
        let asked = Asked { visit: id.0, endpoint, key: visit.key };
        let until = LocalTime::from_nanos(u64::MAX);
        self.calls.begin(Need { route, asked, until }, id, ctx);
        self.answer(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.calls.begin_step(Some(&message));
        match message {
            Msg::Reply { attempt, status, spent } => self.calls.replied(attempt, status, spent, ctx),
            Msg::Alive { .. } => self.calls.connected(ctx.steady(), from),
            Msg::Endpoints { list, usable } => self.calls.list(ctx.steady(), list, &usable),
            Msg::Split { service, new, share, sticky } => {
                self.calls.split(service, &Split { new: new.to_vec(), share, sticky });
            }
            _ => {}
        }
        self.answer(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.calls.begin_step(None);
        self.calls.fire(timer, ctx);
        self.answer(ctx);
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        self.describe(lines);
    }
}
