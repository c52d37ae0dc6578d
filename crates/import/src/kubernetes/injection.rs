//! In which mesh a pod is: by its sidecar, its own labels and annotations, or those of its namespace.

use super::{Manifests, Object, annotation, workloads};
use crate::concise;
use crate::document::Node;
use crate::policy::CallProfile;

pub(super) const ISTIO: &str = "istio";
const MESHES: [CallProfile; 2] = [CallProfile::Istio, CallProfile::Linkerd];

/// The mesh that has added a container. Its profile stands for all settings of that.
pub(super) fn sidecar(container: &Node) -> Option<CallProfile> {
    let mesh = container.text_at("name")?.strip_suffix("-proxy")?;
    MESHES.into_iter().find(|known| concise::name(known) == mesh).inspect(|_| container.dismiss())
}

pub(super) struct Meshes<'m> {
    manifests: &'m Manifests,
    /// The mesh whose rules are among the files.
    ruling: Option<CallProfile>,
    /// The first mesh that a file puts a pod into.
    stated: Option<CallProfile>,
}

impl<'m> Meshes<'m> {
    pub(super) fn of(manifests: &'m Manifests) -> Self {
        let ruling = manifests.objects.iter().find_map(|object| match &*object.kind {
            "VirtualService" | "DestinationRule" => Some(CallProfile::Istio),
            "ServiceProfile" => Some(CallProfile::Linkerd),
            "Service" | "HTTPRoute" | "GRPCRoute" => {
                let mut annotations = object.node.at("metadata.annotations")?.entries().iter();
                annotations.any(|(key, _)| key.contains(".linkerd.io/")).then_some(CallProfile::Linkerd)
            }
            _ => None,
        });
        let meshes = Self { manifests, ruling, stated: None };
        let stated = manifests.objects.iter().find_map(|it| meshes.stated(workloads::template(it)?, &it.namespace));
        Self { stated, ..meshes }
    }

    pub(super) fn any(&self) -> Option<CallProfile> {
        self.stated.or(self.ruling)
    }

    /// The mesh that the files put a pod into.
    pub(super) fn stated(&self, pod: &Node, namespace: &str) -> Option<CallProfile> {
        let mut containers = pod.items_at("spec.containers").iter().chain(pod.items_at("spec.initContainers"));
        let asked = || MESHES.into_iter().find(|mesh| self.joins(*mesh, pod, namespace) == Some(true));
        containers.find_map(|container| sidecar(container)).or_else(asked)
    }

    /// A namespace often joins a mesh by a command. So where the files have rules and say nothing else, pods are taken to follow them.
    pub(super) fn assumed(&self, pod: &Node, namespace: &str) -> Option<CallProfile> {
        let is_left_out = self.stated.is_some() && self.manifests.get("Namespace", "", namespace).is_some();
        let is_left_out = is_left_out || crate::declared::patterns().platform_namespace.matches(namespace);
        self.ruling.filter(|mesh| !is_left_out && self.joins(*mesh, pod, namespace).is_none())
    }

    /// Whether a pod gets the proxy of a mesh; none if no file says.
    fn joins(&self, mesh: CallProfile, pod: &Node, namespace: &str) -> Option<bool> {
        let namespace = self.manifests.get("Namespace", "", namespace).map(|object| &*object.node);
        if mesh == CallProfile::Linkerd {
            let word = [Some(pod), namespace].into_iter().find_map(|it| annotation(it?, "linkerd.io/inject"))?;
            return Some(word.one_of(&["enabled", "ingress", "disabled"])? != "disabled");
        }
        let of_namespace = |key| label(namespace?, key);
        let inject =
            label(pod, "sidecar.istio.io/inject").or_else(|| annotation(pod, "sidecar.istio.io/inject")?.text());
        let has_left = label(pod, "istio.io/dataplane-mode") == Some("none")
            && of_namespace("istio.io/dataplane-mode") == Some("ambient");
        if has_left && inject != Some("true")
            || inject == Some("false")
            || of_namespace("istio-injection") == Some("disabled")
        {
            return Some(false);
        }
        let has_label = label(pod, "sidecar.istio.io/inject").is_some();
        let is_plain =
            namespace.is_some() && of_namespace("istio-injection").or(of_namespace("istio.io/rev")).is_none();
        if inject == Some("true") && !has_label && is_plain {
            let reason =
                "in a namespace without a label for Istio it usually injects nothing; here the pod has a sidecar";
            annotation(pod, "sidecar.istio.io/inject")?.ignore(reason);
        }
        // In ambient mode only a waypoint follows rules about requests.
        let signs = [inject, label(pod, "istio.io/rev")].into_iter();
        let mut signs = signs.chain(["istio-injection", "istio.io/rev", "istio.io/use-waypoint"].map(of_namespace));
        let is_ambient = || of_namespace("istio.io/dataplane-mode") == Some("ambient");
        let has_sign = signs.any(|sign| sign.is_some_and(|value| value != "none"));
        has_sign.then_some(true).or_else(|| is_ambient().then(|| self.has_waypoint()))
    }

    /// Whether the files have a proxy of Istio's ambient mode, or a namespace that uses one.
    pub(super) fn has_waypoint(&self) -> bool {
        let is_used = |it: &Object| label(&it.node, "istio.io/use-waypoint").is_some_and(|name| name != "none");
        let is_one = |it: &Object| it.node.text_at("spec.gatewayClassName") == Some("istio-waypoint");
        self.manifests.all("Gateway").any(is_one) || self.manifests.all("Namespace").any(is_used)
    }
}

fn label<'n>(owner: &'n Node, key: &str) -> Option<&'n str> {
    owner.at("metadata.labels")?.get(key)?.text()
}
