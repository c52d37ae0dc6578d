//! Integer histograms and time series: what a run remembers when it keeps no trace.
//!
//! Everything here has a fixed size, so that a run's memory does not grow with simulated time.

use super::time::{Span, Time};
use std::borrow::Cow;
use std::iter;
use std::sync::LazyLock;

/// Buckets in each doubling of the value: quantiles are exact to 1/32, about 3 %.
const STEPS: u64 = 32;

/// How often each length of time occurred, in log-linear buckets (as in HdrHistogram): exact below 32 ns, within 3 %
/// above. Integers only; it takes 256 bytes for each doubling between the shortest and the longest.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Histogram {
    /// The bucket that `counts` begins with, a multiple of [`STEPS`].
    low: usize,
    counts: Vec<u64>,
    count: u64,
    sum: u128,
    min: u64,
    max: u64,
    marks: Vec<Mark>,
    /// No quantile is lower than that of this one.
    floor: Option<Box<Self>>,
}

/// The values up to a limit that may lie within a bucket.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Mark {
    limit: u64,
    count: u64,
    max: u64,
}

impl Histogram {
    /// From now on, rounding takes no quantile across this limit. It must not have counted anything yet.
    pub(crate) fn mark(&mut self, limit: Span) {
        // A quantile may have to stay below the limit, or may reach it.
        let limits = [limit.as_nanos().saturating_sub(1), limit.as_nanos()];
        self.marks.extend(limits.map(|limit| Mark { limit, count: 0, max: 0 }));
    }

    /// Counts one length of time.
    #[inline]
    pub fn record(&mut self, span: Span) {
        let value = span.as_nanos();
        *self.counter(Self::bucket(value)) += 1;
        self.min = if self.count == 0 { value } else { self.min.min(value) };
        self.max = self.max.max(value);
        self.count += 1;
        self.sum += u128::from(value);
        for mark in self.marks.iter_mut().filter(|mark| value <= mark.limit) {
            mark.count += 1;
            mark.max = mark.max.max(value);
        }
    }

    /// Counts lengths that may raise a quantile, but do not lower any.
    pub(crate) fn record_raising(&mut self, spans: impl Iterator<Item = Span>) {
        self.floor = Some(Box::new(self.clone()));
        spans.for_each(|span| self.record(span));
    }

    /// Counts all that another has counted.
    pub fn add(&mut self, other: &Self) {
        if other.count == 0 {
            return;
        }
        self.marks.clear();
        for (bucket, count) in (other.low..).zip(&other.counts) {
            *self.counter(bucket) += count;
        }
        self.min = if self.count == 0 { other.min } else { self.min.min(other.min) };
        self.max = self.max.max(other.max);
        self.count += other.count;
        self.sum += other.sum;
    }

    #[inline]
    fn counter(&mut self, bucket: usize) -> &mut u64 {
        let index = bucket.wrapping_sub(self.low);
        if index < self.counts.len() { &mut self.counts[index] } else { self.reach(bucket) }
    }

    /// Makes room for a bucket, whole doublings at a time.
    #[cold]
    fn reach(&mut self, bucket: usize) -> &mut u64 {
        let octave = bucket / STEPS as usize * STEPS as usize;
        if self.counts.is_empty() {
            self.low = octave;
        }
        let before = self.low.saturating_sub(octave);
        self.counts.splice(..0, iter::repeat_n(0, before));
        self.low -= before;
        self.counts.resize(self.counts.len().max(octave + STEPS as usize - self.low), 0);
        &mut self.counts[bucket - self.low]
    }

    pub fn count(&self) -> u64 {
        self.count
    }

    /// The longest, exactly; `None` when nothing was counted.
    pub fn max(&self) -> Option<Span> {
        (self.count > 0).then(|| Span::from_nanos(self.max))
    }

    /// The mean, rounded down to a nanosecond.
    pub fn mean(&self) -> Option<Span> {
        (self.count > 0).then(|| Span::from_nanos((self.sum / u128::from(self.count)) as u64))
    }

    /// The length that `per_mille` thousandths of all do not exceed: 500 for the median, 990 for p99. At most 3 % too
    /// long, never longer than the longest.
    pub fn quantile(&self, per_mille: u32) -> Option<Span> {
        if self.count == 0 {
            return None;
        }
        let rank = (u128::from(self.count) * u128::from(per_mille)).div_ceil(1_000).max(1) as u64;
        let mut seen = 0;
        let bucket = self.counts.iter().position(|count| {
            seen += count;
            seen >= rank
        })?;
        let floor = self.floor.as_ref().and_then(|floor| floor.quantile(per_mille));
        floor.max(Some(self.rounded(Self::upper_end(self.low + bucket), rank)))
    }

    /// Each length that was counted, shortest first, and rounded as a quantile is.
    pub(crate) fn values(&self) -> impl Iterator<Item = Span> {
        let upper_ends = self.buckets().flat_map(|(end, count)| (0..count).map(move |_| end));
        upper_ends.zip(1..).map(|(end, rank)| self.rounded(end.as_nanos(), rank))
    }

    fn rounded(&self, upper_end: u64, rank: u64) -> Span {
        let rounded = upper_end.clamp(self.min, self.max);
        let crossed = self.marks.iter().filter(|mark| mark.count >= rank && mark.limit < rounded);
        Span::from_nanos(crossed.map(|mark| mark.max).min().unwrap_or(rounded))
    }

    /// The buckets that hold something, shortest first: the longest length that each could hold, and how many it holds.
    pub fn buckets(&self) -> impl Iterator<Item = (Span, u64)> + use<'_> {
        let held = self.counts.iter().enumerate().filter(|(_, count)| **count > 0);
        held.map(|(bucket, count)| (Span::from_nanos(Self::upper_end(self.low + bucket)), *count))
    }

    /// Values below 32 have a bucket each; above, the top five bits below the leading one choose among 32.
    fn bucket(value: u64) -> usize {
        if value < STEPS {
            return value as usize;
        }
        let exponent = u64::from(value.ilog2()) - 5;
        (exponent * STEPS + (value >> exponent)) as usize
    }

    fn upper_end(bucket: usize) -> u64 {
        let bucket = bucket as u64;
        if bucket < 2 * STEPS {
            return bucket;
        }
        let exponent = bucket / STEPS - 1;
        let lead = bucket % STEPS + STEPS;
        (((u128::from(lead) + 1) << exponent) - 1).min(u128::from(u64::MAX)) as u64
    }
}

/// One equal slice of a run's time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bin {
    /// Operations that succeeded in this slice, and how long they took.
    pub latency: Histogram,
    /// Operations that ended with a refusal.
    pub failed: u64,
    /// Operations given up with an unknown outcome.
    pub unknown: u64,
}

/// A run's time cut into equal slices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Series {
    width: Span,
    bins: Cow<'static, [Bin]>,
}

/// The slices of a run in which nothing was counted. Making them takes a tenth of the time of a small simulation.
static EMPTY: LazyLock<Vec<Bin>> = LazyLock::new(|| vec![Bin::default(); 256]);

impl Series {
    /// Slices of `duration`, at most `slices` of them and each at least 1 ms wide.
    pub fn new(duration: Span, slices: u64) -> Self {
        let width = duration.as_nanos().div_ceil(slices.max(1)).max(1_000_000);
        let count = duration.as_nanos().div_ceil(width).max(1) as usize;
        let bins = EMPTY.get(..count).map_or_else(|| vec![Bin::default(); count].into(), Cow::Borrowed);
        Self { width: Span::from_nanos(width), bins }
    }

    /// The width of a slice.
    pub fn width(&self) -> Span {
        self.width
    }

    /// All slices, first to last.
    pub fn bins(&self) -> &[Bin] {
        &self.bins
    }

    /// The slice that holds `time`; what happens after the end counts to the last.
    #[inline]
    pub fn at(&mut self, time: Time) -> &mut Bin {
        let bins = match &mut self.bins {
            Cow::Owned(bins) => bins,
            empty => own(empty),
        };
        let last = bins.len() - 1;
        &mut bins[((time.as_nanos() / self.width.as_nanos()) as usize).min(last)]
    }
}

#[cold]
fn own<'a>(bins: &'a mut Cow<'static, [Bin]>) -> &'a mut Vec<Bin> {
    bins.to_mut()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sum_of_histograms_is_the_histogram_of_all_values() {
        let of = |values: &[u64]| {
            let mut histogram = Histogram::default();
            values.iter().for_each(|value| histogram.record(Span::from_nanos(*value)));
            histogram
        };
        let values = [5_000, 70, u64::MAX, 3, 5_001];
        for split in 0..=values.len() {
            let mut sum = of(&values[..split]);
            sum.add(&of(&values[split..]));
            assert_eq!(sum, of(&values));
        }
    }

    #[test]
    fn a_quantile_lies_on_the_true_side_of_a_mark() {
        let values = [295, 296, 296, 300, 301, 590].map(Span::from_millis);
        for limit in (294..=302).map(Span::from_millis) {
            let mut histogram = Histogram::default();
            histogram.mark(limit);
            values.iter().for_each(|value| histogram.record(*value));
            for (rank, exact) in (1..).zip(values) {
                let found = histogram.quantile(rank * 1_000 / 6).unwrap();
                assert_eq!(found.cmp(&limit), exact.cmp(&limit), "{found} for {exact} beside {limit}");
            }
        }
    }

    #[test]
    fn quantiles_are_within_three_percent() {
        let mut histogram = Histogram::default();
        for millis in 1..=1000 {
            histogram.record(Span::from_millis(millis));
        }
        for (per_mille, exact) in [(500, 500), (990, 990), (999, 999), (1000, 1000), (1, 1)] {
            let got = histogram.quantile(per_mille).unwrap().as_nanos();
            let exact = Span::from_millis(exact).as_nanos();
            assert!(got >= exact && got <= exact + exact / 31, "{per_mille}: {got} is not near {exact}");
        }
        assert_eq!(histogram.max(), Some(Span::from_secs(1)));
        assert_eq!(histogram.mean(), Some(Span::from_micros(500_500)));
    }

    #[test]
    fn every_value_is_in_a_bucket_that_reaches_it() {
        let mut histogram = Histogram::default();
        for nanos in [1_000, 3, 1_000_000, 3] {
            histogram.record(Span::from_nanos(nanos));
        }
        let buckets: Vec<_> = histogram.buckets().map(|(end, count)| (end.as_nanos(), count)).collect();
        assert_eq!(buckets, [(3, 2), (1_007, 1), (1_015_807, 1)]);
    }

    #[test]
    fn extremes_fit() {
        let mut histogram = Histogram::default();
        assert_eq!(histogram.quantile(500), None);
        histogram.record(Span::ZERO);
        histogram.record(Span::MAX);
        assert_eq!(histogram.quantile(500), Some(Span::ZERO));
        assert_eq!(histogram.quantile(1000), Some(Span::MAX));
    }
}
