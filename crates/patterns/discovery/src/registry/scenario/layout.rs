//! Who is who: the nodes of a cluster, in order.

use super::workload::Load;
use crate::registry::automation::{Enactor, Planner, ZoneServer};
use crate::registry::checker::Checker;
use crate::registry::client::Client;
use crate::registry::config::{Config, Deep};
use crate::registry::instance::{Dependency, Instance};
use crate::registry::message::Msg;
use crate::registry::name::Service;
use crate::registry::server::Server;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::Cluster;
use std::sync::Arc;

/// The numbers of the nodes of each kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Layout {
    registries: u32,
    instances: u32,
    others: u32,
    clients: u32,
}

impl Layout {
    /// The nodes that these settings lead to.
    pub fn of(config: &Config, load: &Load) -> Self {
        let dependency = u32::from(needs_dependency(config));
        let automation = config.automation.map_or(0, |automation| 2 + automation.enactors);
        let others = dependency + u32::from(config.checks.is_some()) + automation;
        Self { registries: config.registries, instances: config.instances, others, clients: load.clients }
    }

    /// The registry servers: `r1`, `r2`, ...
    pub fn registries(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.registries).map(NodeId)
    }

    /// The instances: `i1`, `i2`, ...
    pub fn instances(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.registries..self.registries + self.instances).map(NodeId)
    }

    /// The clients: `c1`, `c2`, ...
    pub fn clients(&self) -> impl Iterator<Item = NodeId> + use<> {
        let first = self.registries + self.instances + self.others;
        (first..first + self.clients).map(NodeId)
    }
}

fn needs_dependency(config: &Config) -> bool {
    config.checks.is_some_and(|checks| checks.deep != Deep::Never)
}

/// The cluster that these settings lead to.
pub(crate) fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
    let layout = Layout::of(config, load);
    let config = Arc::new(config.clone());
    let registries: Arc<[NodeId]> = layout.registries().collect();
    let mut cluster = Cluster::new();
    for number in 1..=config.registries {
        cluster.server(format!("r{number}"), Server::new(&registries, &config));
    }
    let after_instances = config.registries + config.instances;
    let dependency = needs_dependency(&config).then_some(NodeId(after_instances));
    for number in 0..config.instances {
        let service = Service(number % config.services);
        let instance = Instance::new(service, number as usize, &registries, dependency, &config);
        cluster.server(format!("i{}", number + 1), instance);
    }
    if dependency.is_some() {
        cluster.server("db", Dependency);
    }
    if config.checks.is_some() {
        cluster.server("h1", Checker::new(layout.instances(), &registries, &config));
    }
    let mut sources = Arc::clone(&registries);
    if let Some(automation) = config.automation {
        let zone = cluster.server("z1", ZoneServer::new(&config));
        cluster.server("p1", Planner::new(&registries, zone, &config));
        for number in 1..=automation.enactors {
            cluster.server(format!("e{number}"), Enactor::new(zone, &config));
        }
        sources = Arc::new([zone]);
    }
    for number in 0..load.clients {
        let service = Service(number % config.services);
        cluster.client(format!("c{}", number + 1), Client::new(service, number as usize, &sources, &config));
    }
    cluster
}
