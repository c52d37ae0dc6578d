//! What a test sees of validators that agree on blocks.

use super::validator;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Bft;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A node of a validator that is running. A Byzantine validator has two nodes, which share its key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Validator<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `v1`.
    pub name: &'w str,
    /// The height for which it seeks a block.
    pub height: u32,
    /// Its round at that height.
    pub round: u32,
    /// The numbers of the blocks that it has committed, the first one first.
    pub blocks: Vec<u32>,
}

/// The methods that a `World<Msg>` has in a test of `bft`.
pub trait View: AsRef<World<Msg>> {
    /// The nodes of validators that are running, without the silent ones.
    fn validators(&self) -> Vec<Validator<'_>> {
        let world = self.as_ref();
        let validators = world.running::<validator::Validator>().map(|(id, validator)| {
            let (height, round) = validator.position();
            let blocks = world.confirmed(id).chain.iter().map(|certificate| certificate.block.0).collect();
            Validator { id, name: world.name(id), height, round, blocks }
        });
        validators.collect()
    }
}

impl View for World<Msg> {}
