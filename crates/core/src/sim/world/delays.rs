//! What an observer must know before it says that something is late: which nodes are busy, and how wrong clocks run.

use super::World;
use crate::actor::Protocol;
use crate::engine::{NodeId, Span, Time};

impl<P: Protocol> World<P> {
    /// Whether the node works on an input, or has inputs that wait. Its memory may then be ahead of its timers, messages and writes.
    pub fn is_busy(&self, id: NodeId) -> bool {
        let host = &self.hosts[id.index()];
        host.wake.is_some() || !host.deferred.is_empty() || !host.inbox.is_empty()
    }

    /// Whether it has handled an input, and its timers, messages and writes still wait for the end of that work.
    pub fn has_deferred_effects(&self, id: NodeId) -> bool {
        !self.hosts[id.index()].deferred.is_empty()
    }

    /// The longest that a message, a sync, or an input at a busy node has taken in the whole run, except while a fault lasted.
    /// Unlike [`slowest`](Self::slowest), it does not begin anew with each lost message.
    pub fn slowest_ever(&self) -> Span {
        self.fault_free.slowest_ever()
    }

    /// When a fault last began or ended; `None` before the first. A fault that ends with the run counts as one that never ends.
    pub fn last_fault_change(&self) -> Option<Time> {
        self.timetable.last_change
    }

    /// How long a timer of this length takes on the slowest clock. Only the drift that clocks have throughout the run counts: a
    /// drift that begins later is a fault.
    pub fn on_slowest_clock(&self, span: Span) -> Span {
        self.slowest_clock.lasts(span)
    }

    /// How long a timer of this length takes on the fastest clock, in the same way.
    pub fn on_fastest_clock(&self, span: Span) -> Span {
        self.fastest_clock.lasts(span)
    }
}
