//! Whether steps and compensations fail as often as `refuse` and `stumble` say.
//!
//! Chance allows every outcome, so only an extreme one is reported: an event that was expected 30 times and never came. The
//! probability of that is below one in 10^13.

use super::CALLS_FAILED;
use super::config::Config;
use crate::business::Part;
use faultlab_check::{Findings, Property};
use faultlab_core::sim::Stats;
use faultlab_core::text;

pub(super) const ODDS: Property = Property::always(
    "calls-fail-by-their-odds",
    "Among many steps and compensations some fail and some succeed, as `refuse` and `stumble` say",
    "A scenario in which no call fails says nothing about compensations.",
);

/// Counts the calls that chance could have failed.
pub(super) struct Odds {
    config: Config,
    taken: u64,
    /// Steps that were taken since the last failure, and the most that there have been.
    streak: u64,
    longest: u64,
    /// Steps that the books covered and that failed, before any step was taken.
    refused: u64,
    compensated: u64,
}

impl Odds {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), taken: 0, streak: 0, longest: 0, refused: 0, compensated: 0 }
    }

    pub(super) fn taken(&mut self) {
        self.taken += 1;
        self.streak += 1;
        self.longest = self.longest.max(self.streak);
    }

    pub(super) fn failed(&mut self, step: &Part) {
        self.streak = 0;
        if self.taken == 0 && self.config.business.opening(step.party).refusal(&step.lines).is_none() {
            self.refused += 1;
        }
    }

    /// A saga has ended with so many compensations.
    pub(super) fn compensated(&mut self, count: u64) {
        self.compensated += count;
    }

    pub(super) fn judge(&self, stats: &Stats, findings: &mut Findings) {
        let Self { config: Config { refuse, stumble, .. }, longest, refused, compensated, .. } = self;
        let expected = |calls: &u64, ppm: u32| calls * u64::from(ppm) >= 30_000_000;
        if expected(longest, refuse.as_ppm()) {
            findings.violated(&ODDS, text!("{longest} steps in a row were taken, but `refuse` is {refuse}"));
        }
        if expected(refused, 1_000_000 - refuse.as_ppm()) {
            findings.violated(&ODDS, text!("the first {refused} covered steps failed, but `refuse` is {refuse}"));
        }
        // A fault may pick out the answers that report failures.
        let heard = || stats.kinds().get("compensated").is_none_or(|counts| counts.picked == 0);
        if expected(compensated, stumble.as_ppm()) && stats.note(CALLS_FAILED.name) == 0 && heard() {
            findings.violated(&ODDS, text!("none of {compensated} compensations failed, but `stumble` is {stumble}"));
        }
    }
}
