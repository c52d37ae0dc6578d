//! An operator: asks the first server for changes, under one number until it is answered.

use super::config::Config;
use super::disk::{Disk, Write};
use super::message::{Answer, Change, FIRST, Msg, Timer};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::client::{Event, Policy, Requests, numbers_after};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operator {
    requests: Requests<Msg>,
}

impl Operator {
    /// An operator who asks for one change at a time.
    pub fn new(config: &Config) -> Self {
        Self { requests: Requests::new([FIRST], Policy::every(config.request_timeout)) }
    }

    /// The operation that waits for an answer, and the number of its request: for properties.
    pub fn latest(&self) -> Option<(OpId, u64)> {
        self.requests.latest()
    }
}

impl Actor<Msg> for Operator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Start);
        self.requests.start(numbers_after(ctx.disk().starts));
    }

    fn on_op(&mut self, op: OpId, change: Change, ctx: &mut Context<Msg>) {
        let number = self.requests.number();
        if !self.requests.ask(op, number, Msg::Change(number, change), ctx) {
            ctx.reply(op, Answer::Refused);
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Decided(number, answer) = message {
            self.requests.finish(number, answer, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Some(Event::GaveUp(number)) = self.requests.on_timer(timer, ctx) {
            self.requests.finish(number, Answer::Unknown, ctx);
        }
    }

    fn role(&self) -> &'static str {
        "operator"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        self.requests.show()
    }
}
