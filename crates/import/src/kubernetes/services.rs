//! Services: the names under which pods are reached.

use super::called::{self, Called};
use super::{Manifests, Object};
use crate::declared::{Component, Fact, patterns};
use crate::document::Node;
use crate::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// Labels that a StatefulSet gives to each of its pods.
const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";
const POD_INDEX: &str = "apps.kubernetes.io/pod-index";

type Label = (String, String);

/// Whether controllers give a label to only some pods of a workload, so that no template has it.
fn is_of_some_pods(key: &str) -> bool {
    key == POD_INDEX || key.ends_with("pod-template-hash") || key == "controller-revision-hash"
}

pub(super) fn has_all(labels: &[Label], wanted: &[Label]) -> bool {
    wanted.iter().all(|label| labels.contains(label) || is_of_some_pods(&label.0))
}

/// The labels of the pods of a workload. The name of a pod lacks its number, as it does in [`selector`].
pub(super) fn labels(workload: &Object, pod: &Node) -> Vec<Label> {
    let mut labels = pod.pairs_at("metadata.labels");
    labels.retain(|(key, _)| key != POD_NAME);
    match &*workload.kind {
        "StatefulSet" => labels.push((POD_NAME.to_owned(), workload.name.clone())),
        "Pod" => labels.push((POD_NAME.to_owned(), without_number(&workload.name))),
        _ => {}
    }
    labels
}

/// The labels by which a Service selects whole workloads.
fn selector(service: &Object) -> Vec<Label> {
    let mut labels = service.node.pairs_at("spec.selector");
    if labels.iter().any(|(key, _)| key == POD_NAME || is_of_some_pods(key)) {
        service.node.ignore_at("spec.selector", "it selects some pods of a workload, and here its calls go to all");
    }
    labels.retain(|(key, _)| !is_of_some_pods(key));
    labels.iter_mut().filter(|(key, _)| key == POD_NAME).for_each(|(_, name)| *name = without_number(name));
    labels
}

fn without_number(pod: &str) -> String {
    pod.rsplit_once('-').map_or(pod, |(set, _)| set).to_owned()
}

/// The port to which calls are taken to go.
pub(super) fn main_port(service: &Object) -> Option<&Node> {
    const ASIDE: &str = "metric metrics admin health healthz healthcheck monitor monitoring prom prometheus debug";
    let is_aside = |name: &str| words::has(name, ASIDE);
    let ports = service.node.items_at("spec.ports").iter().map(|port| &**port);
    ports.min_by_key(|port| port.text_at("name").is_some_and(is_aside))
}

/// Whether a port is that of a store or a broker with a protocol of its own, which a sidecar only passes on.
pub(super) fn has_own_protocol(port: &Node) -> bool {
    let text = |key| port.at(key).and_then(Node::peek).unwrap_or_default();
    let store = text("port").parse().ok().and_then(crate::declared::store_at);
    // Elasticsearch speaks HTTP.
    store.is_some_and(|store| store != "elasticsearch")
        || ["name", "appProtocol"].into_iter().any(|key| patterns().own_protocol.matches(text(key)))
}

/// Whether one of these ports is for more than metrics.
pub(super) fn take_requests(ports: &[Rc<Node>]) -> bool {
    ports
        .iter()
        .any(|port| !port.text_at("name").is_some_and(|name| words::has(name, "metric metrics prom prometheus")))
}

/// Kubernetes leaves a pod out of a Service that names a port which the pod lacks.
fn has_port(pod: &Node, port: Option<&Node>) -> bool {
    let target = port.and_then(|port| port.text_at("targetPort"));
    let containers = ["spec.containers", "spec.initContainers"].into_iter().flat_map(|path| pod.items_at(path));
    let mut names = containers.flat_map(|container| container.items_at("ports")).map(|port| port.text_at("name"));
    target.is_none_or(|target| !target.starts_with(char::is_alphabetic)) || names.any(|name| name == target)
}

struct Selector<'m> {
    service: &'m Object,
    labels: Vec<Label>,
    has_pods: bool,
}

/// By their first label, so that thousands of them take no time.
pub(super) struct Services<'m>(OrderedMap<Label, Vec<Selector<'m>>>);

impl<'m> Services<'m> {
    pub(super) fn of(manifests: &'m Manifests) -> Self {
        let mut selectors: OrderedMap<Label, Vec<Selector>> = OrderedMap::new();
        for service in manifests.all("Service") {
            let labels = selector(service);
            if let Some(first) = labels.first() {
                selectors.entry(first.clone()).or_default().push(Selector { service, labels, has_pods: false });
            }
        }
        Self(selectors)
    }

    /// The names of those that select a pod.
    pub(super) fn selecting(&mut self, namespace: &str, pod: &Node, labels: &[Label]) -> Vec<String> {
        let mut names = Vec::new();
        for label in labels {
            for selector in self.0.get_mut(label).into_iter().flatten() {
                let service = selector.service;
                if service.namespace != namespace || !has_all(labels, &selector.labels) {
                    continue;
                }
                if has_port(pod, main_port(service)) {
                    selector.has_pods = true;
                    names.push(service.name.clone());
                } else if service.node.items_at("spec.ports").iter().any(|port| has_port(pod, Some(port))) {
                    let reason = "its ports lead to different pods, and here all calls go to those of the first";
                    service.node.ignore_at("spec.ports", reason);
                }
            }
        }
        names.sort();
        names
    }

    /// Makes each ExternalName an alias of its target, and reports the Services that lead to no workload.
    pub(super) fn finish(self, manifests: &Manifests, called: &Called, components: &mut Vec<Component>) {
        for selector in self.0.values().flatten().filter(|selector| !selector.has_pods) {
            selector
                .service
                .node
                .ignore_at("spec.selector", "it matches no imported pod with its port, so real calls may fail");
        }
        // As the blue version after a switch to the green one.
        let mut served = OrderedSet::new();
        for Selector { service, .. } in self.0.values().flatten().filter(|selector| selector.has_pods) {
            served.insert((&*service.namespace, &*service.name));
        }
        for component in components.iter_mut().filter(|component| component.aliases.is_empty()) {
            let stem = component
                .name
                .rsplit_once('-')
                .filter(|(_, end)| words::is(end, words::VERSIONS))
                .map(|(stem, _)| stem);
            if served.contains(&(&*component.namespace, stem.unwrap_or(&component.name))) {
                component.facts.push(Fact::absent("their Service selects other pods"));
            }
        }
        let mut elsewhere = Vec::new();
        for service in manifests.all("Service").filter(|service| service.node.pairs_at("spec.selector").is_empty()) {
            let target = service.host(service.node.text_at("spec.externalName").unwrap_or_default());
            let is_target = |it: &&mut Component| {
                let name = target.strip_suffix(&format!(".{}.svc", it.namespace));
                it.aliases.iter().chain([&it.name]).any(|own| Some(own.as_str()) == name)
            };
            let targets: Vec<&mut Component> = components.iter_mut().filter(is_target).collect();
            if targets.is_empty() {
                elsewhere.push(service);
            }
            for component in targets {
                component.aliases.push(service.host(&service.name));
                component.external_names.push((service.name.clone(), target.clone()));
            }
        }
        called::add_external(&elsewhere, called, components);
    }
}
