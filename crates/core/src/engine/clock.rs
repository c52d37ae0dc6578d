//! A node's own clock: where it began, how far it was set, how wrong it runs.
//!
//! As in real machines there are two readings behind one face. The *steady* reading only ever grows, at the rate of
//! true time plus drift; timers armed for a length of time follow it, so setting the clock moves none of them. What
//! the node *reads* is the steady reading plus its offset and all the steps by which it was set since, and may jump.
//!
//! Everything is exact integer arithmetic. A timer never fires before the steady reading has grown by its length: lengths
//! are rounded up when they are turned into simulated time, and readings are rounded down. Lengths are split into whole
//! parts and a rest, so that 64 bits suffice: each event of a node with a wrong clock needs several readings, and dividing
//! 128 bits is slow.

use super::signed::{Drift, SignedSpan};
use super::time::{LocalTime, Span, Time};

const MILLION: u64 = 1_000_000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clock {
    /// The steady reading at the moment `since`.
    steady: u64,
    /// When the drift last changed.
    since: Time,
    drift: Drift,
    /// Offset and steps, in nanoseconds.
    shift: i64,
}

impl Clock {
    /// A clock that shows `epoch` at the beginning of the run and runs right.
    pub fn beginning_at(epoch: Span) -> Self {
        Self { steady: epoch.as_nanos(), ..Self::default() }
    }

    /// Whether this clock shows simulated time itself.
    pub fn is_true(&self) -> bool {
        *self == Self::default()
    }

    /// What the clock shows and its steady reading, for the price of one.
    #[inline]
    pub(crate) fn read_both(&self, now: Time) -> (LocalTime, LocalTime) {
        let steady = self.steady(now);
        (LocalTime::from_nanos(steady.saturating_add_signed(self.shift)), LocalTime::from_nanos(steady))
    }

    #[inline]
    fn steady(&self, now: Time) -> u64 {
        self.steady.saturating_add(self.counts(now.since(self.since)).as_nanos())
    }

    /// Local nanoseconds in a million true ones.
    fn rate(&self) -> u64 {
        1_000_000_u32.saturating_add_signed(self.drift.as_ppm()).into()
    }

    /// How much simulated time passes while this clock counts `local`.
    pub fn lasts(&self, local: Span) -> Span {
        if self.drift == Drift::NONE {
            return local;
        }
        let (nanos, rate) = (local.as_nanos(), self.rate());
        let rest = (nanos % rate * MILLION).div_ceil(rate);
        Span::from_nanos((nanos / rate).saturating_mul(MILLION).saturating_add(rest))
    }

    /// How much this clock counts while `true_span` of simulated time passes.
    #[inline]
    pub fn counts(&self, true_span: Span) -> Span {
        let (nanos, rate) = (true_span.as_nanos(), self.rate());
        let rest = nanos % MILLION * rate / MILLION;
        Span::from_nanos((nanos / MILLION).saturating_mul(rate).saturating_add(rest))
    }

    /// Sets the clock forwards or backwards. Timers are not moved.
    pub fn step(&mut self, by: SignedSpan) {
        self.shift = self.shift.saturating_add(by.as_nanos());
    }

    /// From `now` on the clock runs with this drift.
    pub fn set_drift(&mut self, now: Time, drift: Drift) {
        self.steady = self.steady(now);
        self.since = now;
        self.drift = drift;
    }

    pub fn drift(&self) -> Drift {
        self.drift
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::random::{Domain, Stream};

    impl Clock {
        /// What the clock shows at the moment `now`; a clock set back too far shows zero.
        fn read(&self, now: Time) -> LocalTime {
            self.read_both(now).0
        }
    }

    fn at(millis: u64) -> Time {
        Time::ZERO + Span::from_millis(millis)
    }

    /// The same in 128 bits, where nothing has to be split.
    #[test]
    fn lengths_are_exact_to_the_nanosecond() {
        let million = u128::from(MILLION);
        let saturated = |nanos: u128| u64::try_from(nanos).unwrap_or(u64::MAX);
        let mut rng = Stream::new(1, Domain::Node, 0);
        for ppm in [i32::MIN, -200, -1, 0, 1, 200, i32::MAX] {
            let clock = Clock { drift: Drift::from_ppm(ppm), ..Clock::default() };
            let rate = u128::from(clock.rate());
            let drawn = (0..64).map(|bits| rng.bits() >> bits);
            for nanos in drawn.chain([0, 1, 999_999, 1_000_000, u64::MAX]) {
                let (span, wide) = (Span::from_nanos(nanos), u128::from(nanos));
                assert_eq!(clock.counts(span).as_nanos(), saturated(wide * rate / million), "{ppm} {nanos}");
                assert_eq!(clock.lasts(span).as_nanos(), saturated((wide * million).div_ceil(rate)), "{ppm} {nanos}");
            }
        }
    }

    #[test]
    fn a_slow_clock_takes_longer_to_count_and_a_change_of_drift_moves_no_reading() {
        let mut clock = Clock::default();
        clock.set_drift(Time::ZERO, Drift::from_ppm(-100_000));
        assert_eq!(clock.lasts(Span::from_millis(100)), Span::from_nanos(111_111_112), "rounded up, never early");
        assert_eq!(clock.read(at(1_000)), LocalTime::from_nanos(900_000_000));
        clock.set_drift(at(1_000), Drift::from_ppm(1_000_000));
        assert_eq!(clock.read(at(1_000)), LocalTime::from_nanos(900_000_000));
        assert_eq!(clock.read(at(1_500)), LocalTime::from_nanos(1_900_000_000));
    }

    #[test]
    fn a_step_moves_what_is_read_and_no_length() {
        let mut clock = Clock::beginning_at(Span::from_secs(10));
        clock.step("-2s".parse().unwrap());
        assert_eq!(clock.read(at(1_000)), LocalTime::from_nanos(9_000_000_000));
        assert_eq!(clock.lasts(Span::from_millis(100)), Span::from_millis(100));
        clock.step("-1h".parse().unwrap());
        assert_eq!(clock.read(at(1_000)), LocalTime::from_nanos(0), "a clock shows nothing below zero");
    }

    #[test]
    fn a_length_counted_and_turned_back_is_never_short() {
        for ppm in [-500_000, -333_333, -7, 0, 13, 200, 999_999, 1_000_000] {
            let mut clock = Clock::default();
            clock.set_drift(Time::ZERO, Drift::from_ppm(ppm));
            for nanos in [1, 2, 3, 999, 1_000_001, 123_456_789_123] {
                let local = Span::from_nanos(nanos);
                assert!(clock.counts(clock.lasts(local)) >= local, "{ppm} ppm, {local}");
            }
        }
        let mut clock = Clock::default();
        clock.set_drift(Time::ZERO, Drift::SLOWEST);
        assert_eq!(clock.lasts(Span::MAX), Span::MAX, "a timer for ever stays one");
    }
}
