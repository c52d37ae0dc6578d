//! Shewhart's chart: a single sample that lies too far from the mean.

use super::{Normal, Side};

/// Raises an alarm for each sample that lies more than three standard deviations from the mean.
///
/// It remembers nothing. So it finds a large jump with the next sample, and a shift of one deviation after 44 samples on average.
///
/// ```
/// use faultlab_policy::detecting::{Normal, ThreeSigma};
///
/// let chart = ThreeSigma::new(Normal::new(100, 5));
/// assert!(!chart.observe(115));
/// assert!(chart.observe(116) && chart.observe(84));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ThreeSigma {
    normal: Normal,
    side: Side,
    limit: u32,
}

impl ThreeSigma {
    /// Looks at both sides of what is normal.
    pub fn new(normal: Normal) -> Self {
        Self { normal, side: Side::Both, limit: 3_000 }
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

    /// Whether this sample is an alarm.
    pub fn observe(&self, sample: i64) -> bool {
        let above = 1_000 * i128::from(self.normal.above(sample));
        self.side.exceeds(above, -above, i128::from(self.limit) * i128::from(self.normal.deviation()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_side_has_its_limit() {
        let chart = ThreeSigma::new(Normal::new(0, 10)).with_limit(2_500);
        for (side, alarms) in [(Side::Both, [true, true]), (Side::Above, [false, true]), (Side::Below, [true, false])] {
            let chart = chart.with_side(side);
            assert_eq!([-26, 26].map(|sample| chart.observe(sample)), alarms);
            assert!(![-25, 0, 25].into_iter().any(|sample| chart.observe(sample)));
        }
        assert!(chart.observe(i64::MAX) && chart.observe(i64::MIN));
    }
}
