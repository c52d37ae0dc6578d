//! Faults that wait for a moment.

use super::{Event, World};
use crate::actor::Protocol;
use crate::engine::{NodeId, SpanRange};
use crate::sim::moment::{Moment, NodeEvent};

impl<P: Protocol> World<P> {
    /// From its time on this fault of the timetable waits for a moment, and begins then. To be called before the first step.
    pub fn begin_upon(&mut self, fault: usize, moment: Moment) {
        self.timetable.begin_upon(fault, moment);
    }

    /// Copies that this fault of the timetable makes of messages arrive so much later. To be called before the first step.
    pub fn delay_copies(&mut self, fault: usize, by: SpanRange) {
        self.network.delay_copies(fault as u32, by);
    }

    /// A node does something that faults may wait for.
    #[cold]
    pub(super) fn noticed(&mut self, node: NodeId, event: NodeEvent, kind: &str) {
        let name = &self.hosts[node.index()].info.name;
        for (fault, at) in self.timetable.notice(self.now, node, name, event, kind) {
            self.queue.push(at, Event::FaultBegin(fault));
        }
    }
}
