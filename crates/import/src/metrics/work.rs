//! What a service does by itself.
//!
//! Metrics tell what a whole request takes and how often it fails, calls included. So the part of its calls is taken off. That is an
//! estimate, and the command shows how well it fits.

use super::Edge;
use super::graph::{FREQUENT, whole};
use crate::graph::{ALWAYS, Call, Graph, MOST_TURNS, Takes, Target, Way, Work, note_of_lost_calls};
use crate::numbers::{length, list, listing};
use faultlab_core::engine::ordered::OrderedMap;

/// Rarer failures of a call do not show that requests go on without it: a scrape may have missed those of the requests.
const RARE: f64 = 0.005;

/// A first bucket of so many nanoseconds hides how long requests take.
const COARSE: u64 = 50_000_000;

/// Few requests make more calls of one service than these.
pub(super) const MANY_CALLS: u64 = 20;

/// What a service does by itself, from all of its requests and the calls that they make.
pub(super) fn work(requests: &Edge, made: &[(usize, &Edge)], is_gateway: bool) -> Work {
    let mut calls = Vec::new();
    let mut queued = Vec::new();
    // How likely all needed calls succeed.
    let mut good = 1.0;
    for (to, edge) in made {
        let call = Call::counted(Target::service(*to), whole(edge.calls), whole(requests.calls));
        if edge.is_queued {
            // The queue of a scenario delivers a failed message again by itself.
            let messages = Call::counted(call.to, whole(edge.calls - edge.failed), whole(requests.calls));
            queued.push(vec![Call { way: Way::Queued, ..messages }]);
            continue;
        }
        let share = call.share as f64 / ALWAYS as f64;
        // If far more calls fail than requests do, requests go on without them.
        let optional = edge.failed > 2.0 * requests.failed.max(RARE / 2.0 * requests.calls) && !requests.is_guessed;
        if !optional {
            good *= 1.0 - share * (1.0 - libm::pow(1.0 - edge.failing(), call.times as f64));
        }
        calls.push(Call { optional, ..call });
    }
    let whole_time = requests.quantile(0.5).zip(requests.quantile(0.99));
    // Calls that would take longer in a row than their request does are made at once: first the repeated ones, and then all.
    let waits = |in_a_row| {
        let awaited = made.iter().filter(|(_, edge)| !edge.is_queued);
        Vec::from_iter(awaited.map(|(_, edge)| waiting_for(edge, requests, in_a_row)))
    };
    let fit = |waits: &[(f64, f64)]| {
        whole_time.is_none_or(|(median, _)| waits.iter().map(|(median, _)| median).sum::<f64>() <= median)
    };
    let repeats_in_a_row = whole_time.is_some() && fit(&waits(true));
    let waits = waits(repeats_in_a_row);
    let at_once = calls.len() > 1 && !fit(&waits);
    let medians = waits.iter().map(|(median, _)| *median);
    let waiting = if at_once { medians.fold(0.0, f64::max) } else { medians.sum() };
    let tails: f64 = waits.iter().map(|(_, tail)| tail * tail).sum();
    calls.iter_mut().for_each(|call| call.in_a_row = repeats_in_a_row && call.times <= MOST_TURNS as u64);
    let time = whole_time.map(|(median, p99)| {
        let own = (median - waiting).max(median / 20.0);
        // Not all parts are slow at once, so their squares add up.
        let tail = libm::sqrt(((p99 - median) * (p99 - median) - tails).max(0.0));
        Takes::LongTail { median: length(own as u64), p99: length((own + tail) as u64) }
    });
    let errors = if good > 0.0 { (1.0 - (1.0 - requests.failing()) / good).max(0.0) } else { 0.0 };
    let choices = take_choices(&mut calls, made, is_gateway);
    let mut stages =
        if at_once && !calls.is_empty() { vec![calls] } else { calls.into_iter().map(|call| vec![call]).collect() };
    stages.extend(choices.into_iter().chain(queued));
    Work { time, errors: (errors * ALWAYS as f64 + 0.5) as u64, stages }
}

/// What the calls of one service add to the median of the requests that make them, and to the distance from there to the p99.
fn waiting_for(calls: &Edge, requests: &Edge, in_a_row: bool) -> (f64, f64) {
    let each = calls.calls / requests.calls;
    let quantile = |part| calls.quantile(part).unwrap_or(0.0);
    if each > MOST_TURNS as f64 || each >= 1.0 && !in_a_row {
        // A request waits for the slowest of the calls that it makes at once.
        let slowest = |part| quantile(libm::pow(part, 1.0 / each));
        return (slowest(0.5), slowest(0.99) - slowest(0.5));
    }
    if each >= 1.0 {
        return (each * quantile(0.5), libm::sqrt(each) * (quantile(0.99) - quantile(0.5)));
    }
    // The median request does not make a rare call, however slow that is. The slowest hundredth does.
    let longest = requests.quantile(0.5).filter(|_| each < 0.5).unwrap_or(f64::MAX);
    let median = each * quantile(0.5).min(longest);
    (median, if each > 0.01 { (quantile(1.0 - 0.01 / each) - median).max(0.0) } else { 0.0 })
}

/// Times that the buckets cut off, and calls that do not fit into their requests.
pub(super) fn doubts(work: &Work, requests: &Edge, made: &[(usize, &Edge)], names: &[&str]) -> Vec<String> {
    let mut notes = Vec::new();
    if requests.outlasts_buckets(0.01) {
        notes.push("Over 1% of its requests outlast the greatest bucket, so they are slower than here.".to_owned());
    }
    let first = requests.buckets.iter().next().filter(|(bound, _)| (COARSE..u64::MAX).contains(bound));
    if let Some((bound, _)) =
        first.filter(|(bound, _)| requests.quantile(0.5).is_some_and(|median| median < **bound as f64))
    {
        notes.push(format!(
            "Most of its requests are in the first bucket, up to {}, so they may be far quicker.",
            length(*bound)
        ));
    }
    notes.extend(other_mean(work, requests, made));
    for (to, edge) in made {
        let Some(call) = work.stages.iter().flatten().find(|call| call.to.service == *to) else { continue };
        let name = names[*to];
        if call.times > MANY_CALLS {
            let cure = "If the series have only its probes or scrapes, correct `times` and the rate";
            notes.push(format!("Each of its requests calls {name} {} times. {cure}.", call.times));
        }
        let outlasts = requests.quantile(0.99).is_some_and(|slowest| edge.quantile(0.5) > Some(2.0 * slowest));
        if outlasts && !edge.is_queued && call.share > ALWAYS / 10 {
            notes.push(format!(
                "Its call of {name} takes longer than its requests, so they cannot wait for it. Here they do."
            ));
        }
    }
    notes
}

/// The means of calls add up only if these follow each other, so there is no note otherwise.
fn other_mean(work: &Work, requests: &Edge, made: &[(usize, &Edge)]) -> Option<String> {
    let is_alone = |stage: &Vec<Call>| {
        stage[0].way != Way::Waited || stage.len() == 1 && (stage[0].times == 1 || stage[0].in_a_row)
    };
    let time = work.time.filter(|_| work.stages.iter().all(is_alone))?;
    let timed = made.iter().filter(|(_, edge)| !edge.is_queued && edge.quantile(0.5).is_some());
    let waits: f64 = timed.map(|(_, edge)| edge.mean() * edge.calls / requests.calls).sum();
    crate::sizing::note_of_other_mean((requests.mean() - waits).max(0.0), time, waits)
}

/// Completes a graph of metrics once the files have had their say about its calls.
pub(crate) fn finish(graph: &mut Graph) {
    let names: Vec<String> = graph.services.iter().map(|service| service.name.clone()).collect();
    let untimed = graph.services.iter().filter(|service| graph.has_times && service.work.time.is_none());
    let title = "No buckets with the labels of both ends give the times of these, so each works for 1 ms and its callers for the rest";
    graph.about.extend(listing(title, Vec::from_iter(untimed.map(|service| &service.name))));
    for service in &mut graph.services {
        let optional = service.calls().filter(|call| call.optional).map(|call| &names[call.to.service]);
        let optional = list(&Vec::from_iter(optional));
        if !optional.is_empty() {
            service.notes.push(format!(
                "Guessed to be optional, as they fail more often than its requests: its calls of {optional}."
            ));
        }
        for stage in std::mem::take(&mut service.work.stages) {
            let calls = stage.iter().flat_map(Call::spread_evenly);
            match stage.len() {
                1 => service.work.stages.extend(calls.map(|call| vec![call])),
                _ => service.work.stages.push(calls.collect()),
            }
        }
    }
}

/// In a run, a request that fails by itself makes no call, so the others must make more. Returns a note if they cannot make them all.
pub(super) fn make_up_for_errors(work: &mut Work) -> Option<String> {
    let good = ALWAYS.saturating_sub(work.errors).max(1);
    let mut is_short = false;
    for call in work.stages.iter_mut().flatten().filter(|_| work.errors as f64 > FREQUENT * ALWAYS as f64) {
        let needed = call.share * ALWAYS / good;
        is_short |= needed as f64 > (1.0 + FREQUENT) * ALWAYS as f64;
        call.share = if call.way == Way::OneOf { call.share } else { needed.min(ALWAYS) };
    }
    is_short.then(|| note_of_lost_calls(work.errors))
}

/// Takes out the calls of the versions of a Service that each request calls once. It asks exactly one of them, as a gateway does of
/// its backends.
fn take_choices(calls: &mut Vec<Call>, made: &[(usize, &Edge)], is_gateway: bool) -> Vec<Vec<Call>> {
    let mut services: OrderedMap<&str, Vec<usize>> = OrderedMap::new();
    for (to, edge) in made {
        let groups = is_gateway.then_some("").into_iter().chain(edge.through.as_deref());
        groups.for_each(|name| services.entry(name).or_default().push(*to));
    }
    let mut choices = Vec::new();
    for versions in services.values().filter(|versions| versions.len() > 1) {
        let own = calls.iter().filter(|call| versions.contains(&call.to.service));
        if own.map(|call| call.share.saturating_mul(call.times)).fold(0, u64::saturating_add).abs_diff(ALWAYS)
            <= ALWAYS / 20
        {
            let own = calls.extract_if(.., |call| versions.contains(&call.to.service));
            choices.push(own.map(|call| Call { way: Way::OneOf, ..call }).collect());
        }
    }
    choices
}
