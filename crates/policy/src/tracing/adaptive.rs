//! Jaeger's adaptive sampling: a share that follows the load.

use super::Ratio;
use faultlab_core::engine::{Rate, Share, Span};

/// Keeps a share of all traces, and changes it so that as many are kept as wanted.
///
/// Once a minute it is told how many traces were kept:
///
/// - If that is off by less than 30 %, the share stays.
/// - If too many were kept, the share shrinks at once by what they were too many.
/// - If too few were kept, it grows by half at most, so that a burst cannot flood the backend. If none was kept, it doubles.
///
/// ```
/// use faultlab_policy::tracing::Adaptive;
/// use faultlab_policy::*;
///
/// let mut sampler = Adaptive::new(Rate::per_second(1));
/// assert_eq!(sampler.share(), Share::from_ppm(1_000));
/// sampler.kept(6, Span::from_secs(60)); // a tenth of what is wanted
/// assert_eq!(sampler.share(), Share::from_ppm(1_500));
/// sampler.kept(600, Span::from_secs(60)); // ten times too many
/// assert_eq!(sampler.share(), Share::from_ppm(150));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Adaptive {
    wanted: Rate,
    tolerance: Share,
    /// In trillionths, because rounded shares would grow by less than half.
    share: u64,
}

const ALL: u64 = 1_000_000_000_000;
const LEAST: u64 = ALL / 100_000;
const FIRST: u64 = ALL / 1_000;

impl Adaptive {
    /// Begins with a thousandth, and then keeps about as many traces as `wanted`.
    pub const fn new(wanted: Rate) -> Self {
        Self { wanted, tolerance: Share::from_ppm(300_000), share: FIRST }
    }

    /// The same with another tolerance. Jaeger has 30 %.
    pub const fn with_tolerance(self, tolerance: Share) -> Self {
        Self { tolerance, ..self }
    }

    /// The share that is kept now, rounded down.
    pub const fn share(&self) -> Share {
        Share::from_ppm((self.share / 1_000_000) as u32)
    }

    /// How many traces of so many are kept now, on average.
    pub fn expected(&self, traces: u64) -> u64 {
        (u128::from(traces) * u128::from(self.share) / u128::from(ALL)) as u64
    }

    /// Whether this trace is kept.
    pub fn keeps(&self, trace: u128) -> bool {
        Ratio::of_trillionths(self.share).keeps(trace)
    }

    /// So many traces were kept in a while: the share is set for the next one. Returns whether it changed.
    pub fn kept(&mut self, traces: u64, time: Span) -> bool {
        // Both numbers in the same unit, which is a trace in 10^-12 of the time.
        let kept = u128::from(traces) * 1_000_000_000_000;
        let wanted = (u128::from(self.wanted.as_millihertz()) * u128::from(time.as_nanos())).max(1);
        if kept.abs_diff(wanted) * 1_000_000 < wanted * u128::from(self.tolerance.as_ppm()) {
            return false;
        }
        let old = u128::from(self.share);
        let new = (old * wanted).checked_div(kept).map_or(old * 2, |fitting| fitting.min(old + old / 2));
        let new = new.clamp(LEAST.into(), ALL.into()) as u64;
        std::mem::replace(&mut self.share, new) != new
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Span = Span::from_secs(60);

    #[test]
    fn the_tolerance_is_exclusive() {
        let changes = |traces| Adaptive::new(Rate::per_second(1)).kept(traces, MINUTE);
        assert_eq!([42, 43, 60, 77, 78].map(changes), [true, false, false, false, true]);
    }

    #[test]
    fn it_doubles_without_traces_and_stays_within_its_bounds() {
        let mut sampler = Adaptive::new(Rate::per_second(1));
        sampler.kept(0, MINUTE);
        assert_eq!(sampler.share(), Share::from_ppm(2_000));
        (0..20).for_each(|_| assert!(sampler.kept(0, MINUTE) || sampler.share() == Share::ALWAYS));
        assert_eq!(sampler.share(), Share::ALWAYS);
        sampler.kept(u64::MAX, MINUTE);
        assert_eq!(sampler.share(), Share::from_ppm(10));
    }

    #[test]
    fn a_hundredfold_share_takes_twelve_minutes_up_and_one_down() {
        // So many requests that a tenth of them is what is wanted.
        let minutes = |sampler: &mut Adaptive, requests: u64| {
            (0..100).take_while(|_| sampler.kept(sampler.expected(requests), MINUTE)).count()
        };
        let mut sampler = Adaptive::new(Rate::per_second(1_000_000)).with_tolerance(Share::from_ppm(1));
        assert_eq!(minutes(&mut sampler, 600_000_000), 12);
        assert_eq!(sampler.share().as_ppm().abs_diff(100_000), 0);
        assert_eq!(minutes(&mut sampler, 60_000_000_000), 1);
    }
}
