//! Liveness after the faults: the service is not dead.
//!
//! Liveness cannot be judged while faults go on: a cluster that is always partitioned may rightly do nothing. [`Progress`] knows the
//! timetable of faults and demands one operation after the last of them. The fault-free period between two faults is judged by
//! [`Service`](super::Service) and [`Backlog`](super::Backlog).

use crate::{Findings, Interest, Kind, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const NAME: &str = "progress-after-faults";

/// The property, for catalogues.
pub const PROGRESS: Property = Property {
    name: NAME,
    claim: "At least one operation succeeds within a bound once no fault begins or ends any more",
    why: "An inert cluster breaks no safety property; this is what tells it from a healthy one.",
    kind: Kind::Settles,
};

/// Demands that an operation which began after `settled` succeeds within `bound`.
#[derive(Clone, Debug)]
pub struct Progress {
    settled: Time,
    bound: Span,
    done: bool,
}

impl Progress {
    /// `settled` is when the last fault ends.
    pub fn new(settled: Time, bound: Span) -> Self {
        Self { settled, bound, done: false }
    }
}

impl<P: Protocol> Monitor<P> for Progress {
    fn claims(&self) -> Vec<Property> {
        vec![PROGRESS]
    }

    fn interest(&self) -> Interest {
        if self.done { Interest::NONE } else { Interest::from_time(self.settled) }
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if self.done || world.now() < self.settled {
            return;
        }
        let completed = |event: &HistoryEvent<P>| matches!(event, HistoryEvent::Return { outcome: Outcome::Ok, invoked, .. } if *invoked >= self.settled);
        if world.now() > self.settled + self.bound {
            self.done = true;
            let text = text!("no operation that began after {} completed within {}", self.settled, self.bound);
            findings.broken(NAME, text);
        } else if world.history().iter().any(completed) {
            self.done = true;
            findings.happened(NAME);
        }
    }
}
