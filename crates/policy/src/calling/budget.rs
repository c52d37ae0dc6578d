//! A retry budget: retries may add a share to the load, and no more.
//!
//! If a server fails every request and each is tried three times, it gets three times the load just when it can serve
//! least. A limit of attempts for each request does not prevent that; a limit for all retries of a client together
//! does. Each request pays a share of a token in, and each retry takes a whole token out. So over any time there are at
//! most
//!
//! ```text
//! burst + share × requests + floor × time
//! ```
//!
//! retries. Linkerd's defaults are a share of 20 % and a floor of 10 a second: at 100 requests a second a total outage
//! makes 130 requests a second, not 300. Google's book on reliability advises a share of 10 %.

use faultlab_core::engine::{LocalTime, Rate, Share, Span};

/// Bounds the retries of a client by its requests.
///
/// ```
/// use faultlab_policy::calling::Budget;
/// use faultlab_policy::*;
///
/// let now = LocalTime::default();
/// let mut budget = Budget::new(Share::from_ppm(100_000), 3);
/// assert_eq!((0..9).filter(|_| budget.withdraw(now)).count(), 3); // it begins full
/// (0..10).for_each(|_| budget.deposit(now));
/// assert!(budget.withdraw(now), "ten requests pay for one retry");
/// assert!(!budget.withdraw(now));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Budget {
    /// What a request pays in, in parts per million of a token.
    share: u32,
    /// The time in which the floor pays a token in, if there is a floor.
    floor: Option<Span>,
    /// Parts of a token: see [`token`](Self::token).
    balance: u128,
    burst: u64,
    /// Until when the floor has paid.
    paid: LocalTime,
}

impl Budget {
    /// A full budget: so many retries at once, and later this `share` of the requests.
    pub fn new(share: Share, burst: u64) -> Self {
        Self { share: share.as_ppm(), floor: None, balance: 0, burst, paid: LocalTime::default() }.filled()
    }

    /// Allows so many retries in any case, or a client with few requests could hardly retry.
    pub fn with_floor(self, rate: Rate) -> Self {
        Self { floor: Some(rate.interval()).filter(|interval| *interval != Span::MAX), ..self }.filled()
    }

    /// A request was made. Retries do not count, or they would pay for retries.
    pub fn deposit(&mut self, now: LocalTime) {
        self.settle(now);
        self.pay(u128::from(self.share) * self.interval());
    }

    /// Whether a retry may be made now; takes its token.
    pub fn withdraw(&mut self, now: LocalTime) -> bool {
        self.settle(now);
        let rest = self.balance.checked_sub(self.token());
        self.balance = rest.unwrap_or(self.balance);
        rest.is_some()
    }

    /// Pays what the floor owes for the time that has passed.
    fn settle(&mut self, now: LocalTime) {
        if self.floor.is_some() {
            self.pay(1_000_000 * u128::from(now.since(self.paid).as_nanos()));
            self.paid = now;
        }
    }

    fn pay(&mut self, parts: u128) {
        self.balance = self.balance.saturating_add(parts).min(self.full());
    }

    /// How many parts a token has: a million for each nanosecond in which the floor pays one in. So both a request and
    /// a nanosecond pay a whole number of parts, and nothing is ever rounded.
    fn token(&self) -> u128 {
        1_000_000 * self.interval()
    }

    fn interval(&self) -> u128 {
        self.floor.map_or(1, |interval| interval.as_nanos().max(1).into())
    }

    fn filled(self) -> Self {
        Self { balance: self.full(), ..self }
    }

    fn full(&self) -> u128 {
        self.token().saturating_mul(self.burst.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    fn at(millis: u64) -> LocalTime {
        LocalTime::from_nanos(millis * 1_000_000)
    }

    #[test]
    fn linkerds_defaults_make_130_requests_of_100_in_an_outage() {
        let mut budget = Budget::new(Share::from_ppm(200_000), 10).with_floor(Rate::per_second(10));
        // 100 requests a second fail for 100 seconds, and so does each retry.
        let mut retries = 0;
        for request in 0..10_000 {
            budget.deposit(at(request * 10));
            retries += (0..3).take_while(|_| budget.withdraw(at(request * 10))).count();
        }
        assert_eq!(retries, 10 + 2_000 + 999, "the burst, the share, and the floor for 99.99 s");
    }

    #[test]
    fn retries_never_exceed_the_bound_in_any_interval() {
        let mut rng = Stream::new(1, Domain::Node, 0);
        let mut budget = Budget::new(Share::from_ppm(150_000), 7).with_floor(Rate::per_second(3));
        // Requests so far and retries so far, by time.
        let (mut now, mut requests, mut retries) = (0, 0_u64, 0_u64);
        let mut seen = vec![(0, 0, 0)];
        for _ in 0..500 {
            now += rng.below(200);
            for _ in 0..rng.below(8) {
                budget.deposit(at(now));
                requests += 1;
            }
            retries += (0..rng.below(20)).filter(|_| budget.withdraw(at(now))).count() as u64;
            seen.push((now, requests, retries));
        }
        for (place, (from, requests, retries)) in seen.iter().enumerate() {
            for (to, more_requests, more_retries) in &seen[place..] {
                let bound = 7_000 + 150 * (more_requests - requests) + 3 * (to - from) + 1;
                assert!(1_000 * (more_retries - retries) <= bound, "from {from} to {to} ms");
            }
        }
        assert!(retries > 200, "the bound is reached: {retries}");
    }

    #[test]
    fn extremes_neither_panic_nor_overflow() {
        let mut budget = Budget::new(Share::ALWAYS, u64::MAX).with_floor(Rate::per_second(0));
        for now in [u64::MAX, 0, u64::MAX] {
            budget.deposit(LocalTime::from_nanos(now));
            assert!(budget.withdraw(LocalTime::from_nanos(now)));
        }
        let mut nothing = Budget::new(Share::ALWAYS, 0);
        nothing.deposit(at(0));
        assert!(!nothing.withdraw(at(0)));
    }
}
