//! When the troubles of a cause began and ended.
//!
//! The health of a service tells that badly. A slice has only one, so a crash hides a partition, and a partition hides a breaker. And
//! most troubles show only while callers send. So times come from the counts of the run and from its faults.

use super::causes::{GAP, LASTING, MINOR};
use super::{CallGraph, Cause, FaultTarget, Health, Numbers, Phase};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{NodeId, Span};
use std::collections::BTreeSet;
use std::ops::Range;

/// The troubles in which a service does not answer, unless its instances are down.
const SILENCES: [Health; 3] = [Health::Paused, Health::CutOff, Health::Stalled];
/// The troubles that a fault can cause, but also a setting.
const DEGRADATIONS: [Health; 3] = [Health::Slow, Health::Failing, Health::Network];
/// A trouble with more stretches than this is told as one that came and went.
const MOST_STRETCHES: usize = 6;
/// A silence of the network shows only while callers send, so a gap of this length in it is a matter of chance.
const CHANCE: Span = Span::from_secs(1);
/// A breaker lets calls through now and then. It has closed if it holds none back for so long, although callers send.
const CLOSED: Span = Span::from_secs(5);

/// Gives a cause its times, and what other troubles have hidden of it.
pub(super) fn complete(graph: &CallGraph, cause: &mut Cause) {
    let silences = Vec::from_iter(SILENCES.into_iter().flat_map(|health| phases(graph, cause.service, health)));
    let is_told = cause.phases.iter().any(|phase| phase.health == Health::HeldBack);
    cause.phases.retain(|phase| !phase.health.is_silent());
    correct(graph, cause);
    cause.phases.extend(silences);
    if !is_told {
        let held = held_back(graph, cause.service);
        if held.iter().any(|held| is_notable(graph, cause, held)) {
            cause.phases.extend(held);
        }
    }
    cause.phases.order_by_key(order);
}

/// Callers hold back some calls in most outages. That is notable if it ends most calls of a silence, or if callers wait to reconnect for
/// a while after an absence. These calls may be few, if a breaker further up lets few come.
fn is_notable(graph: &CallGraph, cause: &Cause, held: &Phase) -> bool {
    let numbers = |slices: &Range<usize>| Numbers::over(&graph.nodes[cause.service].slices[slices.clone()]);
    let absences = || cause.phases.iter().filter(|phase| phase.health.is_absence() && phase.meets(&held.slices));
    let mut silences = absences().filter(|phase| phase.health.is_silent()).map(|phase| numbers(&phase.slices));
    let rest = absences().map(|phase| phase.slices.end).max().map(|end| end..held.slices.end);
    let afterwards = rest.filter(|slices| slices.len() >= graph.slices_in(LASTING)).map(|slices| numbers(&slices));
    silences.any(|it| it.held_back > it.requests) || afterwards.is_some_and(|it| it.unconnected > it.requests)
}

/// Gives each trouble of a cause the times that it had in this run. Another fault may have ended it early, as a crash ends a pause.
fn correct(graph: &CallGraph, cause: &mut Cause) {
    for health in [Health::Down, Health::HeldBack].into_iter().chain(SILENCES).chain(DEGRADATIONS) {
        let seen = Vec::from_iter(cause.phases.extract_if(.., |phase| phase.health == health));
        cause.phases.extend(match health {
            _ if seen.is_empty() => seen,
            Health::HeldBack => held_back(graph, cause.service),
            _ if health.is_absence() => phases(graph, cause.service, health),
            _ => degradation(graph, cause.service, health, seen),
        });
    }
    cause.phases.order_by_key(order);
}

/// An absence comes before what begins with it, and follows from it.
fn order(phase: &Phase) -> (usize, bool) {
    (phase.slices.start, !phase.health.is_absence())
}

/// The times of the faults behind a trouble, unless it was also seen without them.
fn degradation(graph: &CallGraph, service: usize, health: Health, mut seen: Vec<Phase>) -> Vec<Phase> {
    let injected = phases(graph, service, health);
    let (Some(first), Some(last)) = (injected.first(), injected.last()) else { return seen };
    // What began during a fault ends up to one latency later.
    let latency = graph.nodes[service].slices.iter().filter_map(|slice| slice.p99).max().unwrap_or_default();
    let explained = first.slices.start..last.slices.end + GAP + graph.slices_in(latency);
    seen.retain(|phase| phase.slices.start < explained.start || phase.slices.end > explained.end);
    let mut all = Vec::new();
    for phase in injected {
        match seen.iter_mut().find(|seen| seen.meets(&phase.slices)) {
            Some(Phase { slices, .. }) => {
                *slices = slices.start.min(phase.slices.start)..slices.end.max(phase.slices.end)
            }
            None => all.push(phase),
        }
    }
    [all, seen].concat()
}

/// The stretches in which callers held back calls to a service.
fn held_back(graph: &CallGraph, service: usize) -> Vec<Phase> {
    let held = |phase: &Phase| Numbers::over(&graph.nodes[service].slices[phase.slices.clone()]).held_back;
    let mut all = phases(graph, service, Health::HeldBack);
    let most = all.iter().map(held).max().unwrap_or(0);
    all.retain(|phase| held(phase) * MINOR >= most);
    all
}

/// The stretches in which a service had this trouble. A new one begins where its extent changes.
fn phases(graph: &CallGraph, service: usize, health: Health) -> Vec<Phase> {
    let gap = match health {
        Health::CutOff | Health::Stalled => GAP.min((CHANCE.as_nanos() / graph.slice.as_nanos()) as usize),
        Health::HeldBack => graph.slices_in(CLOSED),
        _ => 0,
    };
    let extents = extents(graph, service, health);
    // How many of these slices speak against the trouble. No call can be held back while a breaker further up lets none come.
    let without = |slices: Range<usize>| {
        let is_telling = |slice: &usize| health != Health::HeldBack || graph.nodes[service].slices[*slice].requests > 0;
        slices.filter(|slice| extents[*slice] == Extent::NONE).filter(is_telling).count()
    };
    let mut stretches: Vec<Range<usize>> = Vec::new();
    let mut end = 0;
    for same in extents.chunk_by(|one, next| one == next) {
        let slices = end..end + same.len();
        end = slices.end;
        let goes_on = |last: &Range<usize>| {
            // A single slice may count both an instance that returns and one that leaves.
            let is_change = slices.start == last.end && (last.len() == 1 || slices.len() == 1);
            // The times of a known partition are no matter of chance.
            let gap = if matches!(same[0], Extent::Cut(_)) { 0 } else { gap };
            is_change || without(last.end..slices.start) <= gap && extents[last.end - 1] == same[0]
        };
        match stretches.last_mut() {
            _ if same[0] == Extent::NONE => {}
            Some(last) if goes_on(last) => last.end = end,
            _ => stretches.push(slices),
        }
    }
    let is_whole = stretches.len() <= MOST_STRETCHES;
    if !is_whole {
        stretches[0].end = stretches[stretches.len() - 1].end;
        stretches.truncate(1);
    }
    let phase = |slices: Range<usize>| {
        let without = without(slices.clone());
        let is_intermittent = match health {
            Health::HeldBack => without * 4 > slices.len(),
            _ => !is_whole && without > 0,
        };
        Phase { health, slices, is_intermittent }
    };
    stretches.into_iter().map(phase).collect()
}

/// How much of a service a trouble concerns in a slice.
#[derive(PartialEq)]
enum Extent {
    /// One stands for any number where the numbers do not tell.
    Instances(u32),
    /// What the faults with these numbers hit.
    Faults(Vec<usize>),
    /// These callers cannot reach these instances.
    Cut(BTreeSet<(NodeId, NodeId)>),
}

impl Extent {
    const NONE: Self = Self::Instances(0);
}

/// The extent of a trouble in each slice.
fn extents(graph: &CallGraph, service: usize, health: Health) -> Vec<Extent> {
    let node = &graph.nodes[service];
    let counts = |(slices, _): &(Range<usize>, &FaultTarget)| match health {
        Health::CutOff => node.slices[slices.clone()].iter().any(|numbers| numbers.cut > 0),
        // A crash or a pause is counted by instance, with the time that it really took.
        _ => DEGRADATIONS.contains(&health),
    };
    let faults = Vec::from_iter(graph.faults_at(service, health).filter(counts));
    let extent = |(slice, numbers): (usize, &Numbers)| {
        let active = Vec::from_iter(faults.iter().filter(|(slices, _)| slices.contains(&slice)).map(|(_, it)| *it));
        Extent::Instances(match health {
            Health::CutOff if !active.is_empty() => return Extent::Cut(cut_links(&active, service)),
            _ if !active.is_empty() => return Extent::Faults(active.iter().map(|target| target.fault).collect()),
            Health::Down => numbers.down.max((node.health[slice] == Health::Down).into()),
            Health::Paused => numbers.paused,
            Health::Stalled => numbers.is_stalled.into(),
            Health::CutOff => (numbers.cut > 0).into(),
            Health::HeldBack => (numbers.held_back > 0).into(),
            _ => 0,
        })
    };
    node.slices.iter().enumerate().map(extent).collect()
}

/// The callers of a service with the instances that these partitions take from them.
fn cut_links(partitions: &[&FaultTarget], service: usize) -> BTreeSet<(NodeId, NodeId)> {
    let mut links = BTreeSet::new();
    for call in partitions.iter().flat_map(|target| &target.calls).filter(|call| call.to == service) {
        for caller in &call.callers {
            links.extend(call.instances.iter().map(|instance| (*caller, *instance)));
        }
    }
    links
}
