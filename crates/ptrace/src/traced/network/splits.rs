//! TCP does not keep the borders of writes. To find programs that rely on them, the bytes of a packet may arrive in two pieces.

use super::Network;
use crate::{Content, Packet};
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng, SeedableRng};

pub(super) struct Splits {
    per_million: u32,
    random: ChaCha8Rng,
    /// The second piece of a packet. It waits until the program has run, and later packets wait behind it.
    rest: Option<Packet>,
}

impl Splits {
    pub(super) fn new(per_million: u32, seed: u64) -> Self {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        // The program's random bytes have the same seed.
        random.set_stream(1);
        Self { per_million, random, rest: None }
    }

    /// Returns what arrives of a packet now.
    fn cut(&mut self, packet: Packet) -> Packet {
        let Content::Data(bytes) = &packet.content else { return packet };
        if bytes.len() < 2 || self.random.next_u32() % 1_000_000 >= self.per_million {
            return packet;
        }
        let (first, rest) = bytes.split_at(1 + self.random.next_u32() as usize % (bytes.len() - 1));
        self.rest = Some(Packet::new(packet.from, packet.to, Content::Data(rest.into())));
        Packet::new(packet.from, packet.to, Content::Data(first.into()))
    }
}

impl Network {
    /// Lets the host's packets arrive, up to the first that is split.
    pub(super) fn admit(&mut self) {
        while self.splits.rest.is_none()
            && let Some(packet) = self.incoming.pop_front()
        {
            self.arrived.push_back(self.splits.cut(packet));
        }
    }

    /// Lets the second piece arrive, because no thread can run. Returns whether there was one.
    pub(in crate::traced) fn release(&mut self) -> bool {
        self.splits.rest.take().map(|rest| self.arrived.push_back(rest)).is_some()
    }
}
