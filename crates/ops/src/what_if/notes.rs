//! Settings of a file with which an answer says less than it seems to.

use super::{Subject, USUAL_PLACES};
use crate::changes::{self, get};
use toml::Value;

impl Subject {
    /// What the reader of any answer must know.
    pub(crate) fn notes(&self) -> Vec<String> {
        [
            self.note_on_caches(),
            self.note_on_optional_queues(),
            self.note_on_clients(),
            self.note_on_node_proxies(),
            self.note_on_targets(),
        ]
        .into_iter()
        .flatten()
        .collect()
    }

    /// What a reader must know if any service has a cache.
    fn note_on_caches(&self) -> Option<String> {
        let names: Vec<&str> =
            self.services().filter(|(_, it)| it.contains_key("cache")).map(|(name, _)| name).collect();
        (!names.is_empty()).then(|| {
            format!(
                "The caches of {} begin empty, as after a restart. If they have many keys, what lies behind them gets far more load \
                 here than when they are warm. For that case, write the share of misses as the `share` of the call.",
                names.join(", ")
            )
        })
    }

    /// What a reader must know if a queue does not say whether it is replicated.
    pub(crate) fn note_on_brokers(&self) -> Option<String> {
        let queues = changes::entries(get(&self.written, &["config", "queues"]));
        let names: Vec<&str> =
            queues.filter(|(_, it)| it.get("replicated").is_none()).map(|(name, _)| &**name).collect();
        (!names.is_empty()).then(|| {
            format!(
                "There is one broker for {}. A managed or clustered queue needs `replicated = true`.",
                names.join(", ")
            )
        })
    }

    fn note_on_optional_queues(&self) -> Option<String> {
        let calls = changes::lists_of_calls(&self.written).into_iter().flat_map(|(.., list)| changes::calls(list));
        let optional = calls.filter(|call| call.get("optional") == Some(&true.into()));
        let optional: Vec<&str> = optional.flat_map(changes::targets).collect();
        let queues = changes::entries(get(&self.written, &["config", "queues"])).map(|(name, _)| name.as_str());
        let names: Vec<&str> = queues.filter(|queue| optional.contains(queue)).collect();
        (!names.is_empty()).then(|| {
            format!(
                "Calls to {} are optional. A message that cannot be sent is dropped, and not counted.",
                names.join(", ")
            )
        })
    }

    fn note_on_node_proxies(&self) -> Option<String> {
        let mesh = get(&self.complete, &["config", "mesh"])?;
        let places = self.count("machines").or(self.count("zones").filter(|zones| *zones > 1)).unwrap_or(USUAL_PLACES);
        let proxies = self.nodes.iter().filter(|node| node.name.starts_with("mesh-proxy")).count();
        (mesh.get("place").unwrap_or(mesh).as_str() == Some("node-proxy") && !proxies.is_multiple_of(places)).then(|| {
            format!(
                "Instances take the node proxies in turn, so some use one in another zone or on another machine, and are lost \
                 with it. To avoid that, give the mesh `proxies = {places}`."
            )
        })
    }

    fn note_on_clients(&self) -> Option<String> {
        let setting = get(&self.written, &["workload", "call", "own_zone"]);
        let stay = setting.or(get(&self.written, &["config", "calls", "own_zone"])).and_then(Value::as_bool)?;
        let zones = self.count("zones")?;
        (stay && self.nodes.iter().filter(|node| node.client).count() < zones).then(|| {
            format!("Clients prefer their own zone, and not each zone has one. To spread the load, set workload.clients={zones}.")
        })
    }
}
