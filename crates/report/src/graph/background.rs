//! Work for which no user waits: the deliveries of queues, and the requests of batch jobs.

use super::health::awaited;
use super::paths::widest_path;
use super::{Call, CallGraph, CallNumbers, Health, Kind, USERS};
use faultlab_core::engine::Text;
use faultlab_core::text;
use std::ops::Range;

/// Whether a node begins its requests by itself.
pub(super) fn is_job(graph: &CallGraph, node: usize) -> bool {
    node != USERS && graph.calls.iter().all(|call| call.to != node)
}

/// How many calls failed in these slices all the way from a service up to a queue or a job, and the path of a cause through these.
pub(super) fn failures(graph: &CallGraph, service: usize, slices: &Range<usize>) -> Option<(u64, Vec<usize>)> {
    let failed = |call: &Call| CallNumbers::over(&call.slices[slices.clone()]).failed_calls;
    let mut upwards = Vec::new();
    let mut fewest = u64::MAX;
    let mut node = service;
    while upwards.is_empty() || graph.nodes[node].kind != Kind::Queue && !is_job(graph, node) {
        upwards.push(node);
        // Calls may form a cycle.
        let callers = graph.calls.iter().filter(|call| call.to == node && !upwards.contains(&call.from));
        let call = callers.max_by_key(|call| failed(call)).filter(|call| failed(call) > 0)?;
        fewest = fewest.min(failed(call));
        node = call.from;
    }
    Some((fewest, path_to(graph, node).into_iter().chain(upwards.into_iter().rev()).collect()))
}

/// The path to a service through the queue with the oldest backlog whose deliveries wait for it.
pub(super) fn path_through_backlog(graph: &CallGraph, service: usize) -> Option<Vec<usize>> {
    let needs_it = |delivery: &&Call| {
        let has_backlog = graph.nodes[delivery.from].health.contains(&Health::Backlog);
        has_backlog && (delivery.to == service || awaited(graph, delivery.to).contains(&service))
    };
    let delivery = graph.calls.iter().filter(needs_it).max_by_key(|call| graph.nodes[call.from].total.oldest)?;
    let mut path = [path_to(graph, delivery.from), vec![delivery.to, service]].concat();
    path.dedup();
    Some(path)
}

/// The way of most requests to a queue or a job. What no user calls comes right after the users.
fn path_to(graph: &CallGraph, node: usize) -> Vec<usize> {
    let (calls, path) = widest_path(graph, node, |call| CallNumbers::over(&call.slices).calls);
    if calls > 0 { path } else { vec![USERS, node] }
}

/// What failed along such a path, in words.
pub(super) fn in_words(graph: &CallGraph, path: &[usize]) -> Text {
    // The service itself may be a queue, to which a job sends.
    let queue = path[..path.len() - 1].iter().rposition(|node| graph.nodes[*node].kind == Kind::Queue);
    let names: Vec<&str> = path[queue.unwrap_or(1)..].iter().map(|node| graph.nodes[*node].name.as_str()).collect();
    match queue {
        Some(_) => text!("so deliveries of messages failed along {}", names.join(" → ")),
        None => text!("so requests of a batch job failed along {}", names.join(" → ")),
    }
}
