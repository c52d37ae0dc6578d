//! Every reading that the gateway has stored is accounted for.

use crate::twin::broker::Broker;
use crate::twin::message::{BROKER, GATEWAY, Msg, ReadingId, SHADOW, Write};
use crate::twin::mqtt::Change;
use crate::twin::{DELIVERED, DROPPED_AT_BROKER, DROPPED_AT_GATEWAY, READINGS};
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{Span, Time, printable};
use faultlab_core::sim::World;
use faultlab_core::sim::fault::Action;
use faultlab_core::text;

const ARRIVE: Property = Property::always(
    "acknowledged-readings-arrive",
    "A reading that the gateway has stored reaches the twin, still waits, or is counted as dropped",
    "The gateway deletes a reading when it is acknowledged. If the broker then loses it, no counter shows the gap.",
);

const AT_MOST_ONCE: Property = Property::always(
    "qos-2-delivers-at-most-once",
    "With QoS 2, no reading reaches the twin twice",
    "Subscribers pay two round trips for QoS 2 so that they need not look for duplicates.",
);

/// How many delays of messages, inboxes and disks it takes until the twin has stored a reading that is on its way.
const STEPS: u64 = 4;

const AUDIT_RETRY: Span = Span::from_millis(100);

pub(in crate::twin) struct Readings {
    qos: u32,
    /// Stored by the gateway, and neither delivered nor evicted.
    owed: OrderedSet<ReadingId>,
    delivered: OrderedSet<ReadingId>,
    duplicates: u64,
    /// How many of the owed readings are certainly lost.
    missing: u64,
    /// Whether the last audit had to allow for readings among what waited at the twin.
    is_unsure: bool,
    broker_restarts: u32,
    /// When what the broker had sent before its crash has been stored.
    audit_at: Time,
}

impl Readings {
    pub(in crate::twin) fn new(qos: u32) -> Self {
        Self {
            qos,
            owed: OrderedSet::new(),
            delivered: OrderedSet::new(),
            duplicates: 0,
            missing: 0,
            is_unsure: false,
            broker_restarts: 0,
            audit_at: Time::MAX,
        }
    }

    /// How many readings were certainly lost at the last audit, with those that the broker had dropped.
    pub(in crate::twin) fn missing(&self) -> u64 {
        self.missing
    }

    /// How often the twin has got a reading again.
    pub(in crate::twin) fn duplicates(&self) -> u64 {
        self.duplicates
    }

    /// Counts the missing readings as soon as those that are on their way have been stored.
    pub(in crate::twin) fn schedule_audit(&mut self, world: &World<Msg>) {
        self.audit_at = world.now() + world.slowest_ever().times(STEPS);
    }

    /// Schedules another audit if the last one has left readings in doubt.
    pub(in crate::twin) fn retry_audit(&mut self, world: &World<Msg>) {
        if self.is_unsure && self.audit_at == Time::MAX {
            self.audit_at = world.now() + AUDIT_RETRY;
        }
    }

    /// Returns how many readings are owed that no node has. The broker's counter must explain them.
    fn audit(&mut self, world: &World<Msg>, findings: &mut Findings) -> u64 {
        let running = world.actor::<Broker>(BROKER).filter(|_| world.is_up(BROKER)).map(Broker::store);
        // A broker that has just restarted may not have read its disk yet.
        let stores = [&world.confirmed(GATEWAY).store, &world.confirmed(BROKER).store].into_iter().chain(running);
        let held: OrderedSet<ReadingId> = stores.flat_map(|store| store.held()).collect();
        // Each input that waits at the twin, and each write that waits for its disk, may be one of them.
        let arriving = world.waiting(SHADOW) as u64 + world.unconfirmed(SHADOW);
        let gone = self.owed.difference(&held).count() as u64;
        let missing = gone.saturating_sub(arriving).max(self.missing).min(gone);
        self.missing = missing;
        self.is_unsure = missing < gone;
        let dropped = world.stats().note(DROPPED_AT_BROKER.name);
        if missing > dropped {
            let what = match world.rollbacks(GATEWAY) {
                0 => text!("{missing} acknowledged readings are gone, and the broker counted {dropped} as dropped"),
                _ => text!("{missing} readings are gone that the gateway had stored, and it has lost writes"),
            };
            findings.violated(&ARRIVE, what);
        }
        gone
    }
}

/// Whether a fault of the links may still hold back a message, for longer than any delay that the world has measured.
fn may_be_delayed(world: &World<Msg>) -> bool {
    world.faults().iter().any(|fault| matches!(fault.action, Action::Window(..)))
        && world.fault_free_since().is_none_or(|since| since > world.now())
}

impl Monitor<Msg> for Readings {
    fn claims(&self) -> Vec<Property> {
        vec![ARRIVE, AT_MOST_ONCE]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for write in world.became_confirmed(GATEWAY) {
            match write {
                // Without a barrier a reading can reach the twin before the gateway's own disk.
                Write::Session(Change::Receive { reading, queue: true, .. })
                    if !self.delivered.contains(&reading.id()) =>
                {
                    self.owed.insert(reading.id());
                }
                Write::Session(Change::Evict(id)) => _ = self.owed.remove(id),
                _ => {}
            }
        }
        for write in world.became_confirmed(SHADOW) {
            let Write::Session(Change::Receive { reading, .. }) = write else { continue };
            self.owed.remove(&reading.id());
            if !self.delivered.insert(reading.id()) {
                self.duplicates += 1;
                if self.qos == 2 {
                    let what = text!("the twin got the reading of d{} at {} twice", reading.device, reading.taken);
                    findings.violated(&AT_MOST_ONCE, what);
                }
            }
        }
        if world.incarnation(BROKER) != self.broker_restarts {
            self.broker_restarts = world.incarnation(BROKER);
            self.schedule_audit(world);
        }
        if world.now() >= self.audit_at && !may_be_delayed(world) {
            self.audit_at = Time::MAX;
            self.audit(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let count = |counter: faultlab_core::actor::Counter| world.stats().note(counter.name);
        let readings = count(READINGS);
        let gone = self.audit(world, findings);
        let missing = self.missing;
        if (missing..gone).contains(&count(DROPPED_AT_BROKER)) {
            findings.untested(ARRIVE.name, "some readings are lost, unless they are among what waits at the twin");
        }
        let waiting = self.owed.len() as u64 - missing;
        let (arrived, lost) = match self.qos {
            0 => (count(DELIVERED), readings.saturating_sub(count(DELIVERED))),
            _ => (self.delivered.len() as u64, missing + count(DROPPED_AT_GATEWAY)),
        };
        let twice = self.duplicates;
        // No node stores a reading of QoS 0, so one that is still in the network looks like a lost one.
        let or_in_flight = if self.qos == 0 && lost > 0 { " or in flight" } else { "" };
        let text = format!(
            "of {readings} at the gateway, {arrived} reached the twin ({}), {waiting} waiting, {lost} lost{or_in_flight}",
            printable::count(twice, "repeat")
        );
        let counts =
            [("all", readings), ("arrived", arrived), ("repeats", twice), ("waiting", waiting), ("lost", lost)];
        findings.remark(Remark::new("Readings", text).with_counts(counts));
    }
}
