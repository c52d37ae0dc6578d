//! Counts of operations, and whether chance explains that one count is worse than another.

use faultlab_core::engine::Time;
use faultlab_core::engine::distribution::log2;
use std::ops::Range;

/// A difference is no chance if it arises less than once in 2^20 runs.
pub(super) const SURPRISE: u128 = 20;

/// Some operations.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Sample {
    pub(super) all: u64,
    pub(super) failed: u64,
}

impl Sample {
    /// What is expected where there is nothing to compare with.
    pub(super) const PERFECT: Self = Self { all: 1, failed: 0 };

    pub(super) fn add(&mut self, succeeded: bool) {
        self.all += 1;
        self.failed += u64::from(!succeeded);
    }

    /// The same with operations that never end.
    pub(super) fn with_stuck(self, stuck: u64) -> Self {
        Self { all: self.all + stuck, failed: self.failed + stuck }
    }

    pub(super) fn succeeded(self) -> u64 {
        self.all - self.failed
    }

    /// Whether these operations succeed less than nine tenths as often as those of the baseline.
    pub(super) fn is_below(self, baseline: Self) -> bool {
        let product = |one: u64, other: u64| u128::from(one) * u128::from(other);
        10 * product(self.succeeded(), baseline.all) < 9 * product(baseline.succeeded(), self.all)
    }

    /// Whether they do, and chance does not explain it. As in Fisher's exact test, the probability is that of dealing all failures
    /// to the two samples in just this way.
    pub(super) fn is_clearly_below(self, baseline: Self) -> bool {
        if !self.is_below(baseline) {
            return false;
        }
        let all_ways = log_ways(self.all + baseline.all, self.failed + baseline.failed);
        let these_ways = log_ways(self.all, self.failed) + log_ways(baseline.all, baseline.failed);
        all_ways > these_ways + (SURPRISE << 32)
    }
}

/// The binary logarithm of the number of ways to choose some of all things, in units of 2^-32.
fn log_ways(all: u64, some: u64) -> u128 {
    let factors = 0..some.min(all - some);
    let above: u128 = factors.clone().map(|step| log2((all - step).into())).sum();
    let below: u128 = factors.map(|step| log2((step + 1).into())).sum();
    above - below
}

/// The operations that have ended, in the order of their ends: when, at which endpoint, and whether each succeeded.
#[derive(Default)]
pub(super) struct Ended(Vec<(Time, u32, bool)>);

impl Ended {
    pub(super) fn add(&mut self, time: Time, endpoint: usize, succeeded: bool) {
        self.0.push((time, endpoint as u32, succeeded));
    }

    /// Those within a period, for each of so many endpoints.
    pub(super) fn by_endpoint(&self, period: Range<Time>, endpoints: usize) -> Vec<Sample> {
        let mut samples = vec![Sample::default(); endpoints];
        self.slice(period).iter().for_each(|(_, endpoint, succeeded)| samples[*endpoint as usize].add(*succeeded));
        samples
    }

    pub(super) fn within(&self, period: Range<Time>) -> Sample {
        let mut sample = Sample::default();
        self.slice(period).iter().for_each(|(.., succeeded)| sample.add(*succeeded));
        sample
    }

    fn slice(&self, period: Range<Time>) -> &[(Time, u32, bool)] {
        let [start, end] = [period.start, period.end].map(|bound| self.0.partition_point(|(time, ..)| *time < bound));
        &self.0[start..end.max(start)]
    }
}
