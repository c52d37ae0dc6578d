//! Which events a monitor must see.
//!
//! Most monitors that judge liveness look a few times a second, and those that judge answers only when an operation begins or ends. A call
//! that returns at once still costs as much as a small handler. So a monitor can say what it waits for, and the [`Judge`](super::Judge)
//! leaves it alone until then.

use faultlab_core::actor::Protocol;
use faultlab_core::engine::Time;
use faultlab_core::sim::World;

/// The events that a monitor waits for: see [`Monitor::interest`](super::Monitor::interest).
///
/// ```
/// use faultlab::check::Interest;
/// use faultlab::engine::{Span, Time};
///
/// // The monitor hears what clients see, and takes its next look at the servers after a second.
/// let interest = Interest::from_time(Time::ZERO + Span::from_secs(1)).or_operations();
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interest {
    time: Time,
    event: u64,
    operations: bool,
}

impl Interest {
    /// Every event, until the run ends.
    pub const ALL: Self = Self { time: Time::ZERO, event: 0, operations: true };
    /// No further event. The monitor still sees the [end](super::Monitor::end).
    pub const NONE: Self = Self { time: Time::MAX, event: u64::MAX, operations: false };
    /// The events at which an operation begins or ends: those with a [history](World::history).
    pub const OPERATIONS: Self = Self::NONE.or_operations();

    /// The first event at this time or later.
    pub const fn from_time(time: Time) -> Self {
        Self { time, ..Self::NONE }
    }

    /// The first event after which the run has handled so many.
    pub const fn from_event(event: u64) -> Self {
        Self { event, ..Self::NONE }
    }

    /// The same, or an earlier event at which an operation begins or ends.
    pub const fn or_operations(self) -> Self {
        Self { operations: true, ..self }
    }

    /// The events that either waits for.
    #[inline]
    pub fn or(self, other: Self) -> Self {
        let (time, event) = (self.time.min(other.time), self.event.min(other.event));
        Self { time, event, operations: self.operations || other.operations }
    }

    /// Whether the last event of the world is one of them.
    #[inline]
    pub(super) fn covers<P: Protocol>(self, world: &World<P>) -> bool {
        world.now() >= self.time || world.stats().events >= self.event || self.operations && !world.history().is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Findings, Judge, Monitor, Property};
    use faultlab_core::actor::{Actor, Context, OpId};
    use faultlab_core::engine::{NodeId, Span};
    use faultlab_core::sim::{Cluster, Setup};

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Silence;
    faultlab_core::protocol!(Silence);

    /// Has an event in every millisecond, and answers at once.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Ticker;

    impl Actor<Silence> for Ticker {
        fn on_start(&mut self, ctx: &mut Context<Silence>) {
            self.on_timer((), ctx);
        }

        fn on_timer(&mut self, (): (), ctx: &mut Context<Silence>) {
            ctx.arm((), Span::from_millis(1));
        }

        fn on_op(&mut self, id: OpId, (): (), ctx: &mut Context<Silence>) {
            ctx.reply(id, ());
        }

        fn on_message(&mut self, _: NodeId, _: Silence, _: &mut Context<Silence>) {}
    }

    /// Waits for one thing after the other, and reports each event that it is shown.
    struct Sleeper {
        name: char,
        interests: Vec<Interest>,
        seen: std::sync::mpsc::Sender<String>,
    }

    impl Monitor<Silence> for Sleeper {
        fn claims(&self) -> Vec<Property> {
            Vec::new()
        }

        fn interest(&self) -> Interest {
            self.interests.first().copied().unwrap_or(Interest::NONE)
        }

        fn step(&mut self, world: &World<Silence>, _: &mut Findings) {
            self.interests.drain(..self.interests.len().min(1));
            self.seen.send(format!("{}{}", self.name, world.stats().events)).unwrap();
        }
    }

    #[test]
    fn monitors_see_what_they_wait_for_and_keep_their_order() {
        let at = |micros| Time::ZERO + Span::from_micros(micros);
        let mut cluster = Cluster::new();
        let client = cluster.client("c1", Ticker);
        let (seen, log) = std::sync::mpsc::channel();
        let sleeper = |name, interests: &[Interest]| -> Box<dyn Monitor<Silence>> {
            Box::new(Sleeper { name, interests: interests.to_vec(), seen: seen.clone() })
        };
        let mut judge = Judge::new(vec![
            sleeper('a', &[Interest::from_time(at(1_500)), Interest::from_time(at(5_000)).or_operations()]),
            sleeper('b', &[Interest::from_event(5), Interest::ALL]),
            sleeper('c', &[Interest::OPERATIONS, Interest::OPERATIONS]),
            sleeper('d', &[]),
        ]);
        // The start is event 1, the ticks are 2 to 4, the operation is 5, and two ticks follow.
        let mut world = World::new(Setup::new(cluster, 1, Span::from_millis(5)));
        while let Some(step) = world.step() {
            judge.step(&world, step.record);
            if world.stats().events == 4 {
                world.request(client, ());
                judge.step(&world, world.last_record());
            }
        }
        assert_eq!(log.try_iter().collect::<Vec<_>>().join(" "), "a3 a5 b5 c5 b6 b7");
    }
}
