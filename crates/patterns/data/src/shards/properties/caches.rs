//! Checks that a redirection corrects the cached map of a client.

use crate::keyspace::Key;
use crate::shards::Config;
use crate::shards::client::Client;
use crate::shards::disk::Write;
use crate::shards::message::Msg;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const LEARN: Property = Property::always(
    "clients-learn-the-map",
    "While nothing goes wrong and the servers agree on the map, one operation is enough for a client to learn the owner of a key",
    "A client that is redirected each time doubles its latency and the load.",
);

/// How many delays of messages and disks it takes to fetch the map.
const STEPS: u64 = 6;

pub(super) struct Caches {
    servers: Vec<NodeId>,
    /// When a server last changed its map.
    changed: Time,
    open: OrderedMap<OpId, Key>,
    /// The key, the beginning and the end of each client's last successful operation.
    served: OrderedMap<NodeId, (Key, Time, Time)>,
}

impl Caches {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            servers: config.server_ids().collect(),
            changed: Time::ZERO,
            open: OrderedMap::new(),
            served: OrderedMap::new(),
        }
    }

    /// What the client should have learnt from its last operation, and has not.
    fn mistake(&self, world: &World<Msg>, client: NodeId) -> Option<Text> {
        let &(key, began, ended) = self.served.get(&client)?;
        if began <= world.fault_free_since()?.max(self.changed)
            || world.now().since(ended) <= world.slowest().times(STEPS)
        {
            return None;
        }
        let map = &world.confirmed(self.servers[0]).map;
        if map.terms.is_empty() || self.servers.iter().any(|server| world.confirmed(*server).map != *map) {
            return None;
        }
        let (cached, owner) = (world.actor::<Client>(client)?.map().server(key), map.server(key));
        let [client, cached, owner] = [client, cached, owner].map(|node| &world.info(node).name);
        (cached != owner).then(|| text!("{client} has used {key} on {owner}, and its map still names {cached}"))
    }
}

impl Monitor<Msg> for Caches {
    fn claims(&self) -> Vec<Property> {
        vec![LEARN]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world
            .changed()
            .iter()
            .flat_map(|node| world.became_confirmed(*node))
            .any(|write| matches!(write, Write::Map(_)))
        {
            self.changed = world.now();
        }
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, client, op, .. } => {
                    self.open.insert(*id, op.key());
                    if let Some(text) = self.mistake(world, *client) {
                        findings.violated(&LEARN, text);
                    }
                }
                HistoryEvent::Return { id, client, outcome, invoked, time, .. } => {
                    if let (Some(key), Outcome::Ok) = (self.open.remove(id), outcome) {
                        self.served.insert(*client, (key, *invoked, *time));
                    }
                }
            }
        }
    }
}
