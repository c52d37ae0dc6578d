//! Which operations of a service differ: those that lead to other services than the rest, take much longer or fail far more often, become endpoints.
//!
//! A service may have hundreds of operations, some with a number in their names. Those that call the same services are one endpoint, named by
//! the most frequent of them.

use super::profile::{Profile, alike};
use super::tally::Kind;
use super::visits::Visit;
use super::{Name, Names, retries};
use crate::names::{distinct, valid};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::cmp::Reverse;

/// How many endpoints a service gets. The requests to others count as those without an endpoint.
const MOST: usize = 12;

/// The endpoints of the services.
#[derive(Debug, Default)]
pub(super) struct Operations {
    /// The names of the endpoints of a service, the most frequent first. Most services have none.
    pub(super) endpoints: OrderedMap<Name, Vec<String>>,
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
        let count = |operation: &Name| places[operation].len();
        for (_, group) in &mut groups {
            group.order_by_key(|operation| (Reverse(count(operation)), names.get(*operation)));
        }
        let mut endpoints = Vec::from_iter(endpoint_names(&groups, names).into_iter().zip(groups));
        endpoints.order_by_key(|(name, (_, group))| (Reverse(group.iter().map(count).sum::<usize>()), name.clone()));
        endpoints.truncate(MOST);
        for (place, (name, (_, group))) in endpoints.into_iter().enumerate() {
            operations.places.extend(group.into_iter().map(|operation| ((service, operation), place)));
            operations.endpoints.entry(service).or_default().push(name);
        }
    }
    operations
}

/// The services that some operations call, and these operations.
type Group = (OrderedSet<Name>, Vec<Name>);

/// Groups with the same title are named after the services that they call, and then get letters from the quickest to the
/// slowest. So a saved correction means the same endpoint after the mix of requests has changed.
fn endpoint_names(groups: &[Group], names: &Names) -> Vec<String> {
    let titles = Vec::from_iter(groups.iter().map(|(_, operations)| valid(names.get(operations[0]), "other")));
    let name = |((called, _), title): (&Group, &String)| {
        let called = Vec::from_iter(called.iter().map(|service| names.get(*service))).join("-");
        match titles.iter().filter(|other| *other == title).count() {
            1 => title.clone(),
            _ if called.is_empty() => format!("{title}-local"),
            _ => valid(&format!("{title}-to-{called}"), "other"),
        }
    };
    distinct(groups.iter().zip(&titles).map(name))
}

/// Puts the operations of one service together, each of which comes with the places of its visits.
fn groups(operations: &OrderedMap<Name, Vec<usize>>, visits: &[Visit]) -> Vec<Group> {
    let mut by_calls: OrderedMap<OrderedSet<Name>, Vec<(Name, Profile)>> = OrderedMap::new();
    for (name, places) in operations {
        let calls = places.iter().flat_map(|place| &visits[*place].calls);
        let called = calls.map(|call| retries::service(call, visits)).collect();
        by_calls.entry(called).or_default().push((*name, Profile::of(places, visits)));
    }
    let split =
        |(called, profiles): (OrderedSet<Name>, _)| alike(profiles).into_iter().map(move |it| (called.clone(), it));
    by_calls.into_iter().flat_map(split).collect()
}
