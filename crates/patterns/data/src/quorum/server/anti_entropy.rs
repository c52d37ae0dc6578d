//! Anti-entropy: two replicas descend their Merkle trees where the hashes differ, one level for each round trip.
//!
//! The server that begins sends its objects. It gets those of the other server when that one begins. Neither keeps any state for an
//! exchange.

use super::Server;
use crate::quorum::TRANSFERS;
use crate::quorum::merkle::Branch;
use crate::quorum::message::{Batch, Msg};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

impl Server {
    pub(super) fn offer_roots(&mut self, ctx: &mut Context<Msg>) {
        let mut exchanges = self.exchanges(ctx);
        if let Some(most) = self.config.exchanges.filter(|_| !exchanges.is_empty()) {
            let first = self.exchanged % exchanges.len();
            exchanges.rotate_left(first);
            exchanges.truncate(most as usize);
            self.exchanged = first + exchanges.len();
        }
        for with_peer in exchanges.chunk_by(|one, other| one.0 == other.0) {
            let roots = with_peer.iter().map(|(_, root)| (*root, self.trees.hash(*root)));
            ctx.send(with_peer[0].0, Msg::Hashes(roots.collect()));
        }
    }

    /// Each other replica, with each tree that it shares with this server.
    fn exchanges(&self, ctx: &Context<Msg>) -> Vec<(NodeId, Branch)> {
        let ring = self.config.read_ring(ctx.disk().ring);
        let me = ctx.id();
        let own: Vec<u32> = (0..self.config.all_nodes()).filter(|range| ring.is_replica(me, *range)).collect();
        let mut exchanges = Vec::new();
        for peer in self.config.servers().filter(|peer| *peer != me) {
            let shared = own.iter().filter(|range| ring.is_replica(peer, **range));
            exchanges.extend(shared.map(|range| (peer, Branch::root(*range))));
        }
        exchanges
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
