//! Leases: promises that end by themselves.
//!
//! An instance that registers gets a lease, and must renew it in time. A crashed instance cannot renew, so its registration ends
//! without a message: one lease after the last renewal that arrived. If an instance renews every `h` and crashes at a random moment,
//! its lease `T` ends `T - U(0, h)` after the crash, on average `T - h/2`. The registry checks its leases only now and then, which
//! adds half that interval. etcd's clients renew every third of the lease and its leader checks every 500 ms (server/lease/lessor.go).
//! Eureka's clients renew every 30 s, and it checks every 60 s for leases of 180 s (configured as 90 s).
//!
//! Only the registry's own clock counts; clocks are never compared. A lease begins when the renewal *arrives*. The instance counts
//! from when it sent the renewal, so the lease lasts at least as long as the instance assumes.

use super::name::Occupant;
use crate::registry::bugs::Bug;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, Span};

/// The leases that a registry has given.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leases {
    length: Span,
    ends: OrderedMap<Occupant, LocalTime>,
    /// Those whose end has been proposed to a log and may no longer be renewed.
    ending: OrderedSet<Occupant>,
    bug: Option<Bug>,
}

impl Leases {
    /// No leases yet; each will be this long.
    pub fn new(length: Span, bug: Option<Bug>) -> Self {
        Self { length, ends: OrderedMap::new(), ending: OrderedSet::new(), bug }
    }

    /// An instance registered.
    pub fn grant(&mut self, occupant: Occupant, from: LocalTime) {
        self.ends.insert(occupant, from + self.length);
        self.ending.remove(&occupant);
    }

    /// Grants a lease to a registered instance that has none. An existing lease stays as it is.
    pub fn grant_if_absent(&mut self, occupant: Occupant, from: LocalTime) {
        self.ends.entry(occupant).or_insert(from + self.length);
    }

    /// An instance renews; `false` if it has no lease. A renewal never shortens a lease.
    pub fn renew(&mut self, occupant: Occupant, from: LocalTime) -> bool {
        let end = from + self.length;
        if self.bug == Some(Bug::RenewsByAddress) {
            let first = Occupant { boot: 0, ..occupant };
            let last = Occupant { boot: u32::MAX, ..occupant };
            self.ends.range_mut(first..=last).for_each(|(_, until)| *until = end.max(*until));
        }
        if self.ending.contains(&occupant) && self.bug != Some(Bug::RenewsWhatIsEnding) {
            return false;
        }
        self.ends.get_mut(&occupant).map(|until| *until = end.max(*until)).is_some()
    }

    /// An instance is no longer registered.
    pub fn end(&mut self, occupant: Occupant) {
        self.ends.remove(&occupant);
        self.ending.remove(&occupant);
    }

    /// Extends all leases to their full length: a new leader does not know when they were last renewed.
    pub fn extend_all(&mut self, from: LocalTime) {
        let end = from + self.length;
        self.ends.values_mut().for_each(|until| *until = end.max(*until));
        self.ending.clear();
    }

    pub fn retain(&mut self, mut keep: impl FnMut(Occupant) -> bool) {
        self.ends.retain(|occupant, _| keep(*occupant));
        self.ending.retain(|occupant| self.ends.contains_key(occupant));
    }

    /// Who has not renewed in time, and is not ending already.
    pub fn overdue(&self, now: LocalTime) -> impl Iterator<Item = Occupant> + '_ {
        let due = move |(occupant, end): &(&Occupant, &LocalTime)| **end < now && !self.ending.contains(*occupant);
        self.ends.iter().filter(due).map(|(occupant, _)| *occupant)
    }

    /// From now on this lease can no longer be renewed.
    pub fn begin_to_end(&mut self, occupant: Occupant) {
        self.ending.insert(occupant);
    }

    /// What was to end this lease has been carried out. If there is one now it is a new one.
    pub fn has_ended(&mut self, occupant: Occupant) {
        self.ending.remove(&occupant);
    }

    /// How long ago this lease was renewed; `None` if there is none.
    pub fn age(&self, occupant: Occupant, now: LocalTime) -> Option<Span> {
        let left = self.ends.get(&occupant)?.since(now);
        Some(self.length - left)
    }

    pub fn len(&self) -> usize {
        self.ends.len()
    }

    pub fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }
}
