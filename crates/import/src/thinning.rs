//! Graphs that are too large to simulate lose their rarest calls.
//!
//! The sum of a thousand services' traffic has every call that was ever made. A request that made all of them would lead to billions of others. A
//! scenario may have a million for each, so calls that few requests make are left out until there are no more.

use super::graph::{ALWAYS, Call, Graph, Row};
use super::numbers::list;

/// The most calls that one request may lead to, as the pattern has it.
const MOST: u64 = 1_000_000;

/// The most instances of all services. The pattern allows twice as many nodes.
const MOST_INSTANCES: u64 = 10_000;

/// Shares of requests in parts per million. Calls that fewer make are left out, if need be.
const SHARES: [u64; 10] = [1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, ALWAYS];

/// Leaves out calls, and says so.
pub(super) fn thin(graph: &mut Graph) {
    let mut least = 0;
    for share in SHARES {
        if largest(graph) <= MOST {
            break;
        }
        least = share;
        graph.keep_calls(|_, call| call.share >= share);
    }
    if least > 0 {
        let percent = faultlab_core::engine::Share::from_ppm(least as u32);
        graph.about.push(format!(
            "Calls that fewer than {percent} of a service's requests make are left out: there were too many."
        ));
    }
}

/// Gives the largest services fewer instances if there are too many, and says so.
pub(super) fn bound_instances(graph: &mut Graph) {
    let places = |service: &super::graph::Service| {
        service.instances.unwrap_or(1).max(service.operation.scale.map_or(1, |scale| scale.max.into()))
    };
    if graph.services.iter().map(places).fold(0, u64::saturating_add) <= MOST_INSTANCES {
        return;
    }
    let most = (MOST_INSTANCES / graph.services.len() as u64).clamp(1, 1_000);
    let mut names = Vec::new();
    for service in graph.services.iter_mut().filter(|service| places(service) > most) {
        service.instances = service.instances.map(|instances| instances.min(most));
        service.operation.scale.iter_mut().for_each(|scale| scale.max = scale.max.min(most as u32));
        names.push(service.name.clone());
    }
    if !names.is_empty() {
        graph.about.push(format!(
            "These have at most {most} instances here, because more cannot be simulated: {}.",
            list(&names)
        ));
    }
}

/// How many calls a request leads to at most.
fn largest(graph: &Graph) -> u64 {
    let (row, works) = (Row::of(graph), graph.works());
    let (_, order) = row.levels(&works);
    let mut sizes = vec![0_u64; works.len()];
    for place in order.into_iter().rev() {
        let size = |call: &Call| call.times.saturating_mul(sizes[row.place(call.to)].saturating_add(1));
        sizes[place] = works[place].stages.iter().flatten().map(size).fold(0, u64::saturating_add);
    }
    sizes.into_iter().max().unwrap_or(0)
}
