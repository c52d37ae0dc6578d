//! An `upstream` of nginx.

use super::super::upstream::{MAX_SERVERS, Server, Upstream, host, is_simulated, limit_of_each, limits_of};
use super::super::{Replicas, all};
use super::syntax::time;
use crate::document::Node;
use crate::numbers::{clamped, percent};
use crate::policy::{Balancing, Brief, CallSettings, Ejection};
use faultlab_core::engine::Span;

pub(super) fn read(name: &str, block: &Node, addresses: Replicas) -> Upstream {
    // Its servers are added while nginx runs.
    if block.get("server").is_none() {
        return of_address(block, name, addresses, false);
    }
    let mut servers = Vec::new();
    for source in all(block, "server").take(MAX_SERVERS) {
        if source.at("down").is_some() {
            source.dismiss();
            continue;
        }
        let server = Server {
            source,
            address: source.text_at("args").unwrap_or_default(),
            port: None,
            weight: source.number_at("weight").unwrap_or(1),
            priority: source.flag_at("backup").map_or(0, u64::from),
        };
        servers.extend(resolved(server, addresses).take(MAX_SERVERS - servers.len()));
    }
    let active = servers.iter().filter(|server| server.priority == 0);
    let limits = limits_of(active.map(|server| server.source.at("max_conns"))).unwrap_or_default();
    for server in servers.iter().filter(|_| limits.is_empty()) {
        server.source.ignore_at("max_conns", "a server without a limit takes the other requests");
    }
    if let Some((_, limit)) = limits.iter().max_by_key(|(max, _)| *max).filter(|_| block.get("zone").is_none()) {
        limit.ignore("without a `zone` each worker process has this limit, and here there is one");
    }
    let policy = CallSettings {
        balancer: balancer(block),
        at_once: limits.iter().map(|(limit, _)| clamped(*limit)).reduce(u32::saturating_add),
        at_once_each: limit_of_each(&limits),
        // nginx never leaves out an only server. One that is `down` counts as a second.
        eject: (servers.len() > 1 || all(block, "server").nth(1).is_some())
            .then(|| ejection(&servers).map(Brief))
            .flatten(),
        ..Default::default()
    };
    Upstream::new(name, servers, policy, None)
}

/// What a route calls that names an address in place of an upstream. If it has a variable, nginx resolves the address for each
/// request, and remembers no failures.
pub(super) fn of_address(source: &Node, address: &str, addresses: Replicas, is_resolved_anew: bool) -> Upstream {
    let name = match host(address) {
        Some(host) => host.trim_matches(['$', '{', '}']).to_lowercase(),
        None => format!("backend-{}", address.rsplit('/').next().unwrap_or_default()),
    };
    let has_tls = source.peek().is_some_and(|target| target.starts_with("https:") || target.starts_with("grpcs:"));
    let port = (!address.contains([':', '$'])).then_some(if has_tls { "443" } else { "80" });
    let servers: Vec<Server> = resolved(Server { source, address, port, weight: 1, priority: 0 }, addresses).collect();
    let eject = (servers.len() > 1 && !is_resolved_anew).then(|| ejection(&servers).map(Brief)).flatten();
    Upstream::new(&name, servers, CallSettings { eject, ..Default::default() }, None)
}

/// Each address of a host is a server of its own.
fn resolved<'n>(server: Server<'n>, addresses: Replicas) -> impl Iterator<Item = Server<'n>> {
    let count = host(server.address).and_then(addresses).unwrap_or(1).clamp(1, MAX_SERVERS as u64);
    std::iter::repeat_n(server, count as usize)
}

fn balancer(block: &Node) -> Option<Balancing> {
    let random =
        block.text_at("random").map(|method| if method.is_empty() { Balancing::Random } else { Balancing::LeastOfTwo });
    let key = block.at("hash").and_then(Node::peek).map(|hash| hash.trim_end_matches(" consistent"));
    if key.is_some_and(|key| !key.contains('$') || matches!(key, "$host" | "$http_host" | "$server_name" | "$scheme")) {
        block.ignore_at(
            "hash",
            "its key has few values, so nginx may use one server; here requests spread by their keys",
        );
    }
    let hash = block.text_at("hash").or(block.text_at("ip_hash")).map(|_| Balancing::RingHash);
    block.text_at("least_conn").map(|_| Balancing::Least).or(hash).or(random)
}

fn ejection(servers: &[Server]) -> Option<Ejection> {
    let rule = |server: &Server| {
        let rest = server.source.at("fail_timeout").and_then(time).unwrap_or(Span::from_secs(10));
        (server.source.number_at("max_fails").unwrap_or(1), rest)
    };
    let (failures, rest) = rule(servers.first()?);
    for other in servers.iter().filter(|server| rule(server) != (failures, rest) && is_simulated(server, servers)) {
        other.report("it has the `max_fails` and `fail_timeout` of the first server here");
    }
    (failures > 0 && !rest.is_zero()).then_some(Ejection {
        failures: Some(clamped(failures)),
        rest: Some(rest),
        longest: Some(rest),
        most: Some(percent(100)),
        // With "no live upstreams" nginx fails each request.
        panic: Some(percent(0)),
        // It forgets failures only after a success, so a server that returns is out again with the next one.
        probation: (failures > 1).then_some(true),
        ..Ejection::default()
    })
}
