//! So many requests within any minute, exactly, at the price of a time kept for each of them.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::serving::SlidingLog;
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let mut limiter = SlidingLog::new(2, Span::from_secs(60));
//! assert_eq!([58, 59, 60, 117, 118].map(|secs| limiter.take(at(secs))), [true, true, false, false, true]);
//! ```

use faultlab_core::engine::{LocalTime, Span};
use std::collections::VecDeque;

/// Lets in a request if fewer than the limit were let in within the length of time before it.
///
/// When a clock was set back, requests from its former future count as let in just now.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SlidingLog {
    limit: usize,
    length: Span,
    /// When requests were let in, in ascending order; at most `limit` of them.
    log: VecDeque<LocalTime>,
}

impl SlidingLog {
    /// Lets in at most `limit` requests within any time of this `length`.
    pub fn new(limit: usize, length: Span) -> Self {
        Self { limit, length, log: VecDeque::new() }
    }

    /// Whether a request is let in.
    pub fn take(&mut self, now: LocalTime) -> bool {
        for at in self.log.iter_mut().rev().take_while(|at| **at > now) {
            *at = now;
        }
        while self.log.front().is_some_and(|at| now.since(*at) >= self.length) {
            self.log.pop_front();
        }
        let admits = self.log.len() < self.limit;
        if admits {
            self.log.push_back(now);
        }
        admits
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    /// Never more than the limit, wherever the window lies.
    #[test]
    fn no_window_has_more_than_the_limit() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let (limit, length) = (7, 1_000);
        let mut limiter = SlidingLog::new(limit, Span::from_nanos(length));
        let mut now = 0;
        let mut admitted = Vec::new();
        for _ in 0..5_000 {
            now += rng.below(100);
            if limiter.take(LocalTime::from_nanos(now)) {
                admitted.push(now);
            }
        }
        assert!(admitted.windows(limit + 1).all(|times| times[limit] - times[0] >= length));
        assert!(admitted.len() as u64 > now * 9 / 10 * limit as u64 / length, "{} were let in", admitted.len());
    }

    #[test]
    fn after_a_clock_was_set_back_it_goes_on() {
        let mut limiter = SlidingLog::new(1, Span::from_nanos(10));
        assert!(limiter.take(LocalTime::from_nanos(1_000)));
        assert_eq!([5, 14, 15].map(|now| limiter.take(LocalTime::from_nanos(now))), [false, false, true]);
    }
}
