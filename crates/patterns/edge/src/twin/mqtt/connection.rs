//! One end of a connection: as much of TCP as MQTT relies on, with MQTT's keep-alive.

use super::Packet;
use crate::twin::Config;
use crate::twin::message::{DeviceId, Msg};
use faultlab_core::actor::Context;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use std::collections::VecDeque;

/// Packets arrive once and in order. When the connection breaks, the sender does not know how many have arrived.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::twin) struct Connection {
    pub(in crate::twin) id: u64,
    peer: NodeId,
    /// How many packets the peer has confirmed, and those that follow.
    confirmed: u64,
    unconfirmed: VecDeque<Packet>,
    /// Since when they wait, and for how many retransmission timeouts they may.
    waiting_since: LocalTime,
    backoff: u64,
    /// How many packets have arrived in order, and those that have overtaken the next one.
    received: u64,
    early: OrderedMap<u64, Packet>,
    owes_ack: bool,
    last_received: LocalTime,
    last_sent: LocalTime,
}

impl Connection {
    pub(in crate::twin) fn new(id: u64, peer: NodeId, now: LocalTime) -> Self {
        Self {
            id,
            peer,
            confirmed: 0,
            unconfirmed: VecDeque::new(),
            waiting_since: now,
            backoff: 1,
            received: 0,
            early: OrderedMap::new(),
            owes_ack: false,
            last_received: now,
            last_sent: now,
        }
    }

    pub(in crate::twin) fn send(&mut self, packet: Packet, ctx: &mut Context<Msg>) {
        if self.unconfirmed.is_empty() {
            self.waiting_since = ctx.steady();
        }
        self.unconfirmed.push_back(packet);
        self.transmit(self.unconfirmed.len() - 1, ctx);
    }

    /// Takes a segment or an acknowledgement, and returns the packets that are now in order. `None` if it is of another connection.
    pub(in crate::twin) fn receive(&mut self, message: &Msg, now: LocalTime) -> Option<Vec<Packet>> {
        // A node that has lost its disk uses old numbers again. As in TCP, a message that confirms what was never sent is a stray.
        let sent = self.confirmed + self.unconfirmed.len() as u64;
        let confirmed = match *message {
            Msg::Ack(connection, received) if connection == self.id && received <= sent => received,
            Msg::Segment { connection, number, received, packet } if connection == self.id && received <= sent => {
                if number >= self.received {
                    self.early.insert(number, packet);
                }
                self.owes_ack = true;
                received
            }
            _ => return None,
        };
        self.last_received = now;
        while self.confirmed < confirmed {
            self.unconfirmed.pop_front();
            self.confirmed += 1;
            self.waiting_since = now;
            self.backoff = 1;
        }
        let mut packets = Vec::new();
        while let Some(packet) = self.early.remove(&self.received) {
            packets.push(packet);
            self.received += 1;
        }
        Some(packets)
    }

    /// Sends what is due. Returns whether the peer still counts as alive.
    pub(in crate::twin) fn tick(&mut self, config: &Config, ctx: &mut Context<Msg>) -> bool {
        let now = ctx.steady();
        if now.since(self.last_received) > config.keep_alive.times(3) / 2 {
            return false;
        }
        if !self.unconfirmed.is_empty() && now.since(self.waiting_since) >= config.retransmit.times(self.backoff) {
            self.waiting_since = now;
            self.backoff = (self.backoff * 2).min(4);
            for place in 0..self.unconfirmed.len() {
                self.transmit(place, ctx);
            }
        }
        if self.owes_ack || now.since(self.last_sent) >= config.keep_alive / 2 {
            self.put_on_the_wire(Msg::Ack(self.id, self.received), ctx);
        }
        true
    }

    /// Its number, unless a shadow message about this device is on its way to the peer.
    pub(in crate::twin) fn idle(&self, device: DeviceId) -> Option<u64> {
        let is_about = |packet: &Packet| matches!(packet, Packet::Request(about, _) | Packet::Response(about, _) if *about == device);
        (!self.unconfirmed.iter().any(is_about)).then_some(self.id)
    }

    fn transmit(&mut self, place: usize, ctx: &mut Context<Msg>) {
        let number = self.confirmed + place as u64;
        let packet = self.unconfirmed[place];
        self.put_on_the_wire(Msg::Segment { connection: self.id, number, received: self.received, packet }, ctx);
    }

    fn put_on_the_wire(&mut self, message: Msg, ctx: &mut Context<Msg>) {
        self.owes_ack = false;
        self.last_sent = ctx.steady();
        ctx.send(self.peer, message);
    }
}
