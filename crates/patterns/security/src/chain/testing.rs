//! What a test sees of miners and a merchant.

use super::merchant::Merchant;
use super::miner::Miner;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Chain;
pub use super::message::BlockId;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A miner or the merchant, while it is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Peer<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `m1`.
    pub name: &'w str,
    /// The last block of its active chain, with its `height`.
    pub tip: BlockId,
}

/// The methods that a `World<Msg>` has in a test of `chain`.
pub trait View: AsRef<World<Msg>> {
    /// The honest miners and the merchant, if they are running.
    fn peers(&self) -> Vec<Peer<'_>> {
        let world = self.as_ref();
        let peers = world
            .ids()
            .filter(|id| world.is_up(*id))
            .filter_map(|id| Some(Peer { id, name: world.name(id), tip: full_node(world, id)?.tree.tip().id }));
        peers.collect()
    }

    /// The active chain of a peer, from the genesis block on.
    fn chain(&self, peer: NodeId) -> Vec<BlockId> {
        let world = self.as_ref();
        full_node(world, peer).iter().flat_map(|node| node.tree.active()).map(|block| block.id).collect()
    }
}

impl View for World<Msg> {}

fn full_node(world: &World<Msg>, id: NodeId) -> Option<&super::node::FullNode> {
    let of_miner = world.actor::<Miner>(id).map(|miner| &miner.node);
    of_miner.or_else(|| Some(&world.actor::<Merchant>(id)?.node))
}
