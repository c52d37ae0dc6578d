//! Which zones or machines must be tried to find the one whose loss costs most.

use super::Subject;
use crate::changes::{all_named, entries, get};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::names;

/// Words in the names of the balancers that choose an instance by the key.
const HASHES: [&str; 2] = ["hash", "maglev"];

/// So many places are all tried. Those with the same services can still differ, as in which instance a pool or a retry reaches first.
const FEW: usize = 6;

impl Subject {
    /// The numbers of the zones or machines that have instances. If there are many, one stands for those that have the same.
    ///
    /// The one with most instances need not be the worst. It may take a batch job with it, or a caller that the others can do without,
    /// and so relieve what those call.
    pub(crate) fn unlike_places(&self, kind: &str) -> Vec<usize> {
        // Under a hash, each instance has other keys, and some keys may be far more popular.
        let balancers = all_named(&self.complete, "balancer");
        let is_hashed =
            balancers.iter().any(|(_, balancer)| HASHES.iter().any(|hash| balancer.to_string().contains(hash)));
        let has_weights = !all_named(&self.written, "weights").is_empty();
        let count = self.count(&format!("{kind}s")).unwrap_or(1);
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
        let listed = |table, name| get(&self.complete, &["config", table, name]);
        let is_listed = listed("services", node).or(listed("queues", node)).is_some();
        let is_database = |name| listed("services", name).is_some_and(|service| service.get("database").is_some());
        match node.rsplit_once('-') {
            Some((service, number)) if number != "1" && !is_listed && !is_database(service) => (service, ""),
            _ => (node, node),
        }
    }

    /// Whether the file puts all instances of a service into one zone, or on one machine.
    pub(crate) fn is_in_one(&self, kind: &str, service: &str) -> bool {
        let instances = || self.nodes.iter().filter(|node| names::family(&node.name) == Some(service));
        let has_all = |number: usize| instances().all(|node| node.lies_in(&format!("{kind}-{number}")));
        let count = self.count(&format!("{kind}s")).filter(|count| *count > 1 || kind == "machine");
        kind == "zone" && self.has_one_zone() || (1..=count.unwrap_or(0)).any(has_all)
    }

    /// Whether this is a queue that lies in no zone which can fail.
    pub(crate) fn is_replicated(&self, name: &str) -> bool {
        get(&self.complete, &["config", "queues", name, "replicated"]) == Some(&true.into())
    }

    /// Whether both have the same instances in the same zones and on the same machines.
    pub(crate) fn is_placed_like(&self, other: &Self) -> bool {
        let placement = |subject: &Self| {
            let listed = |table| entries(get(&subject.complete, &["config", table]));
            let services = listed("services").chain(listed("queues"));
            let place = |(name, it): (&String, &toml::Value)| {
                (name.clone(), ["instances", "machines", "machine"].map(|key| it.get(key).cloned()))
            };
            (subject.count("zones"), subject.count("machines"), services.map(place).collect::<Vec<_>>())
        };
        placement(self) == placement(other)
    }
}
