//! Counts of operations, and whether chance explains that one count is worse than another.

use crate::properties::SURE;
use faultlab_core::engine::Time;
use faultlab_experiment::{Change, Count};
use std::ops::Range;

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

    /// Whether they do, and chance does not explain it.
    pub(super) fn is_clearly_below(self, baseline: Self) -> bool {
        let successes = |sample: Self| Count { all: sample.all, bad: sample.succeeded() };
        self.is_below(baseline) && SURE.compare(successes(self), successes(baseline)) == Change::Better
    }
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
