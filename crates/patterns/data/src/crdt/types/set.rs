//! The observed-remove set, and the map that is built on it.
//!
//! Each addition leaves an entry under its dot. A removal deletes the entries that its replica has, and leaves no tombstone: a dot that a
//! replica has seen and has no entry for was removed.

use super::{Dot, Dots, Identity};
use crate::crdt::Bug;
use crate::keyspace::{Key, Value};
use faultlab_core::engine::LocalTime;
use faultlab_core::engine::ordered::OrderedMap;

/// A set of keys in which each addition carries a `T`.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Set<T> {
    entries: OrderedMap<(Key, Dot), T>,
    /// The same entries by dot, so that a small delta costs little in a large set.
    keys: OrderedMap<Dot, Key>,
}

/// Each addition carries a timestamp and a value.
pub(super) type Map = Set<(LocalTime, Value)>;

impl<T: Copy> Set<T> {
    pub(super) fn len(&self) -> usize {
        self.keys.len()
    }

    /// The key of each entry, in ascending order.
    pub(super) fn keys(&self) -> impl Iterator<Item = Key> {
        self.entries.keys().map(|(key, _)| *key)
    }

    /// The entries of a key. There are several after concurrent additions.
    fn of(&self, key: Key) -> impl Iterator<Item = (Dot, T)> {
        let entries = self.entries.range((key, Dot { author: Identity::default(), number: 0 })..);
        entries.take_while(move |((own, _), _)| *own == key).map(|((_, dot), content)| (*dot, *content))
    }

    pub(super) fn contains(&self, key: Key) -> bool {
        self.of(key).next().is_some()
    }

    /// The additions that an update of this key replaces.
    pub(super) fn observed(&self, key: Key) -> Vec<Dot> {
        self.of(key).map(|(dot, _)| dot).collect()
    }

    /// Removes the observed additions of a key, and makes a new one if there is content.
    pub(super) fn replace(&mut self, key: Key, observed: &[Dot], dot: Dot, content: Option<T>, bug: Option<Bug>) {
        self.remove(observed);
        match content {
            Some(content) => self.insert(key, dot, content),
            None if bug == Some(Bug::RemoveUnseen) => self.remove(&self.observed(key)),
            None => {}
        }
    }

    fn insert(&mut self, key: Key, dot: Dot, content: T) {
        self.entries.insert((key, dot), content);
        self.keys.insert(dot, key);
    }

    fn remove(&mut self, dots: &[Dot]) {
        for dot in dots {
            if let Some(key) = self.keys.remove(dot) {
                self.entries.remove(&(key, *dot));
            }
        }
    }

    /// An entry stays if both sides have it, or if the side without it has not seen it.
    pub(super) fn merge(&mut self, seen: &Dots, other: &Self, other_seen: &Dots, bug: Option<Bug>) {
        let known = other_seen.runs().flat_map(|run| self.keys.range(run)).map(|(dot, _)| *dot);
        let removed: Vec<Dot> = known.filter(|dot| !other.keys.contains_key(dot)).collect();
        self.remove(&removed);
        for (&(key, dot), content) in &other.entries {
            if !seen.contains(dot) || bug == Some(Bug::MergeByUnion) {
                self.insert(key, dot, *content);
            }
        }
    }
}

impl Map {
    /// Timestamps decide only between concurrent values. A write always replaces the values that its replica has seen.
    pub(super) fn get(&self, key: Key) -> Option<Value> {
        self.of(key).map(|(_, stamped)| stamped).max().map(|(_, value)| value)
    }
}
