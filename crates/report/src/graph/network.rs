//! Whose network was bad.
//!
//! The time in the network counts for the service that is called. A bad link of one service also delays its own calls, and then all
//! that it calls seem to have one.

use super::numbers::lower_quartile;
use super::{CallGraph, Health, Numbers, Service};
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{Span, Text};
use faultlab_core::text;
use std::ops::Range;

/// By how many slices the signs of one trouble may lie apart at a caller and at what it calls.
const NEAR: usize = 5;

/// From which mean time in the network on, in nanoseconds, the requests to a service are delayed.
#[derive(Clone, Copy)]
pub(super) struct Threshold(u64);

impl Threshold {
    pub(super) fn of(service: &Service) -> Self {
        let usual = lower_quartile(service.slices.iter().filter_map(of_answers)).unwrap_or(0);
        // A trouble that does not end may fill most of the run.
        let at_first = service.slices.iter().filter_map(of_answers).take(3).max().unwrap_or(0);
        Self(usual.min(at_first).saturating_mul(5).max(Span::from_millis(10).as_nanos()))
    }

    /// Whether the requests that got an answer were delayed.
    pub(super) fn is_exceeded(self, numbers: &Numbers) -> bool {
        of_answers(numbers).is_some_and(|time| time > self.0)
    }

    /// The same with the requests that timed out.
    pub(super) fn is_exceeded_by_all(self, numbers: &Numbers) -> bool {
        in_network(numbers).as_nanos().checked_div(numbers.ended()) > Some(self.0)
    }

    /// Whether the network also took a fifth of the callers' wait. Then it explains their timeouts and their full pools.
    pub(super) fn is_far_exceeded(self, numbers: &Numbers) -> bool {
        self.is_exceeded_by_all(numbers) && in_network(numbers).times(5) >= numbers.waited
    }
}

fn in_network(numbers: &Numbers) -> Span {
    numbers.in_network + numbers.lost_in_network
}

fn of_answers(numbers: &Numbers) -> Option<u64> {
    numbers.in_network.as_nanos().checked_div(numbers.ended() - numbers.errors.timeout)
}

/// Whether the network made up most of the wait for a service.
pub(super) fn is_main_wait(numbers: &Numbers) -> bool {
    in_network(numbers).times(2) > numbers.waited
}

/// A service only shares the bad network of its caller, unless its own calls suffer too.
pub(super) fn locate(graph: &mut CallGraph) {
    let is_bad = |node: usize, slice: usize| {
        let near = slice.saturating_sub(NEAR)..graph.slices().min(slice + NEAR + 1);
        graph.nodes[node].health[near].contains(&Health::Network)
    };
    let is_shared = |&(node, slice): &(usize, usize)| {
        graph.nodes[node].health[slice] == Health::Network
            && graph.calls.iter().any(|call| call.to == node && is_bad(call.from, slice))
            && !graph.calls.iter().any(|call| call.from == node && is_bad(call.to, slice))
    };
    let all = (0..graph.nodes.len()).flat_map(|node| (0..graph.slices()).map(move |slice| (node, slice)));
    for (node, slice) in all.filter(is_shared).collect::<Vec<_>>() {
        graph.nodes[node].health[slice] = Health::Affected;
    }
}

/// What else suffered from the network during the trouble of a service, in words.
pub(super) fn extent(graph: &CallGraph, service: usize, slices: &Range<usize>) -> Option<Text> {
    let is_delayed = |node: &usize| {
        let node = &graph.nodes[*node];
        Threshold::of(node).is_exceeded_by_all(&Numbers::over(&node.slices[slices.clone()]))
    };
    let others: Vec<usize> = (0..graph.nodes.len()).filter(|node| *node != service).filter(is_delayed).collect();
    let is_callee = |node: &usize| graph.calls.iter().any(|call| (call.from, call.to) == (service, *node));
    if !others.iter().all(is_callee) {
        return Some(text!("as did {}", count(others.len() as u64, "other service")));
    }
    let names: Vec<&str> = others.iter().map(|node| graph.nodes[*node].name.as_str()).collect();
    (!names.is_empty()).then(|| text!("also on its calls to {}", names.join(", ")))
}
