//! What files declare about a system: what runs, under which names, and how it is called.
//!
//! Compose files, manifests and the configurations of proxies and frameworks all fill one [`Inventory`]. `evidence` decides what each
//! of its components is. Without anything measured, `calls` makes a graph of them. With traces or metrics, `measured` only adds sizes
//! and policies to their graph.

mod addresses;
mod backends;
mod calls;
mod component;
mod directory;
mod evidence;
mod joining;
mod measured;
mod products;
mod replicas;
mod routing;
mod sentinels;

pub(super) use addresses::{hosts, is_outside, is_path_of_probes, lines};
pub(super) use component::{Backend, Build, Component, Follows, Mounted, Settings, SharedSettings};
pub(super) use directory::{first_label, is_alike};
pub(super) use evidence::{Fact, Rank};
pub(super) use joining::{alias_on_machine, published_alias};
pub(super) use products::{
    is_broker, is_embedded, is_front, is_gateway, is_load_generator, is_product, is_proxy_image, is_telemetry,
    is_tool_image, is_worker, patterns, repository, store, store_at, usual_port,
};

use super::Refusal;
use super::concise;
use super::document::Node;
use super::graph::Graph;
use super::numbers::{list, listing};
use crate::policy::{Balancing, CallProfile, CallSettings};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// All that the files declare.
#[derive(Debug, Default)]
pub(super) struct Inventory {
    pub(super) components: Vec<Component>,
    pub(super) routes: Vec<Route>,
    pub(super) entries: Vec<Entry>,
    /// The profile of the service mesh.
    pub(super) mesh: Option<CallProfile>,
    /// What the reader should know.
    pub(super) about: Vec<String>,
}

/// What a mesh does with all calls of a host.
#[derive(Debug)]
pub(super) struct Route {
    /// The mesh that follows it. If that is not known, all callers do.
    pub(super) mesh: Option<CallProfile>,
    pub(super) source: Rc<Node>,
    pub(super) host: String,
    /// The hosts that get the calls, with weights. If there is none, the host itself does.
    pub(super) to: Vec<(String, u64)>,
    pub(super) policy: CallSettings,
}

/// A route on which an ingress or a gateway sends clients to hosts with weights.
#[derive(Debug, PartialEq)]
pub(super) struct Entry {
    pub(super) to: Vec<(String, u64)>,
    pub(super) policy: CallSettings,
}

impl Entry {
    pub(super) fn to(host: String, policy: CallSettings) -> Self {
        Self { to: vec![(host, 1)], policy }
    }
}

impl Route {
    /// A rule acts in the proxy of the caller, so one outside of the mesh does not follow it.
    fn applies_in(&self, mesh: Option<CallProfile>) -> bool {
        self.mesh.is_none() || self.mesh == mesh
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
        let programs =
            self.components.iter().filter(|it| it.operation.pod.is_some() && !it.is_absent() && !it.role().is_store());
        let outside: Vec<&str> = programs.filter(|it| it.mesh != self.mesh).map(|it| &*it.name).collect();
        if let Some(mesh) = self.mesh.take_if(|_| !outside.is_empty()) {
            self.about.push(format!(
                "These have no sidecar of {}, or call pods past it, so they follow none of its rules: {}.",
                concise::name(mesh),
                list(&outside)
            ));
        }
        // What a profile says beside its retries and its balancer must not reach nginx, or the connections to a store.
        let is_retried_outside = |entry: &Entry| entry.policy.profile.is_none() && entry.policy.retries > Some(0);
        let is_passed_on =
            |it: &Component| self.mesh == Some(CallProfile::Linkerd) && it.is_opaque && it.instances > Some(1);
        if self.entries.iter().any(is_retried_outside) || self.components.iter().any(is_passed_on) {
            self.mesh = None;
        }
        // Clients that come through a load balancer or another product's gateway have no sidecar either.
        let plain = CallSettings { retries: Some(0), balancer: Some(Balancing::RoundRobin), ..Default::default() };
        for entry in self.entries.iter_mut().filter(|entry| self.mesh.is_some() && entry.policy.profile.is_none()) {
            entry.policy = entry.policy.or(&plain);
        }
    }

    /// The graph that the files alone suggest.
    pub(super) fn graph(mut self) -> Result<Graph, Refusal> {
        if self.components.is_empty() {
            let help = "add the Deployments, as in `kubectl get deploy,sts,svc,cm,hpa -o yaml`, or traces of the services; a patch needs its base, as `kubectl kustomize` prints it";
            return Err(Refusal::whole("there is no workload, so nothing says which services run", help));
        }
        routing::report_loose_ends(&mut self);
        self.leave_out_bystanders();
        self.settle_mesh();
        routing::note_weights(&mut self);
        Ok(calls::graph(self))
    }

    /// Leaves out what takes no part in requests, and says so.
    fn leave_out_bystanders(&mut self) {
        let verdicts = calls::add_facts(&mut self.components);
        // If nothing else is there, these are what the files are about.
        if verdicts.iter().all(|verdict| verdict.left_out.is_some()) {
            if self.components.iter().any(|component| component.instances == Some(0)) {
                self.about.push("Services with 0 replicas have one here, because nothing else would run.".to_owned());
            }
            return;
        }
        let mut left_out: OrderedMap<&str, Vec<String>> = OrderedMap::new();
        let mut overruled = Vec::new();
        for (component, verdict) in std::mem::take(&mut self.components).into_iter().zip(verdicts) {
            if let Some(reason) = verdict.left_out {
                component.sources.iter().for_each(|source| source.dismiss());
                left_out.entry(reason).or_default().push(component.name);
            } else {
                overruled.extend(verdict.overruled.map(|source| format!("{} ({source})", component.name)));
                self.components.push(component);
            }
        }
        for (reason, names) in left_out {
            self.about.push(format!("Left out, {reason}: {}.", list(&names)));
        }
        self.about.extend(listing("Not what their names suggest", overruled));
    }
}
