//! What an observer can read about the environment of a node: its timers, its inbox, and its writes that are not
//! durable yet.
//!
//! The simulation itself needs none of this; it is for programs that show a run to people.

use super::World;
use crate::actor::Protocol;
use crate::engine::{NodeId, Time};

impl<P: Protocol> World<P> {
    /// The node's timers and when they fire; `None` for a timer that has fired and waits in the inbox.
    pub fn alarms(&self, id: NodeId) -> impl Iterator<Item = (P::Timer, Option<Time>)> {
        let due = |event| self.queue.time_of(event);
        let steered = self.driven.steering.nodes.get(id.index()).map_or(&[][..], |pending| &pending.timers);
        let queued = self.hosts[id.index()].timers.armed().map(move |armed| (armed.timer, armed.event.and_then(due)));
        queued.chain(steered.iter().map(|(timer, due, _)| (*timer, Some(*due))))
    }

    /// How many inputs wait at the node.
    pub fn waiting(&self, id: NodeId) -> usize {
        self.hosts[id.index()].inbox.len()
    }

    /// What the node's disk has been through. As long as this is the same, so is the disk, and what of it is durable.
    pub fn disk_standing(&self, id: NodeId) -> [u64; 4] {
        let host = &self.hosts[id.index()];
        let queue = &host.disk.queue;
        [host.incarnation.into(), queue.written(), queue.durable(), host.disk.lied.len() as u64]
    }

    /// How many of the node's writes a crash could take back now.
    pub fn unsynced(&self, id: NodeId) -> u64 {
        let host = &self.hosts[id.index()];
        host.disk.queue.written() - host.disk.queue.durable() + host.disk.lied.len() as u64
    }
}
