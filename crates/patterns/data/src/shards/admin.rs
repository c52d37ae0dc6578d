//! The operator's tool. It begins each migration when it is due and the one before it has ended. The servers do the rest.

use super::Config;
use super::disk::Disk;
use super::map::Map;
use super::message::{Msg, Timer};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Admin {
    config: Config,
    map: Map,
    started: LocalTime,
}

impl Admin {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), map: Map::new(config.shards), started: LocalTime::default() }
    }
}

impl Actor<Msg> for Admin {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.started = ctx.steady();
        ctx.arm(Timer::Tick, self.config.tick());
    }

    fn on_message(&mut self, _: NodeId, message: Msg, _: &mut Context<Msg>) {
        if let Some(map) = message.map().and_then(|map| self.map.merged(map)) {
            self.map = map;
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        let Some((due, layout)) = self.map.layout.next(&self.config.reshard) else { return };
        ctx.arm(Timer::Tick, self.config.tick());
        if ctx.steady() < self.started + due {
            return;
        }
        if self.map.layout.migration.is_none() {
            self.config.map_owners().for_each(|owner| ctx.send(owner, Msg::Reshard(layout.clone())));
        }
        let server = NodeId(ctx.choose(self.config.servers().into()) as u32);
        ctx.send(server, Msg::Slots);
    }

    fn role(&self) -> &'static str {
        "admin"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        self.map.show()
    }
}
