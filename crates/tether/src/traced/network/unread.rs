//! What arrives for a program that is suspended.
//!
//! When it goes on, all its sockets are readable, and its threads may turn to them in any order. A leader can so read a new request
//! before the older news that it was replaced. The tracer's threads run without interruption and would nearly always keep the order of
//! arrival, so in half of the cases the connections become readable one after the other, in a random order.

use super::Network;
use crate::{Content, Packet};
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng, SeedableRng};

pub(super) struct Unread {
    is_suspended: bool,
    /// The packets of each connection that the program cannot read yet.
    connections: Vec<Vec<Packet>>,
    random: ChaCha8Rng,
}

impl Unread {
    pub(super) fn new(seed: u64) -> Self {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        // The program's random bytes and the splits have the same seed.
        random.set_stream(2);
        Self { is_suspended: false, connections: Vec::new(), random }
    }
}

impl Network {
    /// Takes a packet from the host.
    pub(in crate::traced) fn take(&mut self, packet: Packet) {
        let is_same = |earlier: &Packet| (earlier.from, earlier.to) == (packet.from, packet.to);
        match self.unread.connections.iter_mut().find(|packets| is_same(&packets[0])) {
            Some(packets) => packets.push(packet),
            // The kernel accepts connections by itself.
            None if self.unread.is_suspended && packet.content != Content::Open => {
                self.unread.connections.push(vec![packet]);
            }
            None => self.incoming.push_back(packet),
        }
    }

    pub(in crate::traced) fn is_suspended(&self) -> bool {
        self.unread.is_suspended
    }

    pub(in crate::traced) fn suspend(&mut self) {
        self.unread.is_suspended = true;
    }

    pub(in crate::traced) fn resume(&mut self) {
        self.unread.is_suspended = false;
        if self.unread.random.next_u32().is_multiple_of(2) {
            self.incoming.extend(self.unread.connections.drain(..).flatten());
        }
        // The first of them competes with the timers that have expired.
        self.release_connection();
    }

    /// Makes another connection readable. Returns whether there was one.
    pub(in crate::traced) fn release_connection(&mut self) -> bool {
        let Unread { connections, random, .. } = &mut self.unread;
        if connections.is_empty() {
            return false;
        }
        let place = random.next_u32() as usize % connections.len();
        self.incoming.extend(connections.remove(place));
        true
    }
}
