//! What a test sees of an operator and the clusters that it runs.

use super::controller::Operator;
use super::host::Host;
use super::object::Key;
use super::store::Store;
use faultlab_core::sim::World;

pub use super::ControlPlane;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A cluster as the store has it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Cluster {
    /// Its number.
    pub number: u32,
    /// How many members its user wants.
    pub wanted: u32,
    /// How many members the operator has created.
    pub members: usize,
    /// How many volumes it has created for them.
    pub volumes: usize,
    /// Whether its user has deleted it, and it waits for the operator to clean up.
    pub is_being_deleted: bool,
}

/// A member of a cluster that runs on a host.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Process<'w> {
    /// The host, such as `host1`.
    pub host: &'w str,
    /// The number of the cluster.
    pub cluster: u32,
    /// Its place in the cluster, which also names its volume.
    pub slot: u32,
}

/// The methods that a `World<Msg>` has in a test of `operator`.
pub trait View: AsRef<World<Msg>> {
    /// The clusters in the store.
    fn clusters(&self) -> Vec<Cluster> {
        let world = self.as_ref();
        let (store, _) = world.actors::<Store>().next().expect("each control plane has a store");
        let catalog = &world.confirmed(store).catalog;
        let clusters = catalog.objects.values().filter_map(|object| {
            let (Key::Cluster(number), Some((spec, _))) = (object.key, object.cluster()) else { return None };
            Some(Cluster {
                number,
                wanted: spec.members,
                members: catalog.members(number).count(),
                volumes: catalog.volumes(number).count(),
                is_being_deleted: object.deleting,
            })
        });
        clusters.collect()
    }

    /// The members that really run, whatever the store says.
    fn processes(&self) -> Vec<Process<'_>> {
        let world = self.as_ref();
        let processes = world.running::<Host>().flat_map(|(id, host)| {
            host.running().map(move |(cluster, slot)| Process { host: world.name(id), cluster, slot })
        });
        processes.collect()
    }

    /// The operators that believe that they have the lease.
    fn leaders(&self) -> Vec<&str> {
        let world = self.as_ref();
        let leaders = world.running::<Operator>().filter(|(id, operator)| operator.leads(world.steady_clock(*id)));
        leaders.map(|(id, _)| world.name(id)).collect()
    }
}

impl View for World<Msg> {}
