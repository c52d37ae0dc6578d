//! A persistent session: the readings that wait, and the handshakes of QoS 1 and 2.

use super::{Connection, Packet};
use crate::twin::config::End;
use crate::twin::message::{DeviceId, Msg, Reading, ReadingId, Write};
use faultlab_core::actor::{Context, StateLines};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::collections::VecDeque;

/// The state of a session.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Store {
    /// Readings that were not sent yet, the oldest first.
    queue: VecDeque<Reading>,
    /// For each reading in flight, the packet to repeat on a new connection: its `Publish` or its `Pubrel`.
    in_flight: Vec<(ReadingId, Packet)>,
    /// QoS 2: readings that were received, and that their sender may still repeat.
    unreleased: OrderedSet<ReadingId>,
    /// The step of the last reading from each device.
    last: OrderedMap<DeviceId, u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// A reading has come. This is one record, so that a crash cannot keep the reading and lose its identifier.
    Receive {
        reading: Reading,
        /// Whether it is queued to be sent on.
        queue: bool,
        /// Whether its identifier is kept until its sender releases it.
        remember: bool,
    },
    /// The oldest queued reading makes room.
    Evict(ReadingId),
    /// The reading at this end of the queue is sent.
    Send(End),
    /// QoS 2: the receiver has this reading.
    Release(ReadingId),
    /// Its handshake is over.
    Complete(ReadingId),
    /// QoS 2: the sender has released this identifier.
    Forget(ReadingId),
}

impl Store {
    pub(in crate::twin) fn apply(&mut self, change: &Change) {
        match *change {
            Change::Receive { reading, queue, remember } => {
                self.last.insert(reading.device, reading.step);
                if queue {
                    self.queue.push_back(reading);
                }
                if remember {
                    self.unreleased.insert(reading.id());
                }
            }
            Change::Evict(_) => {
                self.queue.pop_front();
            }
            Change::Send(end) => {
                let reading = if end == End::Oldest { self.queue.pop_front() } else { self.queue.pop_back() };
                self.in_flight.extend(reading.map(|reading| (reading.id(), Packet::Publish(reading))));
            }
            Change::Release(id) => {
                if let Some((_, packet)) = self.in_flight.iter_mut().find(|(other, _)| *other == id) {
                    *packet = Packet::Pubrel(id);
                }
            }
            Change::Complete(id) => {
                if let Some(place) = self.in_flight.iter().position(|(other, _)| *other == id) {
                    self.in_flight.remove(place);
                }
            }
            Change::Forget(id) => {
                self.unreleased.remove(&id);
            }
        }
    }

    /// The readings that this node is still responsible for.
    pub fn held(&self) -> impl Iterator<Item = ReadingId> {
        let sent = self.in_flight.iter().filter(|(_, packet)| matches!(packet, Packet::Publish(_)));
        sent.map(|(id, _)| *id).chain(self.queue.iter().map(Reading::id))
    }

    /// How many readings are queued or in flight.
    pub fn waiting(&self) -> u64 {
        (self.queue.len() + self.in_flight.len()) as u64
    }
}

/// The session of a gateway, a broker or a subscriber. A broker both receives and sends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::twin) struct Session {
    pub(in crate::twin) store: Store,
    qos: u32,
    window: usize,
    /// Whether each change goes to the disk.
    durable: bool,
}

impl Session {
    pub(in crate::twin) fn new(qos: u32, window: u32, durable: bool) -> Self {
        Self { store: Store::default(), qos, window: window as usize, durable: durable && qos > 0 }
    }

    pub(in crate::twin) fn change(&mut self, change: Change, ctx: &mut Context<Msg>) {
        self.store.apply(&change);
        match change {
            _ if !self.durable => {}
            // If a crash undoes one of these, a packet is only sent once more.
            Change::Evict(_) | Change::Send(_) | Change::Complete(_) => ctx.write_lazily(Write::Session(change)),
            _ => ctx.write(Write::Session(change)),
        }
    }

    pub(in crate::twin) fn queued(&self) -> usize {
        self.store.queue.len()
    }

    pub(in crate::twin) fn oldest(&self) -> Option<ReadingId> {
        self.store.queue.front().map(Reading::id)
    }

    /// Whether a reading is newer than the last one from its device.
    pub(in crate::twin) fn is_newer(&self, reading: &Reading) -> bool {
        self.store.last.get(&reading.device).is_none_or(|last| *last < reading.step)
    }

    /// Stores and acknowledges a publication. Returns `false` for a repeat that QoS 2 filters out.
    pub(in crate::twin) fn receive(
        &mut self,
        reading: Reading,
        queue: bool,
        from: &mut Connection,
        ctx: &mut Context<Msg>,
    ) -> bool {
        let is_new = !self.store.unreleased.contains(&reading.id());
        if is_new {
            self.change(Change::Receive { reading, queue, remember: self.qos == 2 }, ctx);
        }
        match self.qos {
            0 => {}
            1 => from.send(Packet::Puback(reading.id()), ctx),
            _ => from.send(Packet::Pubrec(reading.id()), ctx),
        }
        is_new
    }

    /// Takes the next step of a handshake.
    pub(in crate::twin) fn handshake(&mut self, packet: Packet, from: &mut Connection, ctx: &mut Context<Msg>) {
        match packet {
            Packet::Puback(id) | Packet::Pubcomp(id) => self.change(Change::Complete(id), ctx),
            Packet::Pubrec(id) => {
                self.change(Change::Release(id), ctx);
                from.send(Packet::Pubrel(id), ctx);
            }
            Packet::Pubrel(id) => {
                self.change(Change::Forget(id), ctx);
                from.send(Packet::Pubcomp(id), ctx);
            }
            Packet::Publish(_) | Packet::Request(..) | Packet::Response(..) => {}
        }
    }

    /// Sends queued readings while the window has room.
    pub(in crate::twin) fn flush(&mut self, end: End, to: &mut Connection, ctx: &mut Context<Msg>) {
        while self.store.in_flight.len() < self.window && !self.store.queue.is_empty() {
            self.change(Change::Send(end), ctx);
            let (_, packet) = self.store.in_flight[self.store.in_flight.len() - 1];
            to.send(packet, ctx);
        }
    }

    /// Repeats what was in flight on the last connection. MQTT repeats at no other time.
    pub(in crate::twin) fn resume(&self, to: &mut Connection, ctx: &mut Context<Msg>) {
        for (_, packet) in &self.store.in_flight {
            to.send(*packet, ctx);
        }
    }

    pub(in crate::twin) fn forget_unreleased(&mut self) {
        self.store.unreleased.clear();
    }

    pub(in crate::twin) fn describe(&self, lines: &mut StateLines) {
        lines.number("queued", self.store.queue.len() as u64);
        lines.number("in flight", self.store.in_flight.len() as u64);
        lines.number("unreleased", self.store.unreleased.len() as u64);
    }
}
