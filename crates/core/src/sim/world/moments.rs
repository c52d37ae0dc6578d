//! Faults that wait for a moment.

use super::{Event, World};
use crate::actor::Protocol;
use crate::engine::{NodeId, SpanRange, Time};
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
        let is_kind = |moment: &Moment| moment.kind.as_deref().is_none_or(|meant| meant == kind);
        let is_it = |moment: &Moment| moment.cue.is_none() && moment.deed == event && is_kind(moment);
        let due = self.timetable.notice(self.now, node, &self.hosts[node.index()].info.name, &is_it);
        self.begin_all(due);
    }

    /// The program of a node has handled an input.
    #[cold]
    pub(super) fn notice_cues(&mut self, node: NodeId) {
        let host = &self.hosts[node.index()];
        let is_it = |moment: &Moment| moment.cue.as_ref().is_some_and(|cue| host.node.actor().has_given(cue));
        let due = self.timetable.notice(self.now, node, &host.info.name, &is_it);
        self.begin_all(due);
    }

    fn begin_all(&mut self, due: Vec<(usize, Time)>) {
        for (fault, at) in due {
            self.queue.push(at, Event::FaultBegin(fault));
        }
    }
}
