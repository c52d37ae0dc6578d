//! A run in plain words: who is on which list, who of them is really there, and what that does to the calls.

mod calls;
mod instances;
mod lists;

use super::automation::ZoneServer;
use super::client::Client;
use super::config::Config;
use super::instance::{Instance, Phase};
use super::message::Msg;
use super::name::Occupant;
use super::server::Server;
use calls::Calls;
use faultlab_core::sim::World;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::{Narrator, finished_exchange};
use instances::Instances;
use lists::Lists;

const REGISTRY: &str = "The list in the registry";
const CLIENTS: &str = "The lists of the clients";
const CALLS: &str = "Calls that went wrong";

/// What has really become of an instance, whatever a list says.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fate {
    Runs,
    Paused,
    Hangs,
    Dead,
    /// It is dead, and another instance has its address.
    Replaced,
}

fn fate(Occupant { address, boot }: Occupant, world: &World<Msg>) -> Fate {
    match world.actor::<Instance>(address).filter(|it| world.is_up(address) && it.phase() != Phase::Away) {
        None => Fate::Dead,
        Some(instance) if instance.boot() != boot => Fate::Replaced,
        Some(instance) if instance.hangs() => Fate::Hangs,
        Some(_) if world.is_paused(address) => Fate::Paused,
        Some(_) => Fate::Runs,
    }
}

pub(super) struct Listings {
    instances: Instances,
    lists: Lists,
    calls: Calls,
}

impl Listings {
    pub(super) fn new(config: &Config, world: &World<Msg>) -> Self {
        Self { instances: Instances::default(), lists: Lists::new(config, world), calls: Calls::default() }
    }
}

impl Narrator<Msg> for Listings {
    const TABLES: &[&str] = &[REGISTRY, CLIENTS, CALLS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        // A pause changes no node.
        let mut has_fate_changed = world.has_fault_changed();
        for node in world.changed().iter().copied() {
            let exchange = finished_exchange(world).filter(|(actor, _)| *actor == node);
            let exchange = exchange.map(|(_, exchange)| exchange);
            if let Some(server) = world.actor::<Server>(node) {
                self.lists.follow_registry(node, server, exchange, world, step);
            } else if let Some(client) = world.actor::<Client>(node) {
                self.calls.follow(node, client, exchange, world, step);
            } else if let Some(instance) = world.actor::<Instance>(node) {
                has_fate_changed |= self.instances.follow(node, instance, exchange, world.now(), step);
            } else if world.actor::<ZoneServer>(node).is_some() {
                self.lists.follow_zone(node, world, step);
            } else {
                self.instances.follow_checks(node, exchange, world, step);
            }
        }
        self.lists.show(has_fate_changed, world, step);
    }
}
