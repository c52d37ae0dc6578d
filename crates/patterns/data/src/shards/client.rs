//! A client. It sends each request to the server that its cached map names. Nothing tells it when the map changes.

use super::disk::{Disk, Write};
use super::map::Map;
use super::message::{Msg, Timer};
use super::{Bug, Config};
use crate::keyspace::{Key, Op};
use crate::replication::client::{Calls, Router};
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
    config: Config,
    map: Map,
}

impl Client {
    pub(super) fn new(config: &Config) -> Self {
        let cache = Cache { config: config.clone(), map: Map::new(config.shards) };
        Self { calls: Calls::new(config.retry, config.give_up), cache }
    }

    pub(super) fn map(&self) -> &Map {
        &self.cache.map
    }
}

impl Router<Msg> for Cache {
    fn server(&self, key: Key) -> NodeId {
        self.map.server(key)
    }

    /// Slots seldom move alone, so the client fetches the whole map.
    fn refresh(&mut self, redirected_by: Option<NodeId>, ctx: &mut Context<Msg>) {
        let server = match redirected_by {
            Some(_) if self.config.has(Bug::KeepsMap) => return,
            Some(server) => server,
            None if self.config.refresh_on_timeout => NodeId(ctx.choose(self.config.servers().into()) as u32),
            None => return,
        };
        ctx.send(server, Msg::Slots);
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
        if let Some(map) = message.map().and_then(|map| self.cache.map.merged(map)) {
            self.cache.map = map;
        }
        if let Msg::Call(Call::Response(number, reply)) = message {
            self.calls.on_response(from, number, reply, &mut self.cache, ctx);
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
        [self.calls.show()].into_iter().chain(self.cache.map.show()).collect()
    }
}
