//! A circuit breaker: a caller that stops asking what does not answer.
//!
//! ```text
//!            too many failures              the rest is over
//!   CLOSED ────────────────────▶ OPEN ──────────────────────▶ HALF-OPEN
//!     ▲                           ▲                            │    │
//!     │                           └──────── a probe fails ─────┘    │
//!     └──────────────────────────────── enough probes succeed ──────┘
//! ```
//!
//! While it is open, callers fail at once instead of waiting for a timeout, and the server has time to recover. It
//! opens after a number of failures in a row ([`Breaker::new`]), or at a share of failed or slow calls, as in
//! resilience4j ([`Breaker::by_rates`]).
//!
//! | product | rule | rest | probes |
//! |---|---|---|---|
//! | gobreaker | 6 in a row | 60 s | 1 |
//! | Linkerd | 7 in a row | 1 s, growing to 1 min | 1 |
//! | Hystrix | 50 % of at least 20 in 10 s | 5 s | 1 |
//! | resilience4j | 50 % of the last 100 calls | 60 s | 10 |
//!
//! **Let it rest longer than a request may take.** The breaker does not know which request an answer belongs to. A
//! request from before it opened that ends when it is half-open counts as a probe.

use super::rates::{Rates, RecentCalls, Tally};
use faultlab_core::engine::{LocalTime, Span};

/// Stops requests to a server that fails, and lets a few try again after a rest.
///
/// Each request that [`admits`](Self::admits) lets pass must be reported once: by [`record`](Self::record) when it was
/// answered or has timed out, by [`forget`](Self::forget) when its caller has given up for another reason.
///
/// ```
/// use faultlab_policy::calling::{Breaker, State};
/// use faultlab_policy::*;
///
/// let at = |secs: u64| LocalTime::from_nanos(secs * 1_000_000_000);
/// let mut breaker = Breaker::new(3, Span::from_secs(5));
/// for _ in 0..3 {
///     assert!(breaker.admits(at(0)));
///     breaker.record(at(0), false);
/// }
/// assert_eq!(breaker.state(), State::Open);
/// assert!(!breaker.admits(at(4)));
/// assert!(breaker.admits(at(5)), "one request tries");
/// assert!(!breaker.admits(at(5)), "the others wait for its answer");
/// breaker.record(at(5), true);
/// assert_eq!(breaker.state(), State::Closed);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Breaker {
    rule: Rule,
    /// How long it rests.
    open_for: Span,
    probes: u32,
    phase: Phase,
}

/// Which requests a [`Breaker`] lets pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// All of them.
    Closed,
    /// None of them, until the rest is over and a request asks to pass.
    Open,
    /// A few, whose answers decide how to go on.
    HalfOpen,
}

/// When a closed breaker opens, with what it has counted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Rule {
    InARow { limit: u32, failures: u32 },
    ByRate { rates: Rates, recent: RecentCalls },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Closed,
    Open { since: LocalTime },
    HalfOpen { asking: u32, answered: Tally },
}

impl Breaker {
    /// Opens after so many `failures` in a row, for a `open_for`. Zero failures count as one.
    pub fn new(failures: u32, open_for: Span) -> Self {
        Self::with_rule(Rule::InARow { limit: failures.max(1), failures: 0 }, open_for)
    }

    /// Opens when too many of the recent calls have failed or were slow. Half-open, it lets ten calls pass, waits for all of them, and
    /// judges them by the same rates. Report calls with [`record_timed`](Self::record_timed).
    pub fn by_rates(rates: Rates, open_for: Span) -> Self {
        let rule = Rule::ByRate { rates, recent: RecentCalls::new(rates.window) };
        Self::with_rule(rule, open_for).with_probes(10)
    }

    /// Half-open, lets so many requests try at a time, and closes when as many have succeeded. One, unless this is
    /// called.
    pub fn with_probes(self, probes: u32) -> Self {
        Self { probes: probes.max(1), ..self }
    }

    fn with_rule(rule: Rule, open_for: Span) -> Self {
        Self { rule, open_for, probes: 1, phase: Phase::Closed }
    }

    /// Whether a request may be made now.
    pub fn admits(&mut self, now: LocalTime) -> bool {
        match &mut self.phase {
            Phase::Closed => true,
            Phase::Open { since } => {
                // If the clock was set back, the rest begins anew.
                *since = now.min(*since);
                let rested = now.since(*since) >= self.open_for;
                if rested {
                    self.phase = Phase::HalfOpen { asking: 1, answered: Tally::default() };
                }
                rested
            }
            Phase::HalfOpen { asking, .. } => {
                let free = *asking < self.probes;
                *asking += u32::from(free);
                free
            }
        }
    }

    /// A request that was admitted has ended, well or not. News of requests from before the breaker opened changes
    /// nothing while it is open.
    pub fn record(&mut self, now: LocalTime, ok: bool) {
        self.record_timed(now, Span::ZERO, ok);
    }

    /// The same for a request that `took` so long. It counts only now, so a request that hangs opens no breaker.
    pub fn record_timed(&mut self, now: LocalTime, took: Span, ok: bool) {
        match &mut self.phase {
            Phase::Open { .. } => {}
            Phase::Closed => {
                if self.rule.broken(now, took, ok) {
                    self.phase = Phase::Open { since: now };
                }
            }
            Phase::HalfOpen { asking, answered } => {
                let failed = match &self.rule {
                    Rule::ByRate { rates, .. } => {
                        answered.add(rates.tally(took, ok));
                        answered.calls >= self.probes && rates.are_reached(*answered)
                    }
                    _ => {
                        *asking = asking.saturating_sub(1);
                        answered.calls += 1;
                        !ok
                    }
                };
                if failed {
                    self.phase = Phase::Open { since: now };
                } else if answered.calls >= self.probes {
                    self.phase = Phase::Closed;
                    self.rule.begin();
                }
            }
        }
    }

    /// A request that was admitted has ended and says nothing about the server, for example because its caller was
    /// cancelled.
    pub fn forget(&mut self) {
        if let Phase::HalfOpen { asking, .. } = &mut self.phase {
            *asking = asking.saturating_sub(1);
        }
    }

    /// Which requests pass.
    pub fn state(&self) -> State {
        match self.phase {
            Phase::Closed => State::Closed,
            Phase::Open { .. } => State::Open,
            Phase::HalfOpen { .. } => State::HalfOpen,
        }
    }
}

impl Rule {
    /// Counts the end of a request; whether the breaker must open.
    fn broken(&mut self, now: LocalTime, took: Span, ok: bool) -> bool {
        match self {
            Self::InARow { limit, failures } => {
                *failures = if ok { 0 } else { *failures + 1 };
                *failures >= *limit
            }
            Self::ByRate { rates, recent, .. } => {
                let tally = recent.add(now, rates.tally(took, ok));
                tally.calls >= rates.needed() && rates.are_reached(tally)
            }
        }
    }

    /// Forgets what was counted.
    fn begin(&mut self) {
        match self {
            Self::InARow { failures, .. } => *failures = 0,
            Self::ByRate { recent, .. } => recent.clear(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calling::rates::Recent;
    use faultlab_core::engine::Share;
    use faultlab_core::engine::random::{Domain, Stream};

    impl Breaker {
        fn by_rate(share: Share, least: u32, window: Span, open_for: Span) -> Self {
            let rates = Rates { failures: share, slow: None, least, window: Recent::Time(window) };
            Self::by_rates(rates, open_for).with_probes(1)
        }
    }

    fn at(millis: u64) -> LocalTime {
        LocalTime::from_nanos(millis * 1_000_000)
    }

    /// Requests until a breaker for `failures` in a row opens, if a share fails by chance.
    fn requests_to_open(failures: u32, share: Share, rng: &mut Stream) -> u64 {
        let mut breaker = Breaker::new(failures, Span::from_secs(1));
        (1..)
            .find(|_| {
                breaker.record(at(0), !rng.happens(share));
                breaker.state() == State::Open
            })
            .unwrap()
    }

    #[test]
    fn chance_alone_opens_it_after_as_many_requests_as_theory_says() {
        // (1 - p^k) / ((1 - p) p^k) requests on average: 126 for k = 6 and p = 0.5, 8.82 for p = 0.9.
        let mut rng = Stream::new(1, Domain::Node, 0);
        let mut hundredths =
            |share, runs| 100 * (0..runs).map(|_| requests_to_open(6, share, &mut rng)).sum::<u64>() / runs;
        let half = hundredths(Share::from_ppm(500_000), 1_000);
        assert!(half.abs_diff(12_600) < 800, "{half}");
        let most = hundredths(Share::from_ppm(900_000), 4_000);
        assert!(most.abs_diff(882) < 20, "{most}");
    }

    #[test]
    fn a_share_of_failures_opens_it_only_if_there_were_enough_requests() {
        let mut breaker = Breaker::by_rate(Share::from_ppm(500_000), 20, Span::from_secs(10), Span::from_secs(5));
        for n in 0..19 {
            breaker.record(at(n), n % 2 == 0);
        }
        assert_eq!(breaker.state(), State::Closed, "nine of nineteen, and too few");
        breaker.record(at(19), false);
        assert_eq!(breaker.state(), State::Open, "ten of twenty");
    }

    #[test]
    fn failures_leave_the_window() {
        let mut breaker = Breaker::by_rate(Share::from_ppm(500_000), 10, Span::from_secs(10), Span::from_secs(5));
        (0..9).for_each(|n| breaker.record(at(n), false));
        (0..9).for_each(|n| breaker.record(at(11_000 + n), true));
        breaker.record(at(11_010), false);
        assert_eq!(breaker.state(), State::Closed);
    }

    #[test]
    fn half_open_it_lets_so_many_try_at_a_time() {
        let mut breaker = Breaker::new(1, Span::from_secs(1)).with_probes(3);
        breaker.record(at(0), false);
        let admitted = |breaker: &mut Breaker, now| (0..10).filter(|_| breaker.admits(now)).count();
        assert_eq!(admitted(&mut breaker, at(999)), 0);
        assert_eq!(admitted(&mut breaker, at(1_000)), 3);
        breaker.forget();
        assert_eq!(admitted(&mut breaker, at(1_000)), 1);
        (0..2).for_each(|_| breaker.record(at(1_001), true));
        assert_eq!(breaker.state(), State::HalfOpen);
        breaker.record(at(1_002), false);
        assert_eq!(admitted(&mut breaker, at(2_001)), 0, "one failure is enough for another rest");
        assert_eq!(admitted(&mut breaker, at(2_002)), 3);
        (0..3).for_each(|_| breaker.record(at(2_003), true));
        assert_eq!(admitted(&mut breaker, at(2_003)), 10);
    }

    #[test]
    fn a_clock_that_is_set_back_costs_at_most_another_rest() {
        let mut breaker = Breaker::new(1, Span::from_secs(1));
        breaker.record(at(1_000_000), false);
        assert!(!breaker.admits(at(0)));
        assert!(!breaker.admits(at(999)));
        assert!(breaker.admits(at(1_000)));
    }
}
