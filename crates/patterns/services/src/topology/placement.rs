//! In which zone and on which machine each instance runs, so that a fault can target these.
//!
//! Clients and controllers lie in no zone that can fail: users come from outside, and the control plane of a cluster is replicated.

use super::Topology;
use crate::message::Msg;
use faultlab_core::sim::Cluster;

impl Topology<'_> {
    /// Gives each instance a region such as `zone-2`, or `zone-2/machine-5`.
    pub(super) fn place_on_machines(&self, cluster: &mut Cluster<Msg>) {
        let zones = self.config.zones;
        let has_pins = self.config.services.values().any(|table| table.machine.is_some());
        if zones == 1 && self.config.machines.is_none() && !has_pins {
            return;
        }
        let mut infos: Vec<_> = cluster.infos_mut().collect();
        for service in 0..self.names.len() as u32 {
            if self.config.queues.get(self.names[service as usize]).is_some_and(|queue| queue.replicated) {
                continue;
            }
            for (place, node) in (0..).zip(self.instances(service)) {
                // A sidecar runs beside its instance.
                let owner = self.owner(service).unwrap_or(service);
                let zone = self.table(owner).zone(place, zones) + 1;
                let machine = self.machine(owner, place);
                let machine = machine.map(|machine| format!("/machine-{machine}")).unwrap_or_default();
                infos[node.index()].region = Some(format!("zone-{zone}{machine}"));
            }
        }
    }

    /// The machine of an instance, counted from 1. The instances of a service take the machines of their zone in turn, and each service
    /// begins one further than that before it in the alphabet. So a service keeps its machines when calls change.
    fn machine(&self, service: u32, place: u32) -> Option<u32> {
        let table = self.table(service);
        if let Some(machine) = table.machine.as_ref().or(table.machines.get(place as usize)) {
            return Some(*machine);
        }
        let (machines, zones) = (self.config.machines?, self.config.zones);
        let name = self.names[service as usize];
        let before = self.names.iter().filter(|other| **other < name && !crate::mesh::is_proxy(self.config, other));
        let zone = place % zones;
        let in_zone = (machines - zone).div_ceil(zones);
        Some(zone + (place / zones + before.count() as u32) % in_zone * zones + 1)
    }
}
