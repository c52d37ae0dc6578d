//! The Components of Dapr: stores and brokers that a program reaches through its sidecar.

use super::{Manifests, Object, annotation};
use crate::configured::Address;
use crate::declared::{self, Backend, Component};
use crate::document::Node;
use crate::policy::CallSettings;

/// Gives a pod with Dapr's sidecar the stores that are scoped to it, or whose names are among its settings.
pub(super) fn add_stores(manifests: &Manifests, pod: &Node, program: &mut Component) {
    let text = |key| annotation(pod, key)?.text();
    let Some(id) = text("dapr.io/enabled").filter(|flag| *flag == "true").and(text("dapr.io/app-id")) else { return };
    for object in manifests.all("Component").filter(|object| object.namespace == program.namespace) {
        let scopes: Vec<&str> = object.node.items_at("scopes").iter().filter_map(|scope| scope.text()).collect();
        let is_named = program.environment().any(|(_, value)| *value == object.name);
        if scopes.contains(&id) || scopes.is_empty() && is_named {
            program.backends.extend(store(object));
        }
    }
}

fn store(object: &Object) -> Option<Backend> {
    let (_, product) = object.node.at("spec.type")?.peek()?.split_once('.')?;
    let product = declared::store(product)?;
    object.node.text_at("spec.type");
    let mut hosts = object.node.items_at("spec.metadata").iter().filter_map(|setting| {
        let value = setting.at("value")?.peek()?;
        let host = *declared::hosts(setting.at("name")?.peek()?, value).first()?;
        setting.dismiss();
        Some(host)
    });
    Some(Address::of(hosts.next().unwrap_or_default()).store(product, CallSettings::default()))
}
