//! Which operations of a service differ: those that lead to other services than the rest, take much longer or fail far more often, become endpoints.
//!
//! A service may have hundreds of operations, some with a number in their names. Those that call the same services are one endpoint, named by
//! the most frequent of them.

use super::profile::Profile;
use super::tally::Kind;
use super::visits::Visit;
use super::{Name, Names, retries};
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
    /// The service and the endpoint of a request.
    pub(super) fn kind(&self, visit: &Visit) -> Kind {
        (visit.service, self.places.get(&(visit.service, visit.operation)).copied())
    }

    /// The most frequent kind of request to a service.
    pub(super) fn usual_kind(&self, service: Name) -> Kind {
        (service, self.endpoints.contains_key(&service).then_some(0))
    }
}

/// Operations that do the same, each with how often it was asked for.
struct Alike {
    profile: Profile,
    operations: Vec<(u64, Name)>,
}

/// Finds them.
pub(super) fn operations(visits: &[Visit], names: &Names) -> Operations {
    let mut services: OrderedMap<Name, OrderedMap<Name, Vec<usize>>> = OrderedMap::new();
    for (place, visit) in visits.iter().enumerate() {
        services.entry(visit.service).or_default().entry(visit.operation).or_default().push(place);
    }
    let mut operations = Operations::default();
    for (service, places) in services {
        let mut groups = groups(&places, visits);
        if groups.len() < 2 {
            continue;
        }
        for group in &mut groups {
            group.operations.order_by_key(|(count, name)| (Reverse(*count), names.get(*name)));
        }
        groups.order_by_key(|group| (Reverse(group.profile.requests), names.get(group.operations[0].1)));
        groups.truncate(MOST);
        for (place, group) in groups.iter().enumerate() {
            operations.places.extend(group.operations.iter().map(|(_, operation)| ((service, *operation), place)));
        }
        operations.endpoints.insert(service, groups.iter().map(|group| group.operations[0].1).collect());
    }
    operations
}

/// Puts the operations of one service together, each of which comes with the places of its visits.
fn groups(operations: &OrderedMap<Name, Vec<usize>>, visits: &[Visit]) -> Vec<Alike> {
    let mut profiles = Vec::from_iter(operations.iter().map(|(name, places)| (*name, Profile::of(places, visits))));
    // Rare operations come last, and join the quickest.
    profiles.order_by_key(|(_, profile)| profile.median.unwrap_or(u64::MAX));
    let mut by_calls: OrderedMap<OrderedSet<Name>, Vec<Alike>> = OrderedMap::new();
    for (name, profile) in profiles {
        let calls = operations[&name].iter().flat_map(|place| &visits[*place].calls);
        let groups = by_calls.entry(calls.map(|call| retries::service(call, visits)).collect()).or_default();
        let counted = (profile.requests, name);
        match groups.iter_mut().take(MOST).find(|group| !group.profile.differs_from(&profile)) {
            Some(group) => {
                group.profile.add(&profile);
                group.operations.push(counted);
            }
            None => groups.push(Alike { profile, operations: vec![counted] }),
        }
    }
    by_calls.into_values().flatten().collect()
}
