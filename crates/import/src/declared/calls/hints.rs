//! The calls that the files state: backends of proxies and clients, addresses in settings, and the order of starts.

use super::System;
use super::settings::Address;
use crate::declared::addresses;
use crate::declared::products::{self, Role};
use crate::declared::routing::Destination;
use crate::graph::{ALWAYS, Call, Way};
use crate::policy::Policy;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// How sure each kind of hint is. Where calls form a cycle, the least sure one is left out.
pub(super) const NAME: u64 = 1;
const START_ORDER: u64 = 2;
pub(super) const ADDRESS: u64 = 3;
pub(super) const BACKEND: u64 = 10;

/// A host that a component names.
struct Hint<'i> {
    host: &'i str,
    sureness: u64,
    /// Its part of a proxy's requests.
    weight: u64,
    is_optional: bool,
    policy: Policy,
}

impl<'i> Hint<'i> {
    fn of(host: &'i str, sureness: u64) -> Self {
        Self { host, sureness, weight: 1, is_optional: false, policy: Policy::default() }
    }
}

impl<'i> System<'i> {
    /// The addresses to which a component sends requests.
    pub(super) fn used_addresses(&self, place: usize) -> impl Iterator<Item = &Address<'i>> {
        // The addresses that a store has are those of its peers.
        let held = if self.is_store(place) { &[][..] } else { &self.addresses.held[place] };
        let used = held.iter().filter(move |index| self.sharing.uses(place, **index));
        used.map(|index| &self.addresses.all[*index]).filter(move |address| {
            let is_store = address.target.is_some_and(|to| self.is_store(to));
            let is_link = !self.is_outermost(place) && !is_store && addresses::is_link(address.name);
            address.target != Some(place) && !is_link
        })
    }

    /// The hosts that a component names, the surest first.
    fn hints(&self, place: usize) -> Vec<Hint<'_>> {
        let component = &self.components[place];
        let backends = component.backends.iter().map(|backend| Hint {
            weight: backend.weight.max(1),
            is_optional: backend.is_optional,
            policy: backend.policy,
            ..Hint::of(&backend.host, BACKEND)
        });
        let mut hints: Vec<Hint<'_>> = backends.collect();
        // The routes of a proxy are all that it calls.
        if component.is_proxy {
            return hints;
        }
        let awaited = self.awaited(place);
        let indirect = awaited.iter().filter(|other| !self.is_worker(**other));
        let indirect: OrderedSet<usize> = indirect.flat_map(|other| &self.stated[*other]).copied().collect();
        let is_called =
            |host: &&String| self.find(host, place).iter().any(|to| !self.only_starts_after(place, *to, &indirect));
        hints.extend(component.depends_on.iter().filter(is_called).map(|host| Hint::of(host, START_ORDER)));
        hints.extend(self.used_addresses(place).map(|address| Hint::of(&address.host, ADDRESS)));
        hints
    }

    /// Whether `depends_on` stands for no call. `indirect` is what the services that `from` waits for call themselves.
    fn only_starts_after(&self, from: usize, to: usize, indirect: &OrderedSet<usize>) -> bool {
        if self.stated[from].contains(&to) {
            return false;
        }
        if self.is_store(from) {
            // A replica starts after its primary.
            return !self.is_store(to) || self.roles[from] == self.roles[to];
        }
        // A program that is told where other services are would be told of this one too, as others are.
        let is_program = self.roles[from] == Role::Program;
        let is_told = self.stated[from].iter().any(|other| self.is_store(to) || !self.is_store(*other));
        let is_untold = self.addresses.held_by(from).all(|address| address.target != Some(to));
        let others_are_told = indirect.contains(&to);
        if is_program && is_told && is_untold && others_are_told {
            return true;
        }
        if self.is_store(to) {
            // A program waits for all servers of a cluster, and its configuration has been read for the first.
            let stem = |place: usize| products::without_replica(self.name(place));
            let has_peer = self.stated[from].iter().any(|other| self.is_store(*other) && stem(*other) == stem(to));
            return has_peer && self.roles[to] != Role::Broker || self.keeps_no_data(from) && others_are_told;
        }
        // A proxy that leads only to stores stands for those.
        if self.components[to].is_proxy && self.stated[to].iter().all(|next| self.is_store(*next)) {
            return false;
        }
        // Requests enter through a proxy unless its routes are known, and lead neither here nor to a front.
        let leads_here = |next: &usize| *next == from || self.is_front(*next) || self.stated[*next].contains(&from);
        let is_inner = self.components[to].is_proxy && !self.stated[to].iter().any(leads_here);
        let is_outer = self.is_front(to) || self.is_entrance(to) && !is_inner;
        let is_backwards = is_program && !self.is_front(from) && is_outer || self.stated[to].contains(&from);
        // A worker waits for the application because that one migrates their database.
        self.takes_jobs(from) || self.is_worker(to) || is_backwards
    }

    /// The calls of a component: a stage for each host that it names. A proxy's shares are the weights of its backends so far.
    pub(super) fn stages(&self, from: usize) -> Vec<Vec<Call>> {
        let mut stages: Vec<Vec<Call>> = Vec::new();
        // Two Services of one workload may have different rules, or select other workloads too.
        let key = |reached: &[Destination]| Vec::from_iter(reached.iter().map(|to| (to.place, to.policy.written())));
        let mut known: OrderedMap<_, usize> = OrderedMap::new();
        for hint in self.hints(from) {
            let mut reached = self.routing.reached(hint.host, Some(&self.components[from]));
            reached.retain(|to| to.place != from);
            if reached.is_empty() {
                continue;
            }
            // Each route of a proxy has its own weight and policy.
            let is_route = hint.sureness == BACKEND && self.components[from].is_proxy;
            // So has each of several clients of one server, such as two pools of connections.
            let is_same = |stage: &&usize| {
                hint.policy == Policy::default()
                    || hint.policy.or(stages[**stage][0].policy) == stages[**stage][0].policy
            };
            if let Some(stage) = known.get(&key(&reached)).filter(|_| !is_route).filter(is_same) {
                for call in &mut stages[*stage] {
                    call.weight += hint.sureness;
                    // In a scenario, calls with equal settings share their pool.
                    if let (Some(pool), Some(other)) = (&mut call.policy.pool, hint.policy.pool) {
                        pool.size = pool.size.saturating_add(other.size);
                    }
                }
                continue;
            }
            known.insert(key(&reached), stages.len());
            let is_choice = reached.len() > 1;
            let call = |Destination { place: to, share, policy: routed }| Call {
                share: if is_choice { share } else { ALWAYS }.saturating_mul(hint.weight),
                way: if is_choice { Way::OneOf } else { Way::Waited },
                policy: if hint.sureness == BACKEND { hint.policy } else { self.usual_policy(from, to) }
                    .through(routed),
                optional: hint.is_optional
                    || products::serves_flags(&self.components[to].image) && self.roles[from] != Role::Proxy,
                ..Call::to(to, hint.sureness)
            };
            stages.push(reached.into_iter().map(call).collect());
        }
        if self.components[from].is_proxy { stages } else { self.join_replicas(from, stages) }
    }

    /// The stage of a call that only names suggest. It follows the rules of a mesh like any other.
    pub(super) fn guessed_stage(&self, from: usize, to: usize) -> Vec<Call> {
        let host = self.components[to].aliases.iter().find(|alias| alias.ends_with(".svc"));
        let reached = host.map_or(Vec::new(), |host| self.routing.reached(host, Some(&self.components[from])));
        let policy = reached.iter().find(|reached| reached.place == to).map(|reached| reached.policy);
        vec![Call { policy: self.usual_policy(from, to).through(policy.unwrap_or_default()), ..Call::to(to, NAME) }]
    }

    fn usual_policy(&self, from: usize, to: usize) -> Policy {
        if self.is_store(to) { Policy::default() } else { self.components[from].usual_policy }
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
            let index = cluster.map(|cluster| *clusters.entry(cluster).or_insert(joined.len()));
            // A second call of the same service is no replica.
            let is_other = |index: &usize| joined.get(*index).is_none_or(|calls| calls[0].to != stage[0].to);
            let index = index.filter(is_other).unwrap_or(joined.len());
            match joined.get_mut(index) {
                Some(replicas) => replicas.extend(stage),
                None => joined.push(stage),
            }
        }
        for stage in joined.iter_mut().filter(|stage| stage.len() > 1 && stage[0].way == Way::Waited) {
            if lists.get(&stage[0].to.service).is_some_and(|list| addresses::prefers_first(list)) {
                stage.truncate(1);
            } else {
                choose_evenly(stage);
            }
        }
        joined
    }
}

/// Lets each request make one of these calls.
pub(super) fn choose_evenly(stage: &mut [Call]) {
    let share = ALWAYS / stage.len() as u64;
    stage.iter_mut().for_each(|call| *call = Call { share, way: Way::OneOf, ..*call });
}
