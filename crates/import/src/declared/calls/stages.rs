//! From the links of a component to the calls that each of its requests makes.

use super::System;
use super::links::{Link, Links};
use crate::concise;
use crate::declared::evidence::{Rank, Role};
use crate::declared::routing::Destination;
use crate::declared::{addresses, products};
use crate::graph::{ALWAYS, Call, Way};
use crate::policy::{Brief, CallSettings, hides_retries, through};
use faultlab_core::engine::ordered::OrderedMap;

/// Where calls form a cycle, that with the least weight is left out. Several weak links of one call count less than a
/// backend.
pub(super) fn weight(rank: Rank) -> u64 {
    match rank {
        Rank::Name => 1,
        Rank::StartOrder => 2,
        Rank::Addressed => 3,
        Rank::Configured | Rank::Measured => 10,
    }
}

impl Links<'_, '_> {
    /// A stage for each host that a component calls.
    pub(super) fn stages(&self, from: usize) -> Vec<Vec<Call>> {
        let system = self.system;
        let has_routes = system.components[from].is_proxy;
        let mut stages: Vec<Vec<Call>> = Vec::new();
        let mut known: OrderedMap<_, usize> = OrderedMap::new();
        for link in &self.kept[from] {
            // Two Services of one workload may have different rules, or select other workloads too.
            let key = Vec::from_iter(link.reached.iter().map(|to| (to.place, concise::lines(to.policy))));
            let policy = link.backend.map(|backend| backend.policy).unwrap_or_default();
            // Each route of a proxy has its own weight and policy. So has each of several clients of one server.
            let is_same =
                |stage: &&usize| !has_routes && policy.or(&stages[**stage][0].policy) == stages[**stage][0].policy;
            let Some(stage) = known.get(&key).filter(is_same) else {
                known.insert(key, stages.len());
                stages.push(link.reached.iter().map(|to| system.call(from, link, to)).collect());
                continue;
            };
            for call in &mut stages[*stage] {
                call.weight += weight(link.rank);
                // In a scenario, calls with equal settings share their pool.
                if let (Some(Brief(pool)), Some(Brief(other))) = (&mut call.policy.pool, policy.pool) {
                    pool.size = pool.size.saturating_add(other.size);
                }
            }
        }
        let stages = if has_routes { stages } else { system.join_replicas(from, stages) };
        if system.roles[from].is_proxy() { system.choose_one(from, stages) } else { stages }
    }
}

impl System<'_> {
    /// The share of a proxy's call is only a weight so far.
    fn call(&self, from: usize, link: &Link, to: &Destination) -> Call {
        let is_choice = link.reached.len() > 1;
        let usual = if self.is_store(to.place) { CallSettings::default() } else { self.components[from].usual_policy };
        let weight_of_route = link.backend.map_or(1, |backend| backend.weight.max(1));
        let has_default = self.components[to.place].serves_flags() && !self.roles[from].is_proxy();
        let own = link.backend.map_or(usual, |backend| backend.policy);
        Call {
            share: if is_choice { to.share } else { ALWAYS }.saturating_mul(weight_of_route),
            way: if is_choice { Way::OneOf } else { Way::Waited },
            policy: through(own, to.policy),
            hides_retries: hides_retries(own, to.policy),
            optional: has_default || link.backend.is_some_and(|backend| backend.is_optional),
            ..Call::to(to.place, weight(link.rank))
        }
    }

    /// A request goes to one server of a list such as `kafka-1:9092,kafka-2:9092`, and not to each.
    fn join_replicas(&self, from: usize, stages: Vec<Vec<Call>>) -> Vec<Vec<Call>> {
        let lists: OrderedMap<usize, &str> = self
            .used_addresses(from)
            .filter(|address| address.value.contains([',', ';', ' ']))
            .filter_map(|address| Some((address.target?, address.value)))
            .collect();
        let cluster = |place: usize| {
            // A client learns of the other brokers from the first.
            let list = if self.roles[place] == Role::Broker { "" } else { lists.get(&place)? };
            let is_one_url = self.roles[place] == Role::Database && list.matches("://").count() == 1;
            let stem = if is_one_url { String::new() } else { products::without_replica(self.name(place)) };
            Some((stem, list))
        };
        let mut joined: Vec<Vec<Call>> = Vec::new();
        let mut clusters = OrderedMap::new();
        for stage in stages {
            let cluster = cluster(stage[0].to.service).filter(|_| stage.len() == 1);
            let index = cluster.map_or(joined.len(), |cluster| *clusters.entry(cluster).or_insert(joined.len()));
            // A second call of the same service is not a replica.
            match joined.get_mut(index).filter(|replicas| replicas[0].to != stage[0].to) {
                Some(replicas) => replicas.extend(stage),
                None => joined.push(stage),
            }
        }
        for stage in joined.iter_mut().filter(|stage| stage.len() > 1 && stage[0].way == Way::Waited) {
            if lists.get(&stage[0].to.service).is_some_and(|list| addresses::prefers_first(list)) {
                stage.truncate(1);
            } else {
                make_choice(stage);
            }
        }
        joined
    }

    /// A proxy sends each request to exactly one backend. Its filters and the stores that it has itself come before.
    fn choose_one(&self, proxy: usize, stages: Vec<Vec<Call>>) -> Vec<Vec<Call>> {
        let component = &self.components[proxy];
        let calls = stages.concat();
        let has_own_stores = !component.is_proxy && calls.iter().any(|call| !self.is_store(call.to.service));
        let filters = component.backends.iter().filter(|backend| backend.is_filter);
        let filters = Vec::from_iter(filters.flat_map(|filter| self.find(&filter.host, proxy)));
        // A route may lead to the service of a filter too, but its share is multiplied by a weight.
        let (own, mut backends): (Vec<Call>, Vec<Call>) = calls.into_iter().partition(|call| {
            filters.contains(&call.to.service) && call.share <= ALWAYS
                || has_own_stores && self.is_store(call.to.service)
        });
        make_choice(&mut backends);
        own.into_iter().map(|call| vec![call]).chain(Some(backends).filter(|it| !it.is_empty())).collect()
    }
}

/// Lets each request make one of these calls. Their shares are their weights.
fn make_choice(calls: &mut [Call]) {
    let total: u128 = calls.iter().map(|call| u128::from(call.share)).sum();
    for call in calls {
        call.share = (u128::from(call.share) * u128::from(ALWAYS) / total.max(1)) as u64;
        call.way = Way::OneOf;
    }
}
