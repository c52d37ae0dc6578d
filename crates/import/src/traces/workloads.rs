//! A server and its worker often report one name. They are two services, since neither does the work of the other.

use super::parties::{Party, stated};
use super::{Name, Recording, Side};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// With fewer requests, an instance may have only one kind by chance.
const ENOUGH: usize = 5;

/// Names the workloads of one service after themselves if no operation is that of two, as with a server and its worker.
/// Versions have their operations in common.
pub(super) fn tell_apart(Recording { parties, spans, .. }: &mut Recording) {
    let by_number = parties.by_number();
    let requests = spans.iter().filter(|span| matches!(span.side, Side::Server | Side::Consumer) && !span.is_probe);
    let mut operations: OrderedMap<&String, OrderedSet<(Name, &String)>> = OrderedMap::new();
    for (service, operation) in OrderedSet::from_iter(requests.map(|span| (span.service, span.operation))) {
        let Party { name, workload, .. } = by_number[&service];
        operations.entry(name).or_default().insert((operation, workload));
    }
    operations.retain(|name, all| {
        let are_disjoint = OrderedSet::from_iter(all.iter().map(|(operation, _)| operation)).len() == all.len();
        // SDKs give this name to all programs that have none.
        stated(all.iter().map(|(_, workload)| &***workload)).len() > 1 && are_disjoint
            || name.starts_with("unknown_service")
    });
    let apart: OrderedSet<String> = operations.keys().map(|name| (*name).clone()).collect();
    let rename = |(mut party, number): (Party, Name)| {
        if apart.contains(&party.name) && !party.workload.is_empty() {
            party.former_name = std::mem::replace(&mut party.name, party.workload.clone());
        }
        (party, number)
    };
    parties.0 = std::mem::take(&mut parties.0).into_iter().map(rename).collect();
}

/// Gives the instances that only consume messages a service of their own, if all others only answer requests.
pub(super) fn tell_workers_apart(Recording { names, spans, .. }: &mut Recording) {
    // How many requests and how many messages each instance has.
    let mut services: OrderedMap<Name, OrderedMap<Name, [usize; 2]>> = OrderedMap::new();
    for span in spans.iter().filter(|span| matches!(span.side, Side::Server | Side::Consumer) && !span.is_probe) {
        let Some(instance) = span.instance else { continue };
        let counts = services.entry(span.service).or_default().entry(instance).or_default();
        counts[usize::from(span.side == Side::Consumer)] += 1;
    }
    let mut workers = OrderedMap::new();
    for (service, instances) in services {
        let counts = || instances.values();
        let are_apart =
            counts().all(|counts| counts.contains(&0)) && counts().flatten().sum::<usize>() >= ENOUGH * instances.len();
        if are_apart && counts().any(|[requests, _]| *requests > 0) {
            let name = format!("{}-worker", names.get(service));
            let own = instances.iter().filter(|(_, [requests, _])| *requests == 0);
            workers.extend(own.map(|(instance, _)| ((service, Some(*instance)), names.of(&name))));
        }
    }
    for span in spans {
        span.service = workers.get(&(span.service, span.instance)).copied().unwrap_or(span.service);
    }
}
