//! Where clients come in: Ingresses, the Routes of OpenShift, and Services with a load balancer.

use super::injection::ISTIO;
use super::pods::{self, seconds};
use super::{Manifests, Object, annotation, controllers, workloads};
use crate::declared::{Entry, Follows, Inventory};
use crate::document::Node;
use crate::numbers::clamped;
use crate::policy::Failure::Refused;
use crate::policy::{Balancing, CallProfile, CallSettings, any_of, failures_of_nginx};
use faultlab_core::engine::ordered::OrderedMap;
use std::rc::Rc;

/// How the usual classes of other controllers than ingress-nginx begin.
const OTHER_CLASSES: [&str; 12] =
    ["alb", "gce", "azure", "traefik", "haproxy", "kong", "cilium", "contour", "apisix", "tailscale", ISTIO, OTHER];

/// Stands for the class of any other controller.
const OTHER: &str = "#other";

/// The requests that a rule takes. A default backend has neither a host nor a path.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Address<'o> {
    host: Option<&'o str>,
    path: Option<&'o str>,
    is_exact: bool,
}

/// A rule of an Ingress, with the Service and the port behind it.
struct Path<'o> {
    address: Address<'o>,
    host: String,
    port: Option<&'o str>,
}

/// Adds the entries to an inventory that has the workloads.
pub(super) fn declare<'m>(manifests: &'m Manifests, inventory: &mut Inventory) {
    let defaults = maps_of_controllers(manifests).first().copied();
    let defaults = defaults.and_then(|map| map.node.at("data"));
    // F5's controller has the class `nginx` too, but other annotations and defaults.
    let is_of_f5 =
        inventory.components.iter().any(|it| it.follows.is_some() && it.image.contains("nginx/nginx-ingress"));
    let is_canary = |object: &&Object| {
        !is_of_f5
            && !is_of_other(class(manifests, object))
            && of_nginx(object, "canary").is_some_and(|flag| flag.text() == Some("true"))
    };
    let mut entries = Vec::new();
    let mut places = OrderedMap::new();
    // The entries of each port of a Service, which is an upstream to ingress-nginx.
    let mut upstreams: OrderedMap<_, Vec<usize>> = OrderedMap::new();
    for object in manifests.all("Ingress").filter(|object| !is_canary(object)) {
        let class = class(manifests, object);
        let policy = policy(object, class, defaults, is_of_f5).unwrap_or_default();
        for Path { address, host, port } in paths(object) {
            let earlier = places.insert(address, (host.clone(), port));
            if address.host.is_some() && earlier.is_some_and(|(earlier, _)| earlier != host) {
                let reason =
                    "an earlier rule has its host and path; a controller chooses one, and here both get requests";
                object.node.ignore_at("spec.rules", reason);
            }
            if !is_of_other(class) {
                upstreams.entry((host.clone(), port)).or_default().push(entries.len());
            }
            let is_unused = address == Address::default() && has_root_path(object);
            entries.push(Entry { to: vec![(host, u64::from(!is_unused))], policy });
        }
    }
    // A canary finds an upstream by a host and a path, and then takes its share on all routes to that upstream.
    for object in manifests.all("Ingress").filter(is_canary) {
        for Path { address, host, .. } in paths(object) {
            match places.get(&address).and_then(|upstream| upstreams.get(upstream)) {
                Some(own) => own.iter().for_each(|place| add_canary(&mut entries[*place], object, &host)),
                None => object.node.ignore("no other Ingress has the host and the path of this canary"),
            }
        }
    }
    let flags = manifests.all("Ingress").map(|object| of_nginx(object, "service-upstream"));
    let mut flags = flags.chain([defaults.and_then(|defaults| defaults.get("service-upstream"))]).flatten();
    let calls_services = flags.any(|flag| flag.text() == Some("true"));
    controllers::pass_through(Follows::Ingresses, &mut entries, &mut inventory.components, calls_services);
    inventory.entries.extend(entries);
    for object in manifests.all("Route") {
        let others = object.node.items_at("spec.alternateBackends").iter().map(|backend| &**backend);
        let backends = object.node.at("spec.to").into_iter().chain(others);
        let to =
            backends.filter_map(|it| Some((object.host(it.text_at("name")?), it.number_at("weight").unwrap_or(100))));
        inventory.entries.push(Entry { to: to.collect(), policy: CallSettings::default() });
    }
    let types = ["ClusterIP", "NodePort", "LoadBalancer", "ExternalName"];
    let type_of = |service: &'m Object| service.node.at("spec.type")?.one_of(&types);
    for object in manifests.all("Service").filter(|service| type_of(service) == Some("LoadBalancer")) {
        let host = object.host(&object.name);
        let is_known = inventory.components.iter().any(|it| it.follows.is_some() && it.aliases.contains(&host));
        if !is_known && inventory.entries.iter().flat_map(|entry| &entry.to).all(|(known, _)| *known != host) {
            inventory.entries.push(Entry::to(host, CallSettings::default()));
        }
    }
}

fn add_canary(entry: &mut Entry, canary: &Object, host: &str) {
    let number = |name| of_nginx(canary, name)?.number();
    let weight = number("canary-weight").unwrap_or(0);
    match &mut *entry.to {
        // A default backend may get no requests.
        [(_, 0)] => {}
        [(_, rest)] => {
            *rest = number("canary-weight-total").unwrap_or(100).saturating_sub(weight);
            entry.to.push((host.to_owned(), weight));
        }
        [_, first, ..] if *first == (host.to_owned(), weight) => {}
        _ => {
            canary.node.ignore("ingress-nginx follows only one canary of a Service, here the first");
            entry.to.push((host.to_owned(), 0));
        }
    }
}

/// The ConfigMaps with the settings of ingress-nginx: those that `--configmap` names, or else those with the usual names.
pub(super) fn maps_of_controllers(manifests: &Manifests) -> Vec<&Object> {
    let containers = manifests.objects.iter().filter_map(workloads::template).flat_map(pods::containers);
    let arguments = containers.flat_map(|container| container.items_at("args")).filter_map(|argument| argument.peek());
    let named = Vec::from_iter(arguments.filter_map(|it| it.strip_prefix("--configmap=")?.rsplit('/').next()));
    let is_usual = |name: &str| name.ends_with("nginx-controller") || name == "nginx-configuration";
    let is_meant = |map: &&Object| if named.is_empty() { is_usual(&map.name) } else { named.contains(&&*map.name) };
    manifests.all("ConfigMap").filter(is_meant).collect()
}

/// How Istio or ingress-nginx calls the backends of an Ingress that is meant for it. `defaults` are those in nginx's ConfigMap.
fn policy(ingress: &Object, class: &str, defaults: Option<&Node>, is_of_f5: bool) -> Option<CallSettings> {
    let annotations = ingress.node.at("metadata.annotations").map_or(&[][..], Node::entries);
    if class == ISTIO {
        return Some(CallSettings { profile: Some(CallProfile::Istio), ..Default::default() });
    }
    let has_annotations = annotations.iter().any(|(key, _)| key.starts_with("nginx.ingress."));
    let is_of_f5 = is_of_f5 || !has_annotations && annotations.iter().any(|(key, _)| key.starts_with("nginx.org/"));
    if is_of_other(class) || is_of_f5 || !class.contains("nginx") && !has_annotations && defaults.is_none() {
        return None;
    }
    if !class.contains("nginx") {
        ingress.node.ignore_at("spec.ingressClassName", "no file has its IngressClass, so ingress-nginx is a guess");
    }
    // For gRPC and FastCGI nginx has other modules, which get only some of these settings.
    let protocol = of_nginx(ingress, "backend-protocol").and_then(|it| it.text()).unwrap_or_default().to_uppercase();
    let is_grpc = matches!(&*protocol, "GRPC" | "GRPCS");
    let setting = |name: &str| {
        let setting = of_nginx(ingress, name).or_else(|| defaults?.get(name))?;
        if is_grpc && name.starts_with("proxy-next-upstream") || protocol == "FCGI" && name.starts_with("proxy-") {
            setting.ignore("ingress-nginx does not apply it to a backend with gRPC or FastCGI");
            return None;
        }
        Some(setting)
    };
    let conditions = setting("proxy-next-upstream").and_then(|it| it.parsed(failures_of_nginx));
    // A request of gRPC is a POST, which nginx does not repeat once it is sent.
    let usual = if is_grpc { Some(vec![Refused]) } else { failures_of_nginx("error timeout") };
    let retry_on = any_of(&conditions.or(usual)?);
    let written = setting("proxy-next-upstream-tries");
    let tries = written.and_then(|tries| tries.number());
    if tries == Some(0) {
        written?.ignore("0 stands for no limit, and here the default of 3 applies");
    }
    let mut balancer = setting("load-balance").and_then(|name| name.one_of(&["round_robin", "ewma"]));
    if let Some(flag) = setting("service-upstream").filter(|flag| flag.text() == Some("true")) {
        flag.ignore(
            "nginx then knows only the address of the Service, which spreads connections; here requests take turns",
        );
        balancer = None;
    }
    Some(CallSettings {
        timeout: Some(seconds(setting("proxy-read-timeout").and_then(|timeout| timeout.number()).unwrap_or(60))),
        retries: Some(retry_on.map_or(0, |_| tries.filter(|tries| *tries > 0).map_or(3, clamped) - 1)),
        retry_on,
        balancer: (balancer == Some("ewma")).then_some(Balancing::PeakEwma),
        ..Default::default()
    })
}

pub(super) fn stated_class(ingress: &Object) -> Option<&str> {
    let annotated = annotation(&ingress.node, "kubernetes.io/ingress.class").and_then(|class| class.text());
    ingress.node.text_at("spec.ingressClassName").or(annotated)
}

/// The class of an Ingress, by the name of its controller if the files have that.
fn class<'m>(manifests: &'m Manifests, ingress: &'m Object) -> &'m str {
    let name = stated_class(ingress);
    let is_default = |class: &Object| {
        annotation(&class.node, "ingressclass.kubernetes.io/is-default-class")
            .is_some_and(|it| it.text() == Some("true"))
    };
    let declared =
        manifests.all("IngressClass").find(|class| name.map_or_else(|| is_default(class), |name| class.name == name));
    match declared.and_then(|class| class.node.text_at("spec.controller")) {
        Some(controller) if controller.contains("ingress-nginx") => "nginx",
        Some(controller) if controller.starts_with(ISTIO) => ISTIO,
        Some(_) => OTHER,
        None => name.unwrap_or_default(),
    }
}

fn is_of_other(class: &str) -> bool {
    OTHER_CLASSES.iter().any(|other| class.starts_with(other))
}

fn of_nginx<'o>(ingress: &'o Object, name: &str) -> Option<&'o Rc<Node>> {
    annotation(&ingress.node, &format!("nginx.ingress.kubernetes.io/{name}"))
}

/// Whether an Ingress has a rule for `/`, beside which its default backend gets only requests for unknown hosts.
fn has_root_path(ingress: &Object) -> bool {
    let mut paths = ingress.node.items_at("spec.rules").iter().flat_map(|rule| rule.items_at("http.paths"));
    paths.any(|path| path.text_at("path") == Some("/") && path.text_at("pathType") != Some("Exact"))
}

fn paths(ingress: &Object) -> Vec<Path<'_>> {
    let mut backends = Vec::new();
    for rule in ingress.node.items_at("spec.rules") {
        for path in rule.items_at("http.paths") {
            let is_exact = path.text_at("pathType") == Some("Exact");
            backends.push((
                Address { host: rule.text_at("host"), path: path.text_at("path"), is_exact },
                path.at("backend"),
            ));
        }
    }
    backends.push((Address::default(), ingress.node.at("spec.defaultBackend").or(ingress.node.at("spec.backend"))));
    let mut paths = Vec::new();
    for (address, backend) in backends {
        let first = |keys: &[&str]| keys.iter().find_map(|key| backend?.text_at(key));
        let Some(name) = first(&["service.name", "serviceName"]) else { continue };
        let port = first(&["service.port.number", "service.port.name", "servicePort"]);
        paths.push(Path { address, host: ingress.host(name), port });
    }
    paths
}
