//! What a test sees of a sharded store.

use super::server;
use faultlab_core::actor::Actor;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Shards;
pub use crate::keyspace::{Answer, Key, Op, Value};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A server that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Server<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `n1`.
    pub name: &'w str,
    /// Whether it takes itself for the primary of its shard.
    pub is_primary: bool,
    /// How many keys it stores.
    pub keys: usize,
    /// The version of its map of the slots. It grows when a migration begins or ends.
    pub map_version: u32,
}

/// The methods that a `World<Msg>` has in a test of `shards`.
pub trait View: AsRef<World<Msg>> {
    /// The servers that are running, without the controllers.
    fn servers(&self) -> Vec<Server<'_>> {
        let world = self.as_ref();
        let servers = world.running::<server::Server>().map(|(id, server)| {
            let disk = world.node(id).disk();
            Server {
                id,
                name: world.name(id),
                is_primary: server.role() == "primary",
                keys: disk.log.contents.values.len(),
                map_version: disk.map.layout.version,
            }
        });
        servers.collect()
    }

    /// The value that a server has for a key.
    fn value(&self, server: NodeId, key: Key) -> Option<Value> {
        let world = self.as_ref();
        world.node(server).disk().log.contents.values.get(&key).copied()
    }

    /// The primary to which the map of a server sends a key. It has no map before its first start.
    fn owner(&self, server: NodeId, key: Key) -> Option<&str> {
        let world = self.as_ref();
        let map = &world.node(server).disk().map;
        (!map.terms.is_empty()).then(|| world.name(map.server(key)))
    }
}

impl View for World<Msg> {}
