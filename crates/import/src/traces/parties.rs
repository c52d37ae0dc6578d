//! Which ends of calls are one service. Two namespaces may each have an `api`, and two databases may each be called `main`.
//!
//! A party keeps its short name unless another one has it too. Then it gets as much of its address as tells them apart.

use super::{Name, Recording, Span};
use crate::declared::store;
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::cmp::Reverse;
use std::net::IpAddr;

/// How many hosts without spans become services, and the name of all others.
const MOST_PEERS: usize = 500;
const OTHERS: &str = "other-hosts";

/// A service that wrote a span, or what a span called. What no attribute says is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Party {
    /// Its short name, which leaves out `product`.
    pub(super) name: String,
    /// The name in its spans, if it has got that of its workload.
    pub(super) former_name: String,
    /// The store that it is, if its name does not say so.
    pub(super) product: String,
    /// The namespace of a service. Of a host, what follows its name, or its IP address.
    pub(super) home: String,
    pub(super) environment: String,
    /// Whether `home` is a namespace of Kubernetes.
    pub(super) is_in_cluster: bool,
    /// Whether `home` may be just one of its servers, as an IP address may.
    pub(super) is_one_server: bool,
    /// Whether it is a store that is known only by its product.
    pub(super) lacks_host: bool,
    /// Whether it is a browser, the app of a phone or a load generator.
    pub(super) is_client: bool,
    /// The Deployment or StatefulSet of a service.
    pub(super) workload: String,
}

/// The name, the home and the environment of a service, whichever its workload.
type Caller<'p> = [&'p String; 3];

/// What manifests may know a service by.
#[derive(Debug, Default)]
pub(super) struct Identity {
    pub(super) host: Option<String>,
    pub(super) namespace: String,
    pub(super) workloads: OrderedSet<String>,
}

/// Each party once, with the number by which spans refer to it.
#[derive(Debug, Default)]
pub(super) struct Parties(pub(super) OrderedMap<Party, Name>);

impl Parties {
    pub(super) fn of(&mut self, party: Party) -> Name {
        let next = self.0.len() as Name;
        *self.0.entry(party).or_insert(next)
    }

    pub(super) fn by_number(&self) -> OrderedMap<Name, &Party> {
        self.0.iter().map(|(party, number)| (*number, party)).collect()
    }
}

impl Party {
    pub(super) fn named(name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::default() }
    }

    fn full_name(&self, qualifiers: &[&str]) -> String {
        let words = [&*self.name].into_iter().chain(qualifiers.iter().copied()).filter(|word| !word.is_empty());
        let name = Vec::from_iter(words).join(".");
        if self.product.is_empty() { name } else { format!("{name}-{}", self.product) }
    }
}

/// Takes out the spans of clients, unless there are no others. What these call is asked from outside.
pub(super) fn remove_clients(Recording { parties, spans, outside, notes, .. }: &mut Recording) {
    let clients = parties.0.iter().filter(|(party, _)| party.is_client);
    let clients: OrderedMap<Name, &String> = clients.map(|(party, number)| (*number, &party.name)).collect();
    if spans.iter().any(|span| !clients.contains_key(&span.service)) {
        outside
            .extend(spans.extract_if(.., |span| clients.contains_key(&span.service)).map(|span| (span.trace, span.id)));
        notes.extend(listing(
            "Taken to be clients, so each of their calls is a request",
            OrderedSet::from_iter(clients.values()),
        ));
    }
}

/// Makes one party of the rarest hosts, if there are as many as a crawler or a sender of webhooks calls.
pub(super) fn merge_rare_peers(Recording { parties, spans, notes, .. }: &mut Recording) {
    let services: OrderedSet<Name> = spans.iter().map(|span| span.service).collect();
    let mut calls: OrderedMap<Name, u64> = OrderedMap::new();
    spans.iter().filter_map(|span| span.peer).for_each(|peer| *calls.entry(peer).or_default() += 1);
    let mut peers = Vec::from_iter(parties.0.values().copied().filter(|number| !services.contains(number)));
    if peers.len() <= MOST_PEERS {
        return;
    }
    peers.order_by_key(|peer| Reverse(calls.get(peer).copied()));
    let mut rare = OrderedSet::from_iter(peers.split_off(MOST_PEERS));
    notes.push(format!("The {} hosts that are called least are one service here: {OTHERS}.", rare.len()));
    let others = parties.of(Party::named(OTHERS));
    rare.remove(&others);
    parties.0.retain(|_, number| !rare.contains(number));
    spans
        .iter_mut()
        .for_each(|span| span.peer = span.peer.map(|peer| if rare.contains(&peer) { others } else { peer }));
}

/// The parties with one short name.
struct Namesakes<'p> {
    all: Vec<(&'p Party, Name)>,
    /// Those that have spans. The others are calls of them.
    traced: Vec<&'p Party>,
}

/// Replaces the parties in all spans by the names of their services.
pub(super) fn name(recording: &mut Recording) {
    let Recording { parties, names, spans, proxies, identities, notes, .. } = recording;
    let services: OrderedSet<Name> = spans.iter().map(|span| span.service).collect();
    let callers = callers(parties, spans);
    let mut groups: OrderedMap<String, Namesakes> = OrderedMap::new();
    for (party, number) in &parties.0 {
        let group = groups.entry(party.full_name(&[])).or_insert(Namesakes { all: Vec::new(), traced: Vec::new() });
        group.all.push((party, *number));
        group.traced.extend(services.contains(number).then_some(party));
    }
    // Services may spell one environment differently, so it takes one service in two.
    let has_environments =
        groups.values().any(|group| stated(group.traced.iter().map(|it| &*it.environment)).len() > 1);
    let mut renamed = OrderedMap::new();
    // The names of the stores of each product, and whether one has no name of a host.
    let mut stores: OrderedMap<&str, (OrderedSet<String>, bool)> = OrderedMap::new();
    let [mut split, mut merged, mut shared] = [const { Vec::new() }; 3];
    for (short, group) in &groups {
        let is_traced = !group.traced.is_empty();
        let clusters = if is_traced { OrderedMap::new() } else { clusters(&group.all, &callers) };
        let full_names = group.full_names(&clusters, has_environments);
        split.extend((is_traced && full_names.iter().any(|name| name != short)).then_some(short));
        merged.extend(clusters.iter().any(|(address, first)| address != first).then_some(short));
        let hostless = group.all.iter().filter(|(party, _)| party.lacks_host).filter_map(|(_, it)| callers.get(it));
        shared.extend((stated(hostless.flatten().map(|[name, ..]| &***name)).len() > 1).then_some(short));
        for ((party, number), name) in group.all.iter().zip(full_names) {
            renamed.insert(*number, names.of(&name));
            if let Some(product) = store(short).filter(|_| !is_traced && callers.contains_key(number)) {
                let (all, lacks_name) = stores.entry(product).or_default();
                all.insert(name.clone());
                *lacks_name |= party.lacks_host || party.home.parse::<IpAddr>().is_ok();
            }
            if is_traced == services.contains(number) {
                identities.entry(name).or_default().learn(party, is_traced);
            }
        }
    }
    let title = "Recorded in several namespaces or environments, each of which has its own service and requests here";
    notes.extend(listing(title, split));
    notes.extend(listing("One caller uses several addresses of these, which are taken to be one store", merged));
    notes.extend(listing("No span has the host of these, so all their callers are guessed to share one", shared));
    let doubtful =
        stores.into_values().filter(|(all, lacks_name)| *lacks_name && all.len() > 1).flat_map(|(all, _)| all);
    notes.extend(listing(
        "Guessed to be separate stores, although some have no host name and may be one of the others",
        doubtful,
    ));
    let unnamed = groups.keys().filter(|name| name.starts_with("unknown_service"));
    notes.extend(listing(
        "Each of these may be several programs, since SDKs give that name to all without one",
        unnamed,
    ));
    for span in spans {
        span.service = renamed[&span.service];
        span.peer = span.peer.map(|peer| renamed[&peer]);
    }
    *proxies = proxies.iter().filter_map(|proxy| renamed.get(proxy).copied()).collect();
}

pub(super) fn stated<'t>(texts: impl Iterator<Item = &'t str>) -> OrderedSet<&'t str> {
    texts.filter(|text| !text.is_empty()).collect()
}

fn callers<'p>(parties: &'p Parties, spans: &[Span]) -> OrderedMap<Name, OrderedSet<Caller<'p>>> {
    let by_number = parties.by_number();
    let mut callers: OrderedMap<Name, OrderedSet<Caller>> = OrderedMap::new();
    for (peer, service) in OrderedSet::from_iter(spans.iter().filter_map(|span| Some((span.peer?, span.service)))) {
        let Party { name, home, environment, .. } = by_number[&service];
        callers.entry(peer).or_default().insert([name, home, environment]);
    }
    callers
}

impl<'p> Namesakes<'p> {
    /// The name of each. Those of one cluster have the same.
    fn full_names(&self, clusters: &OrderedMap<&str, &'p str>, has_environments: bool) -> Vec<String> {
        let place = |party: &'p Party| {
            let home = clusters.get(&*party.home).copied().unwrap_or(&party.home);
            (home, if has_environments { &*party.environment } else { "" })
        };
        let all = || self.all.iter().map(|(party, _)| *party);
        let places: OrderedSet<_> = if self.traced.is_empty() {
            all().map(place).collect()
        } else {
            self.traced.iter().copied().map(place).collect()
        };
        let homes = stated(places.iter().map(|(home, _)| *home));
        let needs_environment = places.len() > homes.len() && stated(places.iter().map(|(_, it)| *it)).len() > 1;
        let labels = telling_labels(&homes);
        let name = |party| {
            let (home, environment) = place(party);
            let home = if homes.len() > 1 && homes.contains(home) { first_labels(home, labels) } else { "" };
            party.full_name(&[home, if needs_environment { environment } else { "" }])
        };
        all().map(name).collect()
    }
}

impl Identity {
    fn learn(&mut self, party: &Party, is_traced: bool) {
        if party.is_in_cluster {
            self.namespace.clone_from(&party.home);
        }
        if !is_traced && !party.product.is_empty() && (party.is_in_cluster || party.home.is_empty()) {
            self.host = Some(party.name.clone());
        }
        self.workloads.extend((!party.workload.is_empty()).then(|| party.workload.clone()));
    }
}

/// The first address of the cluster of each single server. The addresses that one service calls are taken for the servers of one store.
fn clusters<'p>(
    namesakes: &[(&'p Party, Name)],
    callers: &OrderedMap<Name, OrderedSet<Caller<'p>>>,
) -> OrderedMap<&'p str, &'p str> {
    let mut clusters: Vec<(OrderedSet<Caller>, OrderedSet<&str>)> = Vec::new();
    for (party, number) in namesakes.iter().filter(|(party, _)| party.is_one_server && !party.home.is_empty()) {
        let mut callers = callers.get(number).cloned().unwrap_or_default();
        let mut addresses = OrderedSet::from_iter([&*party.home]);
        let is_same = |(others, own): &mut (OrderedSet<Caller>, OrderedSet<&str>)| {
            own.contains(&*party.home) || others.iter().any(|other| callers.contains(other))
        };
        for (others, own) in Vec::from_iter(clusters.extract_if(.., is_same)) {
            callers.extend(others);
            addresses.extend(own);
        }
        clusters.push((callers, addresses));
    }
    clusters
        .iter()
        .flat_map(|(_, all)| all.iter().filter_map(|address| Some((*address, *all.iter().next()?))))
        .collect()
}

/// How many labels tell these domains apart. An IP address keeps all four.
fn telling_labels(homes: &OrderedSet<&str>) -> usize {
    let differ = |count: &usize| {
        homes.iter().map(|home| first_labels(home, *count)).collect::<OrderedSet<_>>().len() == homes.len()
    };
    let has_numbers = homes.iter().any(|home| home.parse::<IpAddr>().is_ok());
    (if has_numbers { 4 } else { 1 }..8).find(differ).unwrap_or(usize::MAX)
}

fn first_labels(domain: &str, count: usize) -> &str {
    domain.match_indices('.').nth(count - 1).map_or(domain, |(end, _)| &domain[..end])
}
