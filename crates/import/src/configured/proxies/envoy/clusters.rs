//! A cluster of Envoy. The fields are those of `cluster.proto`, `circuit_breaker.proto` and `outlier_detection.proto`.

use super::super::Replicas;
use super::super::upstream::{MAX_SERVERS, Server, Upstream};
use super::config_of;
use crate::document::Node;
use crate::numbers::{self, clamped};
use crate::operation::{CONNECTS_ONLY, Probe};
use crate::policy::{Balancing, Brief, CallSettings, Ejection, RetriesAtOnce, limit_connections};
use faultlab_core::engine::{Share, Span};

/// The default of `max_connections`, `max_pending_requests` and `max_requests`.
const THRESHOLD: u64 = 1_024;

pub(super) fn read(name: &str, cluster: &Node, is_tcp: bool) -> Upstream {
    let mut policy = balancing(cluster).or(&limits(cluster, is_tcp).unwrap_or_default());
    policy.eject = ejection(cluster).map(Brief);
    let probe = cluster.items_at("~health_checks").first().and_then(|check| probe(check));
    let mut servers = servers(cluster);
    if servers.is_empty() {
        servers.push(Server { source: cluster, address: name, port: None, weight: 1, priority: 0 });
    }
    let mut upstream = Upstream::new(name, servers, policy, probe);
    upstream.is_tcp = is_tcp;
    upstream
}

pub(super) fn hides_replicas(cluster: &Node, replicas: Replicas) -> bool {
    cluster.at("type").and_then(Node::peek).is_some_and(|kind| kind.eq_ignore_ascii_case("logical_dns"))
        && servers(cluster).iter().any(|server| replicas(server.address) > Some(1))
}

/// Whether the hosts of a cluster have different numbers of replicas.
pub(super) fn has_uneven_hosts(cluster: &Node, replicas: Replicas) -> bool {
    let counts: Vec<u64> = servers(cluster).iter().filter_map(|server| replicas(server.address)).collect();
    counts.iter().any(|count| *count != counts[0])
}

fn servers(cluster: &Node) -> Vec<Server<'_>> {
    let groups = cluster.items_at("~load_assignment.endpoints").iter();
    let endpoints = groups.flat_map(|group| group.items_at("~lb_endpoints").iter().map(move |source| (group, source)));
    // Version 2 of the API lists addresses alone.
    let hosts = cluster.items_at("hosts").iter().map(|host| (host, host));
    let mut servers = Vec::new();
    for (group, source) in endpoints.chain(hosts).take(MAX_SERVERS) {
        let socket = source.at("endpoint.address").unwrap_or(source);
        let [address, port] =
            ["~socket_address.address", "~socket_address.port_value"].map(|path| socket.text_at(path));
        let weight = source.number_at("~load_balancing_weight").unwrap_or(1);
        let priority = group.number_at("priority").unwrap_or(0);
        match source.at("~health_status").and_then(Node::peek) {
            Some("UNHEALTHY" | "DRAINING" | "TIMEOUT") => source.dismiss(),
            _ => servers.push(Server { source, address: address.unwrap_or_default(), port, weight, priority }),
        }
    }
    servers
}

fn balancing(cluster: &Node) -> CallSettings {
    let extension = cluster.items_at("~load_balancing_policy.policies").first();
    let (name, config) = match extension.and_then(|policy| policy.at("~typed_extension_config")) {
        Some(extension) => {
            // Envoy finds an extension by its type, whatever its name.
            (extension.at("~typed_config.@type").or(extension.at("name")), config_of(extension))
        }
        None => {
            (cluster.at("~lb_policy"), cluster.at("~least_request_lb_config").or(cluster.at("~round_robin_lb_config")))
        }
    };
    let balancer = |name: &str| match name {
        "round_robin" => Some(None),
        "least_request" => Some(Some(Balancing::LeastOfTwo)),
        "random" => Some(Some(Balancing::Random)),
        "ring_hash" => Some(Some(Balancing::RingHash)),
        "maglev" => Some(Some(Balancing::Maglev)),
        _ => None,
    };
    CallSettings {
        balancer: name.and_then(|name| name.parsed(|text| text.to_lowercase().split('.').find_map(balancer))).flatten(),
        slow_start: config.and_then(|config| config.length_at("~slow_start_config.slow_start_window")),
        ..Default::default()
    }
}

fn limits(cluster: &Node, is_tcp: bool) -> Option<CallSettings> {
    let options = cluster.at("~typed_extension_protocol_options").map_or(&[][..], Node::entries).iter();
    let protocols =
        options.filter_map(|(_, options)| options.at("~explicit_http_config").or(options.at("~auto_config")));
    let is_multiplexed = protocols.chain([cluster]).any(|node| {
        // Entering the options marks an empty map as read, and leaves what is in it to the ledger.
        node.at("~http2_protocol_options").or(node.at("~http3_protocol_options")).map(Node::entries).is_some()
    });
    // Routes have the default priority unless they say otherwise.
    let is_default = |limits: &Node| !limits.text_at("priority").is_some_and(|name| name.eq_ignore_ascii_case("high"));
    let thresholds = cluster.at("~circuit_breakers.thresholds")?;
    // Envoy takes a single item in place of a list.
    let single = thresholds.items().is_empty().then_some(thresholds);
    let limits = thresholds.items().iter().map(|item| &**item).chain(single).find(|limits| is_default(limits))?;
    let threshold = |key: &str| limits.at(key)?.parsed(|text| text.parse::<u64>().ok().filter(|max| *max > 0));
    let mut policy = CallSettings::default();
    if is_tcp {
        policy.at_once = threshold("~max_connections").map(clamped);
        return Some(policy);
    }
    policy.at_once = threshold("~max_requests").map(clamped);
    let connections = threshold("~max_connections");
    let pending = limits.number_at("~max_pending_requests");
    if is_multiplexed {
        for key in ["~max_connections", "~max_pending_requests"] {
            limits.ignore_at(key, "with HTTP/2 requests share a connection, so `max_requests` limits them");
        }
    } else if connections.unwrap_or(THRESHOLD) < policy.at_once.map_or(THRESHOLD, u64::from) {
        // Requests that wait for a connection do not count towards `max_requests`.
        policy.at_once = None;
        limit_connections(&mut policy, connections.unwrap_or(THRESHOLD), pending.or(Some(THRESHOLD)));
    } else {
        limits.ignore_at("~max_pending_requests", "`max_requests` is reached no later than `max_connections`");
    }
    let retries = match limits.at("~retry_budget") {
        Some(budget) => {
            limits.ignore_at("~max_retries", "`retry_budget` replaces it");
            let least = budget.number_at("~min_retry_concurrency").map_or(3, clamped);
            Some(RetriesAtOnce { least, share: percent(budget, "~budget_percent").unwrap_or(numbers::percent(20)) })
        }
        None => {
            limits.number_at("~max_retries").map(|least| RetriesAtOnce { least: clamped(least), share: Share::NEVER })
        }
    };
    policy.retries_at_once = retries.map(Brief);
    Some(policy)
}

/// A `Percent`, which is 0 if it is empty.
fn percent(node: &Node, path: &str) -> Option<Share> {
    node.at(path)?.at("value").map_or(Some(0), Node::number).map(numbers::percent)
}

fn ejection(cluster: &Node) -> Option<Ejection> {
    let outliers = cluster.at("~outlier_detection")?;
    let is_enforced = |detector: &str, default: u64| {
        let key = format!("~enforcing_{detector}");
        let chance = outliers.number_at(&key).unwrap_or(default);
        if (1..100).contains(&chance) {
            outliers.ignore_at(&key, "it is taken as 100");
        }
        chance > 0
    };
    let in_a_row = |detector: &str, default: u64| {
        let key = format!("~{detector}");
        if !is_enforced(detector, default) {
            outliers.ignore_at(&key, "its `enforcing_` setting is 0");
            return None;
        }
        Some(outliers.number_at(&key).unwrap_or(5)).filter(|failures| *failures > 0)
    };
    let gateway = in_a_row("consecutive_gateway_failure", 0);
    if gateway.is_some() {
        outliers.ignore_at("~enforcing_consecutive_gateway_failure", "errors of the application count as well here");
    }
    let is_split = outliers.flag_at("~split_external_local_origin_errors") == Some(true);
    let local = is_split.then(|| {
        outliers.ignore_at("~split_external_local_origin_errors", "all failures have one count here");
        in_a_row("consecutive_local_origin_failure", 100)
    });
    let failures = [in_a_row("consecutive_5xx", 100), gateway, local.flatten()].into_iter().flatten().min();
    let rest = outliers.length_at("~base_ejection_time");
    Some(Ejection {
        failures: Some(failures.map_or(0, clamped)),
        rest,
        longest: outliers.length_at("~max_ejection_time").or(rest.filter(|rest| *rest > Span::from_secs(300))),
        every: outliers.length_at("interval"),
        most: outliers.number_at("~max_ejection_percent").map(numbers::percent),
        panic: percent(cluster, "~common_lb_config.healthy_panic_threshold"),
        always_one: outliers.flag_at("~always_eject_one_host"),
        by_rate: (!is_enforced("success_rate", 100)).then_some(false),
        probation: None,
    })
}

fn probe(check: &Node) -> Option<Probe> {
    let over_tcp = check.at("~tcp_health_check").filter(|tcp| tcp.at("receive").is_none());
    over_tcp.inspect(|tcp| tcp.ignore(CONNECTS_ONLY));
    let every = check.length_at("interval")?;
    let timeout = check.length_at("timeout")?;
    if timeout > every {
        check.ignore_at("timeout", "a simulated check ends before the next one begins");
    }
    Some(Probe {
        every,
        timeout: timeout.min(every),
        failures: check.number_at("~unhealthy_threshold").map_or(1, clamped),
        successes: check.number_at("~healthy_threshold").map_or(1, clamped),
        ..Probe::default()
    })
}
