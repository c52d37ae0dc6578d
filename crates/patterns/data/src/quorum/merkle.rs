//! Merkle trees: one for each range of the ring, with a root, 16 inner nodes and 256 leaves.
//!
//! The hash of a branch is the exclusive or of the hashes of all objects below it. So a write updates three hashes and reads no other object.

use super::object::Object;
use super::ring::token;
use super::{Bug, Config};
use crate::keyspace::Key;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_policy::calling::hashing;
use std::fmt;

const FAN_OUT: u32 = 16;
const DEPTH: u32 = 2;

/// A node of a tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Branch {
    range: u32,
    level: u32,
    index: u32,
}

impl Branch {
    pub(super) fn root(range: u32) -> Self {
        Self { range, level: 0, index: 0 }
    }

    /// The branch of this level that has the key below it.
    fn above(key: Key, level: u32, config: &Config) -> Self {
        let leaf = token(key) as u32 % FAN_OUT.pow(DEPTH);
        Self { range: config.range(key), level, index: leaf / FAN_OUT.pow(DEPTH - level) }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Trees {
    /// Branches that never had a key are left out.
    branches: OrderedMap<Branch, u64>,
    /// The hash of each object, under its leaf.
    objects: OrderedMap<(Branch, Key), u64>,
}

impl Trees {
    /// A key has a new object, or was purged.
    pub(super) fn update(&mut self, key: Key, object: Option<&Object>, config: &Config) {
        let new = object.map(|object| hashing::key(&(key, Some(object).filter(|_| !config.has(Bug::TreeOfKeys)))));
        let place = (Branch::above(key, DEPTH, config), key);
        let old = match new {
            Some(hash) => self.objects.insert(place, hash),
            None => self.objects.remove(&place),
        };
        for level in 0..=DEPTH {
            *self.branches.entry(Branch::above(key, level, config)).or_default() ^= old.unwrap_or(0) ^ new.unwrap_or(0);
        }
    }

    pub(super) fn hash(&self, branch: Branch) -> u64 {
        self.branches.get(&branch).copied().unwrap_or(0)
    }

    /// The children of a branch with their hashes. A leaf has none.
    pub(super) fn children(&self, Branch { range, level, index }: Branch) -> impl Iterator<Item = (Branch, u64)> {
        let first = Branch { range, level: level + 1, index: index * FAN_OUT };
        let end = Branch { index: first.index + FAN_OUT, ..first };
        self.branches.range(first..end).map(|(branch, hash)| (*branch, *hash))
    }

    /// The keys of a leaf. Other branches have none.
    pub(super) fn keys(&self, leaf: Branch) -> impl Iterator<Item = Key> {
        self.objects.range((leaf, Key(0))..=(leaf, Key(u32::MAX))).map(|((_, key), _)| *key)
    }
}

impl fmt::Display for Branch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.level as usize {
            0 => write!(f, "t{}", self.range + 1),
            digits => write!(f, "t{}/{:0digits$x}", self.range + 1, self.index),
        }
    }
}
