//! Choosing other members: at random, or one after the other.

use super::Member;
use crate::gossip::message::Msg;
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

/// How many unsuitable nodes a member draws before it lists the suitable ones.
const MISSES: u32 = 8;

impl Member {
    /// All other nodes, in cyclic order, beginning after this node.
    pub(super) fn others_after(&self, node: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let own = self.id;
        let nodes = self.config.nodes();
        (1..=nodes).map(move |step| NodeId((node.0 + step) % nodes)).filter(move |other| *other != own)
    }

    /// Up to `count` different nodes that are suitable, each as likely as any other.
    pub(super) fn random_peers(
        &self,
        count: u32,
        suits: &dyn Fn(NodeId) -> bool,
        ctx: &mut Context<Msg>,
    ) -> Vec<NodeId> {
        let nodes = self.config.nodes();
        let count = count as usize;
        let mut chosen = Vec::new();
        let mut misses = 0;
        // In a large cluster nearly every node is suitable, and a list of them would cost more than all else.
        while nodes > MISSES && chosen.len() < count && misses < MISSES {
            let node = NodeId(ctx.choose(nodes.into()) as u32);
            match node != self.id && suits(node) && !chosen.contains(&node) {
                true => chosen.push(node),
                false => misses += 1,
            }
        }
        if chosen.len() < count {
            let mut rest = self.others_after(self.id).filter(|node| suits(*node) && !chosen.contains(node)).collect();
            let missing = count - chosen.len();
            chosen.extend(std::iter::from_fn(|| draw(&mut rest, ctx)).take(missing));
        }
        chosen
    }
}

/// Takes a random node out of the list.
pub(super) fn draw(nodes: &mut Vec<NodeId>, ctx: &mut Context<Msg>) -> Option<NodeId> {
    (!nodes.is_empty()).then(|| nodes.swap_remove(ctx.choose(nodes.len() as u64) as usize))
}
