//! A client. It stays with one replica, because another one would not recognise a repeated request.

use super::disk::{Disk, Record};
use super::message::{Msg, Timer};
use super::{Answer, Config, Op, RETRIES};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::client::{Event, Policy, Requests, numbers_after};

/// Properties read its requests, to learn which operation a replica has carried out.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client(pub(super) Requests<Msg>);

impl Client {
    pub(super) fn new(replica: NodeId, config: &Config) -> Self {
        Self(Requests::new([replica], Policy::every(config.retry).give_up(config.give_up)))
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Record::Start);
        self.0.start(numbers_after(ctx.disk().starts));
    }

    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        let number = self.0.number();
        if !self.0.ask(id, number, Msg::Request(number, op), ctx) {
            ctx.reply(id, Answer::REFUSED);
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Reply(number, answer) = message {
            self.0.finish(number, answer, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match self.0.on_timer(timer, ctx) {
            Some(Event::Repeated(_)) => ctx.count(RETRIES, 1),
            Some(Event::GaveUp(number)) => self.0.finish(number, Answer::TIMED_OUT, ctx),
            None => {}
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        self.0.show()
    }
}
