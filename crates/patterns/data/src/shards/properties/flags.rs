//! Compares the FAIL marks of each server with the suspicions that there have been.

use crate::shards::Config;
use crate::shards::map::Shard;
use crate::shards::message::Msg;
use crate::shards::server::Server;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::World;
use faultlab_core::text;

const AGREED: Property = Property::always(
    "fail-needs-a-majority",
    "A server is marked as FAIL only after a majority of the shards has suspected it",
    "One bad link must not begin an election.",
);

pub(super) struct Flags {
    config: Config,
    /// The shards that have ever suspected each server. A report may be on its way for any length of time.
    suspected_by: Vec<OrderedSet<Shard>>,
    disk_failures: u64,
}

impl Flags {
    pub(super) fn new(config: &Config) -> Self {
        let suspected_by = vec![OrderedSet::new(); config.servers() as usize];
        Self { config: config.clone(), suspected_by, disk_failures: 0 }
    }

    fn acted(&mut self, world: &World<Msg>, node: NodeId, server: &Server, findings: &mut Findings) {
        let shards = self.config.shards as usize;
        for (peer, suspected_by) in self.config.server_ids().zip(&mut self.suspected_by) {
            if server.suspects(peer) {
                suspected_by.insert(self.config.shard_of(node));
            }
            let reports = suspected_by.len();
            if server.has_failed(peer) && 2 * reports <= shards {
                let [name, other] = [node, peer].map(|id| &world.info(id).name);
                let text = text!("{name} marked {other} as FAIL, which {reports} of {shards} shards suspected");
                findings.violated(&AGREED, text);
            }
        }
    }
}

impl Monitor<Msg> for Flags {
    fn claims(&self) -> Vec<Property> {
        vec![AGREED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let failures = world.stats().disk_failures;
        let has_disk_failed = std::mem::replace(&mut self.disk_failures, failures) != failures;
        for &node in world.acted() {
            let Some(server) = world.actor::<Server>(node) else { continue };
            if world.is_up(node) {
                self.acted(world, node, server, findings);
            } else if has_disk_failed {
                // A failed write stops a server in the middle of a step. It may have sent suspicions that its memory no longer shows.
                let shard = self.config.shard_of(node);
                self.suspected_by.iter_mut().for_each(|shards| _ = shards.insert(shard));
            }
        }
    }
}
