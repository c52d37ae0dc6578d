//! A backend of HAProxy: its servers, how they are checked, and how they are called.

use super::super::upstream::{MAX_SERVERS, Server, Upstream, host, is_simulated, limit_of_each, limits_of};
use super::super::{Replicas, all};
use super::{Section, Settings};
use crate::document::Node;
use crate::numbers::clamped;
use crate::operation::{CONNECTS_ONLY, Probe};
use crate::policy::Failure::{Refused, Reset, Timeout};
use crate::policy::{
    Backoff, Balancing, Brief, CallSettings, Failure, NO_TIMEOUT, Pool, any_of, failures_of_status, limit_connections,
};
use faultlab_architecture::profile::ProbeProfile;
use faultlab_core::engine::Span;

/// `is_random` says which balancer is the default.
pub(super) fn read(name: &str, section: &Section, is_random: bool, replicas: Replicas) -> Upstream {
    let settings = &section.settings;
    let (mut servers, options): (Vec<Server>, Vec<Settings>) = servers(section, replicas).into_iter().unzip();
    for server in &servers {
        let slots = servers.iter().filter(|other| other.address == server.address).count() as u64;
        if host(server.address).and_then(replicas) > Some(slots) {
            server.report("each server of HAProxy is one address, but requests are balanced over all replicas here");
        }
    }
    let store = store_with_leader(section).filter(|_| options.iter().any(|server| server.text("check") == Some("on")));
    if store.is_some() {
        servers.iter_mut().zip(0..).for_each(|(server, priority)| server.priority = priority);
        servers[0].report("only the leader passes the check; here the first server that is up leads, with no election");
    }
    let health = |options: &Settings| (probe(settings, options), options.time("slowstart"));
    let (probe, slow_start) = options.first().map(health).unwrap_or_default();
    for (other, _) in servers
        .iter()
        .zip(&options)
        .filter(|(server, _)| is_simulated(server, &servers))
        .filter(|(_, options)| health(options) != (probe, slow_start))
    {
        other.report("it has the check and the `slowstart` of the first server here");
    }
    let active = servers.iter().zip(&options).filter(|(server, _)| server.priority == 0 && server.weight > 0);
    let active: Vec<&Settings> = active.map(|(_, options)| options).collect();
    // Only round robin is simulated with weights, and it gives the servers the same shares.
    let is_even = servers.iter().filter(|server| server.priority == 0).all(|server| server.weight == servers[0].weight);
    let default = (is_random && is_even && active.len() > 1).then_some(Balancing::LeastOfTwo);
    let policy = CallSettings {
        timeout: settings.time("timeout-server").or(Some(NO_TIMEOUT)),
        balancer: settings.get("balance").and_then(|balance| balance.parsed(balancer)).unwrap_or(default),
        slow_start,
        ..retries(settings, active.len()).or(&limits(settings, &active).unwrap_or_default())
    };
    let mut upstream = Upstream::new(name, servers, policy, probe);
    upstream.image = store.unwrap_or_default();
    upstream.is_tcp = !speaks_http(settings);
    upstream
}

fn speaks_http(settings: &Settings) -> bool {
    settings.get("mode").and_then(Node::peek) == Some("http")
}

/// The product whose leader a check asks for: Redis, or PostgreSQL under Patroni.
fn store_with_leader(section: &Section) -> Option<&'static str> {
    let rules = all(section.node, "tcp-check").chain(all(section.node, "http-check"));
    let checks: Vec<&Node> = rules.chain(section.settings.get("option-httpchk")).collect();
    let of_replicas = ["/replica", "/sync", "/synchronous", "/async", "/asynchronous", "/slave", "role:slave"];
    for check in &checks {
        if check.peek().is_some_and(|text| text.split([' ', '?']).any(|word| of_replicas.contains(&word))) {
            check.ignore("the leader fails this check; here it gets requests like the replicas");
        }
    }
    let checks = checks.into_iter().filter_map(Node::peek);
    let has_path = all(section.node, "http-check").filter_map(|rule| rule.peek()).any(|rule| rule.contains("uri "));
    let is_patroni = !has_path && section.node.at("server.port").and_then(|port| port.peek()) == Some("8008");
    checks.filter(|check| !check.contains('!')).flat_map(|check| check.split([' ', '?'])).find_map(|word| match word {
        "role:master" => Some("redis"),
        "/master" | "/primary" | "/leader" | "/read-write" | "/standby-leader" => Some("postgres-patroni"),
        // Patroni answers on this port, and takes a check without a path for `/primary`.
        "" | "/" if is_patroni => Some("postgres-patroni"),
        _ => None,
    })
}

/// The servers with their options. A `default-server` counts for those after it.
fn servers<'n>(section: &Section<'n>, replicas: Replicas) -> Vec<(Server<'n>, Settings<'n>)> {
    let mut servers = Vec::new();
    let mut defaults = section.server.clone();
    for (key, source) in section.node.entries() {
        if &**key == "default-server" {
            defaults = defaults.with(source);
        }
        if &**key != "server" || servers.len() >= MAX_SERVERS {
            continue;
        }
        let options = defaults.clone().with(source);
        if options.text("disabled") == Some("on") {
            source.dismiss();
            continue;
        }
        let Some(address) = options.text("address").and_then(|address| address.rsplit('@').next()) else { continue };
        let server = Server {
            source,
            // The name of an SRV record begins with a port and a protocol.
            address: address.split_once("._tcp.").map_or(address, |(_, host)| host),
            port: None,
            weight: options.number("weight").unwrap_or(1),
            priority: u64::from(options.text("backup") == Some("on")),
        };
        let count = source.at("slots").and_then(|range| range.parsed(slots)).unwrap_or(1);
        // The slots of a template that get no address stay empty.
        let count = host(server.address).and_then(replicas).map_or(count, |filled| count.min(filled.max(1) as usize));
        servers.extend(std::iter::repeat_n((server, options), count));
    }
    servers
}

/// How many servers a template makes, from `3` or `2-4`.
fn slots(range: &str) -> Option<usize> {
    let (first, last) = range.split_once('-').unwrap_or(("1", range));
    let more = last.parse::<usize>().ok()?.checked_sub(first.parse().ok()?)?;
    (more < MAX_SERVERS).then(|| more + 1)
}

/// Round robin needs no name.
fn balancer(algorithm: &str) -> Option<Option<Balancing>> {
    Some(match algorithm.split([' ', '(']).next()? {
        "roundrobin" | "static-rr" => None,
        "leastconn" => Some(Balancing::Least),
        "first" => Some(Balancing::First),
        "random" if algorithm == "random(1)" => Some(Balancing::Random),
        "random" => Some(Balancing::LeastOfTwo),
        "source" | "uri" | "url_param" | "hdr" | "hash" | "rdp-cookie" => Some(Balancing::RingHash),
        _ => return None,
    })
}

fn probe(settings: &Settings, server: &Settings) -> Option<Probe> {
    server.text("check").filter(|check| *check == "on")?;
    let asks = ["option-httpchk", "tcp-check", "option-mysql-check", "option-pgsql-check", "option-redis-check"];
    if asks.iter().all(|key| settings.get(key).is_none()) {
        server.get("check")?.ignore(CONNECTS_ONLY);
    }
    let every = server.time("inter").unwrap_or(Span::from_secs(2));
    let timeout = settings.time("timeout-check").unwrap_or(every);
    if timeout > every {
        settings.get("timeout-check")?.ignore("a simulated check ends before the next one begins");
    }
    Some(Probe {
        every,
        timeout: timeout.min(every),
        failures: server.number("fall").map_or(3, clamped),
        successes: server.number("rise").map_or(2, clamped),
        ..Probe::of(Some(ProbeProfile::Haproxy))
    })
}

/// Requests wait in a queue when all servers have reached their `maxconn`.
fn limits(settings: &Settings, servers: &[&Settings]) -> Option<CallSettings> {
    let Some(limits) = limits_of(servers.iter().map(|server| server.get("maxconn"))) else {
        let stated = servers.iter().filter_map(|server| server.get("maxconn")).filter(|max| max.peek() != Some("0"));
        stated.for_each(|limit| limit.ignore("a server without a limit takes the other requests"));
        return None;
    };
    let mut policy = CallSettings { at_once_each: limit_of_each(&limits), ..Default::default() };
    limit_connections(&mut policy, limits.iter().map(|(limit, _)| *limit).reduce(u64::saturating_add)?, None);
    let wait = settings.time("timeout-queue").or_else(|| settings.time("timeout-connect"));
    Some(CallSettings {
        pool: policy.pool.map(|Brief(pool)| Brief(Pool { wait: wait.unwrap_or(pool.wait), ..pool })),
        ..policy
    })
}

fn retries(settings: &Settings, servers: usize) -> CallSettings {
    let mut kinds =
        settings.get("retry-on").and_then(|conditions| conditions.parsed(failures)).unwrap_or(vec![Refused]);
    // Without HTTP it has no request to send again.
    kinds.retain(|kind| *kind == Refused || speaks_http(settings));
    let once = CallSettings { retries: Some(0), ..Default::default() };
    let Some(retry_on) = any_of(&kinds) else { return once };
    let is_redispatched = servers > 1 && redispatches(settings);
    settings
        .get("timeout-connect")
        .inspect(|node| node.ignore("a host that is silent is waited for until `timeout server` here"));
    if !is_redispatched && servers > 1 {
        // A simulated retry is balanced anew. It would hide a dead server, to which HAProxy keeps.
        for node in ["retries", "retry-on"].into_iter().filter_map(|key| settings.get(key)) {
            node.ignore("without a working `option redispatch` retries go to the same server, which is not simulated");
        }
        return once;
    }
    // HAProxy pauses only before it connects to the same server again.
    let pause = settings.time("timeout-connect").unwrap_or(NO_TIMEOUT).min(Span::from_secs(1));
    let pauses = !is_redispatched && kinds == [Refused];
    CallSettings {
        retries: Some(settings.number("retries").map_or(3, clamped)),
        retry_on: Some(retry_on),
        retry_elsewhere: is_redispatched.then_some(true),
        backoff: pauses.then_some(Brief(Backoff { first: pause, most: pause, ..Backoff::default() })),
        ..Default::default()
    }
}

/// Whether a retry may go to another server.
fn redispatches(settings: &Settings) -> bool {
    let Some(option) = settings.get("option-redispatch").filter(|option| option.text() != Some("0")) else {
        return false;
    };
    let is_hashed = settings.text("balance").and_then(balancer) == Some(Some(Balancing::RingHash));
    if is_hashed && !settings.get("hash-type").and_then(Node::peek).is_some_and(|it| it.starts_with("consistent")) {
        option.ignore("without `hash-type consistent` the hash leads to the same server again");
        return false;
    }
    if is_hashed || !matches!(option.text(), Some("" | "1")) {
        option.ignore("HAProxy may first try the same server again, with pauses; here each retry goes elsewhere");
    }
    true
}

/// The kinds of failures that a `retry-on` names.
fn failures(conditions: &str) -> Option<Vec<Failure>> {
    let mut kinds = Vec::new();
    for condition in conditions.split(' ') {
        match condition {
            "conn-failure" => kinds.push(Refused),
            "empty-response" => kinds.push(Reset),
            "response-timeout" => kinds.push(Timeout),
            "all-retryable-errors" => kinds.extend(Failure::ALL),
            "none" | "junk-response" | "0rtt-rejected" => {}
            status if status.parse::<u16>().is_ok() => kinds.extend(failures_of_status(status)),
            _ => return None,
        }
    }
    Some(kinds)
}
