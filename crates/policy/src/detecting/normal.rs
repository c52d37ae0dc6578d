//! What is normal, and how a detector learns it.

/// Samples beyond this count as this, so that no sum overflows: twelve days in microseconds.
const MOST: i64 = 1 << 40;

/// The normal level of a value: its mean and its standard deviation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Normal {
    mean: i64,
    deviation: u64,
}

impl Normal {
    /// A level that is known. A deviation of 0 counts as 1, because integers differ by no less. Both may be up to 2^40; more counts as that.
    pub fn new(mean: i64, deviation: u64) -> Self {
        Self { mean: within(mean), deviation: deviation.clamp(1, MOST as u64) }
    }

    /// The mean.
    pub fn mean(self) -> i64 {
        self.mean
    }

    /// The standard deviation.
    pub fn deviation(self) -> u64 {
        self.deviation
    }

    /// How far a sample lies above the mean.
    pub(super) fn above(self, sample: i64) -> i64 {
        within(sample) - self.mean
    }
}

pub(super) fn within(sample: i64) -> i64 {
    sample.clamp(-MOST, MOST)
}

/// In which direction a detector looks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Side {
    /// Values that are too high and too low.
    #[default]
    Both,
    /// Only values that are too high: latencies, failures, queues.
    Above,
    /// Only values that are too low: successes, requests.
    Below,
}

impl Side {
    /// Whether one of two distances counts that is greater than the limit.
    pub(super) fn exceeds(self, above: i128, below: i128, limit: i128) -> bool {
        (self != Self::Below && above > limit) || (self != Self::Above && below > limit)
    }
}

/// Learns what is [`Normal`] from samples of a time in which all was well.
///
/// ```
/// use faultlab_policy::detecting::{Learning, Normal};
///
/// let mut learning = Learning::default();
/// [2, 4, 4, 4, 5, 5, 7, 9].into_iter().for_each(|sample| learning.observe(sample));
/// assert_eq!(learning.normal(), Normal::new(5, 2));
/// ```
///
/// With few samples both numbers are uncertain: after 20 of them the deviation is off by a sixth in one of three cases, and a limit of three
/// deviations may really be one of two and a half. That means four times as many false alarms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Learning {
    count: u16,
    sum: i64,
    squares: u128,
}

impl Learning {
    /// Takes in a sample. After 65,535 of them nothing more is learned.
    pub fn observe(&mut self, sample: i64) {
        if self.count < u16::MAX {
            let sample = within(sample);
            self.count += 1;
            self.sum += sample;
            self.squares += u128::from(sample.unsigned_abs()).pow(2);
        }
    }

    /// How many samples it has seen.
    pub fn count(&self) -> u32 {
        self.count.into()
    }

    /// What is normal by these samples, both numbers rounded to whole ones.
    pub fn normal(&self) -> Normal {
        let count = i64::from(self.count.max(1));
        let half = if self.sum < 0 { -count / 2 } else { count / 2 };
        // The variance of a sample is Σ(x - mean)² / (n - 1), which is (n Σx² - (Σx)²) / (n (n - 1)).
        let scale = count as u128 * (count as u128 - 1).max(1);
        let spread = count as u128 * self.squares - u128::from(self.sum.unsigned_abs()).pow(2);
        // Four times the variance gives the root in halves, which can be rounded.
        let halves = (4 * spread / scale).isqrt();
        Normal::new((self.sum + half) / count, halves.div_ceil(2) as u64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn learned(samples: &[i64]) -> Normal {
        let mut learning = Learning::default();
        samples.iter().for_each(|sample| learning.observe(*sample));
        learning.normal()
    }

    #[test]
    fn it_learns_the_mean_and_the_deviation_of_a_sample() {
        assert_eq!(learned(&[10, 20, 30]), Normal::new(20, 10));
        assert_eq!(learned(&[-10, -20, -30]), Normal::new(-20, 10));
        assert_eq!(learned(&[7; 9]), Normal::new(7, 1), "values that never vary have the least deviation");
        assert_eq!(learned(&[]), Normal::new(0, 1));
    }

    #[test]
    fn no_sample_is_too_large() {
        let mut learning = Learning::default();
        (0..70_000).for_each(|n| learning.observe(if n % 2 == 0 { i64::MAX } else { i64::MIN }));
        assert_eq!(learning.count(), 65_535);
        assert_eq!(learning.normal().deviation(), 1 << 40);
    }
}
