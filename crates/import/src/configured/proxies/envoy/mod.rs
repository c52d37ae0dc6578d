//! The static configuration of Envoy. Protocol Buffers take `retry_on` and `retryOn` for one key, so keys match loosely.

mod clusters;
mod routes;

use super::upstream::Upstream;
use super::{EXTRA_CALL, MAX_ITEMS, ROUTE, Replicas, Source, Version, component};
use crate::Refusal;
use crate::declared::{Backend, Component};
use crate::document::{Harmless, Ledger, Node};
use crate::numbers::clamped;
use crate::policy::Failure::Refused;
use crate::policy::{Balancing, Brief, CallProfile, CallSettings, Limit, NO_TIMEOUT, any_of};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedMap;

#[derive(Default)]
struct Reader<'n> {
    clusters: OrderedMap<&'n str, &'n Node>,
    /// The clusters that routes lead to, by their names and whether they are called over TCP.
    upstreams: OrderedMap<(&'n str, bool), Upstream>,
    backends: Vec<Backend>,
}

pub(super) fn read(
    source: &Source,
    version: Option<Version>,
    replicas: Replicas,
    ledger: &mut Ledger,
) -> Result<Component, Refusal> {
    let root = &source.documents[0];
    let clusters = below(&[root], "~static_resources.clusters").into_iter();
    let clusters = clusters.filter_map(|cluster| Some((cluster.text_at("name")?, cluster))).collect();
    let mut reader = Reader { clusters, ..Reader::default() };
    let listeners = below(&[root], "~static_resources.listeners");
    let mut chains = below(&listeners, "~filter_chains");
    chains.extend(listeners.iter().filter_map(|listener| listener.at("~default_filter_chain")));
    let configs: Vec<&Node> = below(&chains, "filters").into_iter().filter_map(config_of).collect();
    configs.iter().for_each(|config| reader.tcp(config));
    reader.http(&below(&configs, "~route_config.virtual_hosts"));
    if reader.backends.is_empty() {
        let help =
            "import a file with `static_resources` and routes; for routes from a control plane, import its rules";
        return Err(Refusal::whole("this configuration of Envoy has no route to a cluster", help));
    }
    let mut limit = None;
    for filter in below(&configs, "~http_filters") {
        let name = filter.at("name").and_then(Node::peek).unwrap_or_default();
        match name.rsplit('.').next() {
            Some("ext_authz" | "ratelimit") if configs.len() == 1 => {
                reader.ask(filter).unwrap_or_else(|| filter.ignore(EXTRA_CALL))
            }
            Some("ext_authz" | "ext_proc" | "ratelimit" | "rate_limit") => filter.ignore(EXTRA_CALL),
            // A limit of the service holds for all its requests.
            Some("local_ratelimit") if configs.len() == 1 && limit.is_none() => {
                limit = config_of(filter).and_then(local_limit);
            }
            Some("cors" | "grpc_web" | "grpc_stats" | "grpc_json_transcoder" | "compressor" | "decompressor") => {
                filter.dismiss()
            }
            _ => {}
        }
    }
    for (name, cluster) in &reader.clusters {
        if ![false, true].iter().any(|is_tcp| reader.upstreams.contains_key(&(*name, *is_tcp))) {
            cluster.ignore("no route sends requests to this cluster");
        } else if clusters::hides_replicas(cluster, replicas) {
            cluster.ignore_at(
                "type",
                "Envoy sees one host and keeps each connection to one replica, but requests are balanced over all here",
            );
        } else if clusters::has_uneven_hosts(cluster, replicas) {
            cluster.ignore_at("type", "each address of a host gets a share in Envoy, and here each host does");
        }
    }
    // Before 1.28 Envoy ejected one host whatever the greatest share was.
    for Brief(eject) in reader.backends.iter_mut().filter_map(|backend| backend.policy.eject.as_mut()) {
        eject.always_one = eject.always_one.or(version.filter(|version| *version < [1, 28]).map(|_| true));
    }
    let ports = listeners
        .iter()
        .copied()
        .chain(root.at("admin"))
        .filter_map(|it| it.text_at("~address.socket_address.port_value"));
    let mut proxy = component("envoy", reader.backends, &Vec::from_iter(ports));
    root.text_at("node.cluster").unwrap_or("envoy").clone_into(&mut proxy.name);
    proxy.operation.limit = limit.map(Brief);
    ledger.add(source.file, "Envoy", root, Harmless(include_str!("harmless.txt")));
    Ok(proxy)
}

impl<'n> Reader<'n> {
    fn http(&mut self, hosts: &[&'n Node]) {
        let mut left = MAX_ITEMS;
        for host in hosts {
            let routes = host.items_at("routes");
            let routes = &routes[..routes.len().min(left)];
            left -= routes.len();
            for (action, weight) in routes::taken(routes) {
                self.forward(action, weight, routes::policy(host, action), false);
            }
        }
    }

    /// A filter for TCP or Redis names its cluster itself.
    fn tcp(&mut self, config: &'n Node) {
        let retries = config.number_at("~max_connect_attempts").map(|attempts| clamped(attempts.saturating_sub(1)));
        let policy = CallSettings {
            profile: Some(CallProfile::Envoy),
            total_timeout: config.length_at("~settings.op_timeout").or(Some(NO_TIMEOUT)),
            retries,
            retry_on: retries.and(any_of(&[Refused])),
            ..Default::default()
        };
        self.forward(config.at("~prefix_routes.catch_all_route").unwrap_or(config), ROUTE, policy, true);
    }

    /// Adds the call that a filter makes for each request. By default only the rate limiter may fail.
    fn ask(&mut self, filter: &'n Node) -> Option<()> {
        let config = config_of(filter).filter(|_| filter.flag_at("disabled") != Some(true))?;
        let (service, timeout, is_optional) = if let Some(service) = config.at("~rate_limit_service.grpc_service") {
            let timeout = config.length_at("timeout").unwrap_or(Span::from_millis(20));
            (service, timeout, config.flag_at("~failure_mode_deny") != Some(true))
        } else {
            let service = config.at("~grpc_service").or(config.at("~http_service.server_uri"))?;
            let timeout = service.length_at("timeout").unwrap_or(Span::from_millis(200));
            (service, timeout, config.flag_at("~failure_mode_allow") == Some(true))
        };
        let name = service.text_at("~envoy_grpc.cluster_name").or(service.text_at("cluster"))?;
        let cluster = self.clusters.get(name)?;
        let upstream = self.upstreams.entry((name, false)).or_insert_with(|| clusters::read(name, cluster, false));
        let total_timeout = Some(if timeout.is_zero() { NO_TIMEOUT } else { timeout });
        let backend = upstream
            .backends(0, CallSettings { profile: Some(CallProfile::Envoy), total_timeout, ..Default::default() })
            .pop()?;
        self.backends.push(Backend { is_filter: true, is_optional, ..backend });
        config.dismiss_at("@type");
        Some(())
    }

    /// Shares the weight of a route among its clusters.
    fn forward(&mut self, action: &'n Node, weight: u64, policy: CallSettings, is_tcp: bool) {
        if self.backends.len() >= MAX_ITEMS {
            return action.ignore("the proxy has too many routes");
        }
        let weighted = |cluster: &'n Node| Some((cluster.at("name")?, cluster.number_at("weight")?.min(1 << 32)));
        let parts = below(&[action], "~weighted_clusters.clusters").into_iter().filter_map(weighted);
        let parts: Vec<(&Node, u64)> = parts.chain(action.at("cluster").map(|name| (name, 1))).collect();
        let total: u64 = parts.iter().map(|(_, part)| part).sum();
        for (mention, part) in parts {
            let Some(name) = mention.text().filter(|_| part > 0) else { continue };
            if self.backends.len() >= MAX_ITEMS {
                return action.ignore("the proxy has too many routes");
            }
            let cluster = self.clusters.get(name).copied().unwrap_or_else(|| {
                mention.ignore("the file does not have this cluster, so Envoy's defaults apply");
                mention
            });
            let upstream =
                self.upstreams.entry((name, is_tcp)).or_insert_with(|| clusters::read(name, cluster, is_tcp));
            // Without a key to hash, these balancers choose at random.
            let is_by_key = upstream.policy.balancer.is_some_and(Balancing::is_by_key);
            let balancer = (is_by_key && action.at("~hash_policy").is_none()).then_some(Balancing::Random);
            // A retry stays in its priority, and only health decides on that.
            let retry_elsewhere = policy.retry_elsewhere.filter(|_| upstream.policy.balancer != Some(Balancing::First));
            self.backends
                .extend(upstream.backends(weight * part / total, CallSettings { balancer, retry_elsewhere, ..policy }));
        }
    }
}

/// The items of the list that each of these nodes has at a path.
fn below<'n>(nodes: &[&'n Node], path: &str) -> Vec<&'n Node> {
    nodes.iter().flat_map(|node| node.items_at(path)).take(MAX_ITEMS).map(|item| &**item).collect()
}

fn config_of(filter: &Node) -> Option<&Node> {
    filter.at("~typed_config").or_else(|| filter.at("config"))
}

/// A `RuntimeFractionalPercent`, as a part of [`ROUTE`].
fn fraction(node: &Node) -> u64 {
    let unit = node.at("~default_value.denominator").and_then(|denominator| {
        denominator.parsed(|name| match &*name.to_uppercase() {
            "HUNDRED" => Some(100),
            "TEN_THOUSAND" => Some(10_000),
            "MILLION" => Some(1_000_000),
            _ => None,
        })
    });
    let unit = unit.unwrap_or(100);
    node.number_at("~default_value.numerator").unwrap_or(0).min(unit) * ROUTE / unit
}

fn local_limit(config: &Node) -> Option<Limit> {
    let bucket = config.at("~token_bucket")?;
    let shares = ["~filter_enabled", "~filter_enforced"].map(|key| config.at(key).map_or(0, fraction));
    if shares != [ROUTE; 2] || config.flag_at("~local_rate_limit_per_downstream_connection") == Some(true) {
        bucket.ignore("it is not enabled and enforced for all requests together");
        return None;
    }
    let tokens = bucket.number_at("~tokens_per_fill").unwrap_or(1);
    let hourly =
        (u128::from(tokens) * 3_600_000_000_000).checked_div(bucket.length_at("~fill_interval")?.as_nanos().into())?;
    let burst = clamped(bucket.number_at("~max_tokens")?).max(1);
    Some(Limit { rate: format!("{hourly}/h").parse().ok()?, burst, ..Limit::default() })
}
