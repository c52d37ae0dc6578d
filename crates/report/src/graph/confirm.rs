//! Corrects the causes of a run by its control runs.
//!
//! The causes are read from the run that has only the major faults, where no coincidence misleads. The target of such a fault comes before
//! the troubles that followed, and a fault that breaks no bound comes after those that do. The sentences have the numbers of the run itself.

use super::paths::{if_awaited, slowest_path, through_failing_caller, widest_path};
use super::{CallGraph, Cause, Effect, FaultTarget, Health, Phase, background, causes, sentence, signs, times};
use crate::timeline::Interval;
use faultlab_core::engine::ordered::Sorting;
use std::cmp::Reverse;

/// What the control runs have shown.
pub(super) struct Evidence<'a> {
    /// What they counted: failed requests, or slow ones.
    pub(super) effect: Effect,
    /// The run without faults, and its bad requests.
    pub(super) healthy: &'a CallGraph,
    pub(super) usual: u64,
    /// The run without the minor faults.
    pub(super) major: &'a CallGraph,
    pub(super) suspects: Vec<Suspect<'a>>,
}

/// A fault that was tried.
pub(super) struct Suspect<'a> {
    pub(super) words: &'a str,
    /// How many bad requests it explains.
    pub(super) harm: u64,
    pub(super) is_major: bool,
    /// Whether clearly fewer requests are bad without it.
    pub(super) is_needed: bool,
    /// Whether this run misses a bound of `[expect]` because of it.
    pub(super) breaks_a_bound: bool,
    /// The causes of the run that has no other fault.
    pub(super) alone: Vec<Cause>,
}

impl Suspect<'_> {
    /// Each time that it happened.
    fn targets<'g>(&'g self, graph: &'g CallGraph) -> impl Iterator<Item = (&'g Interval, &'g FaultTarget)> {
        let own = graph.faults.iter().zip(&graph.targets).filter(|((words, _), _)| words == self.words);
        own.map(|((_, during), target)| (during, target))
    }

    fn is_aimed_at(&self, graph: &CallGraph, cause: &Cause) -> bool {
        self.targets(graph).any(|(_, target)| target.services.contains(&cause.service))
    }
}

/// A cause with its rank.
struct Ranked {
    cause: Cause,
    /// The bad requests that it stands for.
    harm: u64,
    /// Whether its service is the target of a fault. Otherwise it follows from another trouble, or is there anyway.
    is_target: bool,
    is_doubtful: bool,
}

pub(super) fn correct(graph: &mut CallGraph, evidence: &Evidence) {
    let mut all = of_major_faults(graph, evidence);
    for suspect in &evidence.suspects {
        add_target(&mut all, graph, suspect, evidence.effect);
    }
    // The control runs say nothing about effects that they did not count.
    let is_unchecked =
        |cause: &&Cause| matches!(cause.effect, Effect::Background | Effect::Backlog) || cause.effect > evidence.effect;
    for cause in graph.causes.iter().filter(is_unchecked) {
        add(&mut all, Ranked { cause: cause.clone(), harm: 0, is_target: false, is_doubtful: false });
    }
    rank(&mut all, graph, evidence);
    for Ranked { cause, .. } in &mut all {
        cause.phases.retain(|phase| signs::is_possible(&graph.nodes[cause.service], phase));
        take_phases(graph, cause, &evidence.suspects);
        add_hidden_phases(graph, cause, &evidence.suspects);
        times::correct(graph, cause);
        drop_harmless_phases(graph, cause, &evidence.suspects);
        mark_slowed(graph, cause);
    }
    all.retain(|it| !it.cause.phases.is_empty());
    // A delay that fails requests alone may fail none here, as when another fault has taken load away.
    let is_only_late = evidence.effect == Effect::Slowed && graph.users().total.errors.sum() == 0;
    let has_failed =
        |it: &Ranked| it.cause.effect == Effect::Failed && !is_only_late && !signs::has_only_delayed(graph, &it.cause);
    if is_only_late || all.iter().any(has_failed) {
        for it in all.iter_mut().filter(|it| it.cause.effect == Effect::Failed && !has_failed(it)) {
            it.cause.effect = Effect::Slowed;
            it.harm = if evidence.effect == Effect::Failed { 0 } else { it.harm };
        }
        rank(&mut all, graph, evidence);
    }
    // A fault that does harm alone stays named, but it has done none if another one has kept the requests away.
    let is_unmet = |it: &Ranked| {
        let is_needed = evidence.suspects.iter().any(|fault| fault.is_needed && fault.is_aimed_at(graph, &it.cause));
        it.cause.effect >= Effect::Slowed && !is_needed && signs::is_unmet(graph, &it.cause)
    };
    if !all.iter().all(is_unmet) {
        all.order_by_key(is_unmet);
        all.iter_mut().filter(|it| is_unmet(it)).for_each(|it| it.cause.effect = Effect::None);
    }
    let worded =
        |(rank, it): (usize, Ranked)| Cause { text: sentence::of(graph, &it.cause, rank, it.is_doubtful), ..it.cause };
    graph.causes = all.into_iter().enumerate().map(worded).collect();
}

/// Adds the target of a fault, as its own run shows it or else as the fault describes it. The control runs have `counted` one effect.
fn add_target(all: &mut Vec<Ranked>, graph: &CallGraph, suspect: &Suspect, counted: Effect) {
    let ranked = |cause, is_doubtful| Ranked { cause, harm: suspect.harm, is_target: true, is_doubtful };
    // A major fault needs this only if another has hidden it.
    let is_own =
        |cause: &&Cause| (cause.effect != Effect::None || suspect.breaks_a_bound) && suspect.is_aimed_at(graph, cause);
    for cause in suspect.alone.iter().filter(is_own) {
        add(all, ranked(cause.clone(), suspect.harm == 0 && counted == Effect::Failed && !suspect.breaks_a_bound));
    }
    let is_named = all.iter().any(|it| it.cause.effect >= counted && suspect.is_aimed_at(graph, &it.cause));
    if let Some(cause) = from_fault(graph, suspect, counted).filter(|_| suspect.is_major && !is_named) {
        add(all, ranked(cause, false));
    }
    // The catching up after a fault may be all that the numbers show of it.
    let is_named = all.iter().any(|it| it.is_target && suspect.is_aimed_at(graph, &it.cause));
    let matters = suspect.breaks_a_bound || suspect.is_major;
    if let Some(cause) = from_fault(graph, suspect, Effect::Backlog).filter(|_| matters && !is_named) {
        add(all, ranked(cause, false));
    }
}

/// Puts the worst cause first, and leaves out those that came to nothing.
fn rank(all: &mut Vec<Ranked>, graph: &CallGraph, evidence: &Evidence) {
    let has_effect = all.iter().any(|it| it.cause.effect != Effect::None);
    let comes_from = |cause: &Cause, breaks_a_bound: bool| {
        let mut suspects = evidence.suspects.iter().filter(|it| it.breaks_a_bound == breaks_a_bound);
        suspects.any(|it| it.is_aimed_at(graph, cause) || it.alone.iter().any(|own| own.service == cause.service))
    };
    all.retain(|it| it.cause.effect != Effect::None || !has_effect || it.is_target && comes_from(&it.cause, true));
    let is_any_broken = evidence.suspects.iter().any(|it| it.breaks_a_bound);
    all.order_by_key(|Ranked { cause, harm, is_target, .. }| {
        let is_aside = is_any_broken && comes_from(cause, false) && !comes_from(cause, true);
        // The numbers of a target may show less than its fault has done, as when a backlog fills a queue that then fails users.
        let effect = if *is_target && *harm > 0 { evidence.effect } else { cause.effect.min(evidence.effect) };
        (is_aside, Reverse((effect, *harm, *is_target)))
    });
}

/// A service is named once, with its worst effect.
fn add(all: &mut Vec<Ranked>, new: Ranked) {
    match all.iter_mut().find(|known| known.cause.service == new.cause.service) {
        Some(known) if known.cause.effect < new.cause.effect => {
            *known = Ranked { harm: known.harm.max(new.harm), ..new }
        }
        Some(_) => {}
        None => all.push(new),
    }
}

fn of_major_faults(graph: &CallGraph, evidence: &Evidence) -> Vec<Ranked> {
    let harmful = || evidence.suspects.iter().filter(|suspect| suspect.harm > 0);
    let rank = |cause: &Cause| {
        let is_like = |other: &Cause| other.service == cause.service && other.effect >= cause.effect;
        let aimed = harmful().filter(|it| it.is_aimed_at(graph, cause)).map(|it| it.harm).max();
        let usual = evidence.healthy.causes.iter().any(is_like).then_some(evidence.usual);
        // What follows from the faults comes after all their targets. A surge has none, so there it stands for the fault.
        let follows = harmful().filter(|it| it.is_major).map(|it| it.harm).min();
        let surges = harmful().filter(|it| it.targets(graph).all(|(_, target)| target.services.is_empty()));
        let surge = surges.filter(|it| it.alone.iter().any(is_like)).map(|it| it.harm).max();
        // The run may still have a fault whose harm is within chance.
        let is_of_fault = |it: &Suspect| {
            let mut own = it.targets(graph).filter(|(_, target)| target.services.contains(&cause.service));
            own.any(|(_, target)| cause.phases.iter().all(|phase| target.health == Some(phase.health)))
        };
        let is_harmless = evidence.effect == Effect::Failed && evidence.suspects.iter().any(is_of_fault);
        let is_aside = is_harmless
            || sentence::is_dispensable(graph, cause.service)
            || usual.is_none() && signs::has_its_usual_load(graph, evidence.healthy, cause);
        Ranked {
            cause: cause.clone(),
            harm: aimed.max(usual).max(surge).or(follows).unwrap_or(0),
            is_target: aimed.is_some(),
            is_doubtful: aimed.is_none() && is_aside,
        }
    };
    evidence.major.causes.iter().map(rank).collect()
}

/// The cause that a fault was, if its target is a partition's, one service, or the link to one, for which users or a backlog wait.
fn from_fault(graph: &CallGraph, suspect: &Suspect, effect: Effect) -> Option<Cause> {
    let (_, target) = suspect.targets(graph).next()?;
    let health = target.health?;
    let service = match (health, &target.services[..]) {
        (_, &[service]) | (Health::Network, &[_, service]) => service,
        (Health::CutOff, all) => *all.iter().max_by_key(|service| graph.nodes[**service].total.cut)?,
        _ => return None,
    };
    let times = || suspect.targets(graph).map(|(during, _)| graph.slices_of(during));
    let slices = times().map(|it| it.start).min()?..times().map(|it| it.end).max()?;
    let busiest = || widest_path(graph, service, |call| if_awaited(graph, call).calls).1;
    let path = match effect {
        Effect::Backlog => background::path_through_backlog(graph, service)?,
        Effect::Failed if !slices.is_empty() => through_failing_caller(graph, busiest(), &slices),
        Effect::Slowed if !slices.is_empty() => slowest_path(graph, service, &slices).unwrap_or_else(busiest),
        _ => busiest(),
    };
    let is_seen = !path.is_empty() && !slices.is_empty();
    let phases = vec![Phase { health, slices, is_intermittent: times().count() > 1 }];
    is_seen.then_some(Cause { service, phases, effect, path, text: String::new() })
}

/// Gives a cause the troubles that the run itself showed. If a minor fault is among them, it only takes their times, since that fault
/// may have ended them early. If the run showed none, its picture gets those of the cause. An absence shows there anyway.
fn take_phases(graph: &mut CallGraph, cause: &mut Cause, suspects: &[Suspect]) {
    let aimed = || suspects.iter().filter(|it| it.is_aimed_at(graph, cause));
    let is_minor = |phase: &Phase| {
        let is_aside =
            |it: &&Suspect| !it.is_major && (it.harm == 0 && !it.breaks_a_bound || aimed().any(|it| it.is_major));
        let mut minor = aimed().filter(is_aside).flat_map(|it| it.targets(graph));
        minor.any(|(_, target)| target.health == Some(phase.health))
            && cause.phases.iter().all(|it| it.health != phase.health)
    };
    let own = graph.causes.iter().find(|own| own.service == cause.service);
    if let Some(own) = own.filter(|own| !own.phases.iter().any(is_minor)) {
        return cause.phases.clone_from(&own.phases);
    }
    for phase in &mut cause.phases {
        if let Some(seen) = own.and_then(|own| own.phases.iter().find(|seen| seen.health == phase.health)) {
            phase.clone_from(seen);
        }
    }
    for phase in cause.phases.iter().filter(|phase| !phase.is_intermittent && !phase.health.is_absence()) {
        let health = &mut graph.nodes[cause.service].health[phase.slices.clone()];
        health.iter_mut().filter(|health| !health.is_trouble()).for_each(|health| *health = phase.health);
    }
}

/// A service may have met two faults, and only one with any harm.
fn drop_harmless_phases(graph: &CallGraph, cause: &mut Cause, suspects: &[Suspect]) {
    let service = cause.service;
    let comes_from = |phase: &Phase, is_harmful: bool| {
        let chosen = suspects.iter().filter(|it| (it.harm > 0 || it.breaks_a_bound) == is_harmful);
        let mut faults = chosen.flat_map(|it| it.targets(graph)).filter(|(_, it)| it.services.contains(&service));
        faults.any(|(during, it)| it.health == Some(phase.health) && phase.meets(&graph.slices_of(during)))
    };
    // An instance stays down while it starts, so a crash that is over may still be the reason.
    let is_harmless = |it: &Phase| it.health != Health::Down && comes_from(it, false) && !comes_from(it, true);
    if cause.phases.iter().any(|phase| comes_from(phase, true)) {
        cause.phases.retain(|phase| !is_harmless(phase));
    }
}

/// Those who were only slowed have no symptom of their own, and would look healthy.
fn mark_slowed(graph: &mut CallGraph, cause: &Cause) {
    for phase in cause.phases.iter().filter(|phase| cause.effect == Effect::Slowed && !phase.is_intermittent) {
        for node in cause.path.iter().filter(|node| **node != cause.service) {
            causes::relabel(graph, *node, phase.slices.clone(), Health::Healthy, Health::Affected);
        }
    }
}

/// Adds what the numbers do not show of the major faults. A slice has only one health, so an instance that is away hides any other
/// trouble. A short fault is dropped beside its long aftermath, and most faults show only while callers still send.
fn add_hidden_phases(graph: &CallGraph, cause: &mut Cause, suspects: &[Suspect]) {
    let major = suspects.iter().filter(|it| it.is_major).filter_map(|it| from_fault(graph, it, Effect::None));
    for phase in major.filter(|it| it.service == cause.service).flat_map(|it| it.phases) {
        // The sentence on a saturated service says that its work was slower.
        let tells_slowdown = |known: &Phase| {
            let common = known.slices.start.max(phase.slices.start)..known.slices.end.min(phase.slices.end);
            (known.health, phase.health) == (Health::Saturated, Health::Slow)
                && known.begins_in(&phase.slices)
                && common.len() * 4 >= phase.slices.len() * 3
        };
        if !cause.phases.iter().any(|known| known.health == phase.health || tells_slowdown(known)) {
            cause.phases.push(phase);
        }
    }
}
