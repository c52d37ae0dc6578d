//! A client's list: what it last received, how fresh that is, and which instances the client avoids.
//!
//! The list outlives the registry. A client that keeps its *last known good* list goes on calling while the registry is down,
//! and only new clients notice the failure. A client that insists on a fresh answer fails together with the registry. In
//! return, a list that is used for longer than it was confirmed must be marked as stale.
//!
//! A list that is suddenly empty is more often a mistake of the registry than the end of a service. So a careful client keeps
//! the last list that was not empty, as Eureka's and Nacos' clients can (`push-empty-protection`).
//!
//! The client also uses its own observations, *passive* health checks: an instance that failed several times in a row is
//! avoided for a while (Envoy's outlier detection: 5 failures, 30 s, at most a share of all).

use crate::registry::message::Listed;
use crate::registry::name::Occupant;
use crate::registry::revision::{Change, Event, Mark};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};

/// A client's list of one service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Cache {
    /// As of when; `None` before the first list.
    mark: Option<Mark>,
    /// The list as of `mark`: by address, which occupant and whether checks let it take calls.
    list: OrderedMap<NodeId, (u32, bool)>,
    /// The last list that was not empty, while `list` is.
    last_good: OrderedMap<NodeId, (u32, bool)>,
    /// Whether a list has contained an instance yet.
    knew: bool,
    /// The list is at least as fresh as this, by the client's clock.
    confirmed: Option<LocalTime>,
    /// Failures in a row, by address.
    failures: OrderedMap<NodeId, u32>,
    /// Who is avoided, and until when.
    avoided: OrderedMap<NodeId, LocalTime>,
}

impl Cache {
    /// As of when the list is.
    pub fn mark(&self) -> Option<Mark> {
        self.mark
    }

    /// The list as of its mark.
    pub fn list(&self) -> impl Iterator<Item = (Occupant, bool)> + '_ {
        of(&self.list)
    }

    /// The list, or the last good one that stands for it.
    pub(crate) fn usable(&self) -> impl Iterator<Item = (Occupant, bool)> + '_ {
        of(self.in_use())
    }

    /// Whether a list has ever contained an instance.
    pub fn knew(&self) -> bool {
        self.knew
    }

    /// Whether this occupant is on the list, or on the one that stands for it.
    pub fn names(&self, occupant: Occupant) -> bool {
        self.in_use().get(&occupant.address).is_some_and(|(boot, _)| *boot == occupant.boot)
    }

    /// How many there are to choose from.
    pub fn len(&self) -> usize {
        self.in_use().len()
    }

    /// Whether there is no instance to choose from.
    pub fn is_empty(&self) -> bool {
        self.in_use().is_empty()
    }

    fn in_use(&self) -> &OrderedMap<NodeId, (u32, bool)> {
        if self.list.is_empty() { &self.last_good } else { &self.list }
    }

    /// A whole list came.
    pub fn adopt(&mut self, mark: Mark, list: Listed, keep_last_good: bool) {
        let list = list.into_iter().map(|(occupant, ready)| (occupant.address, (occupant.boot, ready))).collect();
        self.replace(list, keep_last_good);
        self.mark = Some(mark);
    }

    /// Changes came that continue the list.
    pub fn follow(&mut self, upto: Mark, events: &[Event], keep_last_good: bool) {
        let mut list = self.list.clone();
        for event in events {
            match event.change {
                Change::Put { occupant, ready } => list.insert(occupant.address, (occupant.boot, ready)),
                Change::Remove { occupant, .. } => list.remove(&occupant.address),
            };
        }
        self.replace(list, keep_last_good);
        self.mark = Some(upto);
    }

    fn replace(&mut self, list: OrderedMap<NodeId, (u32, bool)>, keep_last_good: bool) {
        let before = std::mem::replace(&mut self.list, list);
        self.knew |= !self.list.is_empty();
        if !self.list.is_empty() || !keep_last_good {
            self.last_good.clear();
        } else if !before.is_empty() {
            self.last_good = before;
        }
        let Self { list, last_good, failures, avoided, .. } = self;
        failures.retain(|address, _| list.contains_key(address) || last_good.contains_key(address));
        avoided.retain(|address, _| list.contains_key(address) || last_good.contains_key(address));
    }

    /// The list is as fresh as this.
    pub fn confirm(&mut self, at: LocalTime) {
        self.confirmed = self.confirmed.max(Some(at));
    }

    /// Whether it is older than it may be, or only stands for an empty one.
    pub fn is_stale(&self, now: LocalTime, stale_after: Span) -> bool {
        self.list.is_empty() || self.confirmed.is_none_or(|confirmed| now.since(confirmed) > stale_after)
    }

    /// Forgets the list: a client that keeps no last known good list has none while the registry is silent.
    pub fn forget(&mut self) {
        self.mark = None;
        self.confirmed = None;
        self.list.clear();
        self.last_good.clear();
    }

    /// Whom one could call: those whom checks let take calls, unless these are fewer than `fail_open` of all, for then the
    /// checks are more likely to be wrong; and of them those who are not avoided, unless all are.
    pub fn choices(&self, now: LocalTime, fail_open: Share) -> Vec<Occupant> {
        let all = self.in_use();
        let ready = all.values().filter(|(_, ready)| *ready).count() as u64;
        let trusted = ready * 1_000_000 >= all.len() as u64 * u64::from(fail_open.as_ppm());
        let mut open = Vec::with_capacity(all.len());
        open.extend(of(all).filter(|(_, ready)| *ready || !trusted).map(|(occupant, _)| occupant));
        let good = |occupant: &Occupant| self.avoided.get(&occupant.address).is_none_or(|until| *until <= now);
        if open.iter().any(good) {
            open.retain(good);
        }
        open
    }

    /// A call to this address succeeded.
    pub fn succeeded(&mut self, address: NodeId) {
        self.failures.remove(&address);
        self.avoided.remove(&address);
    }

    /// A call to this address failed. Returns whether the address is avoided from now on.
    pub fn failed(&mut self, address: NodeId, now: LocalTime, after: u32, lasts: Span) -> bool {
        if after == 0 {
            return false;
        }
        let failures = self.failures.entry(address).or_default();
        *failures += 1;
        let avoids = *failures >= after;
        if avoids {
            self.failures.remove(&address);
            self.avoided.insert(address, now + lasts);
        }
        avoids
    }
}

fn of(list: &OrderedMap<NodeId, (u32, bool)>) -> impl Iterator<Item = (Occupant, bool)> + '_ {
    list.iter().map(|(address, (boot, ready))| (Occupant { address: *address, boot: *boot }, *ready))
}
