//! Which keys of a ConfigMap or a Secret the containers of a pod see, and under which paths.

use crate::document::Node;
use crate::words::has;
use faultlab_core::engine::ordered::OrderedMap;

/// Words in the names of Secrets that hold no addresses.
const KEYS: &str = "tls ssl cert certs certificate crt ca key keys keystore truststore token jwt ssh";

/// A ConfigMap or a Secret in a volume, as one container mounts it.
pub(super) struct Mount<'p> {
    pub(super) kind: &'static str,
    pub(super) reference: &'p Node,
    /// Whether the pod cannot start without it, and it may well hold addresses.
    pub(super) is_needed: bool,
    /// The paths of the keys, unless all are there under their names.
    items: OrderedMap<&'p str, &'p str>,
    sub_path: Option<&'p str>,
    /// Empty if the files are copied to a place that is not known.
    folder: &'p str,
}

impl Mount<'_> {
    /// The path of a key in the container, if it is there.
    pub(super) fn path_of(&self, key: &str) -> Option<String> {
        let path = if self.items.is_empty() { key } else { self.items.get(key)? };
        let rest = match self.sub_path {
            Some(sub_path) if sub_path == path => "",
            Some(sub_path) => path.strip_prefix(sub_path)?.strip_prefix('/')?,
            None => path,
        };
        Some(match (self.folder, rest) {
            ("", _) => path.to_owned(),
            (file, "") => file.to_owned(),
            (folder, rest) => format!("{}/{rest}", folder.trim_end_matches('/')),
        })
    }
}

/// What these containers mount. They also get the files of an init container that shares an empty folder with them, since it may
/// fill in templates there.
pub(super) fn mounts<'p>(pod: &'p Node, containers: &[&'p Node]) -> Vec<Mount<'p>> {
    let volume =
        |mount: &Node| pod.items_at("spec.volumes").iter().find(|it| it.text_at("name") == mount.text_at("name"));
    let own = Vec::from_iter(containers.iter().flat_map(|container| container.items_at("volumeMounts")));
    let is_shared = |mount: &Node| {
        own.iter().any(|own| own.text_at("name") == mount.text_at("name"))
            && volume(mount).is_some_and(|volume| volume.get("emptyDir").is_some())
    };
    let of_init = pod.items_at("spec.initContainers").iter().map(|container| container.items_at("volumeMounts"));
    let copied = of_init.filter(|mounts| mounts.iter().any(|mount| is_shared(mount))).flatten();
    let own = own.iter().map(|mount| (*mount, mount.text_at("mountPath").unwrap_or_default()));
    let mut all = Vec::new();
    for (mount, folder) in own.chain(copied.map(|mount| (mount, ""))) {
        let Some(volume) = volume(mount) else { continue };
        let sub_path =
            mount.text_at("subPath").map(|path| path.trim_start_matches("./")).filter(|path| !path.is_empty());
        for source in std::iter::once(volume).chain(volume.items_at("projected.sources")) {
            for (kind, key) in [("ConfigMap", "configMap"), ("Secret", "secret")] {
                let Some(reference) = source.at(key) else { continue };
                let has_keys = reference.text_at("secretName").is_some_and(|name| has(name, KEYS));
                // A projected volume usually holds what the cluster gives to each pod.
                let is_needed = source.get("name").is_some() && !has_keys;
                let items = reference.items_at("items").iter();
                let items = items.filter_map(|item| item.text_at("key").zip(item.text_at("path"))).collect();
                all.push(Mount { kind, reference, is_needed, items, sub_path, folder });
            }
        }
    }
    all
}
