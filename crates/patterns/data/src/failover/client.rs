//! A client. It stays with its primary for as long as that serves it, and then asks the monitors.

use super::Config;
use super::message::{Disk, Msg, Timer, Write};
use crate::keyspace::{Key, Op};
use crate::replication::client::{Calls, Router};
use crate::replication::log::Term;
use crate::replication::message::Call;
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    calls: Calls,
    cache: Cache,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Cache {
    monitors: Vec<NodeId>,
    term: Term,
}

impl Client {
    pub(super) fn new(config: &Config) -> Self {
        let cache = Cache { monitors: config.monitor_ids().collect(), term: Term::default() };
        Self { calls: Calls::new(config.retry, config.give_up), cache }
    }
}

impl Router<Msg> for Cache {
    fn server(&self, _: Key) -> NodeId {
        self.term.primary
    }

    fn refresh(&mut self, _: Option<NodeId>, ctx: &mut Context<Msg>) {
        ctx.send(self.monitors[0], Msg::Lookup);
        self.monitors.rotate_left(1);
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Start);
        self.calls.start(ctx.disk().starts);
    }

    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        self.calls.begin(id, op, &self.cache, ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Call(Call::Response(number, reply)) => {
                self.calls.on_response(from, number, reply, &mut self.cache, ctx)
            }
            Msg::Primary(term) => self.cache.term = self.cache.term.max(term),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Timer::Client(timer) = timer {
            self.calls.on_timer(timer, &mut self.cache, ctx);
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        vec![Line::new("primary", self.cache.term.to_string()), self.calls.show()]
    }
}
