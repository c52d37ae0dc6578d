//! A node that waits for another one must have a timer that ends the wait.
//!
//! Drawn faults end, so a sweep never sees a server wait for ever for a dead node. This rule finds such waits while the node lives.

use crate::log::Config;
use crate::log::broker::Broker;
use crate::log::coordinator::Coordinator;
use crate::log::producer::Producer;
use crate::log::protocol::disk::Phase;
use crate::log::protocol::{Msg, Timer};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use std::sync::Arc;

const BOUNDED: Property = Property::always(
    "waits-have-timeouts",
    "Each live broker, in-sync follower, member of the group, rebalance and unfinished transaction has a timeout",
    "Otherwise one dead node stops a partition for ever.",
);

/// A busy server sets its timers when its work is done. So a timer counts as missing only after so many events in a row.
const EVENTS: u32 = 3;

#[derive(Clone, Hash)]
pub(super) struct Waits {
    config: Arc<Config>,
    /// For each node that may wait: the timer that is missing, and for how many events.
    missing: Vec<(Option<Timer>, u32)>,
}

fn is_armed(world: &World<Msg>, node: NodeId, timer: Timer) -> bool {
    world.timers(node).any(|(armed, _)| armed == timer)
}

impl Waits {
    pub(super) fn new(config: &Arc<Config>, producers: u32) -> Self {
        let nodes = if config.transactions { config.producer(producers) } else { config.consumer(0) };
        Self { config: config.clone(), missing: vec![(None, 0); nodes.index()] }
    }

    fn missing_timer(&self, world: &World<Msg>, node: NodeId) -> Option<Timer> {
        let disk = world.node(node).disk();
        let is_missing = |timer: &Timer| !is_armed(world, node, *timer);
        if node == self.config.controller() {
            return disk.metadata.as_ref()?.live.iter().map(NodeId).map(Timer::Session).find(is_missing);
        }
        if let Some(broker) = world.actor::<Broker>(node) {
            return broker.settled_leaders().find_map(|replica| {
                let followers = replica.state.isr.iter().map(NodeId).filter(|follower| *follower != node);
                followers.map(|follower| Timer::Lag(replica.partition, follower)).find(is_missing)
            });
        }
        if let Some(producer) = world.actor::<Producer>(node) {
            return producer.oldest().map(|_| Timer::Step).filter(is_missing);
        }
        let rebalances = world.actor::<Coordinator>(node)?.rebalances();
        let sessions = disk.group.members.iter().filter(|_| !rebalances).map(|member| Timer::Session(member.node));
        let open = disk.transactions.iter().filter(|(_, state)| state.phase != Phase::Empty);
        open.map(|(id, _)| Timer::Transaction(*id))
            .chain(sessions)
            .chain(rebalances.then_some(Timer::Rebalance))
            .find(is_missing)
    }
}

impl Monitor<Msg> for Waits {
    fn claims(&self) -> Vec<Property> {
        vec![BOUNDED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (node, (missing, _)) in world.ids().zip(&mut self.missing) {
            missing.take_if(|timer| is_armed(world, node, *timer));
        }
        for &node in world.acted() {
            let Some(&(before, events)) = self.missing.get(node.index()) else { continue };
            let missing = self.missing_timer(world, node).filter(|_| world.is_up(node));
            let events = if missing.is_some() && missing == before { events + 1 } else { 1 };
            self.missing[node.index()] = (missing, events);
            if let Some(timer) = missing.filter(|_| events == EVENTS) {
                findings.violated(&BOUNDED, text!("{} waits without the timer {timer:?}", world.info(node).name));
            }
        }
    }
}
