//! What files declare about a system: what runs, under which names, and how it is called.
//!
//! Compose files, Kubernetes manifests and the files of Envoy and go-zero all fill one [`Inventory`]. Without anything measured, `calls` makes
//! a graph of it. With traces or metrics, it only adds sizes and policies to their graph.

mod addresses;
mod backends;
mod calls;
mod directory;
mod joining;
mod measured;
mod products;
mod replicas;
mod routing;
mod sentinels;

pub(super) use addresses::{hosts, is_outside, is_path_of_probes, lines};
pub(super) use directory::{first_label, is_alike};
pub(super) use joining::{alias_on_machine, published_alias};
pub(super) use products::{
    is_broker, is_embedded, is_front, is_gateway, is_load_generator, is_product, is_proxy_image, is_telemetry,
    is_tool_image, is_worker, store, store_at, usual_port,
};

use super::Refusal;
use super::document::Node;
use super::graph::{Failover, Graph};
use super::numbers::{list, listing};
use super::operation::Operation;
use super::policy::Policy;
use super::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use products::{Role, Tool};
use std::rc::Rc;

/// All that the files declare.
#[derive(Debug, Default)]
pub(super) struct Inventory {
    pub(super) components: Vec<Component>,
    pub(super) routes: Vec<Route>,
    pub(super) entries: Vec<Entry>,
    /// The profile of the service mesh.
    pub(super) mesh: Option<&'static str>,
    /// What the reader should know.
    pub(super) about: Vec<String>,
}

/// Something that runs: a service of a compose file, or a workload of Kubernetes.
#[derive(Clone, Debug, Default)]
pub(super) struct Component {
    pub(super) name: String,
    pub(super) namespace: String,
    /// Whether its file says so. If not, it may be applied to any namespace.
    pub(super) states_namespace: bool,
    /// The kind and the name of what declares it, as in `Deployment/shop`.
    pub(super) origin: Option<String>,
    /// The other hosts under which it is reached.
    pub(super) aliases: Vec<String>,
    /// The label that names the application of its pods.
    pub(super) app: Option<String>,
    pub(super) image: String,
    /// Whether the project builds the image itself.
    pub(super) is_built: bool,
    /// The folder from which it does, if a file says so.
    pub(super) built_from: String,
    /// The folder whose files the build may copy. It is empty if that has the whole project.
    pub(super) context: String,
    /// All else that says what it builds there.
    pub(super) recipe: String,
    pub(super) instances: Option<u64>,
    pub(super) operation: Operation,
    /// Its own settings, which may hold addresses. Those of a command line have no name.
    pub(super) settings: Vec<(String, String)>,
    /// Files and maps of settings, which others may read too.
    pub(super) shared: Vec<Rc<SharedSettings>>,
    /// The hosts that must start before it.
    pub(super) depends_on: Vec<String>,
    /// What its own configuration says that it calls.
    pub(super) backends: Vec<Backend>,
    /// The upstreams whose servers have got their own parts of the limits.
    pub(super) upstreams_apart: OrderedSet<String>,
    /// How its framework calls the programs that are none of these.
    pub(super) usual_policy: Policy,
    /// Whether a file shows that it accepts connections, as by a port.
    pub(super) listens: bool,
    /// Whether it is known to send each request on to one backend.
    pub(super) is_proxy: bool,
    /// Which routes of a cluster it follows.
    pub(super) follows: Option<Follows>,
    /// Whether its framework holds no thread while a request waits.
    pub(super) is_reactive: bool,
    /// Whether it is known to take its work from a queue.
    pub(super) is_consumer: bool,
    /// Whether something other than its file may decide on its `instances`.
    pub(super) may_be_scaled: bool,
    /// Whether a sidecar sees only the connections to it, and no requests.
    pub(super) is_opaque: bool,
    /// The Services of the type ExternalName that lead to it, each with the host of its target.
    pub(super) external_names: Vec<(String, String)>,
    /// Whether its settings say that it reads messages and sends none. It may answer requests too.
    pub(super) reads_messages: bool,
    /// Whether a route names it, and sends it nothing.
    pub(super) is_standby: bool,
    /// Why it takes no part in requests, if a file says so.
    pub(super) absent: Option<&'static str>,
    /// The profile of the mesh that makes its calls.
    pub(super) mesh: Option<&'static str>,
    /// The workloads of which it consists, if there are several. A recording may tell them apart.
    pub(super) versions: Vec<Component>,
    /// What declares it. If it is left out, nothing in there matters.
    pub(super) sources: Vec<Rc<Node>>,
    /// The files of configuration that it mounts.
    pub(super) mounted: Vec<Mounted>,
    /// What the reader should know about it.
    pub(super) notes: Vec<String>,
}

/// The routes by which clients enter a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Follows {
    Ingresses,
    Gateway,
}

/// A file that a container mounts.
#[derive(Clone, Debug)]
pub(super) struct Mounted {
    /// The file that has the text, and how many of its lines come before that.
    pub(super) file: String,
    pub(super) lines_before: usize,
    /// Its path or its name in the container.
    pub(super) target: String,
    pub(super) text: Rc<str>,
}

/// Settings that several components may read. One of a component's own with the same name counts more.
#[derive(Debug, Default)]
pub(super) struct SharedSettings {
    /// Such as `ConfigMap shop` or `shop.env`.
    pub(super) name: String,
    pub(super) settings: Settings,
}

pub(super) type Settings = Vec<(String, String)>;

/// What a proxy or a client is configured to call.
#[derive(Clone, Debug, Default)]
pub(super) struct Backend {
    pub(super) host: String,
    pub(super) port: Option<u16>,
    /// Its name and its product, for the case that no file declares it.
    pub(super) name: String,
    pub(super) image: String,
    pub(super) instances: Option<u64>,
    /// What the caller's file says about it, such as a health check.
    pub(super) operation: Operation,
    /// Whether the caller has a fallback for it.
    pub(super) is_optional: bool,
    /// Whether the caller keeps one connection to the host, however many instances are behind that.
    pub(super) is_pinned: bool,
    /// The addresses of all servers of its upstream, the standbys last, or the number of a client's server.
    pub(super) servers: Rc<[String]>,
    /// Whether its proxy sees no requests, and balances connections.
    pub(super) is_tcp: bool,
    /// Whether a proxy asks it about each request, before it takes a route.
    pub(super) is_filter: bool,
    /// Its part of a proxy's requests. A proxy has one backend for each route, so a host may come several times.
    pub(super) weight: u64,
    pub(super) policy: Policy,
}

/// What a mesh does with all calls of a host.
#[derive(Debug)]
pub(super) struct Route {
    /// The mesh that follows it. If that is not known, all callers do.
    pub(super) mesh: Option<&'static str>,
    pub(super) source: Rc<Node>,
    pub(super) host: String,
    /// The hosts that get the calls, with weights. If there is none, the host itself does.
    pub(super) to: Vec<(String, u64)>,
    pub(super) policy: Policy,
}

/// A route on which an ingress or a gateway sends clients to hosts with weights.
#[derive(Debug, PartialEq)]
pub(super) struct Entry {
    pub(super) to: Vec<(String, u64)>,
    pub(super) policy: Policy,
}

impl Entry {
    pub(super) fn to(host: String, policy: Policy) -> Self {
        Self { to: vec![(host, 1)], policy }
    }
}

impl Route {
    /// A rule acts in the proxy of the caller, so one outside of the mesh does not follow it.
    fn applies_in(&self, mesh: Option<&str>) -> bool {
        self.mesh.is_none() || self.mesh == mesh
    }
}

impl Component {
    fn role(&self) -> Role {
        let role = if self.is_proxy { Role::Proxy } else { products::role(&self.name, &self.image) };
        let is_client = || self.settings.iter().any(|(name, value)| addresses::leads_to_other(name, value, &self.name));
        // The files of a `payment-gateway` show a framework's server, and no routes.
        let is_application =
            || !self.is_proxy && self.operation.profile.is_some() && !products::is_api_gateway(&self.name);
        if role.is_store() && products::may_use_store(&self.name, &self.image) && is_client()
            || role == Role::Proxy && is_application()
        {
            Role::Program
        } else {
            role
        }
    }

    fn tool(&self) -> Option<Tool> {
        // A job often has the image of the store that it prepares, but `test-db` is a store.
        let is_job = !self.listens
            && products::is_job(&self.name)
            && !(self.is_stateful() && words::has(&self.name, "test tests"));
        products::tool(&self.name, &self.image, self.is_built).or(is_job.then_some(Tool::ByName))
    }

    /// The name of what declares it.
    fn workload(&self) -> Option<&str> {
        Some(self.origin.as_ref()?.split_once('/')?.1)
    }

    fn is_event_driven(&self) -> bool {
        let is_proxy = self.role() == Role::Proxy && products::is_event_driven(&self.image);
        self.is_reactive || is_proxy && self.operation.profile != Some("tomcat")
    }

    fn failover(&self) -> Option<Failover> {
        products::failover(&self.name, &self.image).filter(|_| self.role() == Role::Database)
    }

    fn is_stateful(&self) -> bool {
        self.role().is_store() || self.origin.as_ref().is_some_and(|origin| origin.starts_with("StatefulSet/"))
    }
}

impl Inventory {
    /// Adds the routes of a gateway. Several paths that lead the same way are one.
    pub(super) fn add_entries(&mut self, entries: impl Iterator<Item = Entry>) {
        for entry in entries {
            if !self.entries.contains(&entry) {
                self.entries.push(entry);
            }
        }
    }

    /// A repository may describe one system twice, and nothing says which is meant.
    pub(super) fn note_two_deployments(&mut self) {
        let of_compose = self.components.iter().filter(|it| it.is_of_compose());
        let of_compose: OrderedSet<&str> = of_compose.map(|it| &*it.name).collect();
        let twice = self.components.iter().filter(|it| it.operation.pod.is_some() && of_compose.contains(&*it.name));
        let title =
            "Import either the compose file or the manifests. Both have these, so calls and settings are mixed here";
        let note = listing(title, twice.map(|it| &it.name));
        self.about.splice(..0, note);
    }

    /// The hosts to which routes and gateways lead, with their weights.
    pub(super) fn destinations(&self) -> impl Iterator<Item = &(String, u64)> {
        self.routes.iter().flat_map(|route| &route.to).chain(self.entries.iter().flat_map(|entry| &entry.to))
    }

    /// The mesh is that of all calls only if no program, gateway or store is outside of it.
    fn settle_mesh(&mut self) {
        let programs = self
            .components
            .iter()
            .filter(|it| it.operation.pod.is_some() && it.absent.is_none() && !it.role().is_store());
        let outside: Vec<&str> = programs.filter(|it| it.mesh != self.mesh).map(|it| &*it.name).collect();
        if let Some(mesh) = self.mesh.take_if(|_| !outside.is_empty()) {
            self.about.push(format!(
                "These have no sidecar of {mesh}, or call pods past it, so they follow none of its rules: {}.",
                list(&outside)
            ));
        }
        // What a profile says beside its retries and its balancer must not reach nginx, or the connections to a store.
        let is_retried_outside = |entry: &Entry| entry.policy.profile.is_none() && entry.policy.retries > Some(0);
        let is_passed_on = |it: &Component| self.mesh == Some("linkerd") && it.is_opaque && it.instances > Some(1);
        if self.entries.iter().any(is_retried_outside) || self.components.iter().any(is_passed_on) {
            self.mesh = None;
        }
        // Clients that come through a load balancer or another product's gateway have no sidecar either.
        let plain = Policy { retries: Some(0), balancer: Some("round-robin"), ..Policy::default() };
        for entry in self.entries.iter_mut().filter(|entry| self.mesh.is_some() && entry.policy.profile.is_none()) {
            entry.policy = entry.policy.or(plain);
        }
    }

    /// The graph that the files alone suggest.
    pub(super) fn graph(mut self) -> Result<Graph, Refusal> {
        if self.components.is_empty() {
            let help = "add the Deployments, as in `kubectl get deploy,sts,svc,cm,hpa -o yaml`, or traces of the services; a patch needs its base, as `kubectl kustomize` prints it";
            return Err(Refusal::whole("there is no workload, so nothing says which services run", help));
        }
        routing::report_loose_ends(&mut self);
        routing::mark_standbys(&mut self);
        self.leave_out_bystanders();
        self.settle_mesh();
        routing::note_weights(&mut self);
        Ok(calls::graph(self))
    }

    /// Leaves out what takes no part in requests, and says so.
    fn leave_out_bystanders(&mut self) {
        let addressed = calls::addressed(&self.components);
        let reason = |(place, component): (usize, &Component)| {
            let as_tool = match component.tool() {
                Some(Tool::Certainly) => Some("no request waits for them"),
                Some(Tool::ByName) if !addressed.contains(&place) => Some("by their names, no request waits for them"),
                _ => None,
            };
            let is_off = component.instances == Some(0);
            component.absent.or(is_off.then_some("switched off with 0 replicas")).or(as_tool)
        };
        let reasons: Vec<Option<&str>> = self.components.iter().enumerate().map(reason).collect();
        // If nothing else is there, these are what the files are about.
        if reasons.iter().all(Option::is_some) {
            if self.components.iter().any(|component| component.instances == Some(0)) {
                self.about.push("Services with 0 replicas have one here, because nothing else would run.".to_owned());
            }
            return;
        }
        let mut left_out: OrderedMap<&str, Vec<String>> = OrderedMap::new();
        for (component, reason) in std::mem::take(&mut self.components).into_iter().zip(reasons) {
            match reason {
                Some(reason) => {
                    component.sources.iter().for_each(|source| source.dismiss());
                    left_out.entry(reason).or_default().push(component.name);
                }
                None => self.components.push(component),
            }
        }
        for (reason, names) in left_out {
            self.about.push(format!("Left out, {reason}: {}.", list(&names)));
        }
    }
}
