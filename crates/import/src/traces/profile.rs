//! What a group of requests to one service does, and whether another group does something else.

use super::visits::Visit;
use super::{Name, quantile};
use faultlab_core::engine::ordered::{OrderedMap, Sorting};

/// What was seen less often may be chance.
pub(super) const OFTEN: u64 = 10;

/// Groups differ if one takes so many times as long as the other, or fails or reaches a service so many times as often.
const FACTOR: u64 = 3;

#[derive(Debug, Default)]
pub(super) struct Profile {
    pub(super) requests: u64,
    /// Rare requests tell no time.
    median: Option<u64>,
    failed: u64,
    /// How many of the requests lead to each service.
    reached: OrderedMap<Name, u64>,
}

impl Profile {
    /// That of the visits at these places.
    pub(super) fn of(places: &[usize], visits: &[Visit]) -> Self {
        let own = || places.iter().map(|place| &visits[*place]);
        let mut reached: OrderedMap<Name, u64> = OrderedMap::new();
        own().flat_map(|visit| &visit.reached).for_each(|service| *reached.entry(*service).or_default() += 1);
        let lengths = Vec::from_iter(own().map(|visit| visit.length));
        Self { reached, ..Self::of_times(&lengths, own().filter(|visit| visit.failed).count() as u64) }
    }

    /// That of requests which took so long, and of which so many failed.
    pub(super) fn of_times(lengths: &[u64], failed: u64) -> Self {
        let requests = lengths.len() as u64;
        let median = (requests >= OFTEN).then(|| quantile(lengths, 50));
        Self { requests, median, failed, reached: OrderedMap::new() }
    }

    /// Counts the requests of another group too. The median stays, so that a row of ever slower groups does not become one.
    fn add(&mut self, other: &Self) {
        self.requests += other.requests;
        self.failed += other.failed;
        other.reached.iter().for_each(|(service, count)| *self.reached.entry(*service).or_default() += count);
    }

    pub(super) fn differs_from(&self, other: &Self) -> bool {
        self.median.is_some() && other.median.is_some() && (self.exceeds(other) || other.exceeds(self))
    }

    fn exceeds(&self, other: &Self) -> bool {
        // At the same rate, the other group must have had enough of them for their lack to show.
        let is_more =
            |own: u64, others: u64| own >= OFTEN && own * other.requests > FACTOR * others.max(1) * self.requests;
        self.median > other.median.map(|median| median.saturating_mul(FACTOR))
            || is_more(self.failed, other.failed)
            || self.reached.iter().any(|(service, own)| is_more(*own, other.reached.get(service).copied().unwrap_or(0)))
    }
}

/// Puts those together whose profiles do not differ.
pub(super) fn alike<T>(mut profiles: Vec<(T, Profile)>) -> Vec<Vec<T>> {
    /// More groups than these would make the search slow, so the last one takes all others.
    const MOST: usize = 12;
    // The rare ones come last, and join the quickest.
    profiles.order_by_key(|(_, profile)| profile.median.unwrap_or(u64::MAX));
    let mut groups: Vec<(Vec<T>, Profile)> = Vec::new();
    for (item, profile) in profiles {
        let place = groups.iter().position(|(_, group)| !group.differs_from(&profile));
        match groups.get_mut(place.unwrap_or(MOST - 1)) {
            Some((items, group)) => {
                items.push(item);
                group.add(&profile);
            }
            None => groups.push((vec![item], profile)),
        }
    }
    groups.into_iter().map(|(items, _)| items).collect()
}
