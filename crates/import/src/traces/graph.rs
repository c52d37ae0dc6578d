//! From what was counted to services.

use super::operations::{Operations, operations};
use super::peers::{Peer, peers};
use super::periods::Periods;
use super::tally::{Kind, Tally, tallies};
use super::visits::{Caller, To, Visit, visits};
use super::work;
use super::{Name, Recording, about, notes, quantile, variants};
use crate::graph::{Call, Endpoint, Graph, Pace, Rejections, Service, Target, Way};
use crate::names::{distinct, valid};
use crate::numbers::length;
use crate::{Recorded, Refusal};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

/// So many requests, and so many in 1,000 seconds, tell how often clients ask. Fewer are a sample.
pub(super) const ENOUGH: u64 = 10;
const OFTEN: u64 = 5_000;

/// More requests than this tell a lower rate too, down to one a second.
const MANY: u64 = 100;

/// The pace where the file has only a sample.
const GUESS: u64 = 10_000;

const ONLY_CONSUMERS: &str = "The traces begin with messages, which are requests of clients here. So a failure loses them, where a \
    real queue would keep them. Export the traces of their senders too.";

/// The graph of all spans that were read.
pub(crate) fn graph(mut recording: Recording) -> Result<Graph, Refusal> {
    if recording.spans.is_empty() {
        let help = "ask for a longer time or another service when you export them";
        return Err(Refusal::whole("the file has no span", help));
    }
    recording.prepare();
    let mut visits = visits(&recording.spans);
    // If there are only consumers, their messages are the load.
    if asked(&visits).next().is_none() {
        recording.notes.push(ONLY_CONSUMERS.to_owned());
        visits
            .iter_mut()
            .filter(|visit| visit.caller == Caller::Aside)
            .for_each(|visit| visit.caller = Caller::Outside);
    }
    variants::tell_apart(&mut visits, &mut recording.names);
    let names = &recording.names;
    let operations = operations(&visits, names);
    let peers = peers(&visits, names);
    let gaps = gaps(&visits);
    let hop = hop(&gaps, &peers);
    let tallies = tallies(&visits, &operations, &peers, hop.as_nanos());
    let mut known: Vec<Name> = tallies.keys().map(|(service, _)| *service).chain(peers.keys().copied()).collect();
    known.order_by_key(|name| names.get(*name));
    known.dedup();
    let places: OrderedMap<Name, usize> = known.iter().enumerate().map(|(place, name)| (*name, place)).collect();
    let target = |(service, endpoint): Kind| Target { service: places[&service], endpoint };
    let written = distinct(known.iter().map(|name| valid(names.get(*name), "service")));
    let periods = Periods::of(&visits);
    let instances = instances(&visits, &periods);
    let mut graph = Graph { has_times: true, hop: Some(hop), ..Graph::default() };
    for (name, written) in known.iter().zip(written) {
        let known_as = names.get(*name).to_owned();
        let seen = instances.get(name).copied();
        let mut service = Service {
            name: written,
            known_as,
            has_spans: seen.is_some(),
            instances: seen.filter(|seen| *seen > 0),
            ..Service::default()
        };
        if let Some(identity) = recording.identities.remove(&service.known_as) {
            service.known_as = identity.host.unwrap_or(service.known_as);
            service.namespace = identity.namespace;
            service.workloads = identity.workloads.into_iter().collect();
        }
        let mut notes = OrderedSet::new();
        let mut work = |kind: Kind| {
            let Some(tally) = tallies.get(&kind) else { return crate::graph::Work::default() };
            notes.extend(notes::of_tally(tally, names));
            let unseen = peers.get(name).filter(|_| kind == operations.usual_kind(*name));
            let work = work::of_visits(tally, unseen.map(|peer| &peer.all), target);
            notes.extend(notes::reached_too_often(tally, &work, names, |service| places[&service]));
            notes.extend(notes::even_fan_outs(tally, &work, names, |service| places[&service]));
            work
        };
        service.work = work((*name, None));
        let named = operations.endpoints.get(name).into_iter().flatten().cloned().enumerate();
        service.endpoints =
            named.map(|(place, word)| Endpoint { name: word, work: work((*name, Some(place))) }).collect();
        if !service.has_spans {
            set_work(&mut service, &peers[name], hop);
            notes.extend(peers[name].parts().filter_map(|part| notes::other_mean(&part.lengths)));
        }
        service.notes = notes.into_iter().collect();
        if let Some(rejections) = rejections(*name, &tallies, peers.get(name), periods.requests) {
            service.set_rejections(rejections);
        }
        graph.services.push(service);
    }
    for visit in asked(&visits) {
        *graph.asked.entry(target(operations.kind(visit))).or_default() += 1;
    }
    feed_consumers(&mut graph, &visits, &operations, target);
    hurry_optional_messages(&mut graph, hop);
    for (to, requests) in graph.asked.iter_mut() {
        *requests = (*requests as f64 * periods.weight(known[to.service])).round() as u64;
    }
    let weight = graph.asked.values().sum::<u64>() as f64 / periods.requests.max(1) as f64;
    graph.pace = pace(&periods, weight);
    // A service does not see the way from its clients, so the recorded times lack it. Spans of clients are a sign that it counts.
    graph.clients_are_near = recording.outside.is_empty();
    let way = if graph.clients_are_near { 0 } else { 2 * hop.as_nanos() };
    // The scenario is made of the parts of requests, and checked against whole ones. Without calls, both are the same.
    let rate = periods.inner_rate().map(|rate| rate * weight);
    graph.recorded = asked(&visits).any(|visit| !visit.calls.is_empty()).then(|| seen(&visits, rate, way));
    let silent = peers.keys().copied().filter(|name| !instances.contains_key(name)).collect();
    graph.about = about::recording(&recording, &visits, &periods, &silent);
    graph.about.extend(about::far_away(&gaps, hop, names));
    graph.about.extend(about::counted_twice(&visits, &peers, names));
    graph.about.extend(about::rare_failures(&tallies, &peers, &silent));
    Ok(graph)
}

/// Gives a service without spans the times and errors that its callers saw.
fn set_work(service: &mut Service, peer: &Peer, hop: Span) {
    let names = distinct(peer.endpoints.iter().map(|(name, _)| name.clone()));
    let mut works = peer.parts().map(|part| work::of_peer(part, hop.as_nanos()));
    service.endpoints = names.into_iter().zip(&mut works).map(|(name, work)| Endpoint { name, work }).collect();
    service.work = works.next().unwrap_or_default();
}

/// For each service that has spans, the most instances that they name in one period.
fn instances(visits: &[Visit], periods: &Periods) -> OrderedMap<Name, u64> {
    let mut seen: OrderedMap<(Name, usize), OrderedSet<Name>> = OrderedMap::new();
    for visit in visits {
        seen.entry((visit.service, periods.index(visit))).or_default().extend(visit.instance);
    }
    let mut most = OrderedMap::new();
    for ((service, _), instances) in seen {
        let count = most.entry(service).or_insert(0);
        *count = (instances.len() as u64).max(*count);
    }
    most
}

/// What the rate limit of a service has rejected, while clients made this number of requests.
fn rejections(service: Name, tallies: &OrderedMap<Kind, Tally>, peer: Option<&Peer>, asked: u64) -> Option<Rejections> {
    let (mut all, mut rejected) = peer.map_or((0, 0), |peer| (peer.all.calls + peer.rejected, peer.rejected));
    for (_, tally) in tallies.range((service, None)..).take_while(|(kind, _)| kind.0 == service) {
        all += tally.visits;
        rejected += tally.rejected;
    }
    let share = rejected as f64 / all as f64;
    Rejections::of_limit(all as f64 / asked as f64, share).filter(|_| all >= work::ENOUGH_TO_FAIL)
}

/// How long a message travels: half of what callers waited longer than the called service worked, for the service where that is least.
/// What other calls take more counts as time of their callers.
fn hop(gaps: &OrderedMap<Name, u64>, peers: &OrderedMap<Name, Peer>) -> Span {
    let least = gaps.values().copied().min().unwrap_or(0);
    // The way is taken off the time of a store, so it must be a small part of that. A gap may be due to sidecars, which calls of
    // stores do not pay for.
    let parts = peers.values().flat_map(Peer::parts).filter(|part| part.calls > 0);
    let quickest = parts.map(|part| quantile(&part.lengths, 50) / 10).min().unwrap_or(u64::MAX);
    length(least.min(quickest) / 2)
}

/// How much longer callers usually waited for each service than it worked.
fn gaps(visits: &[Visit]) -> OrderedMap<Name, u64> {
    let mut gaps: OrderedMap<Name, Vec<u64>> = OrderedMap::new();
    for call in visits.iter().flat_map(|visit| &visit.calls).filter(|call| !call.failed && !call.is_queued) {
        if let (To::Visit(place), Some(served)) = (call.to, call.served) {
            gaps.entry(visits[place].service).or_default().push((call.end - call.begin).saturating_sub(served));
        }
    }
    gaps.into_iter().map(|(service, gaps)| (service, quantile(&gaps, 50))).collect()
}

/// Consumers whose producers are not in the file get their messages from the most frequent request.
fn feed_consumers(graph: &mut Graph, visits: &[Visit], operations: &Operations, target: impl Fn(Kind) -> Target) {
    let mut consumed: OrderedMap<Target, u64> = OrderedMap::new();
    for visit in visits.iter().filter(|visit| visit.caller == Caller::Aside) {
        *consumed.entry(target(operations.kind(visit))).or_default() += 1;
    }
    let Some((&producer, &requests)) = graph.asked.iter().max_by_key(|(_, requests)| **requests) else { return };
    let service = &mut graph.services[producer.service];
    let work = match producer.endpoint {
        Some(endpoint) => &mut service.endpoints[endpoint].work,
        None => &mut service.work,
    };
    for (consumer, messages) in consumed {
        // No span shows that the request needs their queue.
        work.stages.push(vec![Call {
            way: Way::Queued,
            optional: true,
            ..Call::counted(consumer, messages, requests)
        }]);
    }
}

/// A request of a scenario waits until its message is stored. If the real one did not, it must give up at once.
fn hurry_optional_messages(graph: &mut Graph, hop: Span) {
    let timeout = length(5_000_000.max(10 * hop.as_nanos()));
    for call in graph.calls_mut().filter(|call| call.way == Way::Queued && call.optional) {
        call.policy.timeout = Some(timeout);
    }
}

/// The visits that came from outside.
pub(super) fn asked(visits: &[Visit]) -> impl Iterator<Item = &Visit> {
    visits.iter().filter(|visit| matches!(visit.caller, Caller::Outside | Caller::Missing))
}

/// What clients saw, whose requests travelled for `way` nanoseconds.
fn seen(visits: &[Visit], rate: Option<f64>, way: u64) -> Recorded {
    let requests = asked(visits).count() as u64;
    let lengths: Vec<u64> = asked(visits).filter(|visit| !visit.failed).map(|visit| visit.length + way).collect();
    let quantile = |percent| (!lengths.is_empty()).then(|| Span::from_nanos(quantile(&lengths, percent)));
    Recorded {
        requests: Some(requests),
        rate,
        errors: 1.0 - lengths.len() as f64 / requests.max(1) as f64,
        p50: quantile(50),
        p99: quantile(99),
    }
}

/// Each recorded request stands for `weight` on average.
fn pace(periods: &Periods, weight: f64) -> Pace {
    let (time, requests) = (periods.time(), periods.requests);
    let per_thousand_seconds = (periods.per_thousand_seconds() as f64 * weight) as u64;
    if requests >= ENOUGH && per_thousand_seconds >= OFTEN || requests >= MANY && per_thousand_seconds >= 990 {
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
