//! DestinationRules: the subsets of a host, its balancer, its limits and its outlier detection.
//!
//! Rules do not add up. A host has the most specific one. In that, the settings of a port replace all others, and a section of a subset
//! replaces the same section.

use crate::declared::{Inventory, Route};
use crate::document::Node;
use crate::kubernetes::services::{has_own_protocol, main_port};
use crate::kubernetes::{Manifests, Object};
use crate::numbers::{clamped, percent};
use crate::policy::{
    Balancing, Brief, CallProfile, CallSettings, Ejection, Protocol, RetriesAtOnce, limit_connections,
};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// The namespace whose rules apply everywhere.
const ROOT: &str = "istio-system";

const INBOUND: &str = "A `connectionPool` limits each caller here. Istio also applies it at each called pod, to all callers together: \
                       if these have more pods, set the `workers` and `queue` of the called service.";

/// A version of a service that a route names.
pub(crate) struct Subset {
    /// The host of the Service.
    pub(crate) service: String,
    /// The name under which routes know it.
    pub(crate) alias: String,
    pub(crate) labels: Vec<(String, String)>,
}

impl Subset {
    /// As in `reviews#v1.shop.svc`. No real host has a `#`.
    pub(super) fn host(service: &str, name: &str) -> String {
        service.replacen('.', &format!("#{name}."), 1)
    }
}

/// Adds the policies, and returns the subsets to which the routes of the inventory lead.
pub(super) fn declare(manifests: &Manifests, inventory: &mut Inventory) -> Vec<Subset> {
    let rules = by_host(manifests);
    let mut hosts: OrderedMap<String, OrderedSet<String>> = OrderedMap::new();
    let named = rules.keys().filter(|host| !host.contains('*')).cloned();
    for host in named.chain(manifests.all("Service").map(|service| service.host(&service.name))) {
        hosts.entry(host).or_default();
    }
    for (host, _) in inventory.destinations() {
        let Some((service, (subset, domain))) =
            host.split_once('#').and_then(|(it, rest)| Some((it, rest.split_once('.')?)))
        else {
            continue;
        };
        hosts.entry(format!("{service}.{domain}")).or_default().insert(subset.to_owned());
    }
    let mut subsets = Vec::new();
    for (host, names) in &hosts {
        let own = most_specific(&rules, host);
        let port = manifests.service(host).and_then(main_port);
        let whole = own.iter().find_map(|rule| rule.node.at("spec.trafficPolicy"));
        let mut add = |host: String, of_subset| {
            let policy = policy(&layers([of_subset, whole], port), port);
            let route = |rule: &&Object| Route {
                mesh: Some(CallProfile::Istio),
                source: Rc::clone(&rule.node),
                host,
                to: Vec::new(),
                policy,
            };
            inventory.routes.extend(own.first().map(route));
        };
        for name in names {
            let mut defined = own.iter().flat_map(|rule| rule.node.items_at("spec.subsets"));
            let defined = defined.find(|subset| subset.text_at("name") == Some(name));
            if defined.is_none() {
                inventory.about.push(format!(
                    "No DestinationRule has the subset {name} of {host}. Istio would fail its requests; here it is the pods of that version."
                ));
            }
            add(Subset::host(host, name), defined.and_then(|subset| subset.at("trafficPolicy")));
            let labels = defined.map_or(vec![("version".to_owned(), name.clone())], |subset| subset.pairs_at("labels"));
            let alias = format!("{}#{name}", host.split('.').next().unwrap_or_default());
            subsets.push(Subset { service: host.clone(), alias, labels });
        }
        add(host.clone(), None);
    }
    let mut policies =
        inventory.routes.iter().filter(|route| route.mesh == Some(CallProfile::Istio)).map(|route| route.policy);
    inventory.about.extend(policies.any(|it| it.at_once.is_some() || it.pool.is_some()).then(|| INBOUND.to_owned()));
    subsets
}

/// The rules that all callers of a host follow.
fn by_host(manifests: &Manifests) -> OrderedMap<String, Vec<&Object>> {
    let mut rules: OrderedMap<String, Vec<&Object>> = OrderedMap::new();
    for object in manifests.all("DestinationRule") {
        let Some(written) = object.node.text_at("spec.host") else { continue };
        if object.node.at("spec.workloadSelector").is_some() {
            object.node.ignore("a rule only for the callers of a `workloadSelector` is not simulated");
        } else if manifests.service(written).is_some() {
            object.node.ignore("Istio takes a host with a dot for a full name, so it must end in .svc.cluster.local");
        } else if is_of_callers(object, &object.host(written)) {
            object.node.ignore("a rule only for the callers of one namespace is not simulated");
        } else {
            let is_for_cluster = matches!(&*object.host(written), "*" | "*.local" | "*.cluster.local" | "*.svc");
            let has_others =
                || manifests.all("Service").any(|it| it.namespace != object.namespace && it.namespace != ROOT);
            if is_for_cluster && object.namespace != ROOT && has_others() {
                let reason =
                    "it replaces the rules of other namespaces for the callers in its own, and here it does not";
                object.node.ignore_at("spec.host", reason);
            }
            rules.entry(object.host(written)).or_default().push(object);
        }
    }
    rules
}

fn is_of_callers(rule: &Object, host: &str) -> bool {
    let home = rule.node.text_at("metadata.namespace").filter(|home| *home != ROOT);
    let of_host = host.strip_suffix(".svc").and_then(|host| host.split('.').nth(1));
    home.zip(of_host).is_some_and(|(home, of_host)| home != of_host)
}

/// Sidecars look in their own namespace, in that of the host, and then in Istio's. Here callers are taken to be in that of the host.
fn most_specific<'m>(rules: &OrderedMap<String, Vec<&'m Object>>, host: &str) -> Vec<&'m Object> {
    let namespace = host.split('.').nth(1).filter(|_| host.ends_with(".svc"));
    let domains = host.match_indices('.').map(|(at, _)| &host[at..]);
    let domains = domains.chain([".cluster.local", ".local"].into_iter().filter(|_| namespace.is_some())).chain([""]);
    let patterns: Vec<String> = std::iter::once(host.to_owned()).chain(domains.map(|it| format!("*{it}"))).collect();
    let within = |home: Option<&str>, patterns: &[String]| {
        let own = |rules: &Vec<&'m Object>| {
            Vec::from_iter(rules.iter().copied().filter(|it| home.is_none_or(|home| it.namespace == home)))
        };
        patterns.iter().filter_map(|pattern| rules.get(pattern)).map(own).find(|rules| !rules.is_empty())
    };
    let anywhere = || within(None, &patterns[..1]);
    within(namespace, &patterns).or_else(anywhere).or_else(|| within(Some(ROOT), &patterns)).unwrap_or_default()
}

/// Where the sections of a policy are looked for, in this order.
fn layers<'n>(policies: [Option<&'n Node>; 2], port: Option<&Node>) -> Vec<&'n Node> {
    let mut layers = Vec::new();
    for policy in policies.into_iter().flatten() {
        let is_its = |it: &&Rc<Node>| port.is_some_and(|port| it.number_at("port.number") == port.number_at("port"));
        if let Some(of_port) = policy.items_at("portLevelSettings").iter().find(is_its) {
            layers.push(&**of_port);
            break;
        }
        layers.push(policy);
    }
    layers
}

fn policy(layers: &[&Node], port: Option<&Node>) -> CallSettings {
    let section = |name: &str| layers.iter().find_map(|layer| layer.at(name));
    let budget = section("retryBudget").map(|budget| RetriesAtOnce {
        least: positive(budget, "minRetryConcurrency").map_or(3, clamped),
        share: percent(
            budget
                .at("percent")
                .and_then(|it| it.parsed(|text| text.parse().ok()))
                .map_or(20, |it: f64| it.round() as u64),
        ),
    });
    let policy = CallSettings {
        retries_at_once: budget.map(Brief),
        eject: section("outlierDetection").and_then(ejection).map(Brief),
        ..Default::default()
    };
    let others = [section("loadBalancer").map(balancer), section("connectionPool").map(|pool| limits(pool, port))];
    others.into_iter().flatten().fold(policy, |policy, other| policy.or(&other))
}

/// Istio takes 0 for a field that is not set.
fn positive(owner: &Node, path: &str) -> Option<u64> {
    owner.number_at(path).filter(|number| *number > 0)
}

fn balancer(section: &Node) -> CallSettings {
    if let Some(hash) = section.at("consistentHash") {
        // An empty map chooses the algorithm. Entering it marks it as read.
        let [_, maglev] = ["ringHash", "maglev"].map(|key| hash.at(key).map(Node::entries));
        if hash.flag_at("useSourceIp") == Some(true) {
            hash.ignore_at("useSourceIp", "it ties each caller to one pod, but here requests spread by their keys");
        }
        return CallSettings {
            balancer: Some(if maglev.is_some() { Balancing::Maglev } else { Balancing::RingHash }),
            ..Default::default()
        };
    }
    let named = |name| match name {
        "ROUND_ROBIN" => Some(Balancing::RoundRobin),
        "RANDOM" => Some(Balancing::Random),
        "LEAST_REQUEST" | "LEAST_CONN" | "UNSPECIFIED" => Some(Balancing::LeastOfTwo),
        _ => None,
    };
    let balancer = section.at("simple").and_then(|name| name.parsed(named));
    let warmups = ["warmup.duration", "warmupDurationSecs"].into_iter().filter(|_| balancer != Some(Balancing::Random));
    CallSettings {
        balancer,
        slow_start: warmups.filter_map(|path| section.length_at(path)).next(),
        ..Default::default()
    }
}

/// Whether the `appProtocol` of a port, or else its name, is one of these before any hyphen.
fn speaks(port: Option<&Node>, protocols: &[&str]) -> bool {
    let own = port.and_then(|port| port.text_at("appProtocol").or(port.text_at("name"))).unwrap_or_default();
    protocols.contains(&own.to_lowercase().split('-').next().unwrap_or_default())
}

/// None if a port may speak either.
pub(super) fn protocol(port: Option<&Node>) -> Option<Protocol> {
    if speaks(port, &["grpc"]) {
        return Some(Protocol::Grpc);
    }
    speaks(port, &["http", "https"]).then_some(Protocol::Http)
}

/// Whether a sidecar sees only connections to a port, and no requests.
pub(crate) fn is_opaque(port: Option<&Node>) -> bool {
    let number = port.and_then(|port| port.at("port")?.peek());
    // Unless a port is declared as HTTP, a sidecar looks at the first bytes.
    let is_declared = speaks(port, &["http", "http2", "grpc", "kubernetes.io/h2c"]);
    !is_declared && (matches!(number, Some("443" | "8443")) || port.is_some_and(has_own_protocol))
        || speaks(port, &["tcp", "tls", "https", "mysql", "mongo", "redis"])
}

/// A sidecar detects gRPC on a port that does not declare it. Its names may give that away.
fn seems_grpc(port: Option<&Node>) -> bool {
    let mut names = ["name", "targetPort"].into_iter().filter_map(|key| port?.at(key)?.peek());
    names.any(|name| crate::words::has(name, "grpc"))
}

fn limits(pool: &Node, port: Option<&Node>) -> CallSettings {
    // A connection too many is refused.
    if is_opaque(port) {
        return CallSettings { at_once: positive(pool, "tcp.maxConnections").map(clamped), ..Default::default() };
    }
    let mut policy = CallSettings {
        at_once: positive(pool, "http.http2MaxRequests").map(clamped),
        retries_at_once: positive(pool, "http.maxRetries")
            .map(|least| Brief(RetriesAtOnce { least: clamped(least), share: percent(0) })),
        ..Default::default()
    };
    let is_http2 = pool.text_at("http.h2UpgradePolicy") == Some("UPGRADE")
        || speaks(port, &["grpc", "http2", "kubernetes.io/h2c"])
        || protocol(port).is_none() && seems_grpc(port);
    if is_http2 && pool.at("http.maxRequestsPerConnection").and_then(Node::peek) != Some("1") {
        pool.ignore_at("tcp.maxConnections", "with HTTP/2 one connection carries all requests");
    } else if let Some(connections) = positive(pool, "tcp.maxConnections") {
        limit_connections(&mut policy, connections, positive(pool, "http.http1MaxPendingRequests"));
        if port.is_some() && protocol(port).is_none() && !is_http2 {
            pool.ignore_at(
                "tcp.maxConnections",
                "its port names no protocol; here it is HTTP/1, and gRPC would have no such limit",
            );
        }
    } else {
        pool.ignore_at(
            "http.http1MaxPendingRequests",
            "without `maxConnections` requests wait only while a connection opens, and here never",
        );
    }
    policy
}

fn ejection(outliers: &Node) -> Option<Ejection> {
    outliers.ignore_at("consecutiveErrors", "Istio no longer reads it: write `consecutive5xxErrors`");
    // Five errors of any kind eject an instance unless the rule says otherwise, whatever it says about gateway errors.
    let of_any = Some(outliers.number_at("consecutive5xxErrors").unwrap_or(5)).filter(|errors| *errors > 0);
    let of_gateway = positive(outliers, "consecutiveGatewayErrors").filter(|own| of_any.is_none_or(|any| *own < any));
    if of_gateway.is_some() {
        outliers.ignore_at("consecutiveGatewayErrors", "here errors of the application count towards it too");
    }
    Some(Ejection {
        failures: Some(clamped(of_gateway.or(of_any)?)),
        rest: outliers.length_at("baseEjectionTime"),
        every: outliers.length_at("interval"),
        most: positive(outliers, "maxEjectionPercent").map(percent),
        panic: positive(outliers, "minHealthPercent").map(percent),
        ..Ejection::default()
    })
}
