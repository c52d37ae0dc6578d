//! What a test sees of registries, instances and their clients.

use super::name::Occupant;
use super::{client, instance, server};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Registry;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// An instance of a service that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Instance<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `i1`.
    pub name: &'w str,
    /// The number of its service.
    pub service: u32,
    /// Which start of its node it is, from 1. An instance that restarts is a new one to a registry.
    pub start: u32,
    /// Whether it has loaded, does not hang, and has not gone away.
    pub takes_calls: bool,
}

/// A line in a list of instances.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Listed<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `i1`.
    pub name: &'w str,
    /// The number of its service.
    pub service: u32,
    /// The start of the node that the line is about.
    pub start: u32,
    /// Whether health checks let it take calls.
    pub is_ready: bool,
}

/// The list of a registry, or the copy that a client has.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct List<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `r1`.
    pub name: &'w str,
    /// What it lists.
    pub instances: Vec<Listed<'w>>,
}

/// The methods that a `World<Msg>` has in a test of `registry`.
pub trait View: AsRef<World<Msg>> {
    /// The instances that are running.
    fn instances(&self) -> Vec<Instance<'_>> {
        let world = self.as_ref();
        let instances = world.running::<instance::Instance>().map(|(id, instance)| Instance {
            id,
            name: world.name(id),
            service: instance.service().0,
            start: instance.boot(),
            takes_calls: instance.serves(),
        });
        instances.collect()
    }

    /// The registries that are running, each with its list of all services.
    fn registries(&self) -> Vec<List<'_>> {
        let world = self.as_ref();
        let lists = world.running::<server::Server>().map(|(id, registry)| {
            let records = registry.catalog().records();
            let instances = records.map(|(service, occupant, record)| listed(world, service.0, occupant, record.ready));
            List { id, name: world.name(id), instances: instances.collect() }
        });
        lists.collect()
    }

    /// The clients that are running, each with its list of the service that it calls.
    fn clients(&self) -> Vec<List<'_>> {
        let world = self.as_ref();
        let lists = world.running::<client::Client>().map(|(id, client)| {
            let lines = client.cache().list();
            let instances = lines.map(|(occupant, is_ready)| listed(world, client.service().0, occupant, is_ready));
            List { id, name: world.name(id), instances: instances.collect() }
        });
        lists.collect()
    }
}

impl View for World<Msg> {}

fn listed(world: &World<Msg>, service: u32, occupant: Occupant, is_ready: bool) -> Listed<'_> {
    Listed { id: occupant.address, name: world.name(occupant.address), service, start: occupant.boot, is_ready }
}
