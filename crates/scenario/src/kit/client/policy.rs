//! How patient a client is, and how much it takes on.

use faultlab_core::engine::{Span, SpanRange};

/// When a client repeats a request, when it gives up, and how many operations it carries out at a time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Policy {
    pub(super) repeats: bool,
    pub(super) timeout: Span,
    /// The first pause before a request is repeated, and the longest.
    pub(super) backoff: [Span; 2],
    pub(super) give_up: Span,
    pub(super) in_flight: usize,
    pub(super) queue: usize,
}

impl Policy {
    /// Repeats a request each time that no answer has come within `timeout`, and gives up after ten timeouts. One operation is
    /// carried out at a time, and 100 may wait.
    pub fn every(timeout: Span) -> Self {
        Self { repeats: true, timeout, backoff: [Span::ZERO; 2], give_up: timeout.times(10), in_flight: 1, queue: 100 }
    }

    /// Never repeats a request that may have been executed: at most once.
    #[must_use]
    pub fn once(self) -> Self {
        Self { repeats: false, ..self }
    }

    /// Pauses before it repeats a request: `first` at first, then twice as long each time, and never longer than `longest`. Each pause is
    /// drawn between half of that and all of it. Without such jitter, clients that failed together would all come back together.
    #[must_use]
    pub fn backoff(self, first: Span, longest: Span) -> Self {
        Self { backoff: [first, longest], ..self }
    }

    /// Gives up an operation this long after its first request. The time that it has waited in the queue does not count.
    #[must_use]
    pub fn give_up(self, after: Span) -> Self {
        Self { give_up: after, ..self }
    }

    /// Carries out so many operations at a time. A server that remembers only the last request of each client needs 1.
    ///
    /// # Panics
    /// If it is 0.
    #[must_use]
    pub fn in_flight(self, most: usize) -> Self {
        assert!(most > 0, "a client must be able to carry out an operation");
        Self { in_flight: most, ..self }
    }

    /// Lets so many operations wait for their turn, and refuses more. Without a limit, a client that is asked faster than it is answered
    /// would need more and more memory.
    #[must_use]
    pub fn queue(self, most: usize) -> Self {
        Self { queue: most, ..self }
    }

    /// The pause before a request is repeated for the `number`th time, counted from 0; `None` if there is none.
    pub(super) fn pause(&self, number: u32) -> Option<SpanRange> {
        let [first, longest] = self.backoff;
        let longest = first.times(1 << number.min(20)).min(longest);
        (!longest.is_zero()).then(|| SpanRange::new(Span::from_nanos(longest.as_nanos() / 2), longest))
    }
}
