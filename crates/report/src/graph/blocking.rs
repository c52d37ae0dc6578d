//! Callers whose workers are all taken, because they wait for another service.
//!
//! Latencies mislead here. Requests wait far longer in the caller's queue than at the service that fills it, so that service seems to
//! play a small part. What counts is its share of the time for which the caller's workers are blocked.

use super::health::{awaited, is_full, lacks_connections, mostly};
use super::numbers::lower_quartile;
use super::{Call, CallGraph, CallNumbers, Numbers};
use std::ops::Range;

/// The callers on a path that are full because they wait for its last service.
pub(super) fn blocked_on(graph: &CallGraph, path: &[usize], slices: &Range<usize>) -> Vec<usize> {
    let upwards = path.windows(2).rev().take_while(|call| is_main_wait(graph, call[0], call[1], slices));
    upwards.map(|call| call[0]).filter(|caller| is_blocked(graph, *caller, slices)).collect()
}

/// Whether a service is full because it waits, and one for which it waits is in trouble.
pub(super) fn is_held_up(graph: &CallGraph, service: usize, slices: &Range<usize>) -> bool {
    is_blocked(graph, service, slices)
        && awaited(graph, service).into_iter().any(|other| holds_up(graph, other, slices))
}

/// Whether a service is in trouble again and again, while one that waits for it is full for most of the run. That caller lets so few
/// requests through that no single trouble lasts.
pub(super) fn is_chronic(graph: &CallGraph, service: usize) -> bool {
    let troubled = graph.nodes[service].health.iter().filter(|health| health.delays()).count();
    let waits = |caller| is_blocked(graph, caller, &(0..graph.slices())) && awaited(graph, caller).contains(&service);
    troubled * 3 >= graph.slices() && (0..graph.nodes.len()).any(waits)
}

/// The caller that ran out of memory as soon as a service was slow. That ends its calls, so the trouble seems brief and may show only
/// after the kill.
pub(super) fn killed_caller(graph: &CallGraph, service: usize, slices: &Range<usize>) -> Option<usize> {
    let latency = Numbers::over(&graph.nodes[service].slices[slices.clone()]).p99.unwrap_or_default();
    let began = slices.start.saturating_sub(graph.slices_in(latency) + 1);
    let is_killed = |caller: &usize| {
        let first = graph.nodes[*caller].slices.iter().position(|numbers| numbers.oom_kills > 0);
        first.is_some_and(|slice| (began..=slices.end).contains(&slice))
    };
    (0..graph.nodes.len()).filter(is_killed).find(|caller| awaited(graph, *caller).contains(&service))
}

/// So many failures, but fewer in proportion if the last caller on a path waits longer for another service.
pub(super) fn part_of(failures: u64, graph: &CallGraph, path: &[usize], slices: &Range<usize>) -> u64 {
    let [.., caller, service] = *path else { return failures };
    let waited = |node: usize| u128::from(Numbers::over(&graph.nodes[node].slices[slices.clone()]).waited.as_nanos());
    let longest = graph.calls.iter().filter(|call| call.from == caller).map(|call| waited(call.to)).max().unwrap_or(0);
    (u128::from(failures) * waited(service)).checked_div(longest).map_or(failures, |part| part.max(1) as u64)
}

fn holds_up(graph: &CallGraph, service: usize, slices: &Range<usize>) -> bool {
    let node = &graph.nodes[service];
    slices.clone().filter(|slice| node.health[*slice].holds_up(&node.slices[*slice])).count() * 2 > slices.len()
}

fn is_blocked(graph: &CallGraph, service: usize, slices: &Range<usize>) -> bool {
    mostly(&graph.nodes[service].slices[slices.clone()], |numbers| is_full(numbers) && numbers.mostly_waits())
}

/// Whether a caller waits for the connections to this service, spends a third of its waiting on it, or waits longer than usual mainly
/// for it.
fn is_main_wait(graph: &CallGraph, caller: usize, service: usize, slices: &Range<usize>) -> bool {
    let numbers = |node: usize| Numbers::over(&graph.nodes[node].slices[slices.clone()]);
    let latency = |node: usize| numbers(node).mean_latency().unwrap_or(0);
    let usual = |node: usize| lower_quartile(graph.nodes[node].slices.iter().filter_map(Numbers::mean_latency));
    // The sum of a time over the requests to the service, and over all of the caller.
    let sums = |time: &dyn Fn(usize) -> u64| -> (u128, u128) {
        let requests = |call: &Call| CallNumbers::over(&call.slices[slices.clone()]).requests;
        let sum = |call: &Call| u128::from(requests(call)) * u128::from(time(call.to));
        let calls = || graph.calls.iter().filter(|call| call.from == caller);
        (calls().filter(|call| call.to == service).map(sum).sum(), calls().map(sum).sum())
    };
    let (own, all) = sums(&latency);
    let (own_excess, excess) = sums(&|node| latency(node).saturating_sub(usual(node).unwrap_or(0)));
    lacks_connections(&numbers(service)) || own * 3 > all || own_excess * 2 > excess && own_excess * 10 > all
}
