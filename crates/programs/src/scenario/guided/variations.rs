//! How a plan is varied around a rare moment of its run.

use super::super::file::span;
use super::Plan;
use super::moments::{Moment, Observation, Topic};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::troubles;
use std::collections::{BTreeMap, BTreeSet};
use toml::{Table, Value};

/// Each fault makes shrinking dearer, so a plan with more loses its last ones.
const MOST_FAULTS: usize = 8;

type Run<'a> = (&'a Plan, &'a Observation);

/// A variation of one of these runs. It takes a new seed or a new fault from `drawn`, and so keeps to the tolerated kinds.
pub(super) fn of(runs: &[Run<'_>], drawn: &Plan, rng: &mut Stream) -> Option<Plan> {
    let ((plan, observation), moment) = rare_moment(runs, rng)?;
    let varied = match rng.below(8) {
        // The same faults meet other orders of threads and messages.
        0 => Some(Plan { seed: drawn.seed, ..plan.clone() }),
        1 => with_fault_ending(plan, moment, rng),
        _ => None,
    };
    varied.or_else(|| with_fault_beginning((plan, observation), moment, drawn, rng))
}

/// A moment that few runs have had is more likely. So a run with a new kind of log line gets more variations.
fn rare_moment<'a>(runs: &[Run<'a>], rng: &mut Stream) -> Option<(Run<'a>, &'a Moment)> {
    let all = || runs.iter().flat_map(|run| run.1.moments.iter().map(move |moment| (*run, moment)));
    let topics = Vec::from_iter(all().map(|(_, moment)| moment.cue.topic).collect::<BTreeSet<_>>());
    let topic = (!topics.is_empty()).then(|| rng.one_of(&topics))?;
    let candidates: Vec<_> = all().filter(|(_, moment)| moment.cue.topic == topic).collect();
    let mut counts = BTreeMap::new();
    for (_, moment) in &candidates {
        *counts.entry((&moment.cue, moment.ordinal)).or_insert(0_u64) += 1;
    }
    // All n moments of a kind together have the weight 1/n.
    let weight = |moment: &Moment| (1 << 32) / counts[&(&moment.cue, moment.ordinal)].pow(2);
    let mut place = rng.below(candidates.iter().map(|(_, moment)| weight(moment)).sum());
    candidates.iter().copied().find(|(_, moment)| {
        let is_chosen = place < weight(moment);
        place = place.saturating_sub(weight(moment));
        is_chosen
    })
}

/// Lets a fault end soon after the moment. If that came from a timeout, the fault is now just long enough for it.
fn with_fault_ending(plan: &Plan, moment: &Moment, rng: &mut Stream) -> Option<Plan> {
    let mut plan = plan.clone();
    let end = plan.file.until().min(moment.time + Span::from_micros(1) + brief(rng));
    let (at, fault) = plan.faults.iter_mut().rev().find_map(|fault| {
        let table = Value::from(fault.clone());
        let (at, lasts) = (span(&table, "at")?, span(&table, "for")?);
        (!fault.contains_key("upon") && (at..at + lasts).contains(&moment.time)).then_some((at, fault))
    })?;
    fault.insert("for".into(), (end - at).to_string().into());
    Some(plan)
}

/// Adds one of the drawn faults, which now waits for the moment.
fn with_fault_beginning((plan, seen): Run<'_>, moment: &Moment, drawn: &Plan, rng: &mut Stream) -> Option<Plan> {
    let plain: Vec<&Table> = drawn.faults.iter().filter(|fault| !fault.contains_key("upon")).collect();
    let mut fault = (!plain.is_empty()).then(|| rng.one_of(&plain))?.clone();
    let left = plan.file.until() - moment.time;
    // A new connection has a handshake, in which the fault may come.
    let is_delayed = moment.cue.topic == Topic::Connection || rng.below(4) == 0;
    let after = if is_delayed { brief(rng).min(left / 4) } else { Span::ZERO };
    // With another seed or fewer faults, the moment may come a little later.
    let slack = left / 8;
    let first = plan.file.faults_from().unwrap_or_default();
    let at = moment.previous.map_or(first, |previous| first.max(previous + Span::from_nanos(1))).min(moment.time);
    let mut upon = moment.cue.upon();
    upon.insert("on".into(), moment.node.as_str().into());
    upon.insert("after".into(), after.to_string().into());
    upon.insert("within".into(), (moment.time - at + slack).to_string().into());
    fault.insert("at".into(), at.to_string().into());
    if let Some(lasts) = span(&fault.clone().into(), "for") {
        let longest = left - after - slack;
        let lasts = length(lasts, longest, &seen.timeouts, rng).min(longest);
        fault.insert("for".into(), lasts.to_string().into());
    }
    fault.insert("upon".into(), upon.into());
    if moment.is_server && rng.below(3) != 0 {
        aim(&mut fault, "there");
    }
    let mut plan = plan.clone();
    // The run must stay the same up to the moment.
    let is_later = |fault: &Table| span(&fault.clone().into(), "at").is_some_and(|at| at > moment.time);
    if plan.faults.len() >= MOST_FAULTS {
        plan.faults.remove(plan.faults.iter().rposition(is_later)?);
    }
    plan.faults.push(fault);
    Some(plan)
}

/// The drawn length, a brief one, one near a timeout of the programs, or a long one for the timeouts that their ticks hide.
fn length(drawn: Span, longest: Span, timeouts: &BTreeSet<Span>, rng: &mut Stream) -> Span {
    let timeouts = Vec::from_iter(timeouts.iter().copied());
    match rng.below(4) {
        0 => Span::from_millis(1) + brief(rng),
        1 if !timeouts.is_empty() => {
            let timeout = rng.one_of(&timeouts);
            rng.span(SpanRange::new(timeout - timeout / 8, timeout + timeout / 2))
        }
        2 => rng.span(SpanRange::new(longest / 2, longest)),
        _ => drawn,
    }
}

/// Up to 64 ms, and mostly below 8 ms.
fn brief(rng: &mut Stream) -> Span {
    let most = 1_000 << rng.below(7);
    Span::from_micros(rng.below(most))
}

/// Lets the fault hit this node. `there` is the one where its moment comes.
pub(super) fn aim(fault: &mut Table, node: &str) {
    for (kind, value) in fault.iter_mut() {
        match value {
            Value::Array(sides) if kind == "partition" => sides[0] = node.into(),
            _ if troubles::names_target(kind) => *value = node.into(),
            _ => {}
        }
    }
}
