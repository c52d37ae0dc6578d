//! A run in plain words: connections, readings that are late or lost, and setpoints that are undone.

mod setpoints;

use super::gateway::Gateway;
use super::kalman::Estimate;
use super::message::{BROKER, GATEWAY, Msg, ReadingId, SHADOW, node_of};
use super::properties::{Accuracy, Readings};
use super::shadow::Shadow;
use super::{Config, DELIVERED, DROPPED_AT_BROKER, DROPPED_AT_GATEWAY, READINGS};
use faultlab_check::{Findings, Monitor};
use faultlab_core::actor::{Actor, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange, has_drifted};
use setpoints::Setpoints;

/// The chart shows only the newest reading, and so no gap in the history.
const LOST: &str = "Readings that never reach the twin";
/// A reading is late if it arrives this many seconds after it was taken.
const LATE_SECONDS: u64 = 2;

pub(super) struct Story {
    links: Links,
    losses: Losses,
    freshness: Freshness,
    setpoints: Setpoints,
}

impl Story {
    pub(super) fn new(config: &Config) -> Self {
        let losses = Losses {
            qos: config.qos,
            readings: Readings::new(config.qos),
            drops: OrderedMap::new(),
            missing: 0,
            repeats: 0,
            gateway_rollbacks: 0,
            has_gateway_lost: false,
            gaps: Gaps::default(),
        };
        let freshness =
            Freshness { accuracy: Accuracy::new(config), newest: Time::ZERO, is_late: false, is_wrong: false };
        Self { links: Links::default(), losses, freshness, setpoints: Setpoints::default() }
    }
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        if self.links.follow(world, step) {
            self.losses.drops.values_mut().for_each(|drops| drops.is_told = false);
            self.losses.gaps.unexplained.is_told = false;
        }
        self.losses.follow(world, step);
        self.freshness.follow(world, step);
        self.setpoints.follow(world, step);
    }
}

/// Whether the gateway and the shadow service are connected to the broker, once they have been.
#[derive(Default)]
struct Links(OrderedMap<NodeId, bool>);

impl Links {
    /// Returns whether a connection has begun or ended.
    fn follow(&mut self, world: &World<Msg>, step: &mut Step) -> bool {
        let Some((node, exchange)) = finished_exchange(world) else { return false };
        let role = world.actor::<Gateway>(node).map(Actor::role).or(world.actor::<Shadow>(node).map(Actor::role));
        let Some(is_connected) = role.map(|role| role != "offline") else { return false };
        if is_connected == self.0.get(&node).is_some_and(|was_connected| *was_connected) {
            return false;
        }
        let is_first = self.0.insert(node, is_connected).is_none();
        let waiting = world.node(node).disk().store.waiting();
        match exchange.input {
            _ if is_first => step.routine(text!("The {node} connects to the broker.")),
            _ if is_connected && waiting > 1 => {
                step.key(text!("The {node} is connected again, and has {waiting} readings to send."))
            }
            _ if is_connected => step.key(text!("The {node} is connected to the broker again.")),
            Input::Start => step.key(text!("The {node} restarts, and is offline until it has a new connection.")),
            Input::Timer(_) if has_drifted(world, node) => step.key(text!(
                "By its own clock, the {node} has heard nothing from the broker for too long. It is offline."
            )),
            Input::Timer(_) => {
                step.key(text!("The {node} has heard nothing from the broker for too long, and is offline."))
            }
            _ => step.key(text!("The broker no longer knows the connection of the {node}, which is now offline.")),
        }
        true
    }
}

struct Losses {
    qos: u32,
    /// It knows which readings no node has any more.
    readings: Readings,
    drops: OrderedMap<NodeId, Drops>,
    missing: u64,
    repeats: u64,
    gateway_rollbacks: u32,
    /// Whether the gateway has lost writes since missing readings were last told.
    has_gateway_lost: bool,
    gaps: Gaps,
}

#[derive(Default)]
struct Drops {
    count: u64,
    /// Whether they have been told since a connection last began or ended.
    is_told: bool,
}

impl Losses {
    fn follow(&mut self, world: &World<Msg>, step: &mut Step) {
        let at_broker = world.stats().note(DROPPED_AT_BROKER.name);
        self.follow_drops(GATEWAY, world.stats().note(DROPPED_AT_GATEWAY.name), step);
        self.follow_drops(BROKER, at_broker, step);
        if self.qos == 0 {
            self.gaps.follow(world, self.drops.values().map(|drops| drops.count).sum(), step);
        }
        if std::mem::replace(&mut self.gateway_rollbacks, world.rollbacks(GATEWAY)) < self.gateway_rollbacks {
            self.has_gateway_lost = true;
            self.readings.schedule_audit(world);
        }
        self.readings.retry_audit(world);
        self.readings.step(world, &mut Findings::default());
        if std::mem::replace(&mut self.missing, self.readings.missing()) < self.missing && self.missing > at_broker {
            step.harm(match std::mem::take(&mut self.has_gateway_lost) {
                true => "The gateway has lost data in a crash, and readings that were already stored are gone. No node has a copy of them.",
                false => "The broker has crashed, and readings that were already stored are gone. No node has a copy of them.",
            });
            step.show(LOST, "after a crash", vec![Cell::new(text!("{} lost", self.missing - at_broker), Ink::Wrong)]);
        }
        if std::mem::replace(&mut self.repeats, self.readings.duplicates()) < self.repeats && self.qos == 2 {
            step.harm("The twin gets the same reading twice, although QoS 2 promises to deliver it exactly once.");
        }
    }

    fn follow_drops(&mut self, node: NodeId, count: u64, step: &mut Step) {
        let drops = self.drops.entry(node).or_default();
        if std::mem::replace(&mut drops.count, count) == count {
            return;
        }
        step.show(LOST, node.to_string(), vec![Cell::new(text!("{count} dropped"), Ink::Wrong)]);
        if !std::mem::replace(&mut drops.is_told, true) {
            step.harm(match (node, self.qos) {
                (GATEWAY, 0) => "The gateway is offline, and drops readings: with QoS 0 it stores none.",
                (GATEWAY, _) => "The buffer of the gateway is full, so it drops readings.",
                (_, 0) => {
                    "The twin is not connected, so the broker drops the readings for it: with QoS 0 it queues none."
                }
                _ => "The queue of the broker is full. It acknowledges readings, and drops them.",
            });
        }
    }
}

/// Readings of QoS 0 arrive in order or never, so each one that arrives shows which earlier ones are lost.
#[derive(Default)]
struct Gaps {
    expected: OrderedSet<ReadingId>,
    /// How many readings of the gateway are no newer than those that the twin has.
    due: u64,
    /// Those of them that are neither delivered nor counted as dropped.
    unexplained: Drops,
}

impl Gaps {
    fn follow(&mut self, world: &World<Msg>, dropped: u64, step: &mut Step) {
        if let Some((GATEWAY, exchange)) = finished_exchange(world)
            && let Input::Message { message: Msg::Reading(reading), .. } = &exchange.input
            && exchange.has_counted(READINGS)
        {
            self.expected.insert(reading.id());
        }
        if !finished_exchange(world).is_some_and(|(_, exchange)| exchange.has_counted(DELIVERED)) {
            return;
        }
        let Some(shadow) = world.actor::<Shadow>(SHADOW) else { return };
        let before = self.expected.len();
        for Estimate { reading, .. } in shadow.estimates().iter().flatten() {
            self.expected.retain(|(device, number)| *device != reading.device || *number > reading.step);
        }
        self.due += (before - self.expected.len()) as u64;
        let lost = self.due.saturating_sub(world.stats().note(DELIVERED.name) + dropped);
        if lost <= self.unexplained.count {
            return;
        }
        self.unexplained.count = lost;
        step.show(LOST, "on the way", vec![Cell::new(text!("{lost} lost"), Ink::Wrong)]);
        if !std::mem::replace(&mut self.unexplained.is_told, true) {
            step.harm("Earlier readings were lost on their way to the twin. With QoS 0, no node sends them again.");
        }
    }
}

/// Follows the twin of the first device, as the chart does.
struct Freshness {
    accuracy: Accuracy,
    newest: Time,
    is_late: bool,
    is_wrong: bool,
}

impl Freshness {
    fn follow(&mut self, world: &World<Msg>, step: &mut Step) {
        let device = node_of(1);
        if let Some(comparison) = self.accuracy.observe(world) {
            let (mean, truth) = (comparison.mean, comparison.truth);
            let error = (mean - truth).abs();
            // Noise alone leaves the band now and then, but hardly by so much.
            if !self.is_wrong && error > (2.0 * comparison.band).max(2.0) {
                self.is_wrong = true;
                step.key(text!(
                    "The twin believes that it is {mean:.1} degrees at {device}. In truth it is {truth:.1}."
                ));
            }
            self.is_wrong &= error > comparison.band;
        }
        let Some(newest) = self.accuracy.newest().filter(|newest| *newest > self.newest) else { return };
        self.newest = newest;
        let seconds = world.now().since(newest).as_nanos() / 1_000_000_000;
        let age = Span::from_secs(seconds);
        if !self.is_late && seconds >= LATE_SECONDS {
            self.is_late = true;
            step.key(text!("The twin gets a reading of {device} that is already {age} old."));
        } else if self.is_late && seconds == 0 {
            self.is_late = false;
            step.key(text!("The twin has a fresh reading of {device} again."));
        }
        step.trouble(SHADOW, self.is_late.then(|| text!("{age} behind")));
    }
}
