//! Settings of a file with which an answer says less than it seems to.

use super::{Subject, USUAL_PLACES};
use crate::changes::{self, get};
use faultlab_architecture::Route;
use faultlab_architecture::mesh::Placing;

impl Subject {
    /// What the reader of any answer must know.
    pub(crate) fn notes(&self) -> Vec<String> {
        [self.note_on_optional_queues(), self.note_on_clients(), self.note_on_node_proxies(), self.note_on_targets()]
            .into_iter()
            .flatten()
            .collect()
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
        let optional = Vec::from_iter(self.config.routes().flat_map(Route::calls).filter(|call| call.optional));
        let queues = self.config.queues.keys().map(String::as_str);
        let names: Vec<&str> = queues.filter(|queue| optional.iter().any(|call| call.reaches(queue))).collect();
        (!names.is_empty()).then(|| {
            format!(
                "Calls to {} are optional. A message that cannot be sent is dropped, and not counted.",
                names.join(", ")
            )
        })
    }

    fn note_on_node_proxies(&self) -> Option<String> {
        let mesh = &self.config.mesh.as_ref()?.0;
        let places = self.places("machine").or(self.places("zone").filter(|zones| *zones > 1)).unwrap_or(USUAL_PLACES);
        let proxies = self.nodes.iter().filter(|node| node.name.starts_with("mesh-proxy")).count();
        (mesh.place == Placing::NodeProxy && !proxies.is_multiple_of(places)).then(|| {
            format!(
                "Instances take the node proxies in turn, so some use one in another zone or on another machine, and are lost \
                 with it. To avoid that, give the mesh `proxies = {places}`."
            )
        })
    }

    fn note_on_clients(&self) -> Option<String> {
        let stay = self.load.call.or(&self.config.calls).own_zone?;
        let zones = self.places("zone")?;
        (stay && self.nodes.iter().filter(|node| node.client).count() < zones).then(|| {
            format!("Clients prefer their own zone, and not each zone has one. To spread the load, set workload.clients={zones}.")
        })
    }
}
