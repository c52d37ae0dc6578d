//! Which operations of a service differ: those that call other services than the rest become endpoints.
//!
//! A service may have hundreds of operations, some with a number in their names. Those that call the same services are one endpoint, named by
//! the most frequent of them.

use super::visits::{To, Visit};
use super::{Name, Names};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::cmp::Reverse;

/// How many endpoints a service gets. The requests to others count as those without an endpoint.
const MOST: usize = 12;

/// The endpoints of the services.
#[derive(Debug, Default)]
pub(super) struct Operations {
    /// The operations that name the endpoints of a service, the most frequent first. Most services have none.
    pub(super) endpoints: OrderedMap<Name, Vec<Name>>,
    /// The endpoint of an operation of a service, by its place.
    places: OrderedMap<(Name, Name), usize>,
}

impl Operations {
    /// The endpoint of a request.
    pub(super) fn endpoint(&self, visit: &Visit) -> Option<usize> {
        self.places.get(&(visit.service, visit.operation)).copied()
    }
}

/// Operations that call the same services, each with how often it was asked for.
type Alike = Vec<(u64, Name)>;

/// Finds them.
pub(super) fn operations(visits: &[Visit], names: &Names) -> Operations {
    let mut called: OrderedMap<(Name, Name), (u64, OrderedSet<Name>)> = OrderedMap::new();
    for visit in visits {
        let (count, services) = called.entry((visit.service, visit.operation)).or_default();
        *count += 1;
        services.extend(visit.calls.iter().map(|call| match call.to {
            To::Visit(place) => visits[place].service,
            To::Peer(name) => name,
        }));
    }
    let mut alike: OrderedMap<Name, OrderedMap<&OrderedSet<Name>, Alike>> = OrderedMap::new();
    for ((service, operation), (count, services)) in &called {
        alike.entry(*service).or_default().entry(services).or_default().push((*count, *operation));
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
