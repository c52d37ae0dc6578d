//! A token bucket whose clock shows whole seconds, as go-zero's `TokenLimiter` keeps it in Redis.
//!
//! All tokens of a second arrive at its beginning. A burst just before that moment and another one just after it are both let in, which a
//! bucket that fills steadily would refuse. Use it to see what that does to a service; use a [`TokenBucket`](super::TokenBucket) in a new
//! one.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::serving::CoarseBucket;
//!
//! let at = |millis| LocalTime::default() + Span::from_millis(millis);
//! let mut bucket = CoarseBucket::new(2, 2);
//! assert_eq!([998, 998, 999].map(|millis| bucket.take(at(millis))), [true, true, false]);
//! assert_eq!([1_000, 1_000, 1_999].map(|millis| bucket.take(at(millis))), [true, true, false]);
//! ```

use faultlab_core::engine::{LocalTime, Span};

/// Gains the tokens of a whole second at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CoarseBucket {
    rate: u64,
    burst: u64,
    balance: u64,
    second: u64,
}

impl CoarseBucket {
    /// A full bucket of `burst` tokens, which gains `rate` tokens at the beginning of each second.
    pub fn new(rate: u64, burst: u64) -> Self {
        Self { rate, burst, balance: burst, second: 0 }
    }

    /// Whether a request is let in. It takes a token if so.
    pub fn take(&mut self, now: LocalTime) -> bool {
        let second = now.as_nanos() / Span::from_secs(1).as_nanos();
        let gained = second.saturating_sub(self.second).saturating_mul(self.rate);
        self.balance = self.balance.saturating_add(gained).min(self.burst);
        self.second = second;
        let covered = self.balance > 0;
        self.balance -= u64::from(covered);
        covered
    }
}

#[cfg(test)]
mod tests {
    use super::super::TokenBucket;
    use super::*;
    use faultlab_core::engine::Rate;

    /// Within two nanoseconds, another second's tokens come on top of the burst.
    #[test]
    fn a_seconds_tokens_come_on_top_of_the_burst() {
        let edge = [999_999_999, 1_000_000_000].map(LocalTime::from_nanos);
        let admitted = |take: &mut dyn FnMut(LocalTime) -> bool| -> usize {
            edge.iter().map(|now| (0..1_000).filter(|_| take(*now)).count()).sum()
        };
        let mut bucket = CoarseBucket::new(60, 100);
        assert_eq!(admitted(&mut |now| bucket.take(now)), 160);
        let mut bucket = TokenBucket::new(Rate::per_second(60), 100);
        assert_eq!(admitted(&mut |now| bucket.take(now)), 100);
    }
}
