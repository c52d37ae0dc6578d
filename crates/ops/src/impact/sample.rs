//! Enough requests to judge a failure by, at any rate.
//!
//! A longer fault would meet more requests, but is another failure: a restart of a minute vanishes in a fault of an hour. So a quiet
//! system has the same fault under several seeds, and their requests count together.

use super::loss::Standards;
use crate::what_if::{dead_letters, outcomes};
use faultlab_check::outcomes::Outcomes;
use faultlab_core::engine::Span;
use faultlab_core::engine::metrics::Histogram;
use faultlab_core::sim::End;
use faultlab_scenario::{AnyScenario, RunOptions, RunReport};
use std::ops::Range;

/// How long a fault lasts, unless a request takes nearly as long.
pub(super) const USUAL: Span = Span::from_secs(10);

/// The longest fault. Faults and their aftermath must fit into one run.
pub(super) const LONGEST: Span = Span::from_secs(24 * 3_600);

/// How many requests a fault should meet. Half as many will do.
pub(super) const REQUESTS: u64 = 200;

/// The budget. If a fault meets fewer than [`FEWEST`] requests even so, it must become longer after all.
const MAX_SEEDS: u64 = 100;
const FEWEST: u64 = 20;

/// How long faults last, and under how many seeds each runs.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sampling {
    pub(super) lasts: Span,
    pub(super) seeds: u64,
}

impl Sampling {
    /// The length of a healthy run with twice the requests of a sample.
    pub(super) fn healthy(self) -> Span {
        self.lasts.times(2 * self.seeds)
    }

    /// What fits such a run better, if anything does. The user may have fixed how long faults last.
    pub(super) fn refined(self, healthy: &RunReport, standards: &Standards, is_fixed: bool) -> Option<Self> {
        let stats = &healthy.stats;
        let seeds_for = |requests: u64| 2 * requests * self.seeds / stats.invoked.max(1);
        let factor = match self.seeds {
            _ if is_fixed => 1,
            MAX_SEEDS if seeds_for(FEWEST) > MAX_SEEDS => seeds_for(2 * FEWEST) / MAX_SEEDS,
            _ if stats.invoked >= FEWEST && stats.open() == stats.invoked => 4,
            _ => standards.slowest().as_nanos().div_ceil(self.lasts.as_nanos()).max(1),
        };
        let lasts = self.lasts.times(factor).min(LONGEST);
        let seeds = (seeds_for(REQUESTS) / factor).clamp(1, MAX_SEEDS.min(LONGEST.as_nanos() / lasts.as_nanos()));
        let is_other = lasts != self.lasts || seeds >= 2 * self.seeds || self.seeds >= 2 * seeds;
        (is_other && healthy.end == End::Finished).then_some(Self { lasts, seeds })
    }
}

/// Whether the budget gives a fault of the usual length too few requests of this run's load.
pub(super) fn is_too_quiet(healthy: &RunReport) -> bool {
    USUAL.times(MAX_SEEDS * healthy.stats.invoked / FEWEST) < healthy.measured()
}

/// The seed of one run of a sample. Comparisons count up from the file's seed, and their samples must not overlap.
pub(super) fn seed(first: u64, number: u64) -> u64 {
    first.wrapping_add(number << 32) & i64::MAX as u64
}

/// The runs of one scenario, taken together.
pub(super) struct Sample {
    pub(super) outcomes: Outcomes,
    pub(super) latency: Histogram,
    pub(super) retries: u64,
    /// The run that lost most or was stopped, and its number. A replay should show what the table says.
    pub(super) worst: (RunReport, u64),
}

impl Sample {
    /// The runs with these numbers.
    pub(super) fn of(scenario: &dyn AnyScenario, numbers: Range<u64>, standards: &Standards) -> Self {
        let run = |number| scenario.run(&RunOptions { seed: Some(seed(scenario.seed(), number)), trace: false });
        let harm = |run: &RunReport| {
            let dead: u64 = dead_letters(run).map(|(_, count)| count.bad).sum();
            (run.end != End::Finished, standards.total(outcomes(run)).bad, dead)
        };
        let first = run(numbers.start);
        let mut greatest = harm(&first);
        let mut sample = Self {
            outcomes: outcomes(&first).clone(),
            latency: first.stats.latency.clone(),
            retries: first.stats.note("retries"),
            worst: (first, numbers.start),
        };
        for number in numbers.skip(1) {
            if !sample.is_complete() {
                break;
            }
            let run = run(number);
            sample.outcomes.add(outcomes(&run));
            sample.latency.add(&run.stats.latency);
            sample.retries += run.stats.note("retries");
            let harm = harm(&run);
            if harm > greatest {
                (greatest, sample.worst) = (harm, (run, number));
            }
        }
        sample
    }

    pub(super) fn is_complete(&self) -> bool {
        self.worst.0.end == End::Finished
    }
}
