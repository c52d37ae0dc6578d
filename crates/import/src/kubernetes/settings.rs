//! The settings of a pod: its variables, its command line, and the ConfigMaps and Secrets that it reads. They are only searched for addresses.

use super::{Manifests, Object, ingress, pods, volumes};
use crate::configured::report_tuning;
use crate::declared::{Component, Mounted, SharedSettings, patterns};
use crate::document::Node;
use crate::names::{file_name, valid};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// No address is longer. Variables that refer to each other cannot multiply beyond it.
const LONGEST_VALUE: usize = 2_048;

/// The ConfigMaps with the settings of Knative and Linkerd.
const OF_PLATFORMS: [&str; 3] = ["config-autoscaler", "config-defaults", "linkerd-config"];

/// A ConfigMap or a Secret.
struct Map {
    shared: Rc<SharedSettings>,
    /// The values that are files.
    files: Vec<Mounted>,
    /// The settings of each key, for pods that mount only some.
    keys: Vec<(String, Rc<SharedSettings>)>,
}

impl Map {
    fn of(object: &Object) -> Self {
        let mut shared =
            SharedSettings { name: format!("{} {}", object.kind, object.name), ..SharedSettings::default() };
        let mut files = Vec::new();
        let mut keys = Vec::new();
        for section in ["data", "stringData"] {
            let decoded = |text: &str| match (&*object.kind, section) {
                ("Secret", "data") => {
                    let bytes = BASE64_STANDARD.decode(text.replace(char::is_whitespace, "")).ok()?;
                    String::from_utf8(bytes).ok()
                }
                _ => Some(text.to_owned()),
            };
            for (key, node) in object.node.at(section).map_or(&[][..], Node::entries) {
                if section == "data" && object.node.at("stringData").is_some_and(|it| it.get(key).is_some()) {
                    node.dismiss();
                    continue;
                }
                let Some(value) = node.parsed(decoded) else { continue };
                let first = shared.settings.len();
                if value.trim().contains('\n')
                    || [".conf", ".properties", ".yml", ".yaml", ".toml", ".ini", ".xml", ".js"]
                        .iter()
                        .any(|end| key.ends_with(end))
                {
                    shared.settings.extend(crate::declared::lines(&value));
                    let lines_before = node.lines_before_text();
                    files.push(Mounted {
                        file: object.file.clone(),
                        lines_before,
                        target: key.to_string(),
                        text: value.into(),
                    });
                } else {
                    report_tuning(key, node);
                    shared.settings.push((key.to_string(), value));
                }
                let name = format!("{key} of {}", shared.name);
                keys.push((
                    key.to_string(),
                    Rc::new(SharedSettings { name, settings: shared.settings[first..].to_vec() }),
                ));
            }
        }
        Self { shared: Rc::new(shared), files, keys }
    }

    fn mount(&self, mount: &volumes::Mount, component: &mut Component) {
        let file = |file: &Mounted| Some(Mounted { target: mount.path_of(&file.target)?, ..file.clone() });
        component.mounted.extend(self.files.iter().filter_map(file));
        let seen = Vec::from_iter(self.keys.iter().filter(|(key, _)| mount.path_of(key).is_some()).map(|(_, own)| own));
        for settings in if seen.len() == self.keys.len() { vec![&self.shared] } else { seen } {
            if component.shared.iter().all(|known| !Rc::ptr_eq(known, settings)) {
                component.shared.push(Rc::clone(settings));
            }
        }
    }

    fn value(&self, key: &str) -> Option<&str> {
        self.shared.settings.iter().rfind(|(name, _)| name == key).map(|(_, value)| value.as_str())
    }
}

/// All of them by kind, namespace and name.
pub(super) struct Maps<'m>(OrderedMap<[&'m str; 3], Map>);

impl<'m> Maps<'m> {
    pub(super) fn of(manifests: &'m Manifests) -> Self {
        for map in manifests.all("ConfigMap").filter(|map| OF_PLATFORMS.contains(&&*map.name)) {
            map.node.ignore_at("data", "these defaults of the cluster are not read, so the product's own apply");
        }
        let of_controllers = ingress::maps_of_controllers(manifests);
        let maps = manifests.all("ConfigMap").filter(|map| of_controllers.iter().all(|it| !std::ptr::eq(*it, *map)));
        let objects = maps.chain(manifests.all("Secret"));
        Self(objects.map(|it| ([&*it.kind, &it.namespace, &it.name], Map::of(it))).collect())
    }

    /// Gives a component the settings of its pod. What may have addresses and is not there is added to `missing`.
    pub(super) fn read(
        &self,
        pod: &'m Node,
        main: &Node,
        Object { namespace, name, .. }: &'m Object,
        component: &mut Component,
        missing: &mut OrderedSet<String>,
    ) {
        let namespace = namespace.as_str();
        let mut find = |kind: &'m str, reference: Option<&'m Node>, is_needed: bool| {
            let name = reference?.text_at("name").or_else(|| reference?.text_at("secretName"))?;
            let found = self.0.get(&[kind, namespace, name]);
            if found.is_none() && is_needed && reference?.flag_at("optional") != Some(true) {
                missing.insert(name.to_owned());
            }
            found
        };
        let mut containers = Vec::from_iter(pods::containers(pod));
        for helper in containers.extract_if(.., |it| !std::ptr::eq(*it, main) && pods::works_in_background(it)) {
            helper.ignore_at("image", "this container seems to work in the background, so its addresses are no calls");
        }
        for container in &containers {
            let mut loaded = Vec::new();
            for source in container.items_at("envFrom") {
                loaded.extend(find("ConfigMap", source.at("configMapRef"), true));
                loaded.extend(find("Secret", source.at("secretRef"), true));
            }
            let mut variables: OrderedMap<&str, String> = OrderedMap::new();
            for variable in container.items_at("env") {
                let Some(name) = variable.text_at("name") else { continue };
                report_tuning(name, variable);
                let mut taken = |kind, path: &str, is_needed| {
                    let key = variable.at(path)?.text_at("key")?;
                    find(kind, variable.at(path), is_needed)?.value(key)
                };
                let is_address =
                    ["URL", "URI", "HOST", "ADDR", "DSN", "CONN"].iter().any(|it| name.to_uppercase().contains(it));
                let is_namespace = variable.text_at("valueFrom.fieldRef.fieldPath") == Some("metadata.namespace");
                let value = variable
                    .text_at("value")
                    .or_else(|| taken("ConfigMap", "valueFrom.configMapKeyRef", true))
                    .or_else(|| taken("Secret", "valueFrom.secretKeyRef", is_address))
                    .or(is_namespace.then_some(namespace));
                let value = expanded(value.unwrap_or_default(), &variables, &loaded);
                if variables.insert(name, value.clone()).is_some() {
                    component.settings.retain(|(earlier, _)| earlier != name);
                }
                component.settings.push((name.to_owned(), value));
            }
            let words = container.items_at("command").iter().chain(container.items_at("args"));
            let words = words.inspect(|word| report_tuning("", word));
            let line: Vec<String> =
                words.filter_map(|word| Some(expanded(word.text()?, &variables, &loaded))).collect();
            component.settings.push((String::new(), line.join(" ")));
            component.settings.extend(databases_behind(container, &line));
            component.shared.extend(loaded.iter().map(|map| Rc::clone(&map.shared)));
        }
        for sidecar in pods::native_sidecars(pod) {
            let words = sidecar.items_at("args").iter().filter_map(|word| word.peek().map(str::to_owned));
            component.settings.extend(databases_behind(sidecar, &Vec::from_iter(words)));
        }
        let is_program = !crate::declared::is_proxy_image(&component.image);
        for proxy in containers.extract_if(.., |container| is_program && pods::is_proxy(container)) {
            proxy.ignore("a proxy in the pod of a program is not simulated, nor is its configuration");
        }
        for mount in volumes::mounts(pod, &containers) {
            find(mount.kind, Some(mount.reference), mount.is_needed).inspect(|map| map.mount(&mount, component));
        }
        read_vaults(pod, component, missing);
        // Two containers may mount one file.
        let mut files = OrderedSet::new();
        component
            .mounted
            .retain(|it| files.insert((it.file.clone(), it.lines_before, file_name(&it.target).to_owned())));
        // Spring Cloud Kubernetes asks the API for the ConfigMap with the name of the application.
        let own = self.0.get(&["ConfigMap", namespace, name]).filter(|_| component.mounted.is_empty());
        let of_spring =
            own.into_iter().flat_map(|map| &map.files).filter(|file| file.target.starts_with("application"));
        component.mounted.extend(of_spring.cloned());
    }
}

/// Adds the templates of Vault's agent to the settings. What a store of secrets fills in is `missing`.
fn read_vaults(pod: &Node, component: &mut Component, missing: &mut OrderedSet<String>) {
    for (key, value) in pod.at("metadata.annotations").map_or(&[][..], Node::entries) {
        let Some(key) = key.strip_prefix("vault.hashicorp.com/agent-inject-") else { continue };
        if key.starts_with("template-") {
            component.settings.extend(crate::declared::lines(value.peek().unwrap_or_default()));
        }
        missing.extend(key.strip_prefix("secret-").map(|name| format!("{name} in Vault")));
    }
    let classes =
        pod.items_at("spec.volumes").iter().filter_map(|it| it.text_at("csi.volumeAttributes.secretProviderClass"));
    missing.extend(classes.map(|class| format!("the secrets of {class}")));
}

/// Addresses for the databases that a program reaches on `localhost` through a sidecar of Google Cloud. Its arguments name each
/// as `project:region:instance`. If they do not, all such pods are taken to share one.
fn databases_behind(container: &Node, arguments: &[String]) -> Vec<(String, String)> {
    if !container.text_at("image").is_some_and(|image| patterns().database_sidecar.matches(image)) {
        return Vec::new();
    }
    let words = arguments.iter().flat_map(|argument| argument.split([' ', ',', '=', '?']));
    let is_instance =
        |word: &&str| word.matches(':').count() >= 2 && !word.starts_with("tcp:") || word.contains("/instances/");
    let mut instances = Vec::from_iter(words.filter(is_instance));
    instances.extend(instances.is_empty().then_some("unknown"));
    let setting = |instance| ("DATABASE_HOSTS".to_owned(), format!("{}.internal", valid(instance, "unknown")));
    instances.into_iter().map(setting).collect()
}

/// A value in which `$(NAME)` has the value of an earlier variable. One that has no value stays as it is.
fn expanded(text: &str, variables: &OrderedMap<&str, String>, loaded: &[&Map]) -> String {
    let mut parts = text.split("$(");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (name, rest) = part.split_once(')').unwrap_or(("", part));
        let value =
            variables.get(name).map(String::as_str).or_else(|| loaded.iter().rev().find_map(|map| map.value(name)));
        // Kubernetes gives each pod the addresses of the Services in its namespace.
        let service = name.strip_suffix("_SERVICE_HOST").map(|service| service.to_lowercase().replace('_', "-"));
        // Any number shows that a host stands before it.
        let port = name.contains("_SERVICE_PORT").then_some("80");
        match value.or(service.as_deref()).or(port).filter(|value| out.len() + value.len() <= LONGEST_VALUE) {
            Some(value) => out.extend([value, rest]),
            None => out.extend(["$(", part]),
        }
    }
    out
}
