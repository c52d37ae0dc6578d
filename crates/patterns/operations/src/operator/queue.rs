//! The work queue of an operator, with the rules of client-go.
//!
//! It holds names of clusters and not events. A name that is already there is not added again, and one that is being worked on waits until
//! that is done. So any number of changes costs one more look, and no cluster is worked on twice at a time.
//!
//! What fails comes back after a pause that doubles each time. Besides, no more than so many failures a second come back altogether.

use super::Config;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, Span};
use std::collections::VecDeque;

/// Clusters to look at.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Queue {
    ready: VecDeque<u32>,
    /// What must be looked at: all that are ready, and the current one if it has changed meanwhile.
    dirty: OrderedSet<u32>,
    current: Option<u32>,
    failures: OrderedMap<u32, u32>,
    /// When the bucket of tokens is full again.
    full: LocalTime,
}

/// The bucket of client-go: 10 tokens a second, and 100 at most.
pub(super) const TOKEN: Span = Span::from_millis(100);
pub(super) const BUCKET: Span = Span::from_secs(10);

impl Queue {
    /// A cluster must be looked at.
    pub fn add(&mut self, cluster: u32) {
        if self.dirty.insert(cluster) && self.current != Some(cluster) {
            self.ready.push_back(cluster);
        }
    }

    /// The next cluster. Nothing else is given out until it is [done](Self::done).
    pub fn take(&mut self) -> Option<u32> {
        if self.current.is_some() {
            return None;
        }
        self.current = self.ready.pop_front();
        self.current.inspect(|cluster| _ = self.dirty.remove(cluster))
    }

    /// The current cluster is done with. It comes again if it has changed meanwhile.
    pub fn done(&mut self) {
        if let Some(cluster) = self.current.take().filter(|cluster| self.dirty.contains(cluster)) {
            self.ready.push_back(cluster);
        }
    }

    /// The next failure of this cluster is its first.
    pub fn forget(&mut self, cluster: u32) {
        self.failures.remove(&cluster);
    }

    /// How long to wait before a cluster is looked at again, after a failure.
    pub fn pause(&mut self, cluster: u32, now: LocalTime, config: &Config) -> Span {
        let failures = self.failures.entry(cluster).or_default();
        let own = config.backoff.times(1 << (*failures).min(30)).min(config.longest_backoff);
        *failures += 1;
        self.full = self.full.max(now) + TOKEN;
        let wanting = self.full.since(now);
        own.max(if wanting > BUCKET { wanting - BUCKET } else { Span::ZERO })
    }

    pub fn waiting(&self) -> usize {
        self.ready.len()
    }
}
