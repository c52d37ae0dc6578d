//! The workloads that follow Ingresses or the routes of a Gateway. All requests of clients pass through their pods.

use super::{Manifests, pods};
use crate::declared::{Backend, Component, Entry, Fact, Follows, patterns, repository};
use crate::document::Node;
use crate::policy::{CallSettings, NO_TIMEOUT};
use crate::words::has;
use faultlab_core::engine::ordered::OrderedSet;

/// Classes of Ingresses, each with the proxy that follows it. These proxies may also have routes of their own.
const CLASSES: [(&str, &str); 3] = [("kong", "kong"), ("apisix", "apisix"), ("contour", "envoy")];

/// The weight of a route. No file says how many requests take it, so all count alike.
const ROUTE: u64 = 1_000_000;

/// An image with its publisher, and without its registry and its tag.
fn path(image: &str) -> String {
    let (publisher, name) = repository(image);
    format!("{publisher}/{name}")
}

pub(super) fn is_control_plane(image: &str) -> bool {
    patterns().control_plane.matches(&path(image))
}

/// The classes of all Ingresses.
pub(super) fn classes(manifests: &Manifests) -> OrderedSet<&str> {
    manifests.all("Ingress").filter_map(super::ingress::stated_class).collect()
}

/// Which routes a pod follows, if any.
pub(super) fn follows(pod: &Node, labels: &[(String, String)], classes: &OrderedSet<&str>) -> Option<Follows> {
    let is_controller = |container: &Node| {
        let image = container.text_at("image").unwrap_or_default();
        let mut words = container.items_at("args").iter().filter_map(|word| word.peek());
        patterns().ingress_controller.matches(&path(image))
            || words.any(|word| word == "/nginx-ingress-controller")
            || CLASSES
                .iter()
                .any(|(class, proxy)| classes.contains(class) && pods::is_proxy(container) && has(image, proxy))
    };
    let names_gateway =
        |key: &str| key == "gateway.networking.k8s.io/gateway-name" || key.ends_with("/owning-gateway-name");
    let of_gateway = labels.iter().any(|(key, _)| names_gateway(key)).then_some(Follows::Gateway);
    of_gateway.or_else(|| pods::containers(pod).any(is_controller).then_some(Follows::Ingresses))
}

/// If the files have the controller, clients ask that, and the entries become its routes. Of several, none is known to have a route.
pub(super) fn pass_through(
    kind: Follows,
    entries: &mut Vec<Entry>,
    components: &mut [Component],
    calls_services: bool,
) {
    if components.iter().all(|it| it.follows != Some(kind)) {
        return;
    }
    let hosts: OrderedSet<String> =
        components.iter().filter(|it| !it.is_absent()).flat_map(|it| it.aliases.clone()).collect();
    let mut controllers: Vec<&mut Component> =
        components.iter_mut().filter(|it| !it.is_absent() && it.follows == Some(kind)).collect();
    let [controller] = &mut *controllers else {
        return controllers
            .iter_mut()
            .for_each(|it| it.facts.push(Fact::absent("one of several controllers of routes")));
    };
    // The Ingress of another controller may lead to this one.
    let own = controller.aliases.clone();
    let leads_here = |entry: &Entry| entry.to.iter().all(|(host, _)| own.contains(host));
    let is_its = |entry: &mut Entry| entry.to.iter().all(|(host, _)| hosts.contains(host)) && !leads_here(entry);
    for Entry { to, policy } in entries.extract_if(.., is_its) {
        let total = to.iter().map(|(_, weight)| u128::from(*weight)).sum::<u128>().max(1);
        for (host, weight) in to {
            let weight = (u128::from(weight) * u128::from(ROUTE) / total) as u64;
            controller.backends.push(Backend { name: host.clone(), host, weight, policy, ..Backend::default() });
        }
    }
    controller.is_proxy = !controller.backends.is_empty();
    if controller.is_proxy {
        let policy = CallSettings { timeout: Some(NO_TIMEOUT), ..Default::default() };
        entries.extend((!entries.iter().any(leads_here)).then(|| Entry::to(controller.name.clone(), policy)));
    } else {
        controller.facts.push(Fact::absent("a controller whose Ingresses or routes lead to none of these services"));
    }
    // It calls the addresses of pods, and a mesh has its rules for those of Services.
    controller.mesh = controller.mesh.filter(|_| calls_services);
}
