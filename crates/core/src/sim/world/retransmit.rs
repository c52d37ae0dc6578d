//! Messages that the sender's operating system sends again: see [`Protocol::retransmitted_for`].

use super::links::Parted;
use super::{Event, World};
use crate::actor::Protocol;
use crate::engine::Span;

/// Linux's `TCP_RTO_MIN` and `TCP_RTO_MAX`.
const FIRST_WAIT: Span = Span::from_millis(200);
const LONGEST_WAIT: Span = Span::from_secs(120);

/// How long a message has been sent in vain.
#[derive(Clone, Copy, Default)]
pub(super) struct Tries {
    pub(super) last_wait: Span,
    all_waits: Span,
}

impl Tries {
    /// With the wait before one more try.
    pub(super) fn next(self) -> Self {
        let wait = self.last_wait.times(2).clamp(FIRST_WAIT, LONGEST_WAIT);
        Self { last_wait: wait, all_waits: self.all_waits + wait }
    }
}

/// A message that waits to be sent again.
pub(super) struct Lost<P> {
    parted: Parted<P>,
    tries: Tries,
}

impl<P: Protocol> World<P> {
    /// The network has lost a message.
    #[cold]
    pub(super) fn lose(&mut self, parted: Parted<P>, tries: Tries) {
        self.fault_free.disturb(self.now);
        let tries = tries.next();
        if tries.all_waits < parted.message.retransmitted_for() {
            self.queue.push(self.now + tries.last_wait, Event::Retransmit(Box::new(Lost { parted, tries })));
        }
    }

    #[cold]
    pub(super) fn retransmit(&mut self, lost: Lost<P>) {
        self.pass(lost.parted, lost.tries);
    }
}
