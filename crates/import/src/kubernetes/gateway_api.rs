//! The routes of the Gateway API. The parent of one is a gateway, or in a mesh the Service whose calls it directs.

use super::injection::ISTIO;
use super::matching::{self, Reach, Rule};
use super::{Manifests, Object, linkerd};
use crate::declared::{Entry, Inventory, Route};
use crate::document::Node;
use crate::numbers::clamped;
use crate::policy::Failure::{Refused, Reset, Timeout};
use crate::policy::{Backoff, Brief, CallProfile, CallSettings, NO_TIMEOUT, any_of, failures_of_status};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::rc::Rc;

/// If routes of several kinds have one Service as their parent, the first kind counts.
const KINDS: [&str; 4] = ["GRPCRoute", "HTTPRoute", "TLSRoute", "TCPRoute"];

pub(super) fn declare(manifests: &Manifests, mesh: Option<CallProfile>, inventory: &mut Inventory) {
    // The rules of all routes of a parent count together, and the most specific one wins wherever it stands.
    let mut of_gateways = Vec::new();
    let mut of_services: OrderedMap<String, (&str, Vec<Rule>)> = OrderedMap::new();
    let mut taken = OrderedSet::new();
    for object in KINDS.iter().flat_map(|kind| by_precedence(manifests, kind)) {
        if is_rejected(&object.node) {
            object.node.ignore("its status says that no parent has accepted it");
            continue;
        }
        let mut has_gateway = false;
        for parent in object.node.items_at("spec.parentRefs") {
            let Some((name, namespace)) = reference(object, parent) else { continue };
            match parent.text_at("kind").unwrap_or("Gateway") {
                "Service" if namespace != object.namespace => {
                    object.node.ignore("a route only for the callers of one namespace is not simulated");
                }
                "Service" if linkerd::in_force(manifests).any(|it| it.host(&it.name) == object.host(name)) => {
                    object.node.ignore(linkerd::REPLACED);
                }
                "Service" => {
                    let service = manifests.get("Service", namespace, name);
                    matching::report_port(parent, service);
                    let (kind, known) = of_services.entry(object.host(name)).or_insert((&object.kind, Vec::new()));
                    if *kind != object.kind {
                        object.node.ignore("a route of another kind has the same Service, and comes first");
                    } else if mesh == Some(CallProfile::Linkerd) {
                        known.extend(rules(object, Some(name), &|rule| linkerd::policy(service, Some((object, rule)))));
                    } else {
                        known.extend(rules(object, Some(name), &|rule| policy(rule, mesh == Some(CallProfile::Istio))));
                    }
                }
                "Gateway" if has_gateway => {}
                "Gateway" => {
                    has_gateway = true;
                    let gateway = manifests.get("Gateway", namespace, name);
                    let class = gateway.map(|it| it.node.text_at("spec.gatewayClassName"));
                    let is_istio = class.map_or(mesh == Some(CallProfile::Istio), |class| class == Some(ISTIO));
                    let profile = is_istio.then_some(CallProfile::Istio);
                    for mut rule in rules(object, None, &|rule| CallSettings { profile, ..policy(rule, is_istio) }) {
                        let new = requests(object, rule.node).into_iter().filter(|it| taken.insert(it.clone()));
                        if new.count() == 0 && rule.reach != Reach::Few {
                            rule.pass_over(
                                "an older route or an earlier rule has the same match, and takes its requests",
                            );
                        }
                        of_gateways.push(rule);
                    }
                }
                _ => parent.skip(),
            }
        }
    }
    inventory.add_entries(matching::of_clients(of_gateways));
    for (host, (_, rules)) in of_services {
        let Some(Rule { node, entry, .. }) = matching::of_calls(&rules) else { continue };
        inventory.routes.push(Route { mesh, source: Rc::clone(node), host, to: entry.to, policy: entry.policy });
    }
}

/// Among equal matches the oldest route wins, and then the first by name.
fn by_precedence<'m>(manifests: &'m Manifests, kind: &'m str) -> Vec<&'m Object> {
    let mut routes: Vec<&Object> = manifests.all(kind).collect();
    routes.order_by_key(|it| (it.created(), &it.namespace, &it.name));
    routes
}

/// Which requests each match of a rule is for, in words that are equal for equal requests.
fn requests(route: &Object, rule: &Node) -> Vec<String> {
    let texts = |node: &Node, paths: &[&str]| {
        paths
            .iter()
            .map(|path| node.at(path).and_then(|it| it.peek()).unwrap_or_default())
            .collect::<Vec<_>>()
            .join(" ")
    };
    let parents = route.node.items_at("spec.parentRefs").iter();
    let parents: Vec<_> = parents.map(|it| (reference(route, it), texts(it, &["sectionName", "port"]))).collect();
    let hosts: Vec<_> = route.node.items_at("spec.hostnames").iter().map(|host| host.peek()).collect();
    let request = |condition: &Node| {
        let path = condition.text_at("path.value").unwrap_or("/");
        let kind = condition.text_at("path.type").unwrap_or("PathPrefix");
        let method = texts(condition, &["method", "method.service", "method.method"]);
        let has_more = condition.entries().iter().any(|(key, _)| matches!(&**key, "headers" | "queryParams"));
        format!("{} {parents:?} {hosts:?} {kind} {path} {method} {has_more}", route.kind)
    };
    match rule.items_at("matches") {
        [] => vec![request(rule)],
        conditions => conditions.iter().map(|condition| request(condition)).collect(),
    }
}

fn is_rejected(route: &Node) -> bool {
    let rejects = |it: &Rc<Node>| it.text_at("type") == Some("Accepted") && it.text_at("status") == Some("False");
    let parents = route.items_at("status.parents");
    !parents.is_empty() && parents.iter().all(|parent| parent.items_at("conditions").iter().any(rejects))
}

fn reference<'o>(object: &'o Object, reference: &'o Node) -> Option<(&'o str, &'o str)> {
    Some((reference.text_at("name")?, reference.text_at("namespace").unwrap_or(&object.namespace)))
}

/// The rules that lead somewhere. In a mesh, one without a backend leads to its parent.
fn rules<'o>(object: &'o Object, parent: Option<&str>, policy: &dyn Fn(&Node) -> CallSettings) -> Vec<Rule<'o>> {
    let backend = |backend: &Rc<Node>| {
        let (name, namespace) = reference(object, backend)?;
        Some((format!("{name}.{namespace}.svc"), backend.number_at("weight").unwrap_or(1)))
    };
    // A route without rules has one that says nothing, and so does the top of the object.
    let written = Some(object.node.items_at("spec.rules")).filter(|rules| !rules.is_empty());
    let mut rules = Vec::new();
    for node in written.unwrap_or(std::slice::from_ref(&object.node)) {
        let mut to: Vec<_> = node.items_at("backendRefs").iter().filter_map(backend).collect();
        if to.is_empty() {
            let Some(parent) = parent else { continue };
            to.push((object.host(parent), 1));
        }
        let entry = Entry { to, policy: policy(node) };
        rules.push(Rule { node, reach: Reach::of(node.items_at("matches")), entry });
    }
    rules
}

fn policy(rule: &Node, is_istio: bool) -> CallSettings {
    let timeout = |path| rule.length_at(path).map(|time| if time.is_zero() { NO_TIMEOUT } else { time });
    let timeouts = CallSettings {
        total_timeout: timeout("timeouts.request"),
        timeout: timeout("timeouts.backendRequest"),
        ..Default::default()
    };
    let Some(retry) = rule.at("retry") else { return timeouts };
    // Answers are retried only if their code is listed. Of the failures of a connection, Istio retries only that to open it.
    let mut failures = if is_istio { vec![Refused] } else { vec![Refused, Reset, Timeout] };
    let codes = retry.items_at("codes").iter().filter_map(|code| code.number());
    failures.extend(codes.flat_map(|code| failures_of_status(&code.to_string())));
    let attempts = retry.number_at("attempts");
    if attempts.is_none() {
        retry.ignore("without `attempts` each product has its own number, and here it is 2");
    }
    CallSettings {
        retries: Some(attempts.map_or(2, clamped)),
        retry_on: any_of(&failures),
        backoff: retry.length_at("backoff").map(|first| Brief(Backoff { first, ..Backoff::default() })),
        ..timeouts
    }
}
