//! Along which calls the trouble of a service reached the users.

use super::numbers::lower_quartile;
use super::{Call, CallGraph, CallNumbers, Kind, USERS};
use std::ops::Range;

/// So many calls must fail on a path before it counts for more than the busiest one.
const FEW: u64 = 10;

/// The path from the users to a service whose narrowest call is widest, and that width. Without one, zero and no nodes.
pub(super) fn widest_path(graph: &CallGraph, service: usize, width: impl Fn(&Call) -> u64) -> (u64, Vec<usize>) {
    let widths: Vec<u64> = graph.calls.iter().map(width).collect();
    let mut best = vec![0; graph.nodes.len()];
    let mut before = vec![USERS; graph.nodes.len()];
    best[USERS] = u64::MAX;
    // Callers come first, so only a cycle needs more than one round.
    let mut has_grown = true;
    while std::mem::take(&mut has_grown) {
        for (call, width) in graph.calls.iter().zip(&widths) {
            let width = best[call.from].min(*width);
            if width > best[call.to] {
                best[call.to] = width;
                before[call.to] = call.from;
                has_grown = true;
            }
        }
    }
    if best[service] == 0 {
        return (0, Vec::new());
    }
    let upwards = std::iter::successors(Some(service), |node| (*node != USERS).then(|| before[*node]));
    let mut path: Vec<usize> = upwards.collect();
    path.reverse();
    (best[service], path)
}

/// The numbers of a call in the whole run. Those of a queue do not count, because no caller waits for its deliveries.
pub(super) fn if_awaited(graph: &CallGraph, call: &Call) -> CallNumbers {
    match graph.nodes[call.from].kind {
        Kind::Queue => CallNumbers::default(),
        _ => CallNumbers::over(&call.slices),
    }
}

/// The path along which most calls to a service failed in these slices, and how many did. A failure travels up through calls that fail.
pub(super) fn failing_path(graph: &CallGraph, service: usize, window: &Range<usize>) -> (u64, Vec<usize>) {
    widest_path(graph, service, |call| match graph.nodes[call.from].kind {
        Kind::Queue => 0,
        _ => CallNumbers::over(&call.slices[window.clone()]).failed_calls,
    })
}

/// Most calls to a slow service may come from a caller that has the time to wait. Then requests fail on the path through another.
pub(super) fn through_failing_caller(graph: &CallGraph, busiest: Vec<usize>, window: &Range<usize>) -> Vec<usize> {
    let [.., caller, service] = busiest[..] else { return busiest };
    let is_other = |call: &&Call| {
        call.to == service && !busiest.contains(&call.from) && CallNumbers::over(&call.slices[window.clone()]).calls > 0
    };
    let others = graph.calls.iter().filter(is_other).map(|call| failing_path(graph, call.from, window));
    match others.max_by_key(|(failed, _)| *failed) {
        Some((FEW.., path)) if failing_path(graph, caller, window).0 == 0 => [path, vec![service]].concat(),
        _ => busiest,
    }
}

/// The path on which callers waited most in these slices, beyond the time that their calls usually take.
pub(super) fn slowest_path(graph: &CallGraph, service: usize, window: &Range<usize>) -> Option<Vec<usize>> {
    let delay = |call: &Call| {
        let outside = call.slices.iter().enumerate().filter(|(slice, _)| !window.contains(slice));
        let usual =
            lower_quartile(outside.filter_map(|(_, it)| it.waited.as_nanos().checked_div(it.calls))).unwrap_or(0);
        let CallNumbers { calls, waited, .. } = CallNumbers::over(&call.slices[window.clone()]);
        // Among calls that are all still open, the busiest counts.
        waited.as_nanos().saturating_sub(usual.saturating_mul(calls)).saturating_add(calls)
    };
    let is_awaited = |call: &Call| graph.nodes[call.from].kind != Kind::Queue;
    let (width, path) = widest_path(graph, service, |call| if is_awaited(call) { delay(call) } else { 0 });
    (width > 0).then_some(path)
}
