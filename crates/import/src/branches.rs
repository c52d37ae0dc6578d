//! Calls that a request makes all or none of, as after a miss in a cache.
//!
//! A scenario draws each call by itself. So the requests that make these calls get an endpoint of their own, and callers choose between the two.
//! In the same way a choice has one timeout for all that it may call, so each route of a proxy with settings of its own gets an endpoint.

use super::graph::{ALWAYS, Call, Endpoint, Graph, Target, Way, Work};
use super::names::{distinct, valid};
use super::policy::{CallProfile, CallSettings};
use faultlab_core::engine::ordered::OrderedMap;

/// The most endpoints that several choices of one service are multiplied to.
const MAX_COMBINATIONS: usize = 64;

const OF_CONSUMER: &str =
    "Only some of its messages make some calls, and make them together. Here each call is drawn by itself.";

/// For each kind of request that was split: where its requests go, each place with its share in parts per million.
#[derive(Default)]
pub(super) struct Branches(OrderedMap<Target, Vec<(Target, u64)>>);

impl Branches {
    /// Where the requests to a target go, each place with its part of a weight.
    pub(super) fn of(&self, target: Target, weight: u64) -> Vec<(Target, u64)> {
        let part =
            |(to, share): &(Target, u64)| (*to, (u128::from(weight) * u128::from(*share) / u128::from(ALWAYS)) as u64);
        self.0.get(&target).map_or(vec![(target, weight)], |branches| branches.iter().map(part).collect())
    }
}

/// Adds the endpoints. Calls still name the targets that were split.
pub(super) fn split(graph: &mut Graph) -> Branches {
    // A queue has a single consumer, so it cannot choose.
    let consumers = graph.consumers();
    let mut branches = Branches::default();
    for place in 0..graph.services.len() {
        for endpoint in std::iter::once(None).chain((0..graph.services[place].endpoints.len()).map(Some)) {
            let target = Target { service: place, endpoint };
            let service = &graph.services[place];
            let work = endpoint.map_or(&service.work, |endpoint| &service.endpoints[endpoint].work);
            let first = work
                .stages
                .iter()
                .flatten()
                .rev()
                .filter(|call| call.is_in_branch)
                .max_by_key(|call| call.share)
                .copied();
            let Some(first) = first else { continue };
            if consumers.contains(&target) {
                graph.services[place].notes.retain(|note| note != OF_CONSUMER);
                graph.services[place].notes.push(OF_CONSUMER.to_owned());
                continue;
            }
            let base = endpoint.map_or(String::new(), |endpoint| format!("{}-", service.endpoints[endpoint].name));
            let wanted = format!("{base}with-{}", graph.services[first.to.service].name);
            let names = distinct(service.endpoints.iter().map(|endpoint| endpoint.name.clone()).chain([wanted]));
            let (without, with) = halves(work, first.share);
            let service = &mut graph.services[place];
            *endpoint.map_or(&mut service.work, |endpoint| &mut service.endpoints[endpoint].work) = without;
            let branch = Target { service: place, endpoint: Some(service.endpoints.len()) };
            branches.0.insert(target, vec![(target, ALWAYS - first.share), (branch, first.share)]);
            service.endpoints.push(Endpoint { name: names[names.len() - 1].clone(), work: with });
        }
        if !consumers.contains(&Target::service(place)) {
            branches.0.extend(routes(graph, place).map(|routes| (Target::service(place), routes)));
        }
        let service = &mut graph.services[place];
        if service.works_mut().flat_map(|work| &work.stages).any(|calls| is_choice(calls) && differ(calls)) {
            let note = "The calls of a `one_of` have different settings in your files, and share the usual ones here.";
            service.notes.push(note.to_owned());
        }
    }
    if graph.asked.keys().any(|target| branches.0.contains_key(target)) {
        let asked = graph.asked.iter().flat_map(|(target, weight)| branches.of(*target, weight.saturating_mul(1_000)));
        graph.asked = asked.collect();
    }
    branches
}

/// Gives each route of a choice an endpoint, if routes have their own settings. With several such choices, each combination gets one.
fn routes(graph: &mut Graph, place: usize) -> Option<Vec<(Target, u64)>> {
    graph.services[place].work.stages.iter_mut().filter(|calls| is_choice(calls)).for_each(join_equal);
    let service = &graph.services[place];
    if !service.endpoints.is_empty() {
        return None;
    }
    let mut work = service.work.clone();
    // It takes as long as the service says, unless that time is split into computing and waiting.
    work.time = work.time.filter(|_| service.operation.millicores.is_some());
    let mut variants = vec![(Endpoint { name: String::new(), work }, ALWAYS)];
    for (stage, calls) in service.work.stages.iter().enumerate().filter(|(_, calls)| has_own_settings(calls)) {
        if variants.len() > 1 && variants.len() * calls.len() > MAX_COMBINATIONS {
            continue;
        }
        let choose = |(endpoint, share): &(Endpoint, u64), call: &Call| {
            let mut work = endpoint.work.clone();
            work.stages[stage] = vec![Call { share: ALWAYS, way: Way::Waited, ..*call }];
            let name = format!("{}-{}", endpoint.name, graph.services[call.to.service].name);
            (Endpoint { name: valid(&name, "route"), work }, share.saturating_mul(call.share) / ALWAYS)
        };
        // Each variant would copy all routes only to drop them.
        variants.iter_mut().for_each(|(endpoint, _)| endpoint.work.stages[stage].clear());
        variants = variants.iter().flat_map(|variant| calls.iter().map(|call| choose(variant, call))).collect();
    }
    if variants.len() == 1 {
        return None;
    }
    let names = distinct(variants.iter().map(|(endpoint, _)| endpoint.name.clone()));
    let service = &mut graph.services[place];
    // No imported request goes to the service itself any more. One that the user adds must still reach the backends.
    for calls in service.work.stages.iter_mut().filter(|calls| has_own_settings(calls)) {
        calls.iter_mut().for_each(|call| call.policy = CallSettings::default());
    }
    service.notes.push(
        "Its endpoints have the settings of each route. Its own `calls` are for requests that name none.".to_owned(),
    );
    let mut shares = Vec::new();
    for ((endpoint, share), name) in variants.into_iter().zip(names) {
        shares.push((Target { service: place, endpoint: Some(service.endpoints.len()) }, share));
        service.endpoints.push(Endpoint { name, ..endpoint });
    }
    Some(shares)
}

fn is_choice(calls: &[Call]) -> bool {
    calls.len() > 1 && calls[0].way == Way::OneOf
}

/// The routes of Envoy always count as different, so that its endpoints do not come and go with a timeout.
fn has_own_settings(calls: &[Call]) -> bool {
    is_choice(calls) && (differ(calls) || calls[0].policy.profile == Some(CallProfile::Envoy))
}

fn differ(calls: &[Call]) -> bool {
    calls.iter().any(|call| call.policy != calls[0].policy || call.optional != calls[0].optional)
}

/// Makes one route of those that call the same target in the same way.
fn join_equal(calls: &mut Vec<Call>) {
    for call in std::mem::take(calls) {
        let is_equal = |other: &&mut Call| {
            other.to == call.to && Call { share: call.share, weight: call.weight, ..**other } == call
        };
        match calls.iter_mut().find(is_equal) {
            Some(equal) => equal.share += call.share,
            None => calls.push(call),
        }
    }
}

/// A work without the calls of its branch, and one for the `share` of the requests that take it. Calls that far fewer make,
/// such as the later ones of a loop, keep a share there.
fn halves(work: &Work, share: u64) -> (Work, Work) {
    let mut without = work.clone();
    without.stages.iter_mut().for_each(|stage| stage.retain(|call| !call.is_in_branch));
    without.stages.retain(|stage| !stage.is_empty());
    let mut with = work.clone();
    for call in with.stages.iter_mut().flatten().filter(|call| call.is_in_branch) {
        call.share = Some(call.share * ALWAYS / share.max(1)).filter(|own| *own < ALWAYS / 10 * 9).unwrap_or(ALWAYS);
    }
    (without, with)
}
