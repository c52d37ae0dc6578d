//! Which operations of a service differ: those that call other services than the rest, take much longer or fail far more often, become endpoints.
//!
//! A service may have hundreds of operations, some with a number in their names. Those that call the same services are one endpoint, named by
//! the most frequent of them.

use super::tally::Kind;
use super::visits::Visit;
use super::{Name, Names, Recording, Side, quantile, retries};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::cmp::Reverse;

/// How many endpoints a service gets. The requests to others count as those without an endpoint.
const MOST: usize = 12;

/// An operation that was seen so often, and whose median is so many times that of another, differs from it.
const OFTEN: usize = 10;
const SLOWER: u64 = 3;

/// So does one that has failed as often, at so many times the rate of the others.
const WORSE: u64 = 3;

/// The endpoints of the services.
#[derive(Debug, Default)]
pub(super) struct Operations {
    /// The operations that name the endpoints of a service, the most frequent first. Most services have none.
    pub(super) endpoints: OrderedMap<Name, Vec<Name>>,
    /// The endpoint of an operation of a service, by its place.
    places: OrderedMap<(Name, Name), usize>,
}

impl Operations {
    /// The service and the endpoint of a request.
    pub(super) fn kind(&self, visit: &Visit) -> Kind {
        (visit.service, self.places.get(&(visit.service, visit.operation)).copied())
    }

    /// The most frequent kind of request to a service.
    pub(super) fn usual_kind(&self, service: Name) -> Kind {
        (service, self.endpoints.contains_key(&service).then_some(0))
    }
}

/// Operations that call the same services, each with how often it was asked for.
type Alike = Vec<(u64, Name)>;

/// What such operations have in common: the services that they call, the number of their group by time, and whether they often fail.
type Likeness<'s> = (&'s OrderedSet<Name>, usize, bool);

/// The operations that fail far more often than the others of their service.
fn failing(visits: &[Visit]) -> OrderedSet<(Name, Name)> {
    // Failures and visits, of each operation and of all.
    let mut counts: OrderedMap<(Name, Option<Name>), [u64; 2]> = OrderedMap::new();
    for (visit, operation) in visits.iter().flat_map(|visit| [(visit, Some(visit.operation)), (visit, None)]) {
        let [failed, all] = counts.entry((visit.service, operation)).or_default();
        *failed += u64::from(visit.failed);
        *all += 1;
    }
    let stands_out = |(&(service, operation), &[failed, all]): (&(Name, Option<Name>), &[u64; 2])| {
        let [failed_of_service, of_service] = counts[&(service, None)];
        let is_worse = failed * (of_service - all) > WORSE * (failed_of_service - failed) * all;
        operation.filter(|_| failed >= OFTEN as u64 && is_worse).map(|operation| (service, operation))
    };
    counts.iter().filter_map(stands_out).collect()
}

/// Gives a request that comes back to an operation another name, as when services call each other through their gateway. With
/// one name the two would be a cycle.
pub(super) fn name_inner_requests(Recording { spans, names, .. }: &mut Recording, tree: &[(usize, Option<usize>)]) {
    /// How many requests above one are searched.
    const SEARCHED: usize = 16;
    let mut outer: Vec<Option<usize>> = vec![None; spans.len()];
    let mut inner = Vec::new();
    for &(place, parent) in tree {
        let Some(parent) = parent else { continue };
        outer[place] = if spans[parent].side == Side::Server { Some(parent) } else { outer[parent] };
        let span = &spans[place];
        let is_same =
            |other: &usize| (spans[*other].service, spans[*other].operation) == (span.service, span.operation);
        let mut above = std::iter::successors(outer[place], |other| outer[*other]).take(SEARCHED);
        inner.extend((span.side == Side::Server && above.any(|other| is_same(&other))).then_some(place));
    }
    for place in inner {
        spans[place].operation = names.of(&format!("{}-inner", names.get(spans[place].operation)));
    }
}

/// Finds them.
pub(super) fn operations(visits: &[Visit], names: &Names) -> Operations {
    let mut called: OrderedMap<(Name, Name), (Vec<u64>, OrderedSet<Name>)> = OrderedMap::new();
    for visit in visits {
        let (lengths, services) = called.entry((visit.service, visit.operation)).or_default();
        lengths.push(visit.length);
        services.extend(visit.calls.iter().map(|call| retries::service(call, visits)));
    }
    let failing = failing(visits);
    // Rare operations tell no time, and count as the quickest.
    let median = |lengths: &[u64]| if lengths.len() < OFTEN { 0 } else { quantile(lengths, 50) };
    let mut by_time: Vec<_> =
        called.iter().map(|(names, (lengths, services))| (median(lengths), names, lengths.len(), services)).collect();
    by_time.order_by_key(|(median, ..)| *median);
    let mut alike: OrderedMap<Name, OrderedMap<Likeness, Alike>> = OrderedMap::new();
    // For operations that call the same: the number of the slowest group so far, and its least median.
    let mut slowest: OrderedMap<(Name, &OrderedSet<Name>), (usize, u64)> = OrderedMap::new();
    for (median, (service, operation), count, services) in by_time {
        let (group, least) = slowest.entry((*service, services)).or_insert((0, 0));
        if median > least.saturating_mul(SLOWER) {
            *group += usize::from(*least > 0);
            *least = median;
        }
        let key = (services, *group, failing.contains(&(*service, *operation)));
        alike.entry(*service).or_default().entry(key).or_default().push((count as u64, *operation));
    }
    let mut operations = Operations::default();
    for (service, groups) in alike.into_iter().filter(|(_, groups)| groups.len() > 1) {
        let mut groups: Vec<Alike> = groups.into_values().collect();
        for group in &mut groups {
            group.order_by_key(|(count, name)| (Reverse(*count), names.get(*name)));
        }
        let size = |group: &Alike| group.iter().map(|(count, _)| count).sum::<u64>();
        groups.order_by_key(|group| (Reverse(size(group)), names.get(group[0].1)));
        groups.truncate(MOST);
        for (place, group) in groups.iter().enumerate() {
            operations.places.extend(group.iter().map(|(_, operation)| ((service, *operation), place)));
        }
        operations.endpoints.insert(service, groups.iter().map(|group| group[0].1).collect());
    }
    operations
}
