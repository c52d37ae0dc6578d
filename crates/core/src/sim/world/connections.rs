//! Connections that many messages share: see [`Protocol::shares_connection`].
//!
//! When a partition stops such a connection in either direction, TCP repeats only its oldest segment, after growing waits. All that is sent
//! later waits behind it, even when the partition has ended. If the receiver crashes, its system repeats a FIN in the same way, and
//! the first of the two that gets through ends the wait.

use super::links::Parted;
use super::retransmit::Tries;
use super::{Event, World};
use crate::actor::{Protocol, Undelivered};
use crate::engine::trace::Delivery;
use crate::engine::{NodeId, Time};
use std::ops::Range;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Connection {
    from: NodeId,
    to: NodeId,
    /// Of the sender: a new process opens a new connection.
    incarnation: u32,
    /// See [`Protocol::closed_connections`].
    number: u32,
}

/// A connection that waits for its next retransmission.
pub(super) struct Stalled<P> {
    since: Time,
    /// The incarnation of the receiver when it stalled.
    receiver: u32,
    /// Each with the time at which its sender gives it up.
    waiting: Vec<(Time, Parted<P>)>,
    /// Since when no partition stops it, so that it only waits.
    healed: Option<Time>,
}

/// A segment that one end of a stalled connection repeats.
pub(super) struct Segment {
    connection: Connection,
    /// Since when the connection is stalled. This tells one stall from the next.
    since: Time,
    is_fin: bool,
    tries: Tries,
}

impl<P: Protocol> World<P> {
    /// Whether this message travels on a shared connection that a partition stops, or has stopped.
    #[inline(always)]
    pub(super) fn meets_outage(&self, from: NodeId, to: NodeId, message: &P) -> bool {
        // For most protocols the compiler knows the first answer, so the question costs them nothing.
        !message.retransmitted_for().is_zero()
            && (self.is_parted(from, to) || !self.stalled.is_empty() && self.stalled.contains_key(&self.connection(from, to)))
            // What goes out in the name of a crashed node must not stall the connection of its next process.
            && self.hosts[from.index()].up
            && message.shares_connection(&self.hosts[from.index()].node, to)
    }

    #[cold]
    pub(super) fn send_in_outage(&mut self, Parted { from, to, cause, message }: Parted<P>) {
        let connection = self.connection(from, to);
        if !self.stalled.contains_key(&connection) {
            let receiver = self.hosts[to.index()].incarnation;
            self.stalled.insert(connection, Stalled { since: self.now, receiver, waiting: Vec::new(), healed: None });
            self.repeat_later(Segment { connection, since: self.now, is_fin: false, tries: Tries::default() });
            // The oldest segment arrives if only its acknowledgement is cut off.
            if !self.network.is_cut(from, to) {
                return self.pass(Parted { from, to, cause, message }, Tries::default());
            }
        }
        self.fault_free.disturb(self.now);
        let cause = self.record_send(from, to, &message, Delivery::Cut, cause);
        let stalled = self.stalled.get_mut(&connection).expect("it was stalled above");
        stalled.waiting.push((self.now + message.retransmitted_for(), Parted { from, to, cause, message }));
    }

    /// A node has crashed. Its system forgets the stalled connections that it has opened, and closes those that it has accepted.
    #[cold]
    pub(super) fn close_connections(&mut self, node: NodeId) {
        self.review_stalls();
        self.stalled.retain(|connection, _| connection.from != node);
        let crashed = self.hosts[node.index()].incarnation - 1;
        for (&connection, stalled) in self.stalled.iter() {
            if connection.to == node && stalled.receiver == crashed {
                let fin = Segment { connection, since: stalled.since, is_fin: true, tries: Tries::default() };
                self.queue.push(self.now, Event::TryConnection(Box::new(fin)));
            }
        }
    }

    /// A segment is sent again. If it gets through, what has waited goes on or fails.
    #[cold]
    pub(super) fn try_connection(&mut self, segment: Segment) {
        let connection @ Connection { from, to, .. } = segment.connection;
        let is_stopped = if segment.is_fin { self.network.is_cut(to, from) } else { self.is_parted(from, to) };
        let Some(stalled) = self.stalled.get_mut(&connection).filter(|it| it.since == segment.since) else { return };
        stalled.waiting.retain(|(given_up, _)| self.now < *given_up);
        if is_stopped {
            return self.repeat_later(segment);
        }
        let stalled = self.stalled.remove(&connection).expect("it was found above");
        self.past_stalls.extend(stalled.healed.map(|healed| (to, healed..self.now)));
        // A receiver that has crashed meanwhile no longer knows the connection.
        let is_reset = stalled.receiver != self.hosts[to.index()].incarnation;
        let mut latest = self.now;
        for (_, parted) in stalled.waiting {
            if !is_reset {
                // They keep their order, or else a cancellation could overtake its request.
                let mut passage = self.passage(&parted);
                if let Delivery::Arrives { at } = &mut passage {
                    latest = latest.max(*at);
                    *at = latest;
                }
                self.travel(parted, passage, Tries::default());
            } else if let Some(reset) = parted.message.bounce(Undelivered::Unread) {
                self.transmit(to, from, reset, parted.cause);
            }
        }
    }

    /// A partition has begun or ended, or a node has crashed. That may begin or end the wait of a stalled connection.
    #[cold]
    pub(super) fn review_stalls(&mut self) {
        for connection in self.stalled.keys().copied().collect::<Vec<_>>() {
            let Connection { from, to, .. } = connection;
            let only_waits = connection == self.connection(from, to) && !self.is_parted(from, to);
            let healed = &mut self.stalled.get_mut(&connection).expect("it is one of the keys").healed;
            if only_waits {
                healed.get_or_insert(self.now);
            } else if let Some(since) = healed.take() {
                self.past_stalls.push((to, since..self.now));
            }
        }
    }

    /// The times in which a shared connection waited for a retransmission although its partition had ended, each with its receiver.
    pub fn stalls(&self) -> impl Iterator<Item = (NodeId, Range<Time>)> {
        let present = self.stalled.iter().filter_map(|(connection, it)| Some((connection.to, it.healed?..self.now)));
        self.past_stalls.iter().cloned().chain(present)
    }

    fn repeat_later(&mut self, mut segment: Segment) {
        segment.tries = segment.tries.next();
        self.queue.push(self.now + segment.tries.last_wait, Event::TryConnection(Box::new(segment)));
    }

    fn connection(&self, from: NodeId, to: NodeId) -> Connection {
        let sender = &self.hosts[from.index()];
        Connection { from, to, incarnation: sender.incarnation, number: P::closed_connections(&sender.node, to) }
    }

    /// Acknowledgements need the way back.
    fn is_parted(&self, from: NodeId, to: NodeId) -> bool {
        self.network.is_cut(from, to) || self.network.is_cut(to, from)
    }
}
