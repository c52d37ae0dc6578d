//! Istio's VirtualServices, which say where calls go and how they are retried. `destinations` reads its DestinationRules.

mod destinations;

pub(super) use destinations::{Subset, is_opaque};

use super::injection::ISTIO;
use super::matching::{self, Reach, Rule};
use super::{Manifests, Object, services};
use crate::declared::{Entry, Inventory, Route};
use crate::document::{Node, SHADOWED};
use crate::numbers::clamped;
use crate::policy::{CallProfile, CallSettings, Protocol, backoff_of_envoy, failures_of_envoy};
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use std::rc::Rc;

/// The gateway that stands for all sidecars.
pub(super) const MESH: &str = "mesh";

const MIRRORED: &str =
    "it is not simulated; if a recording has the mirrored requests, they are calls here: remove them";

/// Adds routes and entries, and returns the subsets to which they lead.
pub(super) fn declare(manifests: &Manifests, inventory: &mut Inventory) -> Vec<Subset> {
    for map in manifests.all("ConfigMap").filter(|map| map.name.starts_with(ISTIO)) {
        let mesh = map.node.at("data.mesh").filter(|mesh| mesh.peek().is_some_and(|it| it.contains("RetryPolicy")));
        mesh.inspect(|mesh| {
            mesh.ignore("its `defaultHttpRetryPolicy` is not read, so routes have Istio's own default")
        });
    }
    // Without any field, it denies all calls.
    for policy in manifests.all("AuthorizationPolicy") {
        policy.node.ignore("all calls are allowed here");
    }
    let mut routed = OrderedSet::new();
    let mut services = Vec::from_iter(manifests.all("VirtualService"));
    services.order_by_key(|object| object.created());
    for object in services {
        let gateways: Vec<&str> = object.node.items_at("spec.gateways").iter().filter_map(|name| name.text()).collect();
        if gateways.iter().any(|gateway| *gateway != MESH) {
            inventory.add_entries(matching::of_clients(rules(manifests, object, false)));
        }
        let hosts = object.node.items_at("spec.hosts");
        if hosts.is_empty() || !gateways.is_empty() && !gateways.contains(&MESH) {
            continue;
        }
        let rules = rules(manifests, object, true);
        let Some(Rule { node, entry, .. }) = matching::of_calls(&rules) else { continue };
        let written = hosts.iter().filter(|host| host.peek().is_some_and(|host| manifests.service(host).is_some()));
        written.for_each(|host| host.ignore("Istio takes a host with a dot for a full name; here it is the Service"));
        let own: OrderedSet<String> = hosts.iter().filter_map(|host| Some(object.host(host.text()?))).collect();
        for host in own {
            node.items_at("match").iter().for_each(|it| matching::report_port(it, manifests.service(&host)));
            if !routed.insert(host.clone()) {
                object.node.ignore_at(
                    "spec.hosts",
                    "sidecars follow only one VirtualService of a host, here the oldest or the first",
                );
            }
            let source = Rc::clone(&object.node);
            inventory.routes.push(Route {
                mesh: Some(CallProfile::Istio),
                source,
                host,
                to: entry.to.clone(),
                policy: entry.policy,
            });
        }
    }
    destinations::declare(manifests, inventory)
}

/// The rules for sidecars or for gateways. The first that matches takes a request.
fn rules<'m>(manifests: &'m Manifests, object: &'m Object, in_mesh: bool) -> Vec<Rule<'m>> {
    let service =
        object.node.items_at("spec.hosts").iter().find_map(|host| manifests.service(&object.host(host.text()?)));
    let is_opaque = in_mesh && destinations::is_opaque(service.and_then(services::main_port));
    if is_opaque {
        object
            .node
            .ignore_at("spec.http", "the port of its Service is not for plain HTTP, so sidecars see no requests");
    }
    let protocols = ["spec.http", "spec.tcp", "spec.tls"]
        .into_iter()
        .skip(is_opaque.into())
        .filter_map(|path| object.node.at(path));
    let mut rules = Vec::new();
    let mut is_shadowed = false;
    let mut prefixes: Vec<&str> = Vec::new();
    for node in protocols.take(1).flat_map(Node::items) {
        let conditions = node.items_at("match");
        let is_for_others = |condition: &Rc<Node>| {
            let gateways = condition.items_at("gateways");
            !gateways.is_empty() && gateways.iter().all(|gateway| (gateway.text() == Some(MESH)) != in_mesh)
        };
        if !conditions.is_empty() && conditions.iter().all(is_for_others) {
            continue;
        }
        if is_shadowed {
            node.ignore(match (in_mesh, object.node.items_at("spec.gateways").len() > 1) {
                (true, true) => "an earlier rule takes all calls between services",
                (false, true) => "an earlier rule takes all requests of gateways",
                _ => SHADOWED,
            });
            continue;
        }
        let reach = Reach::of(conditions);
        is_shadowed = reach == Reach::All;
        let is_taken = |condition: &Rc<Node>| {
            path_of(condition).is_some_and(|path| prefixes.iter().any(|prefix| path.starts_with(prefix)))
        };
        let is_taken = !conditions.is_empty() && conditions.iter().all(is_taken);
        prefixes.extend(conditions.iter().filter_map(|condition| only_prefix(condition)));
        let to = destinations(object, node);
        if !to.is_empty() {
            let policy = policy(node, destinations::protocol(port_of(manifests, object, node)));
            let mut rule = Rule { node, reach, entry: Entry { to, policy } };
            if is_taken {
                rule.pass_over("an earlier rule has a shorter prefix, and takes its requests");
            }
            rules.push(rule);
        } else if let Some(delegate) = delegate(manifests, object, node) {
            for mut rule in self::rules(manifests, delegate, in_mesh) {
                if !may_be_within(rule.node.items_at("match"), conditions) {
                    rule.pass_over("its path is outside that of the rule which delegates to it");
                }
                rules.push(Rule { reach: rule.reach.max(reach), ..rule });
            }
        }
    }
    rules
}

fn path_of(condition: &Node) -> Option<&str> {
    condition.text_at("uri.prefix").or(condition.text_at("uri.exact"))
}

/// Whether the paths of a delegate's rule may be among those that it is handed. Istio drops any other rule.
fn may_be_within(inner: &[Rc<Node>], outer: &[Rc<Node>]) -> bool {
    let fits = |inner: &Rc<Node>| {
        outer.iter().any(|outer| path_of(inner).zip(path_of(outer)).is_none_or(|(path, start)| path.starts_with(start)))
    };
    outer.is_empty() || inner.iter().all(fits)
}

/// The beginning of the path, if a condition asks for nothing else.
fn only_prefix(condition: &Node) -> Option<&str> {
    let is_only = condition.entries().iter().all(|(key, _)| matches!(&**key, "uri" | "name"));
    condition.text_at("uri.prefix").filter(|_| is_only)
}

/// The VirtualService to which a rule hands its requests. That has no hosts, and cannot hand them on.
fn delegate<'m>(manifests: &'m Manifests, object: &Object, rule: &Node) -> Option<&'m Object> {
    let has_hosts = |object: &Object| !object.node.items_at("spec.hosts").is_empty();
    let reference = rule.at("delegate").filter(|_| has_hosts(object))?;
    let namespace = reference.text_at("namespace").unwrap_or(&object.namespace);
    let found = manifests.get("VirtualService", namespace, reference.text_at("name")?).filter(|it| !has_hosts(it));
    if found.is_none() {
        reference.ignore("no imported file has it");
    }
    found
}

fn destinations(object: &Object, rule: &Node) -> Vec<(String, u64)> {
    let routes = rule.items_at("route");
    let destination = |route: &Rc<Node>| {
        let host = object.host(route.text_at("destination.host")?);
        // An only destination gets all requests, whatever its weight.
        let weight = route.number_at("weight").unwrap_or(0).max(u64::from(routes.len() == 1));
        Some((route.text_at("destination.subset").map_or(host.clone(), |name| Subset::host(&host, name)), weight))
    };
    routes.iter().filter_map(destination).collect()
}

/// The port to which a rule leads first.
fn port_of<'m>(manifests: &'m Manifests, object: &Object, rule: &Node) -> Option<&'m Node> {
    let destination = rule.items_at("route").first()?.at("destination")?;
    let service = manifests.service(&object.host(destination.text_at("host")?))?;
    let Some(number) = destination.text_at("port.number") else { return services::main_port(service) };
    service.node.items_at("spec.ports").iter().map(|port| &**port).find(|port| port.text_at("port") == Some(number))
}

fn policy(rule: &Node, protocol: Option<Protocol>) -> CallSettings {
    for key in ["mirror", "mirrors"] {
        rule.ignore_at(key, MIRRORED);
    }
    let total_timeout = rule.length_at("timeout").filter(|timeout| !timeout.is_zero());
    let policy = CallSettings { profile: Some(CallProfile::Istio), total_timeout, ..Default::default() };
    let Some(retries) = rule.at("retries") else { return policy };
    // With no attempts Istio drops the whole policy, and its timeout with it.
    let attempts = match retries.at("attempts").map_or(Some(0), Node::number) {
        Some(0) => return CallSettings { retries: Some(0), ..policy },
        attempts => attempts.map(clamped),
    };
    let retry_on =
        retries.text_at("retryOn").filter(|text| !text.is_empty()).map(|text| failures_of_envoy(text, protocol));
    if retry_on == Some(None) {
        retries.ignore_at("retryOn", "no simulated failure meets these conditions, so nothing is retried");
    }
    CallSettings {
        timeout: retries.length_at("perTryTimeout").filter(|timeout| !timeout.is_zero()),
        retries: if retry_on == Some(None) { Some(0) } else { attempts },
        retry_on: retry_on.flatten(),
        retry_elsewhere: retries.flag_at("retryIgnorePreviousHosts"),
        backoff: retries.length_at("backoff").map(backoff_of_envoy),
        ..policy
    }
}
