//! What the run itself shows of a cause that a control run has found.
//!
//! A fault may do harm alone and none beside another, which keeps the requests away from it.

use super::health::{FULL, PRESSED, awaited};
use super::numbers::lower_quartile;
use super::{CallGraph, Cause, Health, Kind, Numbers, Phase, Service};
use faultlab_core::engine::Span;

/// Whether the numbers leave open that a service had this trouble. Only what follows from its load can be ruled out.
pub(super) fn is_possible(service: &Service, phase: &Phase) -> bool {
    let numbers = Numbers::over(&service.slices[phase.slices.clone()]);
    match phase.health {
        Health::Saturated => is_strained(&numbers),
        Health::HeldBack => numbers.held_back > 0,
        _ => true,
    }
}

/// Whether the troubles of a service neither failed nor delayed a request.
pub(super) fn is_unmet(graph: &CallGraph, cause: &Cause) -> bool {
    let slices = &graph.nodes[cause.service].slices;
    let usual = lower_quartile(slices.iter().filter_map(|slice| slice.p99).map(Span::as_nanos)).map(Span::from_nanos);
    let is_unmet = |phase: &Phase| {
        // The requests that a trouble has held up end right after it.
        let window = phase.slices.start..slices.len().min(phase.slices.end + 1);
        let numbers = Numbers::over(&slices[window.clone()]);
        let is_quick =
            !is_strained(&numbers) && numbers.slowdown().is_none() && numbers.p99 <= usual.map(|usual| usual.times(2));
        // What another trouble has held up may arrive at once, and strain the service for a moment.
        let is_negligible = numbers.waited.times(20) < Numbers::over(&graph.users().slices[window]).waited;
        let is_as_usual = matches!(phase.health, Health::Saturated | Health::Slow | Health::Paused | Health::TimingOut)
            && (is_quick || is_negligible)
            && (numbers.ended() + numbers.needless) * 10 >= numbers.requests * 9;
        let has_delayed = numbers.requests > 0 && phase.health.holds_up(&numbers) && !is_as_usual;
        numbers.errors.sum() + numbers.held_back == 0 && !has_delayed
    };
    !is_behind_queue(graph, cause.service) && cause.phases.iter().all(is_unmet)
}

/// Whether a service has only made requests wait: none was given up or turned down on its path since its trouble began, and none hangs.
pub(super) fn has_only_delayed(graph: &CallGraph, cause: &Cause) -> bool {
    let users = &graph.users().total;
    let are_few_open = users.requests.saturating_sub(users.ended()) * 10 <= users.errors.sum();
    let only_delays = |it: &Phase| it.health.delays() && (it.slices.end < graph.slices() || are_few_open);
    let start = cause.phases.iter().map(|phase| phase.slices.start).min().unwrap_or(0);
    let has_failures = |node: &usize| {
        let Numbers { errors, held_back, .. } = Numbers::over(&graph.nodes[*node].slices[start..]);
        // A caller's errors may come from any service that it calls, and so may the breakers that they open.
        if *node == cause.service { held_back + errors.sum() > 0 } else { errors.sum() > errors.error }
    };
    cause.phases.iter().all(only_delays)
        && !cause.path.iter().skip(1).any(has_failures)
        && !is_behind_queue(graph, cause.service)
}

/// Whether a service was only saturated, and at its peak at most a fifth busier than in the `healthy` run.
pub(super) fn has_its_usual_load(graph: &CallGraph, healthy: &CallGraph, cause: &Cause) -> bool {
    let [own, usual] = [graph, healthy].map(|run| run.nodes[cause.service].peak_busy().as_ppm());
    own <= usual + usual / 5 && cause.phases.iter().all(|phase| phase.health == Health::Saturated)
}

/// What waits in a queue is no request yet, so the numbers of such a service do not show all its harm.
fn is_behind_queue(graph: &CallGraph, service: usize) -> bool {
    let mut deliveries = graph.calls.iter().filter(|call| graph.nodes[call.from].kind == Kind::Queue);
    deliveries.any(|it| [it.from, it.to].contains(&service) || awaited(graph, it.to).contains(&service))
}

fn is_strained(numbers: &Numbers) -> bool {
    numbers.fullest >= FULL || numbers.busy >= PRESSED
}
