//! The generic cell rate algorithm: a token bucket that keeps a single time.
//!
//! It was made for networks, and is popular where a limiter's state lies in a shared store: one number is read and written with a single
//! comparison. It keeps when the next request would be due if all came evenly. A request may come earlier than that, by the burst.
//!
//! ```
//! use faultlab_policy::{LocalTime, Rate, Span};
//! use faultlab_policy::serving::Gcra;
//!
//! let at = |millis| LocalTime::default() + Span::from_millis(millis);
//! let mut limiter = Gcra::new(Rate::per_second(10), 2);
//! assert_eq!([0, 0, 0, 99, 100].map(|millis| limiter.take(at(millis))), [true, true, false, false, true]);
//! ```

use super::EVENT;
use faultlab_core::engine::{LocalTime, Rate};

/// Lets in what a [`TokenBucket`](super::TokenBucket) with the same rate and burst lets in.
///
/// After a clock was set back it takes its burst for used up, and goes on from there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Gcra {
    rate: u64,
    burst: u128,
    /// When the next request is due: nanoseconds times the rate, so that nothing is rounded.
    due: u128,
}

impl Gcra {
    /// Lets in a `burst`, and then requests at a `rate`.
    pub fn new(rate: Rate, burst: u64) -> Self {
        Self { rate: rate.as_millihertz(), burst: u128::from(burst) * EVENT, due: 0 }
    }

    /// Whether a request is let in.
    #[inline]
    pub fn take(&mut self, now: LocalTime) -> bool {
        let now = u128::from(now.as_nanos()) * u128::from(self.rate);
        let latest = now.saturating_add(self.burst);
        // No request that was let in made another one due later than `latest`, unless the clock was set back.
        let due = self.due.clamp(now, latest);
        let next = due.saturating_add(EVENT);
        let admitted = next <= latest;
        self.due = if admitted { next } else { due };
        admitted
    }
}

#[cfg(test)]
mod tests {
    use super::super::TokenBucket;
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    #[test]
    fn it_decides_as_the_token_bucket_does() {
        let mut admitted = 0;
        for seed in 0..50 {
            let mut rng = Stream::new(seed, Domain::Plan, 0);
            let rate = Rate::per_second(1 + rng.below(1_000));
            let burst = rng.below(20);
            let (mut gcra, mut bucket) = (Gcra::new(rate, burst), TokenBucket::new(rate, burst));
            let mut now = 0;
            for step in 0..500 {
                now += rng.below(2 * rate.interval().as_nanos());
                let answer = gcra.take(LocalTime::from_nanos(now));
                assert_eq!(answer, bucket.take(LocalTime::from_nanos(now)), "seed {seed}, step {step}");
                admitted += u32::from(answer);
            }
        }
        assert!((10_000..25_000).contains(&admitted), "{admitted} of 25,000 were let in");
    }

    #[test]
    fn after_a_clock_was_set_back_it_goes_on() {
        let mut limiter = Gcra::new(Rate::per_second(1), 3);
        assert!(limiter.take(LocalTime::from_nanos(u64::MAX)));
        let seconds = [0, 1, 2].map(|second| LocalTime::from_nanos(second * 1_000_000_000));
        assert_eq!(seconds.map(|now| limiter.take(now)), [false, true, true]);
    }
}
