//! The causes of a run whose control runs have found the faults that matter.
//!
//! The target of each such fault is a cause. The numbers of the run only say how it fared, and which troubles followed.

use super::experiment::{Culprit, Experiment};
use crate::graph::paths::{if_awaited, slowest_path, through_failing_caller, widest_path};
use crate::graph::{CallGraph, Cause, Effect, FaultTarget, Health, Phase, background, causes, sentence, times};
use faultlab_core::engine::Text;
use faultlab_core::engine::ordered::Sorting;
use std::cmp::Reverse;
use std::ops::Range;

/// A cause with what ranks it.
struct Ranked {
    cause: Cause,
    breaks_a_bound: bool,
    /// The worst harm that it stands for, and the bad requests of that.
    effect: Effect,
    harm: u64,
    is_doubtful: bool,
}

/// Replaces the causes that were inferred from the numbers.
pub(super) fn causes(graph: &mut CallGraph, experiment: &Experiment, culprits: &[Culprit]) -> Option<()> {
    let guilty = Vec::from_iter(culprits.iter().map(|culprit| culprit.fault));
    let counted = experiment.counted();
    let ranked = |cause, culprit: &Culprit| Ranked {
        cause,
        breaks_a_bound: culprit.breaks_a_bound,
        effect: culprit.effect,
        harm: experiment.harm(culprit.fault, culprit.effect.min(counted)),
        is_doubtful: culprit.is_doubtful,
    };
    let mut all = Vec::new();
    for culprit in culprits {
        // A fault that has only slowed requests down does not belong in a sentence on why they failed.
        let as_bad = Vec::from_iter(culprits.iter().filter(|it| it.effect >= culprit.effect).map(|it| it.fault));
        all.extend(targets(graph, culprit, &as_bad).into_iter().map(|cause| ranked(cause, culprit)));
    }
    // Another trouble is there anyway, or follows from the culprits if it also shows without the other faults.
    let reduced = experiment.with(&guilty)?;
    let surge = culprits.iter().find(|it| occurrences(graph, &[it.fault]).all(|(_, it)| it.services.is_empty()));
    for cause in &graph.causes {
        let shows_in =
            |run: &CallGraph| run.causes.iter().any(|it| it.service == cause.service && it.effect != Effect::None);
        let cause = without_innocent_faults(graph, cause.clone(), &guilty);
        if cause.phases.is_empty() || !shows_in(&reduced.graph) {
            continue;
        }
        let is_there_anyway = shows_in(&experiment.healthy.graph);
        let effect = cause.effect;
        let harm = if is_there_anyway { experiment.count(&experiment.healthy, effect.min(counted)).bad } else { 0 };
        let is_doubtful = sentence::is_dispensable(graph, cause.service)
            || harm == 0 && is_as_busy_as_ever(graph, &experiment.healthy.graph, &cause);
        all.push(match surge {
            // A surge has no target, so what follows from it stands for it.
            Some(surge) if !is_there_anyway || harm == 0 => ranked(cause, surge),
            _ => Ranked { cause, breaks_a_bound: false, effect, harm, is_doubtful },
        });
    }
    all.order_by_key(|it| Reverse((it.breaks_a_bound, it.harm > 0, it.effect.min(counted), it.harm)));
    let mut named: Vec<Cause> = Vec::new();
    for Ranked { cause, is_doubtful, .. } in all {
        if named.iter().all(|known| known.service != cause.service) {
            show_in_picture(graph, &cause);
            named.push(Cause { text: sentence::of(graph, &cause, named.len(), is_doubtful), ..cause });
        }
    }
    graph.causes = named;
    Some(())
}

/// Whether a service was only saturated, and at its peak at most a fifth busier than in the `healthy` run.
fn is_as_busy_as_ever(graph: &CallGraph, healthy: &CallGraph, cause: &Cause) -> bool {
    let [own, usual] = [graph, healthy].map(|run| run.nodes[cause.service].peak_busy().as_ppm());
    own <= usual + usual / 5 && cause.phases.iter().all(|phase| phase.health == Health::Saturated)
}

/// Each time that one of these faults happened, with its slices.
fn occurrences<'g>(graph: &'g CallGraph, faults: &[&str]) -> impl Iterator<Item = (Range<usize>, &'g FaultTarget)> {
    let all = graph.faults.iter().zip(&graph.targets).filter(|((words, _), _)| faults.contains(&words.as_str()));
    all.map(|((_, during), target)| (graph.slices_of(during), target))
}

/// The services that a fault has struck. Of several, as in a zone, the numbers say which mattered.
fn targets(graph: &CallGraph, culprit: &Culprit, guilty: &[&str]) -> Vec<Cause> {
    let faults = [culprit.fault];
    let struck = Vec::from_iter(occurrences(graph, &faults).flat_map(|(_, target)| target.services.clone()));
    let mut seen = Vec::from_iter(graph.causes.iter().filter(|cause| struck.contains(&cause.service)).cloned());
    // A partition also parts its target from what that calls, but few requests get so far. Retries may count one request
    // many times, so of two services that can each explain all failures, the caller comes first.
    if occurrences(graph, &faults).all(|(_, target)| target.health == Some(Health::CutOff)) {
        let users = &graph.users().total;
        let failed = Some(users.requests - users.ok).filter(|_| culprit.effect == Effect::Failed).unwrap_or(u64::MAX);
        let stopped = |cause: &Cause| graph.nodes[cause.service].total.cut + graph.nodes[cause.service].total.held_back;
        seen.order_by_key(|cause| (Reverse(stopped(cause).min(failed)), cause.service));
    }
    if seen.is_empty() {
        // Callers come first, so the last is the deepest.
        let service = struck.iter().copied().max_by_key(|service| graph.nodes[*service].total.cut);
        let unseen = |service| Cause {
            service,
            phases: Vec::new(),
            effect: Effect::None,
            path: Vec::new(),
            text: Text::default(),
        };
        seen.extend(service.map(unseen));
    }
    let describe = |(index, mut cause): (usize, Cause)| {
        add_faults(graph, &mut cause, guilty);
        times::complete(graph, &mut cause);
        let mut cause = without_innocent_faults(graph, cause, guilty);
        let start = cause.phases.iter().map(|phase| phase.slices.start).min()?;
        let end = cause.phases.iter().map(|phase| phase.slices.end).max()?;
        let is_corrected = culprit.effect != Effect::None && (index == 0 || cause.effect > culprit.effect);
        if is_corrected && cause.effect != culprit.effect {
            // A consumer reaches users only through the queue that it fills.
            let backlog = || Some((Effect::Backlog, background::path_through_backlog(graph, cause.service)?));
            let direct = path(graph, cause.service, culprit.effect, &(start..end)).map(|path| (culprit.effect, path));
            if let Some((effect, path)) = direct.or_else(backlog) {
                cause = Cause { effect, path, ..cause };
            }
        }
        Some(cause)
    };
    seen.into_iter().enumerate().filter_map(describe).collect()
}

/// Adds the faults that the numbers do not show. A slice has only one health, so an instance that is away hides any other trouble, and
/// most faults show only while callers still send.
fn add_faults(graph: &CallGraph, cause: &mut Cause, guilty: &[&str]) {
    for (slices, target) in occurrences(graph, guilty).filter(|(_, it)| it.services.contains(&cause.service)) {
        let Some(health) = target.health.filter(|_| !slices.is_empty()) else { continue };
        // The sentence on a saturated service says that its work was slower.
        let tells_slowdown = |known: &Phase| {
            let common = known.slices.start.max(slices.start)..known.slices.end.min(slices.end);
            (known.health, health) == (Health::Saturated, Health::Slow)
                && known.begins_in(&slices)
                && common.len() * 4 >= slices.len() * 3
        };
        if !cause.phases.iter().any(|known| known.health == health || tells_slowdown(known)) {
            cause.phases.push(Phase { health, slices, is_intermittent: false });
        }
    }
}

/// A service may have met two faults, and only one with any harm.
fn without_innocent_faults(graph: &CallGraph, mut cause: Cause, guilty: &[&str]) -> Cause {
    let all = graph.faults.iter().map(|(words, _)| words.as_str());
    let innocent = Vec::from_iter(all.filter(|fault| !guilty.contains(fault)));
    let service = cause.service;
    let comes_from = |phase: &Phase, faults: &[&str]| {
        let mut own = occurrences(graph, faults).filter(|(_, target)| target.services.contains(&service));
        own.any(|(slices, target)| target.health == Some(phase.health) && phase.meets(&slices))
    };
    cause.phases.retain(|phase| comes_from(phase, guilty) || !comes_from(phase, &innocent));
    cause
}

/// The calls along which the effect of a cause went.
fn path(graph: &CallGraph, service: usize, effect: Effect, slices: &Range<usize>) -> Option<Vec<usize>> {
    let busiest =
        || Some(widest_path(graph, service, |call| if_awaited(graph, call).calls).1).filter(|it| !it.is_empty());
    match effect {
        Effect::Failed => Some(through_failing_caller(graph, busiest()?, slices)),
        Effect::Slowed => slowest_path(graph, service, slices).or_else(busiest),
        Effect::Background => background::failures(graph, service, slices).map(|(_, path)| path),
        _ => None,
    }
}

/// Marks what has no symptom of its own: a fault that the numbers hardly show, and the callers that were only slowed.
fn show_in_picture(graph: &mut CallGraph, cause: &Cause) {
    for phase in cause.phases.iter().filter(|phase| !phase.is_intermittent) {
        for node in cause.path.iter().filter(|node| **node != cause.service && cause.effect == Effect::Slowed) {
            causes::relabel(graph, *node, phase.slices.clone(), Health::Healthy, Health::Affected);
        }
        if graph.faults_at(cause.service, phase.health).next().is_some() && !phase.health.is_absence() {
            for unseen in [Health::Healthy, Health::Affected] {
                causes::relabel(graph, cause.service, phase.slices.clone(), unseen, phase.health);
            }
        }
    }
}
