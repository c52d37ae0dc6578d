//! Where clients come in: Ingresses, the Routes of OpenShift, and Services with a load balancer.

use super::pods::seconds;
use super::{Manifests, Object, annotation};
use crate::declared::{Entry, Inventory};
use crate::document::Node;
use crate::policy::{Failures, Policy};
use faultlab_core::engine::ordered::OrderedMap;
use std::rc::Rc;

pub(super) fn declare<'m>(manifests: &'m Manifests, inventory: &mut Inventory) {
    let is_canary = |object: &&Object| of_nginx(object, "canary").is_some_and(|flag| flag.text() == Some("true"));
    let mut places = OrderedMap::new();
    for object in manifests.all("Ingress").filter(|object| !is_canary(object)) {
        let policy = policy(object).unwrap_or_default();
        for (address, host) in paths(object) {
            places.insert(address, inventory.entries.len());
            inventory.entries.push(Entry::to(host, policy));
        }
    }
    // A canary of ingress-nginx takes a share of the requests for the same host and path.
    for object in manifests.all("Ingress").filter(is_canary) {
        let number = |name| of_nginx(object, name)?.number();
        let weight = number("canary-weight").unwrap_or(0);
        for (address, host) in paths(object) {
            let Some(entry) = places.get(&address).map(|place| &mut inventory.entries[*place]) else {
                object.node.ignore("no other Ingress has the host and the path of this canary");
                continue;
            };
            entry.to[0].1 = number("canary-weight-total").unwrap_or(100).saturating_sub(weight);
            entry.to.push((host, weight));
        }
    }
    for object in manifests.all("Route") {
        let others = object.node.items_at("spec.alternateBackends").iter().map(|backend| &**backend);
        let backends = object.node.at("spec.to").into_iter().chain(others);
        let to =
            backends.filter_map(|it| Some((object.host(it.text_at("name")?), it.number_at("weight").unwrap_or(100))));
        inventory.entries.push(Entry { to: to.collect(), policy: Policy::default() });
    }
    let types = ["ClusterIP", "NodePort", "LoadBalancer", "ExternalName"];
    let type_of = |service: &'m Object| service.node.at("spec.type")?.one_of(&types);
    for object in manifests.all("Service").filter(|service| type_of(service) == Some("LoadBalancer")) {
        let host = object.host(&object.name);
        if inventory.entries.iter().flat_map(|entry| &entry.to).all(|(known, _)| *known != host) {
            inventory.entries.push(Entry::to(host, Policy::default()));
        }
    }
}

/// How ingress-nginx calls the backends of an Ingress that is meant for it.
fn policy(ingress: &Object) -> Option<Policy> {
    let annotations = ingress.node.at("metadata.annotations").map_or(&[][..], Node::entries);
    let class = annotation(&ingress.node, "kubernetes.io/ingress.class").and_then(|class| class.text());
    let is_its = match ingress.node.text_at("spec.ingressClassName").or(class) {
        Some(class) if class.contains("nginx") => true,
        _ => annotations.iter().any(|(key, _)| key.starts_with("nginx.ingress.")),
    };
    let number = |name: &str| of_nginx(ingress, name)?.number();
    let conditions = of_nginx(ingress, "proxy-next-upstream").and_then(|it| it.parsed(Failures::of_nginx));
    let retry_on = Failures::named(&conditions.or(Failures::of_nginx("error timeout"))?);
    // Zero tries stand for no limit.
    let tries = of_nginx(ingress, "proxy-next-upstream-tries")
        .and_then(|tries| tries.parsed(|text| text.parse::<u64>().ok().filter(|tries| *tries > 0)));
    is_its.then(|| Policy {
        timeout: Some(seconds(number("proxy-read-timeout").unwrap_or(60))),
        retries: Some(retry_on.map_or(0, |_| tries.unwrap_or(3) - 1)),
        retry_on,
        ..Policy::default()
    })
}

fn of_nginx<'o>(ingress: &'o Object, name: &str) -> Option<&'o Rc<Node>> {
    annotation(&ingress.node, &format!("nginx.ingress.kubernetes.io/{name}"))
}

/// Each public host and path of an Ingress, with the Service behind it.
fn paths(ingress: &Object) -> Vec<([Option<&str>; 2], String)> {
    let mut backends = Vec::new();
    for rule in ingress.node.items_at("spec.rules") {
        let paths = rule.items_at("http.paths").iter();
        backends.extend(paths.map(|path| ([rule.text_at("host"), path.text_at("path")], path.at("backend"))));
    }
    backends.push(([None; 2], ingress.node.at("spec.defaultBackend").or(ingress.node.at("spec.backend"))));
    let host = |backend: &Node| Some(ingress.host(backend.text_at("service.name").or(backend.text_at("serviceName"))?));
    backends.into_iter().filter_map(|(address, backend)| Some((address, host(backend?)?))).collect()
}
