//! The leaky bucket: requests wait until it is their turn, and leave one by one, evenly spaced.
//!
//! A token bucket protects a server from too many requests; a leaky bucket also protects it from bursts. nginx's `limit_req` works like
//! this, and so does Uber's `ratelimit` for Go.
//!
//! ```
//! use faultlab_policy::{LocalTime, Rate, Span};
//! use faultlab_policy::serving::LeakyBucket;
//!
//! let now = LocalTime::default();
//! // Ten a second, and two may wait.
//! let mut bucket = LeakyBucket::new(Rate::per_second(10), 2);
//! assert_eq!(bucket.take(now), Some(Span::ZERO));
//! assert_eq!(bucket.take(now), Some(Span::from_millis(100)));
//! assert_eq!(bucket.take(now), Some(Span::from_millis(200)));
//! assert_eq!(bucket.take(now), None);
//! ```

use super::EVENT;
use faultlab_core::engine::{LocalTime, Rate, Span};

/// Spaces requests evenly.
///
/// After a clock was set back it takes its queue for full, and goes on from there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LeakyBucket {
    rate: u64,
    depth: u128,
    slack: u128,
    /// When the next request may leave: nanoseconds times the rate, so that nothing is rounded.
    next: u128,
}

impl LeakyBucket {
    /// Lets requests go at a `rate`, while at most `depth` of them wait.
    pub fn new(rate: Rate, depth: u64) -> Self {
        Self { rate: rate.as_millihertz(), depth: u128::from(depth) * EVENT, slack: 0, next: 0 }
    }

    /// Lets up to `slack` requests go at once after a time in which fewer came than the rate allows. Uber's `ratelimit` has a slack of 10
    /// unless it is told otherwise.
    #[must_use]
    pub fn with_slack(self, slack: u64) -> Self {
        Self { slack: u128::from(slack) * EVENT, ..self }
    }

    /// How long a request has to wait, or `None` if too many wait already.
    pub fn take(&mut self, now: LocalTime) -> Option<Span> {
        if self.rate == 0 {
            return None;
        }
        let now = u128::from(now.as_nanos()) * u128::from(self.rate);
        // After a request that had to wait as long as possible, the next one comes one interval later. Only a clock that was set back
        // makes it even later.
        let latest = now.saturating_add(self.depth).saturating_add(EVENT);
        let turn = self.next.clamp(now.saturating_sub(self.slack), latest);
        let wait = turn.saturating_sub(now);
        if wait > self.depth {
            self.next = turn;
            return None;
        }
        self.next = turn.saturating_add(EVENT);
        Some(Span::from_nanos(wait.div_ceil(self.rate.into()).try_into().unwrap_or(u64::MAX)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    /// When requests leave that come at random, at 1.5 times the rate.
    fn output(mut bucket: LeakyBucket, interval: u64, longest: u64) -> Vec<u64> {
        let mut rng = Stream::new(3, Domain::Plan, 0);
        let mut now = 0;
        let mut left = Vec::new();
        for _ in 0..2_000 {
            now += rng.below(interval * 4 / 3);
            if let Some(wait) = bucket.take(LocalTime::from_nanos(now)) {
                assert!(wait.as_nanos() <= longest, "waited for {wait}");
                left.push(now + wait.as_nanos());
            }
        }
        left
    }

    /// Spaced by the interval at least, and delayed by the depth at most.
    #[test]
    fn requests_leave_evenly_spaced_and_in_time() {
        let left = output(LeakyBucket::new(Rate::per_second(100), 5), 10_000_000, 50_000_000);
        assert!(left.windows(2).all(|pair| pair[1] - pair[0] >= 10_000_000));
        let busy = (left.len() as u64 - 1) * 10_000_000;
        assert!(busy * 100 > (left[left.len() - 1] - left[0]) * 95, "the rate is used");
    }

    #[test]
    fn slack_lets_a_burst_go_after_a_pause() {
        let mut bucket = LeakyBucket::new(Rate::per_second(1), 0).with_slack(10);
        let later = LocalTime::default() + Span::from_secs(60);
        let at_once = (0..100).filter(|_| bucket.take(later) == Some(Span::ZERO)).count();
        assert_eq!(at_once, 11, "the slack, and the one whose turn it is");
    }

    #[test]
    fn no_clock_breaks_it() {
        let mut bucket = LeakyBucket::new(Rate::per_second(1), 1);
        assert_eq!(bucket.take(LocalTime::from_nanos(u64::MAX)), Some(Span::ZERO));
        assert_eq!(bucket.take(LocalTime::default()), None);
        assert_eq!(bucket.take(LocalTime::default() + Span::from_secs(1)), Some(Span::from_secs(1)));
    }
}
