//! Where keys live. Each server owns an equal range of a ring of hashes, and the servers after it hold copies of that range.
//!
//! Until a server has joined, its range belongs to the next server on the ring.

use super::Config;
use crate::keyspace::Key;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::random::{Draws, scale};
use std::fmt;

/// The place of a key on the ring.
pub(super) fn token(key: Key) -> u64 {
    Draws::of(0, key.0.into()).bits(0)
}

/// How far the joins have come. Servers join one at a time, so a later version of the ring is a greater one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    /// How many servers have joined.
    pub(super) joined: u32,
    /// How far the next one is.
    pub(super) phase: Phase,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Phase {
    /// It gets no requests.
    #[default]
    Outside,
    /// It gets writes besides the old replicas, and copies its keys.
    Pending,
    /// It also gets the reads. The replicas that it replaces still get writes, for coordinators that do not know that yet.
    Readable,
}

/// The first servers, which share the ring at some time.
#[derive(Clone, Copy)]
pub(super) struct Ring {
    members: u32,
    copies: u32,
}

impl Ring {
    /// The first member at or after the owner of a range. The servers that have not joined are the last of the ring.
    fn first(self, range: u32) -> u32 {
        if range < self.members { range } else { 0 }
    }

    /// All members, once around the ring: first the replicas of the range, then their stand-ins.
    pub(super) fn preference_list(self, range: u32) -> impl Iterator<Item = NodeId> + use<> {
        let first = self.first(range);
        (first..self.members).chain(0..first).map(NodeId)
    }

    pub(super) fn replicas(self, range: u32) -> impl Iterator<Item = NodeId> + use<> {
        self.preference_list(range).take(self.copies as usize)
    }

    pub(super) fn is_replica(self, server: NodeId, range: u32) -> bool {
        server.0 < self.members && (server.0 + self.members - self.first(range)) % self.members < self.copies
    }
}

impl Config {
    /// The range of a key. A range has the number of its owner.
    pub(super) fn range(&self, key: Key) -> u32 {
        scale(token(key), self.all_nodes().into()) as u32
    }

    /// The ring after so many joins.
    pub(super) fn ring(&self, joined: u32) -> Ring {
        Ring { members: self.nodes + joined, copies: self.n }
    }

    pub(super) fn final_ring(&self) -> Ring {
        self.ring(self.join.len() as u32)
    }

    /// The ring whose replicas answer reads.
    pub(super) fn read_ring(&self, version: Version) -> Ring {
        self.ring(version.joined + u32::from(version.phase == Phase::Readable))
    }

    /// The ring whose replicas get writes, and how many servers after them get them too. That is the one that a joining server replaces.
    pub(super) fn write_ring(&self, version: Version, range: u32) -> (Ring, u32) {
        if version.phase == Phase::Outside {
            return (self.ring(version.joined), 0);
        }
        let ring = self.ring(version.joined + 1);
        (ring, ring.is_replica(NodeId(self.nodes + version.joined), range).into())
    }

    /// The servers that are replicas of a range at any time. One may be listed several times.
    pub(super) fn holders(&self, range: u32) -> impl Iterator<Item = NodeId> {
        (0..=self.join.len() as u32).flat_map(move |joined| self.ring(joined).replicas(range))
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.phase {
            Phase::Outside => write!(f, "join {} is complete", self.joined),
            Phase::Pending => write!(f, "join {} gets writes", self.joined + 1),
            Phase::Readable => write!(f, "join {} gets writes and reads", self.joined + 1),
        }
    }
}
