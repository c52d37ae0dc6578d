//! Head sampling: whether to keep a trace is decided when its first request begins.

use crate::serving::TokenBucket;
use faultlab_core::engine::{LocalTime, Rate, Share};

/// Keeps a share of all traces.
///
/// It looks only at the identifier of a trace, so all services that use it agree without asking each other. The rule is that of
/// OpenTelemetry's `TraceIdRatioBased`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ratio {
    /// Traces are kept if 63 bits of their identifier are less than this.
    bound: u64,
}

impl Ratio {
    /// Keeps this share.
    pub const fn new(share: Share) -> Self {
        Self::of_trillionths(share.as_ppm() as u64 * 1_000_000)
    }

    /// The same for shares that need more digits.
    pub(super) const fn of_trillionths(share: u64) -> Self {
        Self { bound: ((share as u128 * (1 << 63)) / 1_000_000_000_000) as u64 }
    }

    /// Whether this trace is kept.
    pub const fn keeps(self, trace: u128) -> bool {
        trace as u64 >> 1 < self.bound
    }
}

/// Keeps so many traces a second, and more only after a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RateLimited(TokenBucket);

impl RateLimited {
    /// Keeps traces at this rate. Up to a second's worth can be kept at once, and at least one.
    pub fn new(rate: Rate) -> Self {
        Self(TokenBucket::new(rate, (rate.as_millihertz() / 1_000).max(1)))
    }

    /// Whether a trace that begins now is kept.
    pub fn keeps(&mut self, now: LocalTime) -> bool {
        self.0.take(now)
    }
}

/// Keeps a share of all traces, and at least so many a second. So operations that are rare leave traces too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Guaranteed {
    ratio: Ratio,
    least: RateLimited,
}

impl Guaranteed {
    /// Keeps this share, and traces at this rate where the share gives fewer.
    pub fn new(share: Share, least: Rate) -> Self {
        Self { ratio: Ratio::new(share), least: RateLimited::new(least) }
    }

    /// Whether a trace that begins now is kept. One that is kept by the share counts for the rate too.
    pub fn keeps(&mut self, now: LocalTime, trace: u128) -> bool {
        let least = self.least.keeps(now);
        self.ratio.keeps(trace) || least
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::Span;

    fn at(millis: u64) -> LocalTime {
        LocalTime::default() + Span::from_millis(millis)
    }

    #[test]
    fn a_ratio_splits_the_identifiers_exactly() {
        let half = Ratio::new(Share::from_ppm(500_000));
        let edge = 1_u128 << 63;
        assert_eq!(
            [half.keeps(0), half.keeps(edge - 1), half.keeps(edge), half.keeps(edge << 64)],
            [true, true, false, true]
        );
        let (all, none) = (Ratio::new(Share::ALWAYS), Ratio::new(Share::NEVER));
        assert_eq!([all.keeps(u128::MAX), none.keeps(0)], [true, false]);
    }

    #[test]
    fn a_greater_ratio_keeps_what_a_smaller_one_keeps() {
        let kept = |ppm| move |trace: &u128| Ratio::new(Share::from_ppm(ppm)).keeps(*trace);
        let traces = || (0..1_000_u128).map(|n| (2 * n + 1) * (u128::from(u64::MAX) / 2_000));
        assert_eq!([traces().filter(kept(10_000)).count(), traces().filter(kept(250_000)).count()], [10, 250]);
        assert!(traces().filter(kept(10_000)).all(|trace| kept(250_000)(&trace)));
    }

    #[test]
    fn a_rate_below_one_a_second_keeps_single_traces() {
        let mut sampler = RateLimited::new("0.5/s".parse().unwrap());
        let kept: Vec<u64> = (0..100).map(|tenth| tenth * 100).filter(|millis| sampler.keeps(at(*millis))).collect();
        assert_eq!(kept, [0, 2_000, 4_000, 6_000, 8_000]);
    }

    #[test]
    fn what_the_share_keeps_counts_for_the_rate() {
        let (kept, lost) = (0, u128::MAX);
        let mut sampler = Guaranteed::new(Share::from_ppm(500_000), Rate::per_second(1));
        let asked = [(0, kept), (10, lost), (20, kept), (1_020, lost), (1_030, lost)];
        let decided = asked.map(|(millis, trace)| sampler.keeps(at(millis), trace));
        assert_eq!(decided, [true, false, true, true, false]);
    }
}
