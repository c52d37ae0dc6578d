//! Which components a host name means, as the DNS of Docker and Kubernetes would answer.

use super::Component;
use super::addresses::is_outside;
use crate::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// The places of components by all their names.
pub(super) struct Directory {
    places: OrderedMap<String, Vec<usize>>,
    /// The same by their letters and digits alone.
    plain: OrderedMap<String, Vec<usize>>,
    /// The namespace of each component.
    homes: Vec<String>,
    /// Whether a file says so, or runs it outside of any cluster.
    is_stated: Vec<bool>,
    namespaces: OrderedSet<String>,
    /// The names of the services of compose files.
    of_compose: OrderedSet<String>,
}

impl Directory {
    pub(super) fn of(components: &[Component]) -> Self {
        let mut places: OrderedMap<String, Vec<usize>> = OrderedMap::new();
        let mut plain: OrderedMap<String, Vec<usize>> = OrderedMap::new();
        let add = |known: &mut Vec<usize>, place: usize| {
            if known.last() != Some(&place) {
                known.push(place);
            }
        };
        for (place, component) in components.iter().enumerate() {
            for name in std::iter::once(&component.name).chain(&component.aliases) {
                add(places.entry(name.to_lowercase()).or_default(), place);
                add(plain.entry(words::relaxed(name)).or_default(), place);
            }
            let is_name =
                |(key, _): &&(String, String)| ["OTEL_SERVICE_NAME", "SPRING_APPLICATION_NAME"].contains(&&**key);
            for (_, name) in component.settings.iter().filter(is_name).filter(|(_, name)| !name.is_empty()) {
                add(plain.entry(words::relaxed(name)).or_default(), place);
            }
            let attributes = component.settings.iter().filter(|(key, _)| key == "OTEL_RESOURCE_ATTRIBUTES");
            for name in attributes.flat_map(|(_, all)| all.split(',')).filter_map(|it| it.strip_prefix("service.name="))
            {
                add(plain.entry(words::relaxed(name)).or_default(), place);
            }
        }
        let homes: Vec<String> = components.iter().map(|component| component.namespace.clone()).collect();
        let namespaces = homes.iter().cloned().chain(["default".to_owned()]).collect();
        let is_stated = components.iter().map(|it| it.states_namespace || it.is_of_compose()).collect();
        let of_compose = components.iter().filter(|it| it.is_of_compose());
        let of_compose = of_compose.map(|component| component.name.to_lowercase()).collect();
        Self { places, plain, homes, is_stated, namespaces, of_compose }
    }

    /// What a caller in this namespace reaches under a host name. `api.example.com` is not the service `api`.
    pub(super) fn find(&self, host: &str, namespace: &str) -> Vec<usize> {
        let host = host.trim_end_matches('.').to_lowercase();
        let labels: Vec<&str> = host.split('.').collect();
        let (name, home) = match (labels.iter().position(|label| *label == "svc"), &*labels) {
            _ if labels.len() == 1 || self.places.contains_key(&host) => (&*host, None),
            (Some(at), _) if at >= 2 => (labels[at - 2], Some(labels[at - 1])),
            (_, [name, home] | [_, name, home]) if self.namespaces.contains(*home) => (*name, Some(*home)),
            // One pod of a StatefulSet, as in `kafka-0.kafka`.
            (_, [pod, name])
                if pod.ends_with(|letter: char| letter.is_ascii_digit()) && self.places.contains_key(*name) =>
            {
                (*name, None)
            }
            (_, [name, "local" | "internal" | "docker"]) => (*name, None),
            // Public domains end in a short word, so this is a namespace that no file declares.
            (_, [name, home]) if !namespace.is_empty() && home.len() > 3 && !is_outside(&host) => (*name, Some(*home)),
            _ => return Vec::new(),
        };
        let name = self.service_of_container(name).unwrap_or(name);
        let wanted = home.unwrap_or(namespace);
        // A Service decides which pods it means, whatever their workloads are called.
        if let Some(selected) = self.places.get(&format!("{name}.{wanted}.svc")) {
            return selected.clone();
        }
        let all = self.places.get(name).into_iter().flatten().copied();
        let near: Vec<usize> = all.clone().filter(|place| self.homes[*place] == wanted).collect();
        // Manifests often leave the namespace to the command that applies them.
        if near.is_empty() { all.filter(|place| home.is_none() || !self.is_stated[*place]).collect() } else { near }
    }

    /// Compose names the containers of `orders` as in `shop-orders-1` or `shop_orders_1`.
    pub(super) fn service_of_container<'h>(&self, host: &'h str) -> Option<&'h str> {
        let (stem, _) = host.rsplit_once(['-', '_']).filter(|(_, number)| number.parse::<u8>().is_ok())?;
        let mut ends = stem.match_indices(['-', '_']).map(|(at, _)| &stem[at + 1..]);
        ends.find(|end| self.of_compose.contains(*end) && !self.places.contains_key(host))
    }

    /// The components that traces or metrics know under a name. They write `CartService` or `cart.shop` for what manifests call `cart`.
    pub(super) fn alike(&self, name: &str) -> Vec<usize> {
        let exact = self.find(name, "");
        if !exact.is_empty() {
            return exact;
        }
        let plain = words::relaxed(name);
        let short = plain.strip_suffix("service").unwrap_or(&plain).to_owned();
        // `api.stripe.com` is not the service `api`.
        let first = if is_outside(name) { plain.clone() } else { words::relaxed(first_label(name)) };
        let names = [plain.clone(), short, format!("{plain}service"), first];
        names.iter().find_map(|name| self.places_of(name)).unwrap_or_default()
    }

    fn places_of(&self, plain: &str) -> Option<Vec<usize>> {
        self.plain.get(plain).cloned()
    }
}

/// Whether two names are those of one service: `order-rpc` and `order.rpc`, or `cart` and `cart.shop.svc.cluster.local`.
pub(super) fn is_named(one: &str, other: &str) -> bool {
    let service = |name: &str| words::relaxed(if name.contains(".svc") { first_label(name) } else { name });
    service(one) == service(other)
}

/// Whether two recordings mean one service, as with `CartService`, `cart.shop` and `cart`.
pub(crate) fn is_alike(one: &str, other: &str) -> bool {
    let stem = |name: &str| words::relaxed(first_label(name)).trim_end_matches("service").to_owned();
    is_named(one, other) || stem(one) == stem(other)
}

pub(crate) fn first_label(name: &str) -> &str {
    name.split('.').next().unwrap_or_default()
}
