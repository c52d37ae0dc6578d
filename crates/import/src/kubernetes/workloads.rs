//! Deployments and their like become components, under the names of the Services that select them.

use super::injection::Meshes;
use super::istio::{Subset, is_opaque};
use super::services::{self, Services, has_all};
use super::settings::Maps;
use super::{KNATIVE, Manifests, Object, annotation, autoscalers, called, controllers, dapr, linkerd, placement, pods};
use crate::concise;
use crate::declared::{
    Component, Fact, Inventory, first_label, hosts, is_load_generator, is_product, is_tool_image, is_worker, patterns,
};
use crate::document::Node;
use crate::numbers::{list, listing};
use crate::policy::CallProfile;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

const WORKLOADS: [&str; 9] = [
    "Deployment",
    "StatefulSet",
    "DaemonSet",
    "ReplicaSet",
    "ReplicationController",
    "Rollout",
    "DeploymentConfig",
    "Pod",
    KNATIVE,
];

const KEDA: &str = "ScaledObject";

const WAYPOINT: &str = "A waypoint is simulated as a sidecar of each caller in the mesh, so all calls follow their rules. A real one \
                        serves only the Services that are enrolled in it, and its limits hold for all callers together: correct \
                        the calls of the others, and `at_once`.";

pub(super) fn declare(manifests: &Manifests, subsets: &[Subset], meshes: &Meshes, inventory: &mut Inventory) {
    let maps = Maps::of(manifests);
    let mut services = Services::of(manifests);
    let mut autoscalers: OrderedMap<[&str; 3], &Object> = OrderedMap::new();
    // KEDA makes a HorizontalPodAutoscaler of its object, so that comes later.
    for object in manifests.all(KEDA).chain(manifests.all("HorizontalPodAutoscaler")) {
        let earlier = scaled_by(manifests, object).and_then(|workload| autoscalers.insert(workload, object));
        earlier.inspect(|earlier| earlier.node.ignore("a later autoscaler has the same workload"));
    }
    // Workloads behind the same Services are the versions of one service.
    let mut groups: OrderedMap<(&str, Vec<String>), usize> = OrderedMap::new();
    let mut missing = OrderedSet::new();
    let rollouts: Vec<&Object> = manifests.all("Rollout").collect();
    let mut assumed_mesh = None;
    let running = running_pods(manifests);
    let classes = controllers::classes(manifests);
    for object in manifests.objects.iter().filter(|object| !is_part(manifests, object)) {
        let Some(pod) = template(object) else { continue };
        // A Rollout of Argo may run the pods of a Deployment in its place.
        let refers = |it: &&&Object| {
            it.namespace == object.namespace && it.node.text_at("spec.workloadRef.name") == Some(&object.name)
        };
        let owner = rollouts.iter().find(refers).map_or(object, |rollout| rollout);
        let autoscaler = autoscalers.get(&[&*owner.kind, &owner.namespace, &owner.name]);
        let labels = services::labels(object, pod);
        // The pod of a chart's test often has the labels that its Service selects.
        let names = if is_hook(object) { Vec::new() } else { services.selecting(&object.namespace, pod, &labels) };
        let hosts: Vec<String> = names.iter().map(|name| object.host(name)).collect();
        let ports = hosts.iter().filter_map(|host| services::main_port(manifests.service(host)?));
        let targets = ports.filter_map(|port| port.text_at("targetPort").or(port.text_at("port")));
        let main = pods::main_container(pod, &owner.name, &Vec::from_iter(targets));
        // A cluster adds sidecars and the limits of a LimitRange to pods, and not to their template.
        let admitted = running.get(&[&*owner.kind, &owner.namespace, &owner.name]).copied();
        let mut component = component(owner, pod, admitted, main, autoscaler.copied());
        maps.read(pod, main, object, &mut component, &mut missing);
        component.follows = controllers::follows(pod, &labels, &classes);
        dapr::add_stores(manifests, pod, &mut component);
        let assumed = || {
            let mesh = meshes.assumed(pod, &object.namespace).filter(|_| admitted.is_none() || meshes.has_waypoint());
            mesh.inspect(|mesh| assumed_mesh = Some(*mesh))
        };
        component.mesh = meshes.stated(admitted.unwrap_or(pod), &object.namespace).or_else(assumed);

        let label = |key| labels.iter().find(|(name, _)| name == key).map(|(_, value)| value.clone());
        component.app = ["app.kubernetes.io/name", "app"].into_iter().find_map(label);
        let ports = hosts.iter().filter_map(|host| Some(manifests.service(host)?.node.items_at("spec.ports")));
        component.listens |= ports.into_iter().any(|ports| ports.is_empty() || services::take_requests(ports));
        component.aliases.extend(names.iter().chain(&hosts).cloned());
        let versions = subsets.iter().filter(|subset| hosts.contains(&subset.service));
        let is_version = versions.clone().next().is_some();
        component.aliases.extend(versions.filter(|it| has_all(&labels, &it.labels)).map(|subset| subset.alias.clone()));
        // A loose selector may also match an exporter or a console.
        let is_tool = is_tool_image(&component.image) || is_load_generator(&component.name);
        let is_apart = is_version || is_tool || component.instances == Some(0);
        if let Some(service) = names.iter().min_by_key(|name| name.len()).filter(|_| !is_apart) {
            if let Some(place) = groups.get(&(&*object.namespace, names.clone())) {
                join(&mut inventory.components[*place], component, service);
                continue;
            }
            // `details-v1` behind the Service `details` is known as `details`.
            if !names.contains(&object.name) && object.name.starts_with(&format!("{service}-")) {
                component.aliases.push(std::mem::replace(&mut component.name, service.clone()));
            }
            groups.insert((&*object.namespace, names), inventory.components.len());
        }
        inventory.components.push(component);
    }
    let called = called::find(manifests, &inventory.components);
    for component in &mut inventory.components {
        let used = called::in_use(manifests, &called, component);
        if component.instances > Some(1) {
            called::report_headless(&used, &called);
        }
        let is_opaque = |service: &&Object| match meshes.any() {
            Some(CallProfile::Istio) => is_opaque(services::main_port(service)),
            Some(_) => linkerd::is_opaque(service),
            None => false,
        };
        component.is_opaque = !used.is_empty() && used.iter().all(is_opaque);
        if !component.is_opaque && used.iter().any(|it| is_opaque(it) && called.contains_key(&it.host(&it.name))) {
            component.notes.push(
                "Only some of its Services are for HTTP, yet here the mesh treats the calls of all as requests."
                    .to_owned(),
            );
        }
    }
    services.finish(manifests, &called, &mut inventory.components);
    inventory.mesh = meshes.any();
    let about = &mut inventory.about;
    about.extend(assumed_mesh.map(|mesh| {
        format!(
            "Guessed from its rules: pods have the sidecar of {}, unless a file says otherwise.",
            concise::name(mesh)
        )
    }));
    about.extend(without_failover(&inventory.components));
    about.extend(encrypted_calls(&inventory.components));
    about.extend(meshes.has_waypoint().then(|| WAYPOINT.to_owned()));
    let jobs = manifests.all("CronJob").chain(manifests.all("Job")).inspect(|job| job.node.dismiss());
    let jobs: Vec<&str> = jobs.map(|job| &*job.name).collect();
    about.extend(
        (!jobs.is_empty())
            .then(|| format!("Not used, the manifests of jobs, for which no request waits: {}.", list(&jobs))),
    );
    if !missing.is_empty() {
        let names = list(&Vec::from_iter(missing));
        about.push(format!(
            "Not found, although workloads take settings from them: {names}. Calls may be missing here."
        ));
    }
}

/// A note on the workloads that one Service selects, and that subsets or other Services keep apart.
fn without_failover(components: &[Component]) -> Option<String> {
    let mut selected: OrderedMap<&str, OrderedSet<&str>> = OrderedMap::new();
    for component in components.iter().filter(|it| !it.is_absent() && it.instances != Some(0)) {
        for host in component.aliases.iter().filter(|alias| alias.ends_with(".svc")) {
            selected.entry(host).or_default().insert(&component.name);
        }
    }
    let names: OrderedSet<&str> = selected.into_values().filter(|names| names.len() > 1).flatten().collect();
    listing("These share a Service but are separate services here, so no call fails over among them", names)
}

/// A note on the services that callers in a mesh reach by `https://`, although their ports do not show it.
fn encrypted_calls(components: &[Component]) -> Option<String> {
    let settings = components.iter().filter(|it| it.mesh.is_some()).flat_map(Component::environment);
    let urls = settings.filter(|(_, value)| value.starts_with("https://"));
    let called: OrderedSet<&str> = urls.flat_map(|(name, value)| hosts(name, value)).collect();
    let internal = called.iter().filter(|host| host.contains(".svc") || host.matches('.').count() < 2);
    let called: OrderedSet<&str> = internal.map(|host| first_label(host)).collect();
    let is_called = |it: &&Component| !it.is_opaque && it.aliases.iter().any(|alias| called.contains(&**alias));
    let title =
        "A sidecar cannot repeat or time the requests of `https://`, yet here it does: correct the calls of these";
    listing(title, components.iter().filter(is_called).map(|component| &component.name))
}

/// The kind, the namespace and the name of the workload that an autoscaler is for.
fn scaled_by<'m>(manifests: &Manifests, autoscaler: &'m Object) -> Option<[&'m str; 3]> {
    let target = autoscaler.node.at("spec.scaleTargetRef")?;
    let kind = target.text_at("kind").unwrap_or("Deployment");
    let name = target.text_at("name")?;
    if manifests.get(kind, &autoscaler.namespace, name).is_none() {
        autoscaler.node.ignore("no imported file has the workload of this autoscaler");
    }
    Some([kind, &autoscaler.namespace, name])
}

/// The imported workload that an object belongs to.
fn owner<'m>(manifests: &'m Manifests, object: &Object) -> Option<&'m Object> {
    object.node.items_at("metadata.ownerReferences").iter().find_map(|owner| {
        let kind = owner.text_at("kind").filter(|kind| WORKLOADS.contains(kind))?;
        let name = owner.text_at("name")?;
        let stem = name.rsplit_once('-').filter(|_| kind == "ReplicaSet");
        let deployment = stem.and_then(|(name, _)| manifests.get("Deployment", &object.namespace, name));
        deployment.or_else(|| manifests.get(kind, &object.namespace, name))
    })
}

/// A pod of each workload, by the kind, the namespace and the name of that.
fn running_pods(manifests: &Manifests) -> OrderedMap<[&str; 3], &Node> {
    let pods = manifests.all("Pod").filter(|pod| pod.node.text_at("status.phase") == Some("Running"));
    let owned = pods.filter_map(|pod| Some((owner(manifests, pod)?, &*pod.node)));
    owned.map(|(owner, pod)| ([&*owner.kind, &owner.namespace, &owner.name], pod)).collect()
}

/// Pods and ReplicaSets are counted with their owner. Those that an operator makes have none that could be read. A pod that
/// has ended counts for nothing.
fn is_part(manifests: &Manifests, object: &Object) -> bool {
    let is_of_job =
        || object.node.items_at("metadata.ownerReferences").iter().any(|it| it.text_at("kind") == Some("Job"));
    let has_ended = || matches!(object.node.text_at("status.phase"), Some("Failed" | "Succeeded"));
    let is_part = template(object).is_some() && (owner(manifests, object).is_some() || is_of_job() || has_ended());
    if is_part {
        object.node.dismiss();
    }
    is_part
}

/// Whether it is a workload without a pod. OpenShift and Argo may take that from another object.
pub(super) fn is_patch(object: &Object) -> bool {
    matches!(&*object.kind, "Deployment" | "StatefulSet" | "DaemonSet") && template(object).is_none()
}

fn is_hook(object: &Object) -> bool {
    annotation(&object.node, "helm.sh/hook").is_some()
}

pub(super) fn has_image(object: &Object) -> bool {
    template(object).into_iter().flat_map(pods::containers).any(|container| container.at("image").is_some())
}

/// The pod that an object runs, if it is a workload.
pub(super) fn template(object: &Object) -> Option<&Node> {
    let pod = match &*object.kind {
        "Pod" => &object.node,
        kind if WORKLOADS.contains(&kind) => object.node.at("spec.template")?,
        _ => return None,
    };
    (!pod.items_at("spec.containers").is_empty()).then_some(pod)
}

/// `admitted` is one of its pods as it runs.
fn component(
    object: &Object,
    pod: &Node,
    admitted: Option<&Node>,
    main: &Node,
    autoscaler: Option<&Object>,
) -> Component {
    let replicas =
        object.node.number_at("spec.replicas").or_else(|| object.node.number_at("status.desiredNumberScheduled"));
    let is_gateway = pods::containers(pod).next().is_none();
    let absent = if patterns().platform_namespace.matches(&object.namespace)
        || main.text_at("image").is_some_and(controllers::is_control_plane)
    {
        Some("part of the cluster itself")
    } else if is_gateway {
        Some("a gateway of the mesh")
    } else {
        is_hook(object).then_some("a hook of Helm")
    };
    let mut component = Component {
        is_reactive: is_gateway,
        name: object.name.clone(),
        namespace: object.namespace.clone(),
        states_namespace: object.node.at("metadata.namespace").is_some(),
        image: main.text_at("image").unwrap_or_default().to_owned(),
        listens: services::take_requests(main.items_at("ports")),
        instances: Some(replicas.unwrap_or(1)),
        may_be_scaled: replicas.is_none() && object.kind != "Pod" || autoscaler.is_some(),
        origin: Some(format!("{}/{}", object.kind, object.name)),
        operation: pods::operation(pod, main),
        facts: Vec::from_iter(absent.map(Fact::absent)),
        sources: autoscaler.into_iter().chain([object]).map(|source| Rc::clone(&source.node)).collect(),
        ..Component::default()
    };
    component.operation.rollout = placement::rollout(object);
    component.operation.machine = placement::machine(pod);
    let same = admitted.and_then(|it| pods::containers(it).find(|it| it.text_at("name") == main.text_at("name")));
    let limit = || pods::millicores(same?, "resources.limits.cpu");
    component.operation.millicores = component.operation.millicores.or_else(limit);
    if component.image.is_empty() && !is_gateway {
        component.notes.push("It has no image. If this is a patch, import what `kubectl kustomize` prints.".to_owned());
    }
    let has_sizes =
        |container: &&Node| container.at("resources.limits.cpu").or(container.at("readinessProbe")).is_some();
    if let Some(name) = main.text_at("name").filter(|name| *name != object.name)
        && pods::containers(pod).filter(has_sizes).any(|other| !std::ptr::eq(other, main))
    {
        component
            .notes
            .push(format!("Of its containers, {name} is guessed to answer requests, and gives its limits and probes."));
    }
    if object.kind == KNATIVE {
        autoscalers::knative(&mut component, pod);
    } else if let Some(object) = autoscaler.filter(|object| object.kind == KEDA) {
        autoscalers::keda(&mut component, &object.node);
    } else if let Some(autoscaler) = autoscaler {
        autoscalers::horizontal(&mut component, &autoscaler.node, admitted.unwrap_or(pod), same.unwrap_or(main));
    } else if object.kind == "DaemonSet" && replicas.is_none() {
        component
            .notes
            .push("It has a pod on each machine, and its manifest does not say how many those are.".to_owned());
    }
    component
}

/// Adds another version to a service. The one with more pods says how all of them run.
fn join(service: &mut Component, mut version: Component, name: &str) {
    let mut versions = std::mem::take(&mut service.versions);
    versions.extend(versions.is_empty().then(|| service.clone()));
    versions.push(version.clone());
    if version.instances > service.instances {
        std::mem::swap(service, &mut version);
    }
    let [own, other] = [&*service, &version].map(|it| it.origin.clone().unwrap_or_default());
    if version.operation != service.operation {
        service.notes.push(format!("The pods of {other} have the limits, probes and autoscaler of {own} here."));
    }
    for origin in [&own, &other].into_iter().filter(|origin| is_worker(origin)) {
        service
            .notes
            .push(format!("Its Service also selects {origin}. If that does not listen, real calls of it fail."));
    }
    if is_product(&version.image) != is_product(&service.image) {
        service.notes.push(format!(
            "{own} and {other} run different products, but one Service selects both. Here they are one."
        ));
    }
    // Versions on different machines are not lost together.
    service.operation.machine.take_if(|machine| version.operation.machine.as_ref() != Some(machine));
    if version.mesh != service.mesh {
        service.notes.push(format!("The pods of {other} have a sidecar here only if those of {own} do."));
    }
    let addresses = |it: &Component| -> OrderedSet<String> {
        it.environment().flat_map(|(name, value)| hosts(name, value)).map(str::to_owned).collect()
    };
    if addresses(&version) != addresses(service) {
        let note = format!(
            "{own} and {other} have different addresses, and here all pods make the calls of both. Correct `share`."
        );
        service.notes.push(note);
    }
    let pods = version.instances.unwrap_or(1);
    if let Some(scale) = &mut service.operation.scale {
        let fixed = crate::numbers::clamped(pods);
        let other = version.operation.scale;
        scale.min = scale.min.map(|min| min.saturating_add(other.and_then(|it| it.min).unwrap_or(fixed)));
        scale.max = scale.max.saturating_add(other.map_or(fixed, |it| it.max));
    }
    let former = std::mem::replace(&mut service.name, name.to_owned());
    service.aliases.extend([former, version.name]);
    service.instances = service.instances.map(|own| own.saturating_add(pods));
    service.aliases.extend(version.aliases);
    service.versions = versions;
    service.settings.extend(version.settings);
    service.shared.extend(version.shared);
    service.sources.extend(version.sources);
}
