//! What the reader should know about a recording as a whole.

use super::graph::{ENOUGH, asked};
use super::peers::Peer;
use super::periods::Periods;
use super::tally::{Kind, Tally};
use super::visits::{Caller, To, Visit};
use super::work::ENOUGH_TO_FAIL;
use super::{Name, Names, Recording, Side, quantile};
use crate::declared::store;
use crate::graph::ALWAYS;
use crate::numbers::{count, length, list, listing};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{Share, Span};

/// A service is far away if its calls take this many nanoseconds more on their way than the quickest.
const FAR: u64 = 10_000_000;

/// Where the numbers are from, and what is uncertain.
pub(super) fn recording(
    recording: &Recording,
    visits: &[Visit],
    periods: &Periods,
    silent: &OrderedSet<Name>,
) -> Vec<String> {
    let (time, requests) = (periods.time(), periods.requests);
    let mut about = vec![format!(
        "{} of {}{}. Times are what a service took by itself, without its calls.",
        count(recording.spans.len() as u64, "span"),
        count(requests, "request"),
        if requests > 1 { format!(" in {}", length(time.as_nanos())) } else { String::new() }
    )];
    let is_stretched =
        periods.inner_rate().is_some_and(|rate| rate * time.as_nanos() as f64 / 1e9 > 1.5 * requests as f64);
    let stretched =
        "A few requests lie long before or after the others, and make the rate too low. Export without them.";
    about.extend(is_stretched.then(|| stretched.to_owned()));
    let several = || format!("They are from {} periods, and the rate is the mean of those.", periods.count());
    about.extend((periods.count() > 1).then(several));
    about.extend(sampling(&recording.sampled));
    about.extend(recording.notes.iter().cloned());
    let name = |service: &Name| recording.names.get(*service);
    let title = "The requests to these cover less than half of that time, so they come too seldom here. Export one period for all";
    about.extend(listing(title, seen_briefly(visits, periods).iter().map(name)));
    let title = "These go on working after they have answered, and here their callers wait for that too";
    about.extend(listing(title, working_on(visits).iter().map(name)));
    let batches = recording.spans.iter().filter(|span| span.is_batch && span.side == Side::Consumer && !span.is_poll);
    let title = "These consume messages in batches. One message here stands for a batch, so real backlogs are longer";
    about.extend(listing(title, OrderedSet::from_iter(batches.map(|span| name(&span.service)))));
    let replies =
        "Some messages seem to be replies. No request waits for a consumer here: if one does, make that a call.";
    about.extend(recording.has_replies.then(|| replies.to_owned()));
    let nameless =
        visits.iter().filter(|visit| visit.has_nameless_call).map(|visit| recording.names.get(visit.service));
    let title = "Some calls of these reach no span and have no host name, so they count as their own time";
    about.extend(listing(title, OrderedSet::from_iter(nameless)));
    if !silent.is_empty() {
        let who = list(&Vec::from_iter(silent.iter().map(name)));
        about.push(format!("Without spans of their own: {who}. Their times are how long callers waited for them."));
    }
    about.extend(broken_traces(recording, visits, silent));
    if recording.spans.len() > 1 && recording.outside.is_empty() && visits.iter().all(|visit| visit.calls.is_empty()) {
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
        let who = list(&aside.into_iter().collect::<Vec<_>>());
        about.push(format!(
            "No span links some messages of {who} to a sender in the file. Here the most frequent request sends those."
        ));
    }
    let timeless = recording.spans.iter().filter(|span| span.length == 0).count();
    if timeless * 2 > recording.spans.len() {
        let these = count(timeless as u64, "span");
        about.push(format!(
            "There is no duration in {these}, so the times are too short. Check how they were exported."
        ));
    }
    about
}

/// The services that run in several clusters.
pub(super) fn clusters(recording: &Recording) -> Option<String> {
    let is_spread = |party: &Name| recording.clusters.get(party).is_some_and(|clusters| clusters.len() > 1);
    let spread = recording.parties.0.iter().filter(|(_, party)| is_spread(party)).map(|(party, _)| &party.name);
    let title = "These run in several clusters or regions, which are added up";
    let cure =
        " Stores with one host name are then one server too. If each cluster has its own, export the traces of one.";
    Some(listing(title, OrderedSet::from_iter(spread))? + cure)
}

/// `gaps` say how much longer callers wait for each service than it works.
pub(super) fn far_away(gaps: &OrderedMap<Name, u64>, hop: Span, names: &Names) -> Option<String> {
    let far = gaps.iter().filter(|(_, gap)| **gap > 2 * hop.as_nanos() + FAR).map(|(name, _)| names.get(*name));
    listing("Callers wait much longer for these than they work, and the difference counts as time of the callers", far)
}

/// The services whose requests may be both calls of a service and requests of clients.
pub(super) fn counted_twice(visits: &[Visit], peers: &OrderedMap<Name, Peer>, names: &Names) -> Option<String> {
    let asked: OrderedSet<Name> = asked(visits).map(|visit| visit.service).collect();
    let torn = peers.iter().filter(|(name, peer)| peer.all.calls > peer.all.failed && asked.contains(name));
    let title = "Some calls of these reach none of their spans, and they have requests of clients";
    let cure = " If a caller passes on no headers of traces, those count twice: take them out of `ask` and the rate.";
    Some(listing(title, torn.map(|(name, _)| names.get(*name)))? + cure)
}

/// A trace that breaks on its way makes a host without spans of a service, and clients seem to ask that service.
fn broken_traces(
    Recording { spans, names, .. }: &Recording,
    visits: &[Visit],
    silent: &OrderedSet<Name>,
) -> Option<String> {
    let hosts = spans.iter().filter(|span| span.side == Side::Client && !span.calls_store).filter_map(|span| span.peer);
    let hosts: OrderedSet<Name> = hosts.filter(|host| silent.contains(host)).collect();
    let asked: OrderedSet<&str> = asked(visits).map(|visit| names.get(visit.service)).collect();
    let hosts = Vec::from_iter(hosts.iter().map(|host| names.get(*host)).filter(|host| store(host).is_none()));
    (asked.len() > 1 && !hosts.is_empty()).then(|| {
        format!(
            "Clients ask {}. If one of them is what others call as {}, the headers of traces get lost on the way and its requests count twice: \
             call it in place of that host, and take it out of `ask` and the rate.",
            list(&Vec::from_iter(asked)),
            list(&hosts)
        )
    })
}

pub(super) fn rare_failures(
    tallies: &OrderedMap<Kind, Tally>,
    peers: &OrderedMap<Name, Peer>,
    silent: &OrderedSet<Name>,
) -> Option<String> {
    let counts = tallies.values().map(|tally| (tally.failed_alone(), tally.admitted()));
    // The refused calls of a service with spans count among its requests.
    let parts = silent.iter().flat_map(|name| peers[name].parts());
    let counts = counts.chain(parts.map(|part| (part.failed, part.calls)));
    let failed: u64 = counts.filter(|(_, all)| *all < ENOUGH_TO_FAIL).map(|(failed, _)| failed).sum();
    let failures = (failed > 0).then(|| count(failed, "failure"))?;
    Some(format!(
        "Left out: {failures} of services or endpoints with few requests, which tell no rate. Set `errors` if they are usual."
    ))
}

/// What it means that samplers keep so many of a million traces.
fn sampling(kept: &OrderedSet<u64>) -> Option<String> {
    let least = *kept.first().filter(|least| **least < ALWAYS)?;
    let share = Share::from_ppm(least as u32);
    let others =
        if kept.len() > 1 { ", and others another share. So the mix of requests may differ, and" } else { ". So" };
    Some(format!("Spans say that a sampler kept {share} of the traces{others} the real rate is higher than theirs."))
}

/// The services with many requests of clients that all lie in a small part of the time, as in an export with a limit.
fn seen_briefly(visits: &[Visit], periods: &Periods) -> Vec<Name> {
    let mut begins: OrderedMap<Name, Vec<u64>> = OrderedMap::new();
    asked(visits).for_each(|visit| begins.entry(visit.service).or_default().push(visit.begin));
    let is_brief = |service: Name, all: &[u64]| {
        let recorded = periods.time().as_nanos() as f64 / periods.weight(service);
        all.len() as u64 >= 2 * ENOUGH && quantile(all, 100) - quantile(all, 0) < recorded as u64 / 2
    };
    begins
        .iter()
        .filter(|(service, all)| begins.len() > 1 && is_brief(**service, all))
        .map(|(service, _)| *service)
        .collect()
}

/// The services whose spans often last far longer than their callers wait.
fn working_on(visits: &[Visit]) -> Vec<Name> {
    let mut counts: OrderedMap<Name, (u64, u64)> = OrderedMap::new();
    for call in visits.iter().flat_map(|visit| &visit.calls).filter(|call| !call.failed) {
        if let (To::Visit(place), Some(served)) = (call.to, call.served) {
            let (longer, all) = counts.entry(visits[place].service).or_default();
            *longer += u64::from(served > (call.end - call.begin) / 2 * 3 + FAR);
            *all += 1;
        }
    }
    counts.into_iter().filter(|(_, (longer, all))| longer * 10 > *all).map(|(service, _)| service).collect()
}
