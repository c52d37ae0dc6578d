//! Roberts' chart: an average that forgets, and limits for it.

use super::normal::within;
use super::{Normal, Side};
use faultlab_core::engine::Share;

/// The average is kept with so many binary digits behind the point, or small steps would be rounded away.
const FRACTION: u32 = 16;

/// Raises an alarm while the weighted average of the samples lies too far from the mean.
///
/// Each sample counts for a share λ of the average, and what was there before for the rest. The average of normal samples varies less than
/// they do, by the factor √(λ / (2 - λ)), and so its limits are narrower. This finds shifts that no single sample shows.
///
/// ```
/// use faultlab_policy::detecting::{EwmaChart, Normal};
///
/// let mut chart = EwmaChart::new(Normal::new(100, 9));
/// // With λ = 0.2 a third of three deviations is enough: the average must exceed 109.
/// let alarms = [114; 6].map(|sample| chart.observe(sample));
/// assert_eq!(alarms, [false, false, false, false, true, true]); // 102.8, 105.0, 106.8, 108.3, 109.4 ..
/// ```
///
/// [`Ewma`](crate::calling::Ewma) is an average for samples that come at irregular times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct EwmaChart {
    normal: Normal,
    side: Side,
    weight: Share,
    limit: u32,
    average: i64,
}

impl EwmaChart {
    /// A chart with λ = 0.2 and limits of three of the average's own deviations, on both sides.
    pub fn new(normal: Normal) -> Self {
        let average = normal.mean() << FRACTION;
        Self { normal, side: Side::Both, weight: Share::from_ppm(200_000), limit: 3_000, average }
    }

    /// Another λ, above 0: the smaller, the longer the memory and the smaller the shifts that it finds.
    #[must_use]
    pub fn with_weight(self, weight: Share) -> Self {
        Self { weight: weight.max(Share::from_ppm(1)), ..self }
    }

    /// Another limit, in thousandths of the average's deviation.
    #[must_use]
    pub fn with_limit(self, limit: u32) -> Self {
        Self { limit, ..self }
    }

    /// Looks in one direction only.
    #[must_use]
    pub fn with_side(self, side: Side) -> Self {
        Self { side, ..self }
    }

    /// Takes in a sample. Whether the average is out of its limits now.
    pub fn observe(&mut self, sample: i64) -> bool {
        let weight = i128::from(self.weight.as_ppm());
        let step = (i128::from(within(sample) << FRACTION) - i128::from(self.average)) * weight;
        self.average += (step / 1_000_000) as i64;
        let above = i128::from(self.average) - i128::from(self.normal.mean() << FRACTION);
        self.side.exceeds(above, -above, self.reach())
    }

    /// How far the average may be from the mean, with the digits of the average.
    fn reach(&self) -> i128 {
        const ROOT: u32 = 30;
        let weight = u128::from(self.weight.as_ppm());
        let factor = ((weight << (2 * ROOT)) / (2_000_000 - weight)).isqrt();
        let deviations = u128::from(self.normal.deviation()) * u128::from(self.limit);
        ((deviations * factor / 1_000) >> (ROOT - FRACTION)) as i128
    }

    /// Forgets all samples: after what was wrong has been repaired.
    pub fn reset(&mut self) {
        self.average = self.normal.mean() << FRACTION;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// With a weight of 1 the average is the last sample.
    #[test]
    fn a_chart_without_memory_is_one_for_single_samples() {
        let mut chart = EwmaChart::new(Normal::new(50, 10)).with_weight(Share::ALWAYS);
        assert_eq!([80, 81, 20, 19].map(|sample| chart.observe(sample)), [false, true, false, true]);
    }

    #[test]
    fn an_alarm_ends_when_the_average_is_back_or_reset() {
        let mut chart = EwmaChart::new(Normal::new(0, 10)).with_side(Side::Above);
        assert!(chart.observe(100), "20 of the average, and the limit is 10");
        assert!((1..).find(|_| !chart.observe(0)) == Some(4), "16, 12.8, 10.2, 8.2");
        assert!(chart.observe(100));
        chart.reset();
        assert!(!chart.observe(0) && !chart.observe(-1_000));
        assert!(!chart.observe(i64::MIN) && chart.observe(i64::MAX));
    }
}
