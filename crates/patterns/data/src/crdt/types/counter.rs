//! The PN-counter: two sums for each replica, which only grow.

use super::Identity;
use crate::crdt::Bug;
use faultlab_core::engine::ordered::OrderedMap;

/// The increments and the decrements of each author. A single sum could fall, and a merge could not tell which one is newer.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Counter(OrderedMap<Identity, (i64, i64)>);

impl Counter {
    pub(super) fn value(&self) -> i64 {
        self.0.values().map(|(up, down)| up - down).sum()
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn add(&mut self, author: Identity, amount: i64) {
        let (up, down) = self.0.entry(author).or_default();
        *(if amount.is_negative() { down } else { up }) += amount.abs();
    }

    /// The sums of one author: the delta of its last update.
    pub(super) fn part(&self, author: Identity) -> Self {
        Self(self.0.get(&author).map(|sums| (author, *sums)).into_iter().collect())
    }

    pub(super) fn merge(&mut self, other: &Self, bug: Option<Bug>) {
        for (author, &(up, down)) in &other.0 {
            let own = self.0.entry(*author).or_default();
            *own = if bug == Some(Bug::MergeOverwrites) { (up, down) } else { (own.0.max(up), own.1.max(down)) };
        }
    }
}
