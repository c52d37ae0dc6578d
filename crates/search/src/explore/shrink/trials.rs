//! Candidates that are run beside one another.
//!
//! Most candidates are refused. So the next few are run at the same time, as if all before them were refused. If one is accepted, those
//! after it are forgotten, and made again from the new best. The result, and all counts, are the same for any number of threads.

use super::{Found, broken, digest};
use faultlab_scenario::{AnyPattern, AnyScenario, Document, RunOptions};
use std::thread;
use toml::Value;

/// More threads than this would mostly run candidates that are forgotten.
const MOST_THREADS: usize = 8;

/// What candidates are held against.
#[derive(Clone, Copy)]
pub(super) struct Trial<'a> {
    pub(super) pattern: &'a dyn AnyPattern,
    pub(super) property: &'static str,
    /// Whether the property must be the first to break.
    pub(super) leads: bool,
    pub(super) most_events: u64,
}

/// A candidate that could be run.
pub(super) struct Tried {
    pub(super) events: u64,
    /// What broke, if it was the property.
    pub(super) found: Option<Found>,
}

impl Trial<'_> {
    /// The candidate as a scenario, with a bound on its events: a cut can make a run explode.
    pub(super) fn read(&self, candidate: &Document) -> Option<Box<dyn AnyScenario>> {
        let mut bounded = candidate.clone();
        let limits = bounded.0.entry("limits").or_insert_with(|| Value::Table(toml::Table::new()));
        if let Value::Table(limits) = limits {
            limits.entry("events").or_insert(Value::Integer(self.most_events as i64));
        }
        self.pattern.load("candidate", &bounded.text(&[])).ok()
    }

    /// Runs a candidate; `None` if it is no scenario.
    fn run(&self, candidate: &Document) -> Option<Tried> {
        let report = self.read(candidate)?.run(&RunOptions::default());
        let events = report.stats.events;
        let mut broken = broken(&report).into_iter();
        let found = match self.leads {
            true => broken.next().filter(|broken| broken.property == self.property),
            false => broken.find(|broken| broken.property == self.property),
        };
        Some(Tried { events, found: found.map(|broken| Found { broken, events }) })
    }

    /// Runs several candidates beside one another.
    pub(super) fn run_all(&self, candidates: &[Candidate]) -> Vec<Option<Tried>> {
        let Some((first, others)) = candidates.split_first() else { return Vec::new() };
        if others.is_empty() {
            return vec![self.run(&first.document)];
        }
        thread::scope(|scope| {
            let others: Vec<_> = others.iter().map(|other| scope.spawn(|| self.run(&other.document))).collect();
            let first = self.run(&first.document);
            let joined =
                others.into_iter().map(|other| other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
            std::iter::once(first).chain(joined).collect()
        })
    }
}

/// A changed document that was not tried before.
pub(super) struct Candidate {
    /// Which of the changes made it.
    pub(super) place: usize,
    pub(super) digest: u128,
    pub(super) document: Document,
}

impl Candidate {
    pub(super) fn new(place: usize, document: Document) -> Self {
        Self { place, digest: digest(&document), document }
    }
}

/// How many candidates run at the same time.
pub(super) fn threads() -> usize {
    thread::available_parallelism().map_or(1, usize::from).min(MOST_THREADS)
}
