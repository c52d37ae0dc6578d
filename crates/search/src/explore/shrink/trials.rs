//! Running candidates, several at a time.
//!
//! Most candidates are refused. So the next few run at the same time, as if all before them were refused. If one is accepted, those
//! after it are forgotten. The result, and all counts, are the same for any number of threads.

use super::draft::{self, Draft};
use super::{Found, broken};
use faultlab_core::engine::cancel::Cancellation;
use faultlab_scenario::{AnyPattern, Awaited, Cutoff};

/// What candidates are held against.
#[derive(Clone, Copy)]
pub(super) struct Trial<'a> {
    pub(super) pattern: &'a dyn AnyPattern,
    pub(super) property: &'static str,
    /// Whether the property must be the first to break.
    pub(super) leads: bool,
    /// What the text of the violation must end with.
    pub(super) ending: &'a str,
    /// The text of the violation with which the search began.
    pub(super) original: &'a str,
    /// A cut can make a run explode.
    pub(super) most_events: u64,
    pub(super) cancellation: Option<&'a Cancellation>,
}

/// A candidate that was run.
pub(super) struct Tried {
    pub(super) digest: u128,
    pub(super) events: u64,
    /// The candidate and its violation, if it is accepted.
    pub(super) accepted: Option<(Draft, Found)>,
}

impl Trial<'_> {
    /// Runs a candidate until its verdict is known; `None` if it is no scenario.
    pub(super) fn run(&self, candidate: Draft, digest: u128) -> Option<Tried> {
        let violation = if self.leads { Awaited::Any } else { Awaited::Property(self.property) };
        let cutoff = Cutoff { events: self.most_events, violation };
        let report = candidate.scenario(self)?.run_until(candidate.seed(), cutoff);
        let broken = broken(&report).into_iter().find(|broken| self.leads || broken.property == self.property);
        let broken = broken.filter(|broken| broken.property == self.property && broken.text.ends_with(self.ending));
        let broken = broken.filter(|broken| self.pattern.is_same_failure(self.property, self.original, &broken.text));
        // The result is a file, and a pattern may refuse files whose values are valid.
        let broken = broken.filter(|_| draft::load(self.pattern, &candidate.document()).is_some());
        let accepted = broken.map(|broken| (candidate, Found::new(self.pattern, broken, &report)));
        Some(Tried { digest, events: report.stats.events, accepted })
    }
}
