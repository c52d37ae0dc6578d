//! Page's chart: the sum of all deviations.

use super::{Normal, Side};

/// Raises an alarm when the deviations from the mean add up.
///
/// Each sample adds its distance from the mean less a *slack*, and the sum never falls below zero. Normal samples lose more by the slack than
/// they add. After a shift that is greater than the slack the sum grows with each sample, until it exceeds a *limit*. A slack of half the
/// shift finds that shift soonest.
///
/// ```
/// use faultlab_policy::detecting::{Cusum, Normal, Side};
///
/// let mut errors = Cusum::new(Normal::new(20, 4)).with_side(Side::Above);
/// // Each sample adds 4, less the slack of 2. The limit is 5 deviations, which are 20.
/// assert_eq!((1..).find(|_| errors.observe(24)), Some(11));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Cusum {
    normal: Normal,
    side: Side,
    slack: u32,
    limit: u32,
    /// The sums above and below the mean, in thousandths.
    above: i64,
    below: i64,
}

impl Cusum {
    /// A chart with a slack of half a deviation and a limit of five, on both sides.
    pub fn new(normal: Normal) -> Self {
        Self { normal, side: Side::Both, slack: 500, limit: 5_000, above: 0, below: 0 }
    }

    /// Another slack, in thousandths of a deviation: half of the shift that should be found.
    #[must_use]
    pub fn with_slack(self, slack: u32) -> Self {
        Self { slack, ..self }
    }

    /// Another limit, in thousandths of a deviation.
    #[must_use]
    pub fn with_limit(self, limit: u32) -> Self {
        Self { limit, ..self }
    }

    /// Looks in one direction only.
    #[must_use]
    pub fn with_side(self, side: Side) -> Self {
        Self { side, ..self }
    }

    /// Takes in a sample. Whether a sum is above the limit now.
    pub fn observe(&mut self, sample: i64) -> bool {
        let deviation = i128::from(self.normal.deviation());
        let (moved, slack) = (1_000 * self.normal.above(sample), deviation * i128::from(self.slack));
        let add = |sum: i64, moved: i64| (i128::from(sum) + i128::from(moved) - slack).clamp(0, i64::MAX.into()) as i64;
        self.above = add(self.above, moved);
        self.below = add(self.below, -moved);
        self.side.exceeds(self.above.into(), self.below.into(), deviation * i128::from(self.limit))
    }

    /// Forgets all samples: after what was wrong has been repaired.
    pub fn reset(&mut self) {
        self.above = 0;
        self.below = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_varies_within_the_slack_never_adds_up() {
        let mut chart = Cusum::new(Normal::new(100, 10));
        assert!((0..10_000).all(|n| !chart.observe(if n % 2 == 0 { 105 } else { 95 })));
    }

    #[test]
    fn both_sides_add_up_alone() {
        let chart = Cusum::new(Normal::new(0, 10)).with_slack(1_000).with_limit(4_000);
        let first = |side, sample| {
            let mut chart = chart.with_side(side);
            (1..100).find(|_| chart.observe(sample))
        };
        assert_eq!([Side::Both, Side::Above, Side::Below].map(|side| first(side, 20)), [Some(5), Some(5), None]);
        assert_eq!([Side::Both, Side::Above, Side::Below].map(|side| first(side, -20)), [Some(5), None, Some(5)]);
    }

    #[test]
    fn it_begins_anew_after_a_repair() {
        let mut chart = Cusum::new(Normal::new(0, 1));
        assert!(chart.observe(i64::MAX) && chart.observe(0), "a sum falls slowly");
        chart.reset();
        assert!(!chart.observe(0));
        (0..20_000).for_each(|_| _ = chart.observe(i64::MIN));
        assert!(chart.observe(0), "a sum that cannot grow stays where it is");
    }
}
