//! Manifests of Kubernetes: as they are written, as Helm renders them, or as `kubectl get -o yaml` prints them.
//!
//! | module | what it reads |
//! |---|---|
//! | `workloads`, `services`, `called` | Deployments and their like, the Services that select them, and those that they name |
//! | `pods`, `placement`, `settings`, `volumes`, `dapr`, `autoscalers`, `injection` | how a workload runs, which addresses it has, and in which mesh it is |
//! | `ingress`, `controllers`, `gateway_api`, `istio`, `linkerd` | how it is reached; `matching` has what their routes share |
//!
//! `environments` chooses among files for production and for staging. `harmless.txt` lists the fields that cannot affect calls.

mod autoscalers;
mod called;
mod controllers;
mod dapr;
mod environments;
mod gateway_api;
mod ingress;
mod injection;
mod istio;
mod linkerd;
mod matching;
mod placement;
mod pods;
mod services;
mod settings;
mod volumes;
mod workloads;

use super::declared::{Follows, Inventory, patterns};
use super::document::{Harmless, Ledger, Node};
use super::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

const HARMLESS: Harmless = Harmless(include_str!("harmless.txt"));

/// Annotations are notes, unless a product that handles requests or scales pods obeys them.
const OBEYED: &str = "linkerd.io istio.io ingress.kubernetes.io nginx.org knative.dev konghq.com haproxy traefik projectcontour.io \
    dapr.io kuma.io consul.hashicorp.com getambassador.io apisix autoscaling. kubernetes.io/topology load-balancer";

/// Knative calls its workloads `Service` too.
const KNATIVE: &str = "KnativeService";

/// The objects of all files.
#[derive(Debug, Default)]
pub(super) struct Manifests {
    objects: Vec<Object>,
    /// Their places by kind, namespace and name.
    places: OrderedMap<[String; 3], usize>,
}

#[derive(Debug)]
struct Object {
    file: String,
    kind: String,
    namespace: String,
    name: String,
    node: Rc<Node>,
}

impl Object {
    /// A host as this object means it, as `name.namespace.svc` if it is one of the cluster. A short name is one of its own namespace.
    fn host(&self, name: &str) -> String {
        match name.split_once(".svc.") {
            Some((service, _)) => format!("{service}.svc"),
            None if name.contains(['.', '*']) => name.to_owned(),
            None => format!("{name}.{}.svc", self.namespace),
        }
    }

    /// A text by which older objects come first. One that no cluster has seen yet comes last.
    fn created(&self) -> &str {
        self.node.text_at("metadata.creationTimestamp").unwrap_or("later")
    }
}

/// An annotation of an object or a pod. Its key has dots, so it is no path.
fn annotation<'n>(owner: &'n Node, key: &str) -> Option<&'n Rc<Node>> {
    owner.at("metadata.annotations")?.get(key)
}

impl Manifests {
    /// Adds the documents of a file.
    pub(super) fn add(&mut self, file: &str, documents: &[Rc<Node>], ledger: &mut Ledger) {
        let inner = |document: &Rc<Node>| match document.get("items") {
            Some(items) => items.items().to_vec(),
            None => vec![Rc::clone(document)],
        };
        for node in documents.iter().flat_map(inner) {
            let is_knative = node.text_at("apiVersion").is_some_and(|it| it.starts_with("serving.knative.dev"));
            let kind = node.text_at("kind").map(|kind| if is_knative && kind == "Service" { KNATIVE } else { kind });
            ledger.add(file, kind.unwrap_or("document"), &node, HARMLESS);
            for path in ["metadata.annotations", "spec.template.metadata.annotations"] {
                let annotations = node.at(path).map_or(&[][..], Node::entries).iter();
                let notes = annotations.filter(|(key, _)| !OBEYED.split_whitespace().any(|word| key.contains(word)));
                notes.for_each(|(_, note)| note.dismiss());
            }
            let (Some(kind), Some(name)) = (kind, node.text_at("metadata.name")) else { continue };
            let namespace = node.text_at("metadata.namespace").unwrap_or_default().to_owned();
            let object =
                Object { file: file.to_owned(), kind: kind.to_owned(), namespace, name: name.to_owned(), node };
            self.objects.push(object);
        }
    }

    pub(super) fn declare(mut self, inventory: &mut Inventory) {
        inventory.about.extend(self.fill_in_namespaces());
        inventory.about.extend(environments::keep_one(&mut self.objects));
        self.keep_one_of_each();
        let meshes = injection::Meshes::of(&self);
        // Of two routes for one host, the first counts.
        linkerd::profiles(&self, inventory);
        let subsets = istio::declare(&self, inventory);
        let of_istio = inventory.entries.len();
        gateway_api::declare(&self, meshes.any(), inventory);
        linkerd::services(&self, inventory);
        workloads::declare(&self, &subsets, &meshes, inventory);
        // The pods of a Gateway follow the routes of the Gateway API, and no VirtualService.
        let mut of_gateways = inventory.entries.split_off(of_istio);
        controllers::pass_through(Follows::Gateway, &mut of_gateways, &mut inventory.components, false);
        inventory.entries.extend(of_gateways);
        ingress::declare(&self, inventory);
    }

    /// An object without a namespace gets that of the command that applies it. That is taken to be the most frequent one of the others,
    /// unless a workload would then replace another. Returns a note if the guess may matter.
    fn fill_in_namespaces(&mut self) -> Option<String> {
        let mut counts: OrderedMap<&str, usize> = OrderedMap::new();
        let named = self.objects.iter().map(|it| if it.kind == "Namespace" { &*it.name } else { &it.namespace });
        let named = named.filter(|name| {
            !name.is_empty() && !patterns().platform_namespace.matches(name) && !words::has(name, "ingress")
        });
        named.for_each(|namespace| *counts.entry(namespace).or_default() += 1);
        let usual = counts.iter().max_by_key(|(_, count)| **count).map_or("default", |(name, _)| name);
        let whole = |it: &&Object| workloads::has_image(it) || it.node.at("spec.externalName").is_some();
        let homeless = self.objects.iter().filter(|it| it.namespace.is_empty()).filter(whole);
        let homeless: OrderedSet<_> = homeless.map(|it| (&it.kind, &it.name)).collect();
        let mut there = self.objects.iter().filter(|it| it.namespace == usual);
        let collides = there.any(|it| homeless.contains(&(&it.kind, &it.name)) && (it.kind == "Service" || whole(&it)));
        let usual = if collides { "default" } else { usual }.to_owned();
        let has_others = self.objects.iter().filter(whole).any(|it| counts.contains_key(&*it.namespace));
        let note = (has_others && !homeless.is_empty()).then(|| {
            format!("Objects without a namespace are guessed to be in {usual}. If they are not, state theirs.")
        });
        for object in &mut self.objects {
            if object.kind == "Namespace" {
                object.namespace.clear();
            } else if object.namespace.is_empty() {
                object.namespace.clone_from(&usual);
            }
        }
        note
    }

    /// A later object replaces one with the same name, as with `kubectl apply`. A patch lacks what makes an object whole, and replaces none.
    fn keep_one_of_each(&mut self) {
        const ESSENTIAL: [&str; 5] =
            ["spec.selector", "spec.template.metadata.labels", "spec.scaleTargetRef", "spec.host", "spec.hosts"];
        let wholeness = |object: &Object| {
            (workloads::has_image(object), ESSENTIAL.iter().filter(|path| object.node.at(path).is_some()).count())
        };
        for object in std::mem::take(&mut self.objects) {
            let key = [object.kind.clone(), object.namespace.clone(), object.name.clone()];
            let earlier = self.places.get(&key).map(|place| &mut self.objects[*place]);
            if workloads::is_patch(&object) || earlier.as_ref().is_some_and(|it| wholeness(it) > wholeness(&object)) {
                object.node.ignore("it is only a patch: import what `kubectl kustomize` prints");
            } else if let Some(earlier) = earlier {
                std::mem::replace(earlier, object).node.ignore("a later object with the same name replaces it");
            } else {
                self.places.insert(key, self.objects.len());
                self.objects.push(object);
            }
        }
    }

    fn all<'m>(&'m self, kind: &'m str) -> impl Iterator<Item = &'m Object> {
        self.objects.iter().filter(move |object| object.kind == kind)
    }

    fn get(&self, kind: &str, namespace: &str, name: &str) -> Option<&Object> {
        self.places.get(&[kind, namespace, name].map(str::to_owned)).map(|place| &self.objects[*place])
    }

    /// The Service of a host.
    fn service(&self, host: &str) -> Option<&Object> {
        let (name, namespace) = host.trim_end_matches(".svc").split_once('.')?;
        self.get("Service", namespace, name)
    }
}
