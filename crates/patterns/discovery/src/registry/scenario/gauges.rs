//! What is worth watching over a run: how long the lists are, and how wrong.

use crate::registry::automation::ZoneServer;
use crate::registry::client::Client;
use crate::registry::instance::Instance;
use crate::registry::message::Msg;
use crate::registry::name::Occupant;
use crate::registry::server::Server;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_scenario::Gauge;

pub(super) const ALL: &[Gauge<Msg>] = &[
    Gauge { name: "listed", about: "instances that a registry lists, or that a zone's records name", read: listed },
    Gauge {
        name: "known",
        about: "instances that a client would call",
        read: |world, node| Some(known(world, node)?.len() as u64),
    },
    Gauge {
        name: "dead",
        about: "of these, instances that are gone, replaced or hanging",
        read: |world, node| Some(known(world, node)?.iter().filter(|known| !answers(world, known)).count() as u64),
    },
];

fn listed(world: &World<Msg>, node: NodeId) -> Option<u64> {
    if let Some(server) = world.actor::<Server>(node) {
        return Some(server.catalog().len() as u64);
    }
    world.actor::<ZoneServer>(node)?;
    let zone = &world.node(node).disk().zone;
    Some(zone.records.keys().filter_map(|record| zone.answer(*record)).map(|list| list.len() as u64).sum())
}

fn known(world: &World<Msg>, node: NodeId) -> Option<Vec<Occupant>> {
    let client = world.actor::<Client>(node)?;
    Some(client.choices(world.local_clock(node)))
}

fn answers(world: &World<Msg>, known: &Occupant) -> bool {
    let instance = world.actor::<Instance>(known.address);
    world.is_up(known.address) && instance.is_some_and(|it| it.serves() && it.boot() == known.boot)
}
