//! The token bucket: bursts are let in, and no more than a rate in the long run.
//!
//! A bucket fills with tokens at a steady rate, up to its brim, and each request takes one. So a client may come in bursts, and still
//! within any length of time no more requests are let in than the burst and what the rate gives for that time.
//!
//! ```
//! use faultlab_policy::{LocalTime, Rate, Span};
//! use faultlab_policy::serving::TokenBucket;
//!
//! let at = |millis| LocalTime::default() + Span::from_millis(millis);
//! let mut bucket = TokenBucket::new(Rate::per_second(10), 2);
//! assert_eq!([(); 3].map(|()| bucket.take(at(0))), [true, true, false]);
//! assert_eq!(bucket.wait(at(30), 1), Some(Span::from_millis(70)), "the value of a Retry-After header");
//! assert!(bucket.take(at(100)));
//! ```

use super::EVENT as TOKEN;
use faultlab_core::engine::{LocalTime, Rate, Span};

/// Lets in a burst, and then requests at a rate.
///
/// After a clock was set back, the bucket fills on from the new time. It gains and loses nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TokenBucket {
    /// What the bucket gains in a nanosecond.
    rate: u64,
    brim: u128,
    balance: u128,
    at: LocalTime,
}

impl TokenBucket {
    /// A full bucket of `burst` tokens, which gains tokens at a `rate`.
    pub fn new(rate: Rate, burst: u64) -> Self {
        let brim = u128::from(burst) * TOKEN;
        Self { rate: rate.as_millihertz(), brim, balance: brim, at: LocalTime::default() }
    }

    /// Whether a request is let in. It takes a token if so.
    #[inline]
    pub fn take(&mut self, now: LocalTime) -> bool {
        self.pay(now, TOKEN)
    }

    #[inline]
    fn pay(&mut self, now: LocalTime, price: u128) -> bool {
        self.balance = self.balance_at(now);
        self.at = now;
        let covered = self.balance >= price;
        if covered {
            self.balance -= price;
        }
        covered
    }

    #[inline]
    fn balance_at(&self, now: LocalTime) -> u128 {
        let gained = u128::from(now.since(self.at).as_nanos()) * u128::from(self.rate);
        self.balance.saturating_add(gained).min(self.brim)
    }

    /// How many tokens there are.
    pub fn available(&self, now: LocalTime) -> u64 {
        (self.balance_at(now) / TOKEN) as u64
    }

    /// After how long there will be `n` tokens if no request takes one before; `None` if that many never fit in.
    pub fn wait(&self, now: LocalTime, n: u64) -> Option<Span> {
        let price = u128::from(n) * TOKEN;
        let missing = price.saturating_sub(self.balance_at(now));
        if missing == 0 {
            return Some(Span::ZERO);
        }
        let reachable = price <= self.brim && self.rate > 0;
        reachable.then(|| Span::from_nanos(missing.div_ceil(self.rate.into()).try_into().unwrap_or(u64::MAX)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    fn at(nanos: u64) -> LocalTime {
        LocalTime::from_nanos(nanos)
    }

    /// A client that always asks gets exactly the burst and what the rate gives.
    #[test]
    fn a_greedy_client_gets_the_burst_and_the_rate() {
        for (rate, burst, millis) in [("3/s", 5, 10_000), ("0.7/s", 2, 100_000), ("1000/s", 50, 3_333)] {
            let mut bucket = TokenBucket::new(rate.parse().unwrap(), burst);
            let mut greedy = |milli: u64| (0..).take_while(|_| bucket.take(at(milli * 1_000_000))).count() as u64;
            let admitted: u64 = (0..=millis).map(&mut greedy).sum();
            let per_thousand: u64 = rate.parse::<Rate>().unwrap().as_millihertz();
            assert_eq!(admitted, burst + per_thousand * millis / 1_000_000, "{rate}");
        }
    }

    /// Within any length of time, at most the burst and what the rate gives for that time.
    #[test]
    fn no_interval_has_more_than_the_burst_and_the_rate() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let mut bucket = TokenBucket::new(Rate::per_second(7), 5);
        let mut now = 0;
        let mut admitted = Vec::new();
        while admitted.len() < 400 {
            now += rng.below(200_000_000) * rng.below(2);
            if bucket.take(at(now)) {
                admitted.push(now);
            }
        }
        for (first, began) in admitted.iter().enumerate() {
            for (last, ended) in admitted.iter().enumerate().skip(first) {
                let bound = 5 + (ended - began) * 7 / 1_000_000_000;
                assert!((last - first + 1) as u64 <= bound, "{began} to {ended}");
            }
        }
    }

    #[test]
    fn the_wait_is_exact_to_the_nanosecond() {
        let mut bucket = TokenBucket::new(Rate::per_second(3), 1);
        assert!(bucket.take(at(0)));
        assert_eq!(bucket.wait(at(0), 1), Some(Span::from_nanos(333_333_334)));
        assert!(!bucket.take(at(333_333_333)) && bucket.take(at(333_333_334)));
        assert_eq!(bucket.wait(at(0), 2), None);
    }

    #[test]
    fn no_clock_breaks_it() {
        let mut bucket = TokenBucket::new(Rate::per_second(u64::MAX), u64::MAX);
        assert!(bucket.take(at(0)));
        assert!(bucket.take(at(u64::MAX)));
        let mut bucket = TokenBucket::new(Rate::per_second(1), 1);
        assert!(bucket.take(at(50_000_000_000)));
        assert!(!bucket.take(at(0)), "the clock was set back by 50 seconds");
        assert!(bucket.take(at(1_000_000_000)), "and a second has passed since");
    }
}
