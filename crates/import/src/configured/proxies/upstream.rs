//! Servers among which a proxy balances: a cluster of Envoy, an upstream of nginx or a backend of HAProxy.

use crate::concise;
use crate::configured::Address;
use crate::declared::{Backend, alias_on_machine};
use crate::document::Node;
use crate::numbers::{clamped, listing};
use crate::operation::{Operation, Probe};
use crate::policy::{Balancing, CallSettings};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::net::{IpAddr, Ipv4Addr};
use std::rc::Rc;

pub(super) const MAX_SERVERS: usize = 1_000;

#[derive(Clone, Copy)]
pub(super) struct Server<'n> {
    pub(super) source: &'n Node,
    pub(super) address: &'n str,
    /// Its port, if that is not a part of the address.
    pub(super) port: Option<&'n str>,
    pub(super) weight: u64,
    /// It gets requests only if all servers with a lower number have failed.
    pub(super) priority: u64,
}

impl Server<'_> {
    /// Reports it at its address. A report of the whole server would hide those of its settings.
    pub(super) fn report(&self, reason: &'static str) {
        self.source.at("address").or(self.source.at("args")).unwrap_or(self.source).ignore(reason);
    }
}

#[derive(Clone, Default)]
pub(super) struct Upstream {
    name: String,
    /// The product of its servers, if the proxy's file shows it.
    pub(super) image: &'static str,
    /// With their weights. That of a standby is 0.
    hosts: OrderedMap<String, u64>,
    /// That of all servers, if they have one.
    port: Option<u16>,
    /// How many servers the proxy may try, and how many of them differ.
    pub(super) servers: u64,
    instances: u64,
    /// The addresses of its servers, the standbys last.
    addresses: Rc<[String]>,
    /// Whether the proxy sees no requests, and balances connections.
    pub(super) is_tcp: bool,
    operation: Operation,
    pub(super) policy: CallSettings,
}

impl Upstream {
    /// A policy without a balancer stands for round robin.
    pub(super) fn new(name: &str, mut servers: Vec<Server>, mut policy: CallSettings, probe: Option<Probe>) -> Self {
        servers.retain(|server| server.weight > 0);
        servers.order_by_key(|server| server.priority);
        let active = servers.iter().take_while(|server| server.priority == servers[0].priority).count();
        if active == 1 && servers.len() > 1 {
            policy.balancer = Some(Balancing::First);
        } else {
            let reason = "a standby of lower priority is simulated only behind a single server";
            servers.drain(active..).for_each(|standby| standby.source.ignore(reason));
        }
        let mut operation = Operation { probe, ..Operation::default() };
        match servers[..active].iter().find(|server| server.weight != servers[0].weight) {
            Some(_) if policy.balancer.is_none() => {
                policy.balancer = Some(Balancing::WeightedRoundRobin);
                // Another upstream may list the same servers in another order.
                servers.order_by_key(|server| (server.address.len(), server.address, server.port));
                operation.weights = servers.iter().map(|server| server.weight).collect();
            }
            Some(uneven) => {
                let weight = uneven.source.at("weight").or(servers[0].source.at("weight"));
                weight.unwrap_or(uneven.source).ignore("weights of instances are simulated only with round robin");
            }
            None => {}
        }
        let mut hosts: OrderedMap<String, u64> = OrderedMap::new();
        for (index, server) in servers.iter().enumerate() {
            let weight = if index < active { server.weight.min(u32::MAX.into()) } else { 0 };
            *hosts.entry(container_at(server.address).unwrap_or_else(|| name.to_owned())).or_default() += weight;
        }
        let with_port =
            |server: &Server| [Some(server.address), server.port].into_iter().flatten().collect::<Vec<_>>().join(":");
        let addresses: Rc<[String]> = servers.iter().map(with_port).collect();
        let mut ports = addresses.iter().map(|address| Address::of(address).port);
        let port = ports.next().flatten().filter(|first| ports.all(|port| port == Some(*first)));
        let instances = (servers.len() - repetitions(&servers)) as u64;
        let servers = servers.len() as u64;
        Self { name: name.to_owned(), hosts, port, servers, instances, addresses, operation, policy, ..Self::default() }
    }

    /// What a route with this weight calls. Hosts that no file declares become the instances of one service with the upstream's name.
    pub(super) fn backends(&self, weight: u64, policy: CallSettings) -> Vec<Backend> {
        let total: u64 = self.hosts.values().sum();
        let backend = |(host, part): (&String, &u64)| Backend {
            host: host.clone(),
            port: self.port,
            name: self.name.clone(),
            image: self.image.to_owned(),
            instances: (self.instances > 1).then_some(self.instances),
            operation: self.operation.clone(),
            servers: Rc::clone(&self.addresses),
            is_tcp: self.is_tcp,
            weight: weight * part / total,
            policy: policy.or(&self.policy),
            ..Backend::default()
        };
        self.hosts.iter().map(backend).collect()
    }
}

/// Standbys are simulated only behind a single server.
pub(super) fn is_simulated(server: &Server, all: &[Server]) -> bool {
    server.priority == 0 || all.iter().filter(|other| other.priority == 0).nth(1).is_none()
}

/// Takes out the routes that lead to an address at which the proxy itself `listens`. Returns a note if there are any.
pub(super) fn leave_out_loops(backends: &mut Vec<Backend>, listens: &[&str]) -> Option<String> {
    // A port, or the name of a socket.
    let own: OrderedSet<&str> = listens.iter().filter_map(|address| address.rsplit([':', '@']).next()).collect();
    let is_own = |server: &String| {
        let port = ["127.0.0.1:", "localhost:", "0.0.0.0:", "unix:"].iter().find_map(|here| server.strip_prefix(here));
        own.contains(port.unwrap_or(server))
    };
    let loops = backends.extract_if(.., |backend| backend.servers.iter().all(is_own)).map(|backend| backend.name);
    listing("Left out with their timeouts and limits, routes to the proxy itself", OrderedSet::from_iter(loops))
}

/// How many servers have the address and the port of an earlier line. People write that to get retries with one backend.
fn repetitions(servers: &[Server]) -> usize {
    let mut first: OrderedMap<&str, &Node> = OrderedMap::new();
    // With `resolvers`, HAProxy gives each line another address of the name.
    let fixed =
        servers.iter().filter(|server| server.address.contains(':') && server.source.get("resolvers").is_none());
    let repeated = fixed.filter(|it| !std::ptr::eq(*first.entry(it.address).or_insert(it.source), it.source));
    repeated.inspect(|server| server.report("it repeats an address, so it adds no instance here")).count()
}

/// In a scenario, calls of one service with equal settings share their limits. Returns a note if two upstreams would.
pub(super) fn shared_limits(backends: &[Backend]) -> Option<String> {
    let mut first = OrderedMap::new();
    let mut limited = backends.iter().filter(|it| it.policy.pool.is_some() || it.policy.at_once.is_some());
    // The ports of a machine that has only a number are different services.
    let port = |backend: &Backend| backend.servers.first().filter(|address| host(address).is_none()).cloned();
    let second = limited
        .find(|it| *first.entry((&it.host, port(it), concise::lines(it.policy))).or_insert(&it.name) != &it.name)?;
    let cure = "To keep them apart, import them with different values";
    Some(format!("Several upstreams have equal limits for {}, and share one here. {cure}.", second.host))
}

/// Gives upstreams with the same servers one name, so that these count once. Returns a note if they prefer different ones.
pub(super) fn unite(backends: &mut [Backend]) -> Option<String> {
    let upstreams: OrderedMap<String, Rc<[String]>> =
        backends.iter().map(|backend| (backend.name.clone(), Rc::clone(&backend.servers))).collect();
    let mut by_servers: OrderedMap<OrderedSet<&String>, Vec<&String>> = OrderedMap::new();
    upstreams.iter().for_each(|(name, servers)| by_servers.entry(servers.iter().collect()).or_default().push(name));
    let mut united = OrderedMap::new();
    for names in by_servers.values().filter(|names| names.len() > 1) {
        let differ = names.iter().any(|name| upstreams[*name].first() != upstreams[names[0]].first());
        let hosts: OrderedSet<_> = upstreams[names[0]].iter().map(|address| host(address)).collect();
        let common = hosts.first().copied().flatten().filter(|_| hosts.len() == 1).unwrap_or(names[0]);
        united.extend(names.iter().map(|name| (*name, (common, differ))));
    }
    let mut has_lost_order = false;
    for backend in backends {
        let Some((name, differ)) = united.get(&backend.name).copied() else { continue };
        has_lost_order |= differ && backend.policy.balancer.take_if(|balancer| *balancer == Balancing::First).is_some();
        // A server without a host name has that of its upstream.
        if backend.host == backend.name && backend.servers.iter().all(|it| host(it) != Some(&backend.host)) {
            name.clone_into(&mut backend.host);
        }
        name.clone_into(&mut backend.name);
    }
    let note = "Its upstreams have the same servers with different standbys. Here all servers get requests.";
    has_lost_order.then(|| note.to_owned())
}

/// A service has one check for all its callers. Returns a note if only some upstreams with a server check it.
pub(super) fn unchecked(backends: &[Backend]) -> Option<String> {
    let (with, without): (Vec<_>, Vec<_>) = backends.iter().partition(|backend| backend.operation.probe.is_some());
    let checked: OrderedSet<&str> = with.iter().map(|backend| &*backend.host).collect();
    let other = without.iter().find(|backend| checked.contains(&*backend.host))?;
    Some(format!(
        "Only some of its upstreams check {}. Here all of them avoid a server that fails the check.",
        other.host
    ))
}

/// Returns a note if upstreams have only some servers in common. Call it after [`unite`].
pub(super) fn overlap(backends: &[Backend]) -> Option<String> {
    let upstreams: OrderedMap<&str, &[String]> = backends.iter().map(|it| (&*it.name, &*it.servers)).collect();
    let mut owners = OrderedMap::new();
    let mut servers = upstreams.iter().flat_map(|(name, servers)| servers.iter().map(move |server| (*name, server)));
    let (other, server) = servers.find(|(name, server)| owners.entry(*server).or_insert(*name) != name)?;
    Some(format!(
        "{} and {other} have a server in common. Unless it is a container, it counts as two here.",
        owners[server]
    ))
}

/// The limits of connections in these settings, each with its source. None if a server has no limit.
pub(super) fn limits_of<'n>(settings: impl Iterator<Item = Option<&'n Node>>) -> Option<Vec<(u64, &'n Node)>> {
    settings.map(|source| Some((source?.number().filter(|max| *max > 0)?, source?))).collect()
}

/// The limit of connections that each of several servers has, from the limits with their sources. A scenario has one for all.
pub(super) fn limit_of_each(limits: &[(u64, &Node)]) -> Option<u32> {
    let max = limits.iter().map(|(limit, _)| *limit).max().filter(|_| limits.len() > 1)?;
    let lower = limits.iter().filter(|(limit, _)| *limit < max);
    lower.for_each(|(_, source)| source.ignore("each server may have as many as the greatest limit here"));
    Some(clamped(max))
}

/// The name or the alias that a container at an address would have.
pub(crate) fn container_at(address: &str) -> Option<String> {
    let number = || Address::of(address).host.parse::<Ipv4Addr>().ok().filter(Ipv4Addr::is_private);
    host(address).map(str::to_owned).or_else(|| alias_on_machine(address)).or_else(|| Some(number()?.to_string()))
}

/// The host of an address such as `shop:80`, if it can be the name of a service.
pub(super) fn host(address: &str) -> Option<&str> {
    let host = address.split(':').next()?;
    let is_local = matches!(host, "" | "*" | "unix" | "localhost" | "host.docker.internal");
    let is_number = address.parse::<IpAddr>().is_ok() || host.parse::<IpAddr>().is_ok();
    // Docker Swarm lists the containers of a service under `tasks.`.
    (!is_local && !is_number && !host.contains(['[', '/'])).then(|| host.trim_start_matches("tasks."))
}
