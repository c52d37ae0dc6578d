//! What things without spans of their own did, such as databases: their callers know.
//!
//! One report may take as long as a thousand lookups, which no median and p99 describe. So queries that differ become endpoints.

use super::profile::{OFTEN, Profile, alike};
use super::visits::{Made, To, Visit};
use super::{Name, Names};
use crate::names::valid;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::cmp::Reverse;

/// Some calls of one peer.
#[derive(Clone, Debug, Default)]
pub(super) struct Answers {
    pub(super) calls: u64,
    pub(super) failed: u64,
    pub(super) lengths: Vec<u64>,
}

impl Answers {
    fn add(&mut self, other: &Self) {
        self.calls += other.calls;
        self.failed += other.failed;
        self.lengths.extend(&other.lengths);
    }
}

/// Calls that are taken to be alike: the service and the operation that make them, the name of their span, and what they ask.
type Query = (Name, Name, Name, Option<u32>);

#[derive(Debug, Default)]
pub(super) struct Peer {
    /// Its calls without the `rejected` ones, which tell neither its time nor its errors.
    pub(super) all: Answers,
    pub(super) rejected: u64,
    /// Their names and their calls, the most frequent first. There are none if all calls are alike.
    pub(super) endpoints: Vec<(String, Answers)>,
    places: OrderedMap<Query, usize>,
}

impl Peer {
    /// The endpoint that a call of a visit goes to.
    pub(super) fn endpoint(&self, visit: &Visit, call: &Made) -> Option<usize> {
        let place = |request| self.places.get(&(visit.service, visit.operation, call.operation, request)).copied();
        place(call.request).or_else(|| place(None))
    }

    /// The calls of each endpoint, or all calls.
    pub(super) fn parts(&self) -> impl Iterator<Item = &Answers> {
        self.endpoints.iter().map(|(_, answers)| answers).chain(self.endpoints.is_empty().then_some(&self.all))
    }

    /// Puts its queries together. Each comes with its calls.
    fn add_endpoints(&mut self, queries: OrderedMap<Query, Answers>, names: &Names) {
        let profiles = queries.iter().map(|(query, own)| (*query, Profile::of_times(&own.lengths, own.failed)));
        let mut groups = alike(profiles.collect());
        if groups.len() < 2 {
            return;
        }
        groups.order_by_key(|group| Reverse(group.iter().map(|query| queries[query].calls).sum::<u64>()));
        for (place, mut group) in groups.into_iter().enumerate() {
            group.order_by_key(|query| Reverse(queries[query].calls));
            let mut answers = Answers::default();
            group.iter().for_each(|query| answers.add(&queries[query]));
            let (caller, _, operation, _) = group[0];
            self.endpoints
                .push((valid(&format!("{}-for-{}", names.get(operation), names.get(caller)), "other"), answers));
            self.places.extend(group.into_iter().map(|query| (query, place)));
        }
    }
}

/// All things that were called and left no span. Those that have spans of other calls get no endpoints here.
pub(super) fn peers(visits: &[Visit], names: &Names) -> OrderedMap<Name, Peer> {
    let mut called: OrderedMap<Name, OrderedMap<Query, Answers>> = OrderedMap::new();
    let mut rejected: OrderedMap<Name, u64> = OrderedMap::new();
    for (visit, call) in visits.iter().flat_map(|visit| visit.calls.iter().map(move |call| (visit, call))) {
        if let To::Peer(name) = call.to {
            let query = (visit.service, visit.operation, call.operation, call.request);
            let queries = called.entry(name).or_default();
            if call.is_rejected {
                *rejected.entry(name).or_default() += 1;
                continue;
            }
            let answers = queries.entry(query).or_default();
            answers.calls += 1;
            answers.failed += u64::from(call.failed);
            answers.lengths.push(call.end - call.begin);
        }
    }
    let traced: OrderedSet<Name> = visits.iter().map(|visit| visit.service).collect();
    let peer = |(name, exact): (Name, OrderedMap<Query, Answers>)| {
        let mut peer = Peer { rejected: rejected.get(&name).copied().unwrap_or(0), ..Peer::default() };
        // Statements with their values in them are all rare, so those count together.
        let mut queries: OrderedMap<Query, Answers> = OrderedMap::new();
        for ((service, operation, span, request), answers) in exact {
            peer.all.add(&answers);
            let request = request.filter(|_| answers.calls >= OFTEN);
            queries.entry((service, operation, span, request)).or_default().add(&answers);
        }
        if !traced.contains(&name) {
            peer.add_endpoints(queries, names);
        }
        (name, peer)
    };
    called.into_iter().map(peer).collect()
}
