//! From what was counted to services.

use super::operations::operations;
use super::tally::{Calls, Kind, Peer, Tally, tallies};
use super::visits::{Caller, Visit, visits};
use super::{Name, Names, Recording};
use crate::Refusal;
use crate::graph::{ALWAYS, Call, Endpoint, Graph, Pace, Service, Takes, Target, Work};
use crate::names::{self, distinct, valid};
use crate::numbers::{count, length};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

/// How many calls of one service are written one after the other.
const IN_A_ROW: u64 = 5;

/// So many requests, and so many in 1,000 seconds, tell how often clients ask. Fewer are a sample.
const ENOUGH: u64 = 10;
const OFTEN: u64 = 5_000;

/// Of fewer requests, the share that failed says nothing: often a trace was exported because it failed.
const ENOUGH_TO_FAIL: u64 = 20;

/// The pace where the file has only a sample.
const GUESS: u64 = 10_000;

/// The graph of all spans that were read.
pub(crate) fn graph(mut recording: Recording) -> Result<Graph, Refusal> {
    if recording.spans.is_empty() {
        let help = "ask for a longer time or another service when you export them";
        return Err(Refusal::whole("the file has no span", help));
    }
    let visits = visits(&mut recording);
    let names = &recording.names;
    let operations = operations(&visits, names);
    let (tallies, peers) = tallies(&visits, &operations);
    let mut known: Vec<Name> = tallies.keys().map(|(service, _)| *service).chain(peers.keys().copied()).collect();
    known.order_by_key(|name| names.get(*name));
    known.dedup();
    let places: OrderedMap<Name, usize> = known.iter().enumerate().map(|(place, name)| (*name, place)).collect();
    let target = |(service, endpoint): Kind| Target { service: places[&service], endpoint };
    let written = distinct(known.iter().map(|name| valid(names.get(*name), "service")));
    let instances = instances(&visits);
    let mut graph = Graph::default();
    for (name, written) in known.iter().zip(written) {
        let mut service = Service { name: written, instances: instances.get(name).copied(), ..Service::default() };
        let mut notes = Vec::new();
        let mut work =
            |kind| tallies.get(&kind).map(|tally| work(tally, names, target, &mut notes)).unwrap_or_default();
        service.work = work((*name, None));
        let named =
            operations.endpoints.get(name).into_iter().flatten().map(|name| names::of_operation(names.get(*name)));
        let named = distinct(named).into_iter().enumerate();
        service.endpoints =
            named.map(|(place, word)| Endpoint { name: word, work: work((*name, Some(place))) }).collect();
        if !tallies.keys().any(|(service, _)| service == name) {
            service.work = outside(&peers[name]);
        }
        service.notes = notes;
        graph.services.push(service);
    }
    for visit in visits.iter().filter(|visit| visit.caller != Caller::Service) {
        *graph.asked.entry(target((visit.service, operations.endpoint(visit)))).or_default() += 1;
    }
    graph.pace = pace(&visits);
    let few = tallies.values().map(|tally| (tally.failed, tally.visits));
    let few = few.chain(peers.values().map(|peer| (peer.failed, peer.calls))).filter(|(_, all)| *all < ENOUGH_TO_FAIL);
    let failed: u64 = few.map(|(failed, _)| failed).sum();
    let silent: Vec<&str> =
        peers.keys().filter(|name| !instances.contains_key(name)).map(|name| names.get(*name)).collect();
    graph.about = about(&recording, &visits, &silent);
    if failed > 0 {
        let failures = count(failed, "failure");
        graph.about.push(format!(
            "Left out: {failures} of services with few requests, which tell no rate. Set `errors` if they are usual."
        ));
    }
    Ok(graph)
}

/// How many instances of each service were seen; at least one of each that has spans.
fn instances(visits: &[Visit]) -> OrderedMap<Name, u64> {
    let mut seen: OrderedMap<Name, OrderedSet<Name>> = OrderedMap::new();
    for visit in visits {
        seen.entry(visit.service).or_default().extend(visit.instance);
    }
    seen.into_iter().map(|(service, instances)| (service, instances.len().max(1) as u64)).collect()
}

fn takes(mut lengths: Vec<u64>) -> Takes {
    lengths.sort_unstable();
    let quantile = |percent: usize| length(lengths[(lengths.len() * percent).div_ceil(100).max(1) - 1]);
    Takes::LongTail { median: quantile(50), p99: quantile(99) }
}

/// The share of requests that fail.
fn errors(failed: u64, all: u64) -> u64 {
    if all < ENOUGH_TO_FAIL { 0 } else { failed * ALWAYS / all }
}

/// What a database does, as its callers saw it.
fn outside(peer: &Peer) -> Work {
    Work { time: Some(takes(peer.lengths.clone())), errors: errors(peer.failed, peer.calls), stages: Vec::new() }
}

fn work(tally: &Tally, names: &Names, target: impl Fn(Kind) -> Target, notes: &mut Vec<String>) -> Work {
    let mut stages = Vec::new();
    for stage in tally.stages() {
        let call = |(kind, calls): &(Kind, Calls)| {
            let optional = calls.survived * 2 > calls.failed;
            Call { optional, ..Call::counted(target(*kind), calls.count, tally.visits) }
        };
        let calls: Vec<Call> = stage.iter().map(call).collect();
        let ([one], [((service, _), seen)]) = (&*calls, &*stage) else {
            stages.push(calls);
            continue;
        };
        if one.times == 1 || seen.at_once * 2 > seen.visits {
            stages.push(calls);
            continue;
        }
        // Many calls in a row become a few groups of calls at once.
        let groups = one.times.min(IN_A_ROW);
        let times = one.times.div_ceil(groups);
        let share = one.share * one.times / (groups * times);
        let group = Call { share, times, weight: one.weight / groups, ..*one };
        stages.extend((0..groups).map(|_| vec![group]));
        if times > 1 {
            let name = names.get(*service);
            notes.push(format!("Its {} calls of {name} in a row are made in {groups} groups here.", one.times));
        }
    }
    Work { time: Some(takes(tally.alone.clone())), errors: errors(tally.failed, tally.visits), stages }
}

/// The visits that came from outside, or from a queue.
fn asked(visits: &[Visit]) -> impl Iterator<Item = &Visit> {
    visits.iter().filter(|visit| visit.caller != Caller::Service)
}

/// How long requests came, and how many there were.
fn recorded(visits: &[Visit]) -> (Span, u64) {
    let begins = || asked(visits).map(|visit| visit.begin).filter(|begin| *begin > 0);
    let length = begins().max().unwrap_or(0) - begins().min().unwrap_or(0);
    (Span::from_nanos(length), asked(visits).count() as u64)
}

fn pace(visits: &[Visit]) -> Pace {
    let (time, requests) = recorded(visits);
    let gaps = u128::from(requests.saturating_sub(1)) * 1_000_000_000_000;
    let per_thousand_seconds =
        gaps.checked_div(u128::from(time.as_nanos())).unwrap_or(0).min(u128::from(u64::MAX)) as u64;
    if requests >= ENOUGH && per_thousand_seconds >= OFTEN {
        let note = "As recorded. If only a sample of the requests is traced, there are more.".to_owned();
        return Pace { per_thousand_seconds, is_guess: false, note };
    }
    let measured = match requests {
        1 => "There is one request in the file".to_owned(),
        _ => format!("There are {requests} requests in {} in the file", length(time.as_nanos())),
    };
    let note = format!("A guess. {measured}, which looks like a sample: set how often yours come.");
    Pace { per_thousand_seconds: GUESS, is_guess: true, note }
}

/// Where the numbers are from, and what is uncertain.
fn about(recording: &Recording, visits: &[Visit], silent: &[&str]) -> Vec<String> {
    let (time, requests) = recorded(visits);
    let mut about = vec![format!(
        "{} of {}{}. Times are what a service took by itself, without its calls.",
        count(recording.spans.len() as u64, "span"),
        count(requests, "request"),
        if requests > 1 { format!(" in {}", length(time.as_nanos())) } else { String::new() }
    )];
    if !silent.is_empty() {
        let who = list(silent.iter().copied());
        about.push(format!("Without spans of their own: {who}. Their times are how long callers waited for them."));
    }
    if recording.spans.len() > 1 && visits.iter().all(|visit| visit.calls.is_empty()) {
        let why = "No span is part of one of another service, so nothing calls anything here. Do all services pass on the headers of traces?";
        about.push(why.to_owned());
    }
    let of = |caller: Caller| visits.iter().filter(move |visit| visit.caller == caller);
    let missing = of(Caller::Missing).count() as u64;
    if missing > 0 {
        let these = count(missing, "request");
        about.push(format!("The callers of {these} are not in the file. They count as requests of clients."));
    }
    let aside: OrderedSet<&str> = of(Caller::Aside).map(|visit| recording.names.get(visit.service)).collect();
    if !aside.is_empty() {
        let who = list(aside.into_iter());
        about.push(format!("Nothing waits for the work that these take from queues: {who}. Here clients ask for it."));
    }
    about
}

/// The first of many names.
fn list<'n>(names: impl ExactSizeIterator<Item = &'n str>) -> String {
    const SHOWN: usize = 8;
    let more = names.len().saturating_sub(SHOWN);
    let shown: Vec<&str> = names.take(SHOWN).collect();
    let end = if more > 0 { format!(" and {more} more") } else { String::new() };
    shown.join(", ") + &end
}
