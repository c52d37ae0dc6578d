//! The evidence for each call. Backends, addresses, the order of starts and names each suggest calls. All pass through
//! [`Links::offer`], which drops those that better evidence speaks against, and remembers why.

use super::System;
use super::gaps::{Calls, note_calls};
use crate::declared::evidence::{Rank, Role};
use crate::declared::routing::Destination;
use crate::declared::{Backend, products};
use crate::graph::Graph;
use faultlab_core::engine::ordered::OrderedMap;

/// A reason to believe that a component calls a host.
pub(super) struct Link<'i> {
    pub(super) rank: Rank,
    pub(super) reached: Vec<Destination>,
    pub(super) backend: Option<&'i Backend>,
}

pub(super) struct Links<'s, 'i> {
    pub(super) system: &'s System<'i>,
    /// By their callers.
    pub(super) kept: Vec<Vec<Link<'i>>>,
    /// For each caller, the best rank of its call of each component.
    pub(super) called: Vec<OrderedMap<usize, Rank>>,
    /// By the reason.
    dropped: OrderedMap<&'static str, Calls>,
}

impl<'s, 'i> Links<'s, 'i> {
    pub(super) fn of(system: &'s System<'i>) -> Self {
        let kept = system.places().map(|_| Vec::new()).collect();
        let called = system.places().map(|_| OrderedMap::new()).collect();
        let mut links = Self { system, kept, called, dropped: OrderedMap::new() };
        for (from, component) in system.components.iter().enumerate() {
            component.backends.iter().for_each(|it| links.offer(from, &it.host, Rank::Configured, Some(it)));
            component.depends_on.iter().for_each(|host| links.offer(from, host, Rank::StartOrder, None));
            system.used_addresses(from).for_each(|address| links.offer(from, &address.host, Rank::Addressed, None));
        }
        links.guess_by_names();
        links
    }

    pub(super) fn offer(&mut self, from: usize, host: &str, rank: Rank, backend: Option<&'i Backend>) {
        let mut reached = self.system.routing.reached(host, Some(&self.system.components[from]));
        reached.retain(|to| to.place != from);
        let Some(first) = reached.first().map(|to| to.place) else { return };
        if let Some(reason) = self.objection(from, first, rank) {
            // A guess that is not made needs no note.
            if rank > Rank::Name && !self.called[from].contains_key(&first) {
                self.dropped.entry(reason).or_default().entry(from).or_default().insert(first);
            }
            return;
        }
        for to in &reached {
            let best = self.called[from].entry(to.place).or_insert(rank);
            *best = rank.max(*best);
        }
        self.kept[from].push(Link { rank, reached, backend });
    }

    /// What speaks against a call, and counts more than evidence of this rank.
    fn objection(&self, from: usize, to: usize, rank: Rank) -> Option<&'static str> {
        let system = self.system;
        let stated = &system.stated[from];
        if rank < Rank::Configured && system.components[from].is_proxy {
            return Some("a proxy only follows its routes");
        }
        if rank >= Rank::Addressed || stated.contains(&to) {
            return None;
        }
        if system.stated[to].contains(&from) || !system.may_flow(from, to) {
            return Some("requests do not flow that way");
        }
        // A client learns of all brokers from the first.
        let stem = |place: usize| products::without_replica(system.name(place));
        let is_peer = |other: &usize| system.is_store(*other) && stem(*other) == stem(to);
        let has_peer = || stated.iter().any(is_peer) || rank == Rank::Name && self.called[from].keys().any(is_peer);
        if system.is_store(to) && system.roles[to] != Role::Broker && has_peer() {
            return Some("a request needs only one server of a store");
        }
        (rank == Rank::StartOrder && system.waits_for_other(from, to))
            .then_some("only another service that they wait for has the address")
    }

    /// The components that nothing calls.
    pub(super) fn roots(&self) -> Vec<usize> {
        let mut is_called = vec![false; self.called.len()];
        self.called.iter().flat_map(OrderedMap::keys).for_each(|to| is_called[*to] = true);
        self.system.places().filter(|place| !is_called[*place]).collect()
    }

    /// Notes the calls that are dropped or have weak evidence, and returns a sentence on what all calls rest on.
    pub(super) fn report(&self, graph: &mut Graph) -> String {
        let mut weak: OrderedMap<Rank, Calls> = OrderedMap::new();
        let mut counts: OrderedMap<Rank, usize> = OrderedMap::new();
        for (from, called) in self.called.iter().enumerate() {
            for (to, rank) in called {
                *counts.entry(Rank::Addressed.min(*rank)).or_default() += 1;
                if *rank < Rank::Addressed {
                    weak.entry(*rank).or_default().entry(from).or_default().insert(*to);
                    graph.weak_calls.insert((from, *to), *rank);
                }
            }
        }
        for (rank, calls) in &weak {
            let title = match rank {
                Rank::Name => "Guessed from the names alone",
                _ => "Read from `depends_on` or `links` alone, which may only order starts",
            };
            note_calls(graph, title, calls);
        }
        for (reason, calls) in &self.dropped {
            note_calls(graph, &format!("Left out, because {reason}"), calls);
        }
        let parts = counts.iter().rev().map(|(rank, count)| match rank {
            Rank::Name => format!("{count} guessed from names"),
            Rank::StartOrder => format!("{count} from the order of starts"),
            _ => format!("{count} from addresses and routes"),
        });
        let calls = if counts.is_empty() { "none".to_owned() } else { Vec::from_iter(parts).join(", ") };
        format!("Calls: {calls}. The files say what runs, and not what it does; traces would tell more.")
    }
}

impl System<'_> {
    /// Requests flow from proxies and fronts through backends to stores.
    fn may_flow(&self, from: usize, to: usize) -> bool {
        match (self.roles[from], self.roles[to]) {
            // A replica starts after its primary.
            (own, other) if own.is_store() => other.is_store() && other != own,
            (_, other) if other.is_store() || self.is_inner_proxy(to, from) => true,
            // A worker waits for the application because that one migrates their database.
            (Role::Worker, _) | (_, Role::Worker | Role::Job) => false,
            (own, other) => own.is_outermost() || !other.is_outermost(),
        }
    }

    /// Whether the routes of a proxy are known, and lead neither to a caller nor to what stands before that.
    fn is_inner_proxy(&self, proxy: usize, caller: usize) -> bool {
        let leads_back = |next: &usize| self.roles[*next].is_front() || self.stated[*next].contains(&caller);
        self.components[proxy].is_proxy && !self.stated[proxy].iter().any(leads_back)
    }

    /// Whether `from` only waits for `to` because a service between them needs it. A program that is told where some
    /// services are would be told of this one too.
    fn waits_for_other(&self, from: usize, to: usize) -> bool {
        let is_told = self.roles[from].is_program()
            && self.stated[from].iter().any(|other| self.is_store(to) || !self.is_store(*other))
            && self.addresses.held_by(from).all(|address| address.target != Some(to));
        let needs_it = |other: &usize| !self.roles[*other].is_background() && self.stated[*other].contains(&to);
        (is_told || self.is_store(to) && !self.roles[from].keeps_data()) && self.awaited[from].iter().any(needs_it)
    }
}
