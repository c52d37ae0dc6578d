//! What a scan owes: it repeats each call that is due, and puts the next repetition off.
//!
//! A call that stays due is either never repeated, or repeated at every scan. This shows only while the receiver does not answer, so no
//! liveness property can see it.

use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const PUT_OFF: Property = Property::always(
    "retries-keep-their-interval",
    "A scan leaves no call due: the next repetition waits for its interval",
    "A server that repeats all calls at every scan floods a receiver that is already in trouble.",
);

/// When the first call of a node is due, on its clock.
type Earliest<P> = fn(&World<P>, NodeId) -> Option<LocalTime>;

/// A node with a call that is due.
#[derive(PartialEq)]
struct Overdue {
    node: NodeId,
    due: LocalTime,
    incarnation: u32,
    /// How far its clock is off. A restart or a change of the clock moves the timer without a scan.
    offset: u64,
}

/// Watches the nodes that scan for calls to repeat.
pub(crate) struct Scans<P: Protocol> {
    timer: P::Timer,
    earliest: Earliest<P>,
    interval: Span,
    look_at: Time,
    /// What was due at the last look, and the time of the next scan then.
    overdue: Vec<(Overdue, Time)>,
}

impl<P: Protocol> Scans<P> {
    /// This timer starts a scan, at least once in this interval.
    pub(crate) fn new(timer: P::Timer, interval: Span, earliest: Earliest<P>) -> Self {
        Self { timer, earliest, interval, look_at: Time::ZERO, overdue: Vec::new() }
    }

    fn overdue(&self, world: &World<P>, node: NodeId) -> Option<(Overdue, Time)> {
        let clock = world.local_clock(node);
        let due = (self.earliest)(world, node).filter(|due| *due <= clock)?;
        let (_, scan) = world.timers(node).find(|(timer, _)| *timer == self.timer)?;
        let offset = clock.as_nanos().wrapping_sub(world.now().as_nanos());
        Some((Overdue { node, due, incarnation: world.incarnation(node), offset }, scan?))
    }
}

impl<P: Protocol> Monitor<P> for Scans<P> {
    fn claims(&self) -> Vec<Property> {
        vec![PUT_OFF]
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if world.now() < self.look_at {
            return;
        }
        self.look_at = world.now() + self.interval.times(4);
        let overdue: Vec<_> = world.ids().filter_map(|node| self.overdue(world, node)).collect();
        for (call, scan) in &overdue {
            if self.overdue.iter().any(|(known, earlier)| known == call && earlier < scan) {
                let (name, due) = (&world.info(call.node).name, call.due);
                findings.violated(&PUT_OFF, text!("{name} has scanned its calls, and one is still due since {due}"));
            }
        }
        self.overdue = overdue;
    }
}
