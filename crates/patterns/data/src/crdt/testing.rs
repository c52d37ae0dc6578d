//! What a test sees of replicas that merge their updates.

use super::replica;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::{Answer, Crdt, Document, Op};
pub use crate::keyspace::Key;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A replica that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Replica<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `n1`.
    pub name: &'w str,
    /// Its data. `document.read(Op::Count)` is what it would answer to that read.
    pub document: &'w Document,
}

impl Replica<'_> {
    /// Whether both have received the same updates. They must then answer all reads alike.
    pub fn has_seen_the_same_as(&self, other: &Self) -> bool {
        self.document.seen() == other.document.seen()
    }
}

/// The methods that a `World<Msg>` has in a test of `crdt`.
pub trait View: AsRef<World<Msg>> {
    /// The replicas that are running.
    fn replicas(&self) -> Vec<Replica<'_>> {
        let world = self.as_ref();
        let replicas = world.running::<replica::Replica>();
        replicas.map(|(id, replica)| Replica { id, name: world.name(id), document: &replica.document }).collect()
    }
}

impl View for World<Msg> {}
