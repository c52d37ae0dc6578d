//! Troubles that happened at the same time.
//!
//! A slice has only one health, so a crash hides a partition, and a partition hides a breaker. These troubles are counted directly, so
//! their times are read from the numbers of the run itself, whichever run or fault has suggested them.

use super::causes::GAP;
use super::{CallGraph, Cause, FaultTarget, Health, Numbers, Phase};
use crate::timeline::Interval;
use faultlab_core::engine::ordered::Sorting;
use std::ops::Range;

/// The troubles in which a service does not answer, unless its instances are down.
const SILENCES: [Health; 3] = [Health::Paused, Health::CutOff, Health::Stalled];
/// An absence with more stretches than this is told as one that came and went.
const MOST_STRETCHES: usize = 6;

/// Gives a cause what other troubles have hidden of it.
pub(super) fn complete(graph: &CallGraph, cause: &mut Cause) {
    let slices = &graph.nodes[cause.service].slices;
    cause.phases.retain(|phase| !phase.health.is_silent());
    cause.phases.extend(SILENCES.into_iter().flat_map(|health| absences(graph, cause.service, health)));
    set_times(graph, cause);
    let phases = &mut cause.phases;
    // Callers hold back some requests in most outages. That is told if it was a trouble of its own, or ended most calls of a silence.
    if phases.iter().all(|phase| phase.health != Health::HeldBack) {
        phases.extend(phases.iter().find_map(|phase| held_back_in(slices, phase)));
    }
    for Phase { slices: held, .. } in phases.iter_mut().filter(|phase| phase.health == Health::HeldBack) {
        let holds = |slice: &usize| slices[*slice].held_back > 0;
        while let Some(earlier) = (held.start.saturating_sub(GAP + 1)..held.start).find(holds) {
            held.start = earlier;
        }
        while let Some(later) = (held.end..slices.len().min(held.end + GAP + 1)).rfind(holds) {
            held.end = later + 1;
        }
    }
    phases.order_by_key(order);
}

/// Gives each absence of a cause the times that it had in this run. Another fault may have ended it early, as a crash ends a pause.
pub(super) fn set_times(graph: &CallGraph, cause: &mut Cause) {
    for health in [Health::Down].into_iter().chain(SILENCES) {
        if cause.phases.iter().any(|phase| phase.health == health) {
            cause.phases.retain(|phase| phase.health != health);
            cause.phases.extend(absences(graph, cause.service, health));
        }
    }
    cause.phases.order_by_key(order);
}

/// An absence comes before what begins with it, and follows from it.
fn order(phase: &Phase) -> (usize, bool) {
    (phase.slices.start, !phase.health.is_absence())
}

/// The first slice of a silence in which callers held calls back, if they did so with most.
fn held_back_in(slices: &[Numbers], silence: &Phase) -> Option<Phase> {
    let numbers = Numbers::over(&slices[silence.slices.clone()]);
    let first = silence.slices.clone().find(|slice| slices[*slice].held_back > 0)?;
    let phase = Phase { health: Health::HeldBack, slices: first..first + 1, is_intermittent: false };
    (silence.health.is_silent() && numbers.held_back > numbers.requests).then_some(phase)
}

/// The stretches in which a service had this kind of absence. A new one begins where its extent changes.
fn absences(graph: &CallGraph, service: usize, health: Health) -> Vec<Phase> {
    // A silence of the network shows only while callers send, so a short gap in it is a matter of chance.
    let gap = if matches!(health, Health::Down | Health::Paused) { 0 } else { GAP };
    let extents: Vec<_> = (0..graph.slices()).map(|slice| extent(graph, service, health, slice)).collect();
    let mut stretches: Vec<Range<usize>> = Vec::new();
    let mut end = 0;
    for same in extents.chunk_by(|one, next| one == next) {
        let slices = end..end + same.len();
        end = slices.end;
        let goes_on = |last: &Range<usize>| {
            // A single slice may count both an instance that returns and one that leaves.
            let is_change = slices.start == last.end && (last.len() == 1 || slices.len() == 1);
            is_change || slices.start <= last.end + gap && extents[last.end - 1] == same[0]
        };
        match stretches.last_mut() {
            _ if same[0] == Extent::Instances(0) => {}
            Some(last) if goes_on(last) => last.end = end,
            _ => stretches.push(slices),
        }
    }
    if stretches.len() <= MOST_STRETCHES {
        return stretches.into_iter().map(|slices| Phase { health, slices, is_intermittent: false }).collect();
    }
    let slices = stretches[0].start..stretches[stretches.len() - 1].end;
    let is_intermittent = stretches.iter().map(Range::len).sum::<usize>() < slices.len();
    vec![Phase { health, slices, is_intermittent }]
}

/// How much of a service an absence concerns in a slice.
#[derive(PartialEq)]
enum Extent {
    /// One stands for any number where the numbers do not tell.
    Instances(u32),
    /// What the faults with these numbers cut off.
    Partitions(Vec<usize>),
}

fn extent(graph: &CallGraph, service: usize, health: Health, slice: usize) -> Extent {
    let node = &graph.nodes[service];
    let numbers = &node.slices[slice];
    let cuts = |((_, during), target): &(&(String, Interval), &FaultTarget)| {
        let slices = graph.slices_of(during);
        let is_met = || node.slices[slices.clone()].iter().any(|numbers| numbers.cut > 0);
        slices.contains(&slice) && target.calls.iter().any(|call| call.to == service) && is_met()
    };
    let partitions = Vec::from_iter(graph.faults.iter().zip(&graph.targets).filter(cuts).map(|(_, it)| it.fault));
    Extent::Instances(match health {
        Health::Down => numbers.down.max((node.health[slice] == Health::Down).into()),
        Health::Paused => numbers.paused,
        Health::Stalled => numbers.is_stalled.into(),
        _ if partitions.is_empty() => (numbers.cut > 0).into(),
        _ => return Extent::Partitions(partitions),
    })
}
