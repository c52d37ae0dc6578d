//! What a test sees of a store with quorums.

use super::server::Server;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Quorum;
pub use crate::keyspace::{Answer, Key, Op, Value};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// What one server stores for a key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Replica<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `n1`.
    pub name: &'w str,
    /// One value, or several after concurrent writes. `None` is a tombstone, which a deletion leaves.
    pub values: Vec<Option<Value>>,
}

/// A write that a server keeps for another one, which it could not reach.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Hint<'w> {
    /// The server that keeps it.
    pub holder: &'w str,
    /// The server that is to get it.
    pub target: &'w str,
    /// The key that was written.
    pub key: Key,
}

/// The methods that a `World<Msg>` has in a test of `quorum`.
pub trait View: AsRef<World<Msg>> {
    /// The servers that store something for a key, whether they are running or not.
    fn replicas(&self, key: Key) -> Vec<Replica<'_>> {
        let world = self.as_ref();
        let replicas = world.actors::<Server>().filter_map(|(id, _)| {
            let object = world.node(id).disk().objects.get(&key)?;
            Some(Replica {
                id,
                name: world.name(id),
                values: object.versions.iter().map(|version| version.value).collect(),
            })
        });
        replicas.collect()
    }

    /// The hints that wait to be handed off.
    fn hints(&self) -> Vec<Hint<'_>> {
        let world = self.as_ref();
        let hints = world.actors::<Server>().flat_map(|(id, _)| {
            let hints = world.node(id).disk().hints.keys();
            hints.map(move |&(target, key)| Hint { holder: world.name(id), target: world.name(target), key })
        });
        hints.collect()
    }
}

impl View for World<Msg> {}
