//! A run in plain words. This file tells of elections, outages and moving slots, and `replication` tells the rest.

use super::controller::Controller;
use super::disk::Disk;
use super::map::{Layout, Map, Migration, slot};
use super::message::Msg;
use super::server::Server;
use super::{Config, KEYS_MIGRATED, properties};
use crate::keyspace::{Key, Value};
use crate::narration::Once;
use crate::replication::log::Term;
use crate::replication::message::{Call, Reply};
use crate::replication::narrator::{Replicas, Store, TABLES};
use crate::replication::stream::Primary;
use faultlab_core::actor::{Actor, Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::{Narrator, finished_exchange, has_drifted};

impl Store<Msg> for Config {
    fn groups(&self) -> Vec<Vec<NodeId>> {
        (0..self.shards as usize).map(|shard| self.members(shard).collect()).collect()
    }

    fn is_lossy(&self) -> bool {
        self.persistence.is_lossy()
    }

    fn locate(&self, world: &World<Msg>, key: Key) -> (usize, Option<Value>) {
        (properties::newest(self, world).layout.owner(slot(key)), properties::held(self, world, key))
    }

    fn term(disk: &Disk, shard: usize) -> Option<Term> {
        disk.map.terms.get(shard).copied()
    }

    fn primary(world: &World<Msg>, node: NodeId) -> Option<&Primary<Msg>> {
        world.actor::<Server>(node)?.primary.as_ref()
    }

    fn call(message: &Msg) -> Option<&Call> {
        if let Msg::Call(call) = message { Some(call) } else { None }
    }
}

pub(super) struct Slots {
    config: Config,
    replicas: Replicas,
    /// The latest layout that a server has confirmed, and the latest primaries that the controllers have chosen.
    map: Map,
    leaders: OrderedSet<NodeId>,
    once: Once,
}

impl Slots {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            replicas: Replicas::new(config),
            map: Map::new(config.shards),
            leaders: OrderedSet::new(),
            once: Once::default(),
        }
    }

    fn follow_layout(&mut self, layout: &Layout, step: &mut Step) {
        if layout.version <= self.map.layout.version {
            return;
        }
        let before = std::mem::replace(&mut self.map.layout, layout.clone());
        if let Some(Migration { first, last, to, .. }) = before.migration {
            step.key(text!("The move ends, and slots {first} to {last} now belong to shard {}.", to + 1));
            self.replicas.recount();
        }
        if let Some(Migration { first, last, from, to }) = layout.migration {
            step.key(text!("Slots {first} to {last} begin to move from shard {} to shard {}.", from + 1, to + 1));
        }
    }

    fn follow_service(&mut self, world: &World<Msg>, node: NodeId, server: &Server, step: &mut Step) {
        let map = &world.node(node).disk().map;
        let is_primary = world.is_up(node) && server.role() == "primary";
        let is_stopped = is_primary && !server.is_serving(world.steady_clock(node), map);
        if !self.replicas.set_stopped(node, is_stopped) || !is_primary {
            return;
        }
        let starts = finished_exchange(world).is_some_and(|(_, exchange)| exchange.input == Input::Start);
        let failed = map.primaries().find(|primary| self.config.full_coverage && server.has_failed(*primary));
        step.key(match failed {
            _ if !is_stopped => text!("{node} serves requests again."),
            _ if !self.config.gossips() => text!("{node} has no lease from the controllers, so it refuses requests."),
            _ if starts => text!("{node} may have been replaced while it was down, so it refuses requests at first."),
            Some(failed) => {
                text!("{node} refuses all requests, because the shard of {failed} has no working primary.")
            }
            None => text!("{node} has lost contact with the majority of the primaries, so it refuses requests."),
        });
    }

    fn follow_exchange(&mut self, world: &World<Msg>, node: NodeId, exchange: &Exchange<Msg>, step: &mut Step) {
        if let Input::Message { from, .. } = exchange.input
            && exchange.has_counted(KEYS_MIGRATED)
        {
            step.routine(text!("{node} takes over a batch of keys from {from}."));
        }
        for (to, message) in exchange.sent() {
            let sentence = match message {
                Msg::Fail(silent) => {
                    text!("A majority of the primaries gets no answer from {silent}, so it is marked as failed.")
                }
                Msg::RequestVote(Term { primary, .. }, _) => {
                    text!("{node} asks the other primaries for their votes, to replace {primary}.")
                }
                Msg::Call(Call::Response(_, Reply::Ask(target, _))) => {
                    text!("{node} sends clients on to {target} for the moving keys that it does not have.")
                }
                Msg::Call(Call::Response(_, Reply::Moved(owner))) => {
                    step.routine(text!("{node} does not serve this key, and redirects {to} to {owner}."));
                    continue;
                }
                _ => continue,
            };
            self.once.key(world, step, sentence);
        }
    }

    fn follow_replica(&mut self, world: &World<Msg>, node: NodeId, server: &Server, step: &mut Step) {
        let Some(Term { primary, .. }) = Config::term(world.node(node).disk(), self.config.shard_of(node)) else {
            return;
        };
        if server.has_failed(primary) && !server.is_fresh(world.steady_clock(node)) {
            let sentence =
                text!("{node} is not allowed to replace {primary}, because it cannot tell that its data is recent.");
            self.once.key(world, step, sentence);
        }
    }

    fn follow_controller(&mut self, world: &World<Msg>, node: NodeId, controller: &Controller, step: &mut Step) {
        if controller.role() != "leader" {
            if self.leaders.remove(&node) && world.is_up(node) {
                step.key(text!("{node} no longer leads the controllers."));
            }
        } else if self.leaders.insert(node) {
            step.key(text!("The controllers elect {node} as their leader."));
        }
        for (known, chosen) in self.map.terms.iter_mut().zip(&controller.core.machine().terms) {
            if chosen > known {
                let (old, new) = (known.primary, chosen.primary);
                step.key(match has_drifted(world, node) {
                    true => text!("By the clock of {node}, the lease of {old} has run out. The controllers choose {new} to replace it."),
                    false => text!("The lease of {old} has run out, so the controllers choose {new} to replace it."),
                });
                *known = *chosen;
            }
        }
    }
}

impl Narrator<Msg> for Slots {
    const TABLES: &[&str] = TABLES;

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        if let Some((node, exchange)) = finished_exchange(world) {
            self.follow_exchange(world, node, exchange, step);
        }
        for &node in world.changed() {
            if let Some(server) = world.actor::<Server>(node) {
                self.follow_layout(&world.confirmed(node).map.layout, step);
                self.follow_service(world, node, server, step);
                self.follow_replica(world, node, server, step);
            } else if let Some(controller) = world.actor::<Controller>(node) {
                self.follow_controller(world, node, controller, step);
            }
        }
        self.replicas.step(&self.config, world, step);
    }
}
