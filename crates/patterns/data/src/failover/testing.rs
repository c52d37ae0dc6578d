//! What a test sees of a primary and its replicas.

use super::server;
use faultlab_core::actor::Actor;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Failover;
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
    /// Whether it takes itself for the primary. One that is cut off goes on doing so after a failover.
    pub is_primary: bool,
    /// The number of the latest failover that it knows.
    pub epoch: u64,
    /// The server that this failover has made the primary.
    pub primary: &'w str,
    /// How far its copy of the log of changes goes.
    pub offset: u64,
}

/// The methods that a `World<Msg>` has in a test of `failover`.
pub trait View: AsRef<World<Msg>> {
    /// The servers that are running, without the monitors.
    fn servers(&self) -> Vec<Server<'_>> {
        let world = self.as_ref();
        let servers = world.running::<server::Server>().map(|(id, server)| {
            let disk = world.node(id).disk();
            Server {
                id,
                name: world.name(id),
                is_primary: server.role() == "primary",
                epoch: disk.term.epoch,
                primary: world.name(disk.term.primary),
                offset: disk.log.position().offset,
            }
        });
        servers.collect()
    }

    /// The value that a server has for a key.
    fn value(&self, server: NodeId, key: Key) -> Option<Value> {
        let world = self.as_ref();
        world.node(server).disk().log.contents.get(&key).copied()
    }
}

impl View for World<Msg> {}
