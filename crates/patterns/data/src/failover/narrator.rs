//! A run in plain words. This file tells what the monitors do, and `replication` tells the rest.

use super::message::{Disk, Msg};
use super::{CANDIDACIES, Config, server};
use crate::keyspace::{Key, Value};
use crate::narration::Once;
use crate::replication::log::{Contents, Term};
use crate::replication::message::Call;
use crate::replication::narrator::{Replicas, Store, TABLES};
use crate::replication::properties::surviving;
use crate::replication::stream::Primary;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::{Narrator, finished_exchange, has_drifted};

impl Store<Msg> for Config {
    fn groups(&self) -> Vec<Vec<NodeId>> {
        vec![self.server_ids().collect()]
    }

    fn is_lossy(&self) -> bool {
        self.persistence.is_lossy()
    }

    fn locate(&self, world: &World<Msg>, key: Key) -> (usize, Option<Value>) {
        (0, surviving(world, self.server_ids(), self.is_lossy()).contents.value(key))
    }

    fn term(disk: &Disk, _: usize) -> Option<Term> {
        server::current(disk)
    }

    fn primary(world: &World<Msg>, node: NodeId) -> Option<&Primary<Msg>> {
        world.actor::<server::Server>(node)?.primary.as_ref()
    }

    fn call(message: &Msg) -> Option<&Call> {
        if let Msg::Call(call) = message { Some(call) } else { None }
    }
}

pub(super) struct Failovers {
    config: Config,
    replicas: Replicas,
    /// The primary that each monitor knew after the last step.
    terms: OrderedMap<NodeId, Term>,
    once: Once,
}

impl Failovers {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            replicas: Replicas::new(config),
            terms: OrderedMap::new(),
            once: Once::default(),
        }
    }

    fn follow_monitor(&mut self, world: &World<Msg>, monitor: NodeId, exchange: &Exchange<Msg>, step: &mut Step) {
        let term = world.node(monitor).disk().term;
        let before = self.terms.insert(monitor, term).unwrap_or_default();
        let primary = term.primary;
        let surveys = exchange.sent().any(|(_, message)| matches!(message, Msg::Survey(_)));
        let sentence = match exchange.input {
            Input::Timer(_) if term != before => {
                return step.key(text!("The monitor {monitor} chooses {primary} as the new primary."));
            }
            Input::Timer(_) if exchange.has_counted(CANDIDACIES) && has_drifted(world, monitor) => text!(
                "For {} by its own clock, the monitor {monitor} has had no sign that the primary {primary} works. It calls a vote on a failover.",
                self.config.down_after
            ),
            Input::Timer(_) if exchange.has_counted(CANDIDACIES) => text!(
                "For {}, the monitor {monitor} has had no sign that the primary {primary} works. It calls a vote on a failover.",
                self.config.down_after
            ),
            // It repeats its survey only if the answers so far allow no choice.
            Input::Timer(_) if surveys => {
                text!("The monitor {monitor} finds no server that it may safely promote, so the failover waits.")
            }
            Input::Message { .. } if surveys => {
                text!("The monitor {monitor} has enough votes, and asks the servers how far their logs go.")
            }
            _ => return,
        };
        self.once.key(world, step, sentence);
    }
}

impl Narrator<Msg> for Failovers {
    const TABLES: &[&str] = TABLES;

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        if let Some((node, exchange)) = finished_exchange(world)
            && world.node(node).role() == "monitor"
        {
            self.follow_monitor(world, node, exchange, step);
        }
        if let Some((server, exchange)) = finished_exchange(world)
            && let Input::Message { from, message: Msg::Read(_, key, _) } = exchange.input
        {
            step.routine(match exchange.sent().next() {
                Some((_, Msg::Behind(_))) => text!("{server} is behind what {from} has seen, and declines its read."),
                _ => text!("{server} answers the read of {key} by {from}."),
            });
        }
        self.replicas.step(&self.config, world, step);
    }
}
