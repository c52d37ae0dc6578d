//! Deadlines: a client that runs ends each operation in time, whatever happens to the servers.
//!
//! This is the one promise about time that needs no fault-free period. It is measured on the client's own clock.

use crate::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const IN_TIME: Property = Property::always(
    "clients-give-up-in-time",
    "A client that gets no answer gives up after its deadline",
    "A call without a deadline blocks its caller for as long as the outage lasts.",
);

/// Demands that no operation stays the oldest one of its client for twice its deadline.
pub struct Deadline {
    give_up: Span,
    /// When the oldest operation of each client was first seen, on the clock of its client.
    open: OrderedMap<OpId, LocalTime>,
    look_at: Time,
    /// Whether an operation has lasted until its deadline.
    has_expired: bool,
}

impl Deadline {
    /// Clients give up this long after they were asked.
    pub fn new(give_up: Span) -> Self {
        Self { give_up, open: OrderedMap::new(), look_at: Time::ZERO, has_expired: false }
    }

    fn look<P: Protocol>(&mut self, world: &World<P>, findings: &mut Findings) {
        self.look_at = world.now() + self.give_up / 2;
        let known = std::mem::take(&mut self.open);
        let bound = (self.give_up + world.slowest()).times(2);
        for (client, op) in oldest(world.open_ops().collect()) {
            if world.is_paused(client) || world.waiting(client) > 0 || world.unconfirmed(client) > 0 {
                continue;
            }
            let now = world.steady_clock(client);
            let since = known.get(&op).copied().unwrap_or(now);
            self.has_expired |= now.since(since) >= self.give_up;
            if now.since(since) > bound {
                let (name, waited, give_up) = (&world.info(client).name, now.since(since), self.give_up);
                let text = text!("{name} has waited {waited} for {op}, but must give up after {give_up}");
                return findings.violated(&IN_TIME, text);
            }
            self.open.insert(op, since);
        }
    }
}

/// The oldest of each client's open operations. A client that carries out one operation at a time lets the others wait, so their
/// deadlines begin when they are the oldest.
fn oldest(open: Vec<(NodeId, OpId)>) -> OrderedMap<NodeId, OpId> {
    let mut oldest = OrderedMap::new();
    for (client, op) in open {
        let known = oldest.entry(client).or_insert(op);
        *known = op.min(*known);
    }
    oldest
}

impl<P: Protocol> Monitor<P> for Deadline {
    fn claims(&self) -> Vec<Property> {
        vec![IN_TIME]
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        let looks = Interest::from_time(self.look_at);
        if self.has_expired { looks } else { looks.or_operations() }
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(_), invoked, time, .. } = event {
                self.has_expired |= time.since(*invoked) >= world.on_fastest_clock(self.give_up);
            }
        }
        if world.now() >= self.look_at {
            self.look(world, findings);
        }
    }

    fn end(&mut self, _: &World<P>, findings: &mut Findings) {
        if !self.has_expired {
            findings.untested(IN_TIME.name, "no client waited until its deadline");
        }
    }
}
