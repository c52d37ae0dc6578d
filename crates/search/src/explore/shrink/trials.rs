//! Running candidates, several at a time.
//!
//! Most candidates are refused. So the next few run at the same time, as if all before them were refused. If one is accepted, those
//! after it are forgotten. The result, and all counts, are the same for any number of threads.

use super::draft::{self, Draft};
use super::{Found, broken};
use faultlab_core::engine::Span;
use faultlab_core::engine::cancel::Cancellation;
use faultlab_scenario::{AnyPattern, AnyScenario, Awaited, Cutoff};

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
    /// No candidate may be larger.
    pub(super) extent: Extent,
    pub(super) cancellation: Option<&'a Cancellation>,
}

/// How large the scenario is that runs. A shorter file can be a larger one, since what it leaves out has its default.
#[derive(Clone, Copy)]
pub(super) struct Extent {
    servers: usize,
    clients: usize,
    duration: Span,
}

impl Extent {
    pub(super) fn of(scenario: &dyn AnyScenario) -> Self {
        let nodes = scenario.nodes();
        let clients = nodes.iter().filter(|(_, is_client)| *is_client).count();
        Self { servers: nodes.len() - clients, clients, duration: scenario.duration() }
    }

    /// The same with the nodes of a smaller scenario. Its duration does not bind, since the last pass rounds that up.
    pub(super) fn with_nodes_of(self, scenario: &dyn AnyScenario) -> Self {
        Self { duration: self.duration, ..Self::of(scenario) }
    }

    fn contains(self, other: Self) -> bool {
        other.servers <= self.servers && other.clients <= self.clients && other.duration <= self.duration
    }
}

/// A candidate that was run.
pub(super) struct Tried {
    pub(super) digest: u128,
    pub(super) events: u64,
    /// The candidate and its violation, if it is accepted.
    pub(super) accepted: Option<(Draft, Found)>,
}

impl Trial<'_> {
    /// Runs a candidate until its verdict is known; `None` if it is invalid or too large.
    pub(super) fn run(&self, candidate: Draft, digest: u128) -> Option<Tried> {
        let violation = if self.leads { Awaited::Any } else { Awaited::Property(self.property) };
        let cutoff = Cutoff { events: self.most_events, violation };
        let scenario = candidate.scenario(self).filter(|scenario| self.extent.contains(Extent::of(*scenario)))?;
        let report = scenario.run_until(candidate.seed(), cutoff);
        let broken = broken(&report).into_iter().find(|broken| self.leads || broken.property == self.property);
        let broken = broken.filter(|broken| broken.property == self.property && broken.text.ends_with(self.ending));
        let broken = broken.filter(|broken| self.pattern.is_same_failure(self.property, self.original, &broken.text));
        // The result is a file, and a pattern may refuse files whose values are valid.
        let broken = broken.filter(|_| draft::load(self.pattern, &candidate.document()).is_some());
        let accepted = broken.map(|broken| (candidate, Found::new(self.pattern, broken, &report)));
        Some(Tried { digest, events: report.stats.events, accepted })
    }
}
