//! Anti-entropy: two replicas descend their Merkle trees where the hashes differ, one level for each round trip.
//!
//! The server that begins sends its objects. It gets those of the other server when that one begins. Neither keeps any state for this.

use super::Server;
use crate::quorum::TRANSFERS;
use crate::quorum::merkle::Branch;
use crate::quorum::message::{Batch, Msg};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

impl Server {
    pub(super) fn offer_roots(&self, ctx: &mut Context<Msg>) {
        let config = &self.config;
        let me = ctx.id();
        for peer in config.servers().filter(|peer| *peer != me) {
            let shared = (0..config.nodes).filter(|range| [me, peer].iter().all(|it| config.is_replica(*it, *range)));
            let roots = shared.map(Branch::root).map(|root| (root, self.trees.hash(root)));
            send_any(peer, Msg::Hashes, roots.collect(), ctx);
        }
    }

    pub(super) fn on_hashes(&self, peer: NodeId, hashes: &[(Branch, u64)], ctx: &mut Context<Msg>) {
        let differing = hashes.iter().filter(|(branch, hash)| self.trees.hash(*branch) != *hash);
        send_any(peer, Msg::Differ, differing.map(|(branch, _)| *branch).collect(), ctx);
    }

    pub(super) fn on_differ(&self, peer: NodeId, branches: &[Branch], ctx: &mut Context<Msg>) {
        send_any(peer, Msg::Hashes, branches.iter().flat_map(|branch| self.trees.children(*branch)).collect(), ctx);
        let keys = branches.iter().flat_map(|branch| self.trees.keys(*branch));
        let batch: Batch = keys.map(|key| (key, ctx.disk().objects[&key].clone())).collect();
        ctx.count(TRANSFERS, batch.len() as u64);
        send_any(peer, Msg::Transfer, batch, ctx);
    }
}

/// Sends a list unless it is empty.
fn send_any<T>(peer: NodeId, message: fn(Vec<T>) -> Msg, list: Vec<T>, ctx: &mut Context<Msg>) {
    if !list.is_empty() {
        ctx.send(peer, message(list));
    }
}
