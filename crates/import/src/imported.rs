//! The result of an import: the scenario, and what is needed to check it.

use super::graph::Graph;
use super::guesses::{self, Guess, TRIAL};
use super::sizing::{self, Sizes};
use super::{Ignored, concise, write};
use faultlab_core::engine::Span;

/// How many requests of clients a replay has, so that its p99 rests on some dozen.
const REPLAYED: f64 = 4_000.0;

/// The most requests of services in a replay, and in each trial. Checking an import then takes a few seconds at most.
const MOST_REPLAYED: f64 = 200_000.0;
const MOST_TRIED: f64 = 60_000.0;

/// A scenario, with what it rests on.
#[derive(Debug)]
#[non_exhaustive]
pub struct Imported {
    pub scenario: String,
    sources: String,
    graph: Graph,
    sizes: Sizes,
}

/// What the clients of the real system saw.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Recorded {
    /// How many requests these numbers are from, if that is known.
    pub requests: Option<u64>,
    /// Requests in a second.
    pub rate: Option<f64>,
    /// The share of requests that failed, from 0 to 1.
    pub errors: f64,
    pub p50: Option<Span>,
    /// The 99th percentile of the latency.
    pub p99: Option<Span>,
}

impl Imported {
    pub(super) fn of(graph: Graph, title: &str, sources: String) -> Self {
        let sizes = sizing::sizes(&graph);
        Self { scenario: write::scenario(&graph, &sizes, title), sources, graph, sizes }
    }

    pub fn services(&self) -> usize {
        self.graph.services.len()
    }

    /// Which files were read, in words.
    pub fn sources(&self) -> &str {
        &self.sources
    }

    /// Where the numbers are from, and what was left out. The scenario has the same as comments.
    pub fn notes(&self) -> Vec<String> {
        let services = self.graph.services.iter();
        let own = services.flat_map(|service| service.notes.iter().map(|note| format!("{}: {note}", service.name)));
        self.graph.about.iter().cloned().chain(own).collect()
    }

    /// The fields of the files that may matter, and that the scenario does not follow. It has the same as comments.
    pub fn ignored(&self) -> &[Ignored] {
        &self.graph.ignored
    }

    /// How the rules of a mesh have a service called, as lines of TOML.
    pub fn policy_of(&self, service: &str) -> Vec<String> {
        self.graph
            .services
            .iter()
            .filter(|own| own.name == service)
            .flat_map(|own| concise::lines(own.called))
            .collect()
    }

    /// What was recorded, if traces or metrics tell.
    pub fn recorded(&self) -> Option<Recorded> {
        self.graph.recorded
    }

    /// The scenario without faults, just long enough to compare it with what was recorded; none if that would take too long.
    pub fn replay(&self) -> Option<String> {
        // Requests that are open at the end are not counted, so the run must be much longer than the slowest.
        let shortest = 5.0 * self.sizes.slowest;
        let longest = MOST_REPLAYED / self.sizes.fan_out / self.rate();
        let seconds = (REPLAYED / self.rate()).max(shortest).min(longest).min(3_600.0);
        let sizes = Sizes { duration: Span::from_millis((seconds * 1e3) as u64 + 1), ..self.sizes.clone() };
        (shortest <= longest).then(|| write::model(&self.graph, &sizes, "A replay"))
    }

    /// The service that is slow for ten seconds in all trials.
    pub fn slowed(&self) -> &str {
        &self.graph.services[self.graph.busiest()].name
    }

    /// The scenario in which that service is slow; none if trials would take too long.
    pub fn trial(&self) -> Option<String> {
        let requests = self.rate() * self.sizes.fan_out * TRIAL.as_nanos() as f64 / 1e9;
        (requests <= MOST_TRIED).then(|| guesses::trial(&self.graph, &self.sizes))
    }

    pub fn assumed(&self) -> Vec<String> {
        guesses::assumed(&self.graph, &self.sizes)
    }

    /// What was guessed, each with a trial of another value.
    pub fn guesses(&self) -> Vec<Guess> {
        guesses::guesses(&self.graph, &self.sizes)
    }

    /// Requests of clients in a second.
    fn rate(&self) -> f64 {
        self.sizes.pace.max(1) as f64 / 1e3
    }
}
