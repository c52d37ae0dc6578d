//! Which zones or machines must be tried to find the one whose loss costs most.

use super::Subject;
use crate::changes::get;
use faultlab_architecture::Config;
use faultlab_architecture::calls::Balancing;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::names;
use std::collections::{BTreeMap, BTreeSet};

/// So many places are all tried. Those with the same services can still differ, as in which instance a pool or a retry reaches first.
const FEW: usize = 6;

impl Subject {
    /// The number of zones or of machines. Without one, each instance has a machine of its own.
    pub(crate) fn places(&self, kind: &str) -> Option<usize> {
        let count = if kind == "zone" { Some(self.config.zones) } else { self.config.machines };
        count.map(|count| count as usize)
    }

    /// The highest number of a machine to which a service is pinned. Such machines exist even if the file does not count them.
    pub(crate) fn last_pinned_machine(&self) -> Option<usize> {
        self.services().filter_map(|(_, service)| Some(service.machine? as usize)).max()
    }

    /// Whether the user has written that all runs in one zone. A file that says nothing may have any number.
    pub(crate) fn has_one_zone(&self) -> bool {
        self.config.zones == 1 && get(&self.written, &["config", "zones"]).is_some()
    }

    /// The numbers of the zones or machines that have instances. If there are many, one stands for those that have the same.
    ///
    /// The one with most instances need not be the worst. It may take a batch job with it, or a caller that the others can do without,
    /// and so relieve what those call.
    pub(crate) fn unlike_places(&self, kind: &str) -> Vec<usize> {
        // Under a hash, each instance has other keys, and some keys may be far more popular.
        let is_hashed = self.all_call_settings().any(|call| call.balancer.is_some_and(Balancing::is_by_key));
        let has_weights = self.services().any(|(_, service)| !service.weights.is_empty());
        let count = self.places(kind).unwrap_or(1);
        let are_unequal = count <= FEW || is_hashed || has_weights;
        let content = |number: &usize| -> Vec<(&str, &str)> {
            let region = format!("{kind}-{number}");
            let nodes = self.nodes.iter().filter(|node| !node.client && node.lies_in(&region));
            nodes.map(|node| if are_unequal { (node.name.as_str(), "") } else { self.role(&node.name) }).collect()
        };
        let mut seen = OrderedSet::from_iter([Vec::new()]);
        (1..=count).filter(|number| seen.insert(content(number))).collect()
    }

    /// The service of a node, with its name if it is unlike the other instances. The first is there whatever their number, and the
    /// connections to a database stay with their replicas.
    fn role<'n>(&self, node: &'n str) -> (&'n str, &'n str) {
        let is_listed = self.service(node).is_some() || self.config.queues.contains_key(node);
        let is_database = |name| self.service(name).is_some_and(|service| service.database.is_some());
        match node.rsplit_once('-') {
            Some((service, number)) if number != "1" && !is_listed && !is_database(service) => (service, ""),
            _ => (node, node),
        }
    }

    /// Whether the file puts all instances of a service into one zone, or on one machine.
    pub(crate) fn is_in_one(&self, kind: &str, service: &str) -> bool {
        let instances = || self.nodes.iter().filter(|node| names::family(&node.name) == Some(service));
        let has_all = |number: usize| instances().all(|node| node.lies_in(&format!("{kind}-{number}")));
        let count = self.places(kind).filter(|count| *count > 1 || kind == "machine");
        kind == "zone" && self.has_one_zone() || (1..=count.unwrap_or(0)).any(has_all)
    }

    /// Whether this is a queue that lies in no zone which can fail.
    pub(crate) fn is_replicated(&self, name: &str) -> bool {
        self.config.queues.get(name).is_some_and(|queue| queue.replicated)
    }

    /// What decides where its instances run, with these names for its services and queues.
    pub(crate) fn placement(&self, name: &dyn Fn(&str) -> String) -> impl PartialEq + use<> {
        let Config { zones, machines, services, queues, .. } = &self.config;
        let services = services.iter().map(|(own, it)| (name(own), (it.instances, it.machines.clone(), it.machine)));
        (*zones, *machines, BTreeMap::from_iter(services), BTreeSet::from_iter(queues.keys().map(|own| name(own))))
    }
}
