//! An average that forgets: the exponentially weighted moving average.
//!
//! What was observed a time τ ago counts a factor e less than what is observed now. The weight follows the time that
//! has passed, not the number of observations, so that a busy instance is judged by the same seconds as an idle one.

use super::decay::{WHOLE, decay};
use faultlab_core::engine::{LocalTime, Span};

/// Values are kept with so many binary digits behind the point, or many small steps would be rounded away.
const FRACTION: u32 = 16;

/// An average of whole numbers, such as latencies in nanoseconds, that forgets over a time τ.
///
/// Values may be up to 2^48, which is three days in nanoseconds; larger ones count as that.
///
/// ```
/// use faultlab_policy::calling::Ewma;
/// use faultlab_policy::*;
///
/// let at = |secs: u64| LocalTime::from_nanos(secs * 1_000_000_000);
/// let mut latency = Ewma::new(Span::from_secs(10), 0);
/// latency.observe(at(1), 1_000);
/// assert_eq!(latency.value(), 1_000); // the first observation counts alone
/// latency.observe(at(11), 2_000);
/// assert_eq!(latency.value(), 1_632); // 1000 / e + 2000 (1 - 1/e)
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ewma {
    tau: Span,
    value: u64,
    /// When the last observation was made, if any was.
    at: Option<LocalTime>,
}

impl Ewma {
    /// An average over about `tau`, which is `presumed` until something is observed.
    pub fn new(tau: Span, presumed: u64) -> Self {
        Self { tau, value: kept(presumed), at: None }
    }

    /// Takes in an observation.
    pub fn observe(&mut self, now: LocalTime, sample: u64) {
        let left = self.at.map_or(0, |at| decay(now.since(at), self.tau));
        self.blend(now, sample, left);
    }

    /// Takes in an observation, and believes it wholly if it is above the average. So the average rises at once and
    /// falls slowly.
    pub fn observe_peak(&mut self, now: LocalTime, sample: u64) {
        let rises = kept(sample) > self.value;
        let left = if rises { 0 } else { self.at.map_or(WHOLE, |at| decay(now.since(at), self.tau)) };
        self.blend(now, sample, left);
    }

    /// The average, rounded down.
    pub fn value(&self) -> u64 {
        self.value >> FRACTION
    }

    /// The new average: the share `left` of the old one, and the sample for the rest.
    fn blend(&mut self, now: LocalTime, sample: u64, left: u128) {
        let sum = u128::from(self.value) * left + u128::from(kept(sample)) * (WHOLE - left);
        self.value = (sum >> 64) as u64;
        self.at = Some(now);
    }
}

fn kept(value: u64) -> u64 {
    value.min(u64::MAX >> FRACTION) << FRACTION
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> LocalTime {
        LocalTime::from_nanos(millis * 1_000_000)
    }

    #[test]
    fn many_small_steps_arrive_where_one_large_step_does() {
        let (mut often, mut once) = (Ewma::new(Span::from_secs(10), 0), Ewma::new(Span::from_secs(10), 0));
        often.observe(at(0), 1_000);
        once.observe(at(0), 1_000);
        (1..=10_000).for_each(|millis| often.observe(at(millis), 0));
        once.observe(at(10_000), 0);
        assert_eq!((often.value(), once.value()), (367, 367));
    }

    #[test]
    fn a_peak_counts_at_once_and_is_forgotten_slowly() {
        let mut latency = Ewma::new(Span::from_secs(10), 30);
        latency.observe_peak(at(0), 5);
        assert_eq!(latency.value(), 30, "no time has passed in which to forget");
        latency.observe_peak(at(1), 900);
        assert_eq!(latency.value(), 900);
        latency.observe_peak(at(10_001), 100);
        assert_eq!(latency.value(), 394, "100 + 800 / e");
    }

    #[test]
    fn a_clock_that_is_set_back_costs_nothing() {
        let mut latency = Ewma::new(Span::from_secs(10), 0);
        latency.observe(at(100_000), 1_000);
        latency.observe(at(0), 5_000);
        assert_eq!(latency.value(), 1_000, "no time has passed");
        latency.observe(at(10_000), 0);
        assert_eq!(latency.value(), 367, "from here on it forgets as ever");
        latency.observe(LocalTime::from_nanos(u64::MAX), u64::MAX);
        assert_eq!(latency.value(), (1 << 48) - 1);
    }
}
