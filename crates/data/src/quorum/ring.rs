//! Where keys live. Each server owns an equal range of a ring of hashes, and the servers after it hold copies of that range.

use super::Config;
use crate::keyspace::Key;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::random::{Fate, scale};

/// The place of a key on the ring.
pub(super) fn token(key: Key) -> u64 {
    Fate::of(0, key.0.into()).bits(0)
}

impl Config {
    /// The range of a key. A range has the number of its owner.
    pub(super) fn range(&self, key: Key) -> u32 {
        scale(token(key), self.nodes.into()) as u32
    }

    /// All servers, once around the ring: first the replicas of the range, then their stand-ins.
    pub(super) fn preference_list(&self, range: u32) -> impl Iterator<Item = NodeId> + use<> {
        (range..self.nodes).chain(0..range).map(NodeId)
    }

    pub(super) fn replicas(&self, range: u32) -> impl Iterator<Item = NodeId> + use<> {
        self.preference_list(range).take(self.n as usize)
    }

    pub(super) fn is_replica(&self, server: NodeId, range: u32) -> bool {
        (server.0 + self.nodes - range) % self.nodes < self.n
    }
}
