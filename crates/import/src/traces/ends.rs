//! The two ends of a call, as the attributes of a span name them.

use super::parties::Party;
use super::tags::{
    ADDRESSES, DEVICES, ENVIRONMENTS, HOSTS, NAMESPACE, NUMBERS, PORTS, STATEMENTS, STORES, Tags, WORKLOADS,
};
use crate::configured::Address;
use crate::declared::{first_label, is_load_generator, is_outside, store, usual_port};
use std::net::IpAddr;

/// Words in the names of hosts that are no service of their own.
const STOREWORDS: &[&str] = &["db", "database", "sql", "cache", "queue", "broker", "store"];

impl Tags<'_> {
    /// The service with this name that has these attributes.
    pub(super) fn service(&self, name: &str) -> Party {
        let text = |names| self.first(names).unwrap_or_default().to_owned();
        Party {
            home: text(&[NAMESPACE, "service.namespace"]),
            is_in_cluster: self.first(&[NAMESPACE]).is_some(),
            environment: text(ENVIRONMENTS),
            workload: text(WORKLOADS),
            is_client: is_load_generator(name)
                || self.first(DEVICES).is_some()
                || self.first(&["telemetry.sdk.language"]) == Some("webjs"),
            ..Party::named(if name.is_empty() { "unnamed" } else { name })
        }
    }

    /// What a span of a `caller` called: a service, a database or a queue by its name, its host or its product.
    pub(super) fn peer(&self, caller: &Party) -> Option<Party> {
        if let Some(name) = self.first(&["peer.service"]) {
            return Some(self.peer_named(name, "", caller)).filter(|peer| !peer.name.is_empty());
        }
        // All functions of a region have one host.
        if let Some(function) = self.first(&["faas.invoked_name"]) {
            return Some(Party::named(function.rsplit(":function:").next().unwrap_or(function)));
        }
        let peer = self.with_product(party_at(self.host().unwrap_or_default(), caller));
        (!peer.name.is_empty()).then_some(peer)
    }

    /// Adds the product of a store to a name that does not show it, so that it is not taken for a program with that name.
    fn with_product(&self, mut peer: Party) -> Party {
        let is_of_aws = peer.name.is_empty() && self.first(&["rpc.system"]) == Some("aws-api");
        let of_aws = self.first(&["rpc.service"]).filter(|_| is_of_aws);
        match self.first(STORES).or(self.first(STATEMENTS).map(|_| "database")).or(of_aws) {
            Some(product) if peer.name.is_empty() => {
                product.clone_into(&mut peer.name);
                peer.lacks_host = peer.home.is_empty();
            }
            Some(product) if !STOREWORDS.iter().chain([&product]).any(|word| peer.name.contains(*word)) => {
                product.clone_into(&mut peer.product);
            }
            _ => {}
        }
        peer
    }

    /// The same if a tracer has given it a name, and perhaps an IP address. It often names each database after its product.
    pub(super) fn peer_named(&self, name: &str, number: &str, caller: &Party) -> Party {
        // A connection string in place of a name may have a password, and only its host is known to be a name.
        if name.contains(['@', '=']) || name.contains("://") {
            let own = name.split("://").nth(1).map(host).filter(|host| !host.is_empty());
            return self.with_product(party_at(self.host().or(own).unwrap_or(number), caller));
        }
        let mut peer = party_at(self.host().unwrap_or(number), caller);
        // The name may be that of one database among several on a server.
        let is_of_database = self.is_query() && store(name).is_none();
        if is_of_database && !peer.name.is_empty() {
            return self.with_product(peer);
        }
        let host = std::mem::replace(&mut peer.name, name.to_owned());
        if host != name && !host.is_empty() {
            peer.home = if peer.home.is_empty() { host } else { format!("{host}.{}", peer.home) };
            peer.is_in_cluster = false;
            peer.is_one_server = true;
        }
        if is_of_database { self.with_product(peer) } else { peer }
    }

    /// Tracers leave out the usual port of a store.
    pub(super) fn port(&self) -> Option<u16> {
        self.first(PORTS).map_or_else(|| usual_port(self.first(STORES)?), |port| port.parse().ok())
    }

    pub(super) fn host(&self) -> Option<&str> {
        let address = self.first(ADDRESSES).and_then(|address| address.split("://").nth(1));
        // Istio has one cluster for all hosts that it does not know.
        let named = self.first(HOSTS).filter(|host| !host.starts_with("PassthroughCluster") || address.is_none());
        named.or(address).or(self.first(NUMBERS)).map(host)
    }
}

/// The host in an address, or nothing if that is not a name or the four numbers of one.
fn host(address: &str) -> &str {
    // A path may have an `@`, and Istio writes `outbound|9080||orders.shop.svc.cluster.local`.
    let authority = address.split(['/', '?']).next().and_then(|rest| rest.rsplit('|').next()).unwrap_or_default();
    if authority.matches(':').count() > 1 && !authority.contains(['@', ',', ';']) {
        return "";
    }
    let Address { host, port } = Address::of(authority);
    // A `/` in a password ends the authority early, which leaves the user in place of the host.
    let is_user = port.is_none() && authority.contains(':') && !authority.contains('@') && address.contains('@');
    let is_name = host.chars().all(|character| character.is_alphanumeric() || "-_.".contains(character));
    if is_name && !is_user { host } else { "" }
}

/// What a caller reaches at a host. `db.shop.svc.cluster.local` is `db` in `shop`, and a number has no name.
fn party_at(host: &str, caller: &Party) -> Party {
    const PRIVATE: [&str; 5] = [".local", ".internal", ".svc", ".amazonaws.com", ".windows.net"];
    let host = host.trim_end_matches('.');
    let near = |name: &str| Party { environment: caller.environment.clone(), ..Party::named(name) };
    match (host.parse::<IpAddr>(), host.split_once('.')) {
        _ if matches!(host, "" | "localhost" | "127.0.0.1" | "host.docker.internal") => near(""),
        (Ok(_), _) => Party { home: host.to_owned(), is_one_server: true, ..Party::default() },
        _ if host.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.') => near(""),
        (_, None) if caller.is_in_cluster => Party { home: caller.home.clone(), is_in_cluster: true, ..near(host) },
        (_, None) => near(host),
        (_, Some((name, domain))) => match format!("{domain}.").split_once(".svc.") {
            // The name of a pod has that of its Service before the namespace.
            Some((home, _)) => Party { home: home.to_owned(), is_in_cluster: first_label(home) == home, ..near(name) },
            None if PRIVATE.iter().any(|end| host.ends_with(end)) => {
                Party { home: domain.to_owned(), ..Party::named(name) }
            }
            // The short form `db.shop`. The domains of countries have two letters.
            None if !domain.contains('.') && (domain == caller.home || domain.len() > 2 && !is_outside(host)) => {
                Party { home: domain.to_owned(), is_in_cluster: true, ..near(name) }
            }
            None => Party::named(host),
        },
    }
}
