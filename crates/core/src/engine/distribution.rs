//! Distributions of lengths of time: how long a message travels, a sync takes, a client thinks.
//!
//! A distribution turns 64 random bits into a length with integer arithmetic alone. Distributions that need logarithms are tables of
//! quantiles, made once when a scenario is loaded; between two quantiles the length is interpolated.

use super::random::scale;
use super::time::{Span, SpanRange};
use std::fmt;
use std::sync::{Arc, LazyLock};

/// How a length of time is drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Distribution {
    Constant(Span),
    /// Each nanosecond of a range equally likely.
    Uniform(SpanRange),
    /// By a table of quantiles.
    Table(Quantiles),
}

/// A table of quantiles: `points[i]` is the length that a share of `i / (points - 1)` does not exceed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quantiles {
    points: Arc<[u64]>,
    /// Whether the distribution begins anew in the last step: what follows the last point but one is drawn from the whole table again.
    begins_anew: bool,
}

impl Quantiles {
    /// A table of `points`, each at least as long as the one before.
    ///
    /// # Panics
    /// If there are fewer than two points or they do not ascend.
    pub fn new(points: Vec<Span>) -> Self {
        assert!(points.len() >= 2, "a table of quantiles needs a shortest and a longest length");
        assert!(points.is_sorted(), "quantiles must ascend");
        Self { points: points.into_iter().map(Span::as_nanos).collect(), begins_anew: false }
    }

    #[inline]
    fn draw(&self, bits: u64) -> u64 {
        let (index, fraction) = self.find(bits);
        match self.begins_anew && index + 2 == self.points.len() {
            true => self.draw_on(index, fraction),
            false => self.between(index, fraction),
        }
    }

    /// The step in which `bits` fall, and how far they are in it.
    #[inline]
    fn find(&self, bits: u64) -> (usize, u64) {
        let position = u128::from(bits) * (self.points.len() as u128 - 1);
        ((position >> 64) as usize, position as u64)
    }

    #[inline]
    fn between(&self, index: usize, fraction: u64) -> u64 {
        let (low, high) = (self.points[index], self.points[index + 1]);
        low + scale(fraction, high - low)
    }

    /// A draw in the last step. Each round uses up some bits, so that six rounds are the most.
    #[cold]
    fn draw_on(&self, last: usize, mut fraction: u64) -> u64 {
        let mut sum = 0_u64;
        let mut index = last;
        while index == last {
            sum = sum.saturating_add(self.points[last]);
            (index, fraction) = self.find(fraction);
        }
        sum.saturating_add(self.between(index, fraction))
    }
}

impl Distribution {
    /// The length that `bits` stand for.
    #[inline(always)]
    pub fn draw(&self, bits: u64) -> Span {
        match self {
            Self::Constant(span) => *span,
            Self::Uniform(range) => {
                let width = range.max.as_nanos() - range.min.as_nanos();
                Span::from_nanos(range.min.as_nanos() + scale(bits, width.saturating_add(1)))
            }
            Self::Table(quantiles) => Span::from_nanos(quantiles.draw(bits)),
        }
    }

    /// The exponential distribution with the given mean, as a table of 1,024 quantiles.
    ///
    /// The quantile of a share `p` is `-mean * ln(1 - p)`; the logarithm is computed bit by bit in integers, so that every
    /// machine gets the same table. The longest draw is 10.4 times the mean, and one draw in 1,024 is interpolated up to it. That makes the
    /// second moment 0.6 % too large, and waiting at a server that is busy for 90 % of the time 1.7 % too long.
    /// [`memoryless`](Self::memoryless) has no such error.
    pub fn exponential(mean: Span) -> Self {
        Self::Table(Quantiles::new(Self::exponential_points(mean)))
    }

    /// The exponential distribution with the given mean, up to 44 times the mean.
    ///
    /// It has the points of [`exponential`](Self::exponential), but in the last step it begins anew. That is exact, because this distribution has no
    /// memory: a length that has reached seven times the mean goes on as if it had just begun.
    pub fn memoryless(mean: Span) -> Self {
        Self::Table(Quantiles { begins_anew: true, ..Quantiles::new(Self::exponential_points(mean)) })
    }

    fn exponential_points(mean: Span) -> Vec<Span> {
        let nanos = |quantile: &u128| (u128::from(mean.as_nanos()) * quantile) >> 32;
        UNIT_QUANTILES
            .iter()
            .map(|quantile| Span::from_nanos(u64::try_from(nanos(quantile)).unwrap_or(u64::MAX)))
            .collect()
    }

    /// Whether every length drawn is zero.
    pub fn is_zero(&self) -> bool {
        *self == Self::Constant(Span::ZERO)
    }
}

/// The quantiles of the exponential distribution with mean 1, in units of 2^-32. A sweep makes such distributions for every seed, so the logarithms are
/// computed only once.
static UNIT_QUANTILES: LazyLock<Vec<u128>> = LazyLock::new(|| {
    const STEPS: u128 = 1024;
    /// ln 2 in units of 2^-64.
    const LN_2: u128 = 0xb172_17f7_d1cf_79ab;
    let quantile = |step: u128| {
        // -log2(1 - p) for 1 - p = rest / (32 * STEPS), in units of 2^-32; the last step stands for p = 1 - 1/(32 STEPS).
        let rest = (32 * (STEPS - step)).max(1);
        let bits = (15_u128 << 32) - log2(rest);
        (bits * LN_2) >> 64
    };
    (0..=STEPS).map(quantile).collect()
});

/// log2 of a whole number in units of 2^-32, by repeated squaring.
pub fn log2(number: u128) -> u128 {
    let whole = number.ilog2();
    let mut mantissa = (number << 32) >> whole;
    let mut result = u128::from(whole);
    for _ in 0..32 {
        mantissa = (mantissa * mantissa) >> 32;
        result <<= 1;
        if mantissa >= 2 << 32 {
            mantissa >>= 1;
            result += 1;
        }
    }
    result
}

impl From<SpanRange> for Distribution {
    fn from(range: SpanRange) -> Self {
        if range.is_fixed() { Self::Constant(range.min) } else { Self::Uniform(range) }
    }
}

impl From<Span> for Distribution {
    fn from(span: Span) -> Self {
        Self::Constant(span)
    }
}

/// As a file has it; a table by its median.
impl fmt::Display for Distribution {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Constant(span) => write!(f, "{span}"),
            Self::Uniform(range) => write!(f, "{range}"),
            Self::Table(_) => write!(f, "around {}", self.draw(1 << 63)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::random::Draws;

    #[test]
    fn a_table_gives_its_quantiles_back() {
        let distribution = Distribution::Table(Quantiles::new([0, 10, 100, 1000].map(Span::from_millis).to_vec()));
        let third = u64::MAX / 3;
        assert_eq!(distribution.draw(0), Span::ZERO);
        assert!(distribution.draw(third).as_nanos().abs_diff(10_000_000) < 100);
        assert!(distribution.draw(u64::MAX).as_nanos() > 999_000_000);
    }

    #[test]
    fn a_uniform_distribution_reaches_both_ends_and_never_leaves_them() {
        let distribution = Distribution::from(SpanRange::new(Span::from_nanos(5), Span::from_nanos(7)));
        let drawn: crate::engine::ordered::OrderedSet<u64> =
            (0..64).map(|n| distribution.draw(n << 58).as_nanos()).collect();
        assert_eq!(drawn.into_iter().collect::<Vec<_>>(), [5, 6, 7]);
    }

    /// A queue's waiting time grows with the second moment of its service times.
    #[test]
    fn the_memoryless_distribution_has_the_moments_of_the_exponential_one() {
        let draws = 1_u64 << 20;
        let moments = |distribution: &Distribution| {
            let evenly = (0..draws).map(|n| u128::from(distribution.draw((2 * n + 1) << 43).as_nanos()));
            let (sum, squares) =
                evenly.fold((0, 0), |(sum, squares), length| (sum + length, squares + length * length));
            // In parts per million of the mean, and of its square.
            (sum / u128::from(draws), squares / u128::from(draws) / 1_000_000)
        };
        let (mean, square) = moments(&Distribution::memoryless(Span::from_millis(1)));
        assert!(mean.abs_diff(1_000_000) < 300, "the mean is {mean} millionths of what it should be");
        assert!(square.abs_diff(2_000_000) < 3_000, "the second moment is {square} millionths of the squared mean");
        let (_, square) = moments(&Distribution::exponential(Span::from_millis(1)));
        assert!(square > 2_010_000, "digests depend on the coarse end of the other distribution: {square}");
    }

    #[test]
    fn the_memoryless_distribution_ends_somewhere() {
        let distribution = Distribution::memoryless(Span::from_secs(1));
        let longest = distribution.draw(u64::MAX);
        assert!((Span::from_secs(43)..Span::from_secs(45)).contains(&longest), "{longest}");
        assert_eq!(Distribution::memoryless(Span::MAX).draw(u64::MAX), Span::MAX);
        assert_eq!(distribution.draw(1 << 63), Distribution::exponential(Span::from_secs(1)).draw(1 << 63));
    }

    #[test]
    fn the_exponential_table_has_the_mean_and_the_median_of_the_distribution() {
        let distribution = Distribution::exponential(Span::from_millis(100));
        let draws = 100_000;
        let lengths = (0..draws).map(|n| distribution.draw(Draws::of(1, n).bits(0)).as_nanos());
        let (sum, below) =
            lengths.fold((0, 0), |(sum, below), length| (sum + length, below + u64::from(length < 69_314_718)));
        let mean = sum / draws;
        assert!(mean.abs_diff(100_000_000) < 1_500_000, "the mean of 100 ms came out as {mean} ns");
        assert!(below.abs_diff(draws / 2) < 700, "{below} of {draws} lie below the median");
    }
}
