//! A program that stands still while its kernel goes on.
//!
//! Afterwards all its sockets are readable, and Linux may run the threads that read them in any order. A leader can so see a new request
//! before the older news that it was replaced. The tracer's threads run without interruption, and would nearly always keep the order of
//! arrival. So after half of all suspensions, each connection gets a moment until which a thread is held up when it begins to read it.

use super::Tracer;
use rand_chacha::rand_core::Rng;

/// A thread is held up for at most the suspension's length divided by this.
const DELAY_DIVISOR: u64 = 10;

impl Tracer {
    pub(super) fn suspend(&mut self, now: u64) {
        self.suspended_since = Some(now);
    }

    pub(super) fn resume(&mut self, now: u64) {
        let Some(since) = self.suspended_since.take() else { return };
        if self.schedule.next_u32().is_multiple_of(2) {
            return;
        }
        let longest = (now - since) / DELAY_DIVISOR;
        for socket in self.network.sockets.iter_mut().filter(|socket| socket.stream.is_some()) {
            socket.read_from = now + self.schedule.next_u64() % (longest + 1);
        }
    }
}
