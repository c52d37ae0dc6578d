//! What the files do not say, and scenarios that show how much it matters.
//!
//! An imported scenario proposes a question: what happens if the service that most depends on is slow for ten seconds? Each guess comes with
//! that question under another plausible value. This crate runs nothing: the command does, and compares the answers.

use super::declared::Rank;
use super::graph::{ALWAYS, Call, Graph, Takes, Way};
use super::numbers::rate;
use super::policy::{CallProfile, CallSettings, has_timeout};
use super::sizing::{self, Sizes};
use super::write;
use faultlab_architecture::Guessed;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};

/// Something that a scenario needs and no file said.
#[derive(Clone, Debug)]
pub struct Guess {
    pub assumed: String,
    /// Another plausible value.
    pub otherwise: &'static str,
    /// The question with that value, as a scenario.
    pub trial: String,
}

/// How long a trial lasts. The service is slow from its second 2 to its second 12.
pub(super) const TRIAL: Span = Span::from_secs(15);

/// The scenario in which the busiest service is slow for ten seconds.
pub(super) fn trial(graph: &Graph, sizes: &Sizes) -> String {
    let slow = &graph.services[graph.busiest()].name;
    let model = write::model(graph, &Sizes { duration: TRIAL, ..sizes.clone() }, "A trial");
    format!("{model}\n[[fault]]\nat = \"2s\"\nfor = \"10s\"\nslow = {{ who = \"{slow}\", work = 20 }}\n")
}

/// Changes a scenario to another plausible value.
type Change = fn(&mut Graph, &mut Sizes);

pub(super) fn guesses(graph: &Graph, sizes: &Sizes) -> Vec<Guess> {
    let guess = |(_, assumed, otherwise, change): Assumption| {
        let mut graph = graph.clone();
        let mut sizes = sizes.clone();
        change(&mut graph, &mut sizes);
        Guess { assumed, otherwise, trial: trial(&graph, &sizes) }
    };
    assumptions(graph, sizes).into_iter().map(guess).collect()
}

pub(super) fn assumed(graph: &Graph, sizes: &Sizes) -> Vec<String> {
    assumptions(graph, sizes).into_iter().map(|(_, assumed, ..)| assumed).collect()
}

/// The same as the setting `guessed` lists them.
pub(super) fn names(graph: &Graph, sizes: &Sizes) -> Vec<Guessed> {
    let mut names = Vec::from_iter(assumptions(graph, sizes).into_iter().map(|(name, ..)| name));
    names.order_by_key(|name| format!("{name:?}"));
    names.dedup();
    names
}

/// The setting `unconfirmed`. It lists the queues and services that the import has made up, those that requests
/// reach only by calls that names suggest, and the calls that rest on names or on the order of starts.
pub(super) fn unconfirmed<'g>(graph: &Graph, queues: impl Iterator<Item = &'g String>) -> Vec<String> {
    let rank = |from: usize, call: &Call| graph.weak_calls.get(&(from, call.to.service)).copied();
    let mut stated = graph.clone();
    let mut calls = OrderedSet::new();
    for (from, service) in stated.services.iter_mut().enumerate() {
        let weak = service.calls().filter(|call| call.way != Way::Queued && rank(from, call).is_some());
        calls.extend(weak.map(|call| format!("{} -> {}", service.name, graph.services[call.to.service].name)));
        service.work.stages.iter_mut().for_each(|stage| stage.retain(|call| rank(from, call) != Some(Rank::Name)));
    }
    let guessed: OrderedSet<usize> = graph.reached().difference(&stated.reached()).copied().collect();
    let services =
        graph.services.iter().enumerate().filter(|(place, it)| it.known_as.is_empty() || guessed.contains(place));
    queues.cloned().chain(services.map(|(_, service)| service.name.clone())).chain(calls).collect()
}

/// Its name in `guessed`, what is assumed, another value in words, and the change to that value.
type Assumption = (Guessed, String, &'static str, Change);

fn assumptions(graph: &Graph, sizes: &Sizes) -> Vec<Assumption> {
    let mut all = Vec::new();
    let mut guess =
        |name, assumed: &str, otherwise, change: Change| all.push((name, assumed.to_owned(), otherwise, change));
    let calls = || graph.services.iter().flat_map(|service| service.calls()).filter(|call| call.way != Way::Queued);
    if graph.pace.is_guess {
        guess(Guessed::Rate, &format!("a rate of {}", rate(sizes.pace)), "three times the rate", |_, sizes| {
            sizes.pace *= 3
        });
    }
    if !graph.has_times {
        guess(Guessed::Time, "how long services work", "three times as long", |graph, _| work_longer(graph));
    }
    if graph.calls_are_guessed && calls().any(|call| call.way == Way::Waited) {
        guess(Guessed::Calls, "each request makes every call", "half of them do", |graph, _| {
            graph.calls_mut().filter(|call| call.way == Way::Waited).for_each(|call| call.share = ALWAYS / 2);
        });
    }
    // A recording shows which calls a request can do without only if they fail in it.
    let is_recorded = graph.hop.is_some();
    if (graph.calls_are_guessed || is_recorded) && calls().any(|call| call.way != Way::Queued && !call.optional) {
        guess(Guessed::Calls, "a failed call fails its request", "all calls optional", |graph, _| {
            graph.calls_mut().for_each(|call| call.optional = true);
        });
    }
    if !graph.services.iter().all(|service| service.operation.has_workers()) {
        guess(Guessed::Workers, "the workers of an instance", "ten times as many", |graph, sizes| {
            for (workers, _) in
                sizes.workers.iter_mut().zip(&graph.services).filter(|(_, it)| !it.operation.has_workers())
            {
                *workers = Some(workers.unwrap_or(sizing::WORKERS as u64) * 10);
            }
        });
    }
    if sizes.computing.iter().any(Option::is_some) {
        guess(Guessed::Time, "how much of the work needs a core", "three times as much", |_, sizes| {
            sizes.computing.iter_mut().flatten().for_each(|part| *part *= 3.0);
        });
    }
    if graph.mesh.is_none() && (!has_timeout(graph.clients) || calls().any(|call| !has_timeout(call.policy))) {
        let timeout = sizes.timeout.unwrap_or(sizing::TIMEOUT);
        guess(Guessed::Timeout, &format!("a timeout of {timeout}"), "five times as long", |_, sizes| {
            sizes.timeout = Some(sizes.timeout.unwrap_or(sizing::TIMEOUT).times(5));
        });
    }
    if calls().any(|call| waits_for_sidecar(call, graph.mesh)) {
        guess(Guessed::Timeout, "no timeout where the mesh has none", "one in the program", |graph, sizes| {
            let mesh = graph.mesh;
            let calls = graph.calls_mut().filter(|call| call.way != Way::Queued && waits_for_sidecar(call, mesh));
            calls.for_each(|call| call.policy.timeout = sizes.timeout.or(Some(sizing::TIMEOUT)));
        });
    }
    if graph.mesh.is_none() && calls().any(lacks_retries) {
        guess(Guessed::Retries, "no retries where none is stated", "two retries", |graph, _| {
            graph.calls_mut().filter(|call| lacks_retries(call)).for_each(|call| call.policy.retries = Some(2));
        });
    }
    all
}

/// Istio retries by default.
fn lacks_retries(call: &Call) -> bool {
    call.policy.retries.is_none() && call.policy.profile != Some(CallProfile::Istio)
}

/// A sidecar has no timeout by default. Its program may well have one.
fn waits_for_sidecar(call: &Call, mesh: Option<CallProfile>) -> bool {
    let CallSettings { profile, timeout, total_timeout, .. } = call.policy;
    matches!(profile.or(mesh), Some(CallProfile::Istio | CallProfile::Linkerd)) && timeout.or(total_timeout).is_none()
}

fn work_longer(graph: &mut Graph) {
    for work in graph.services.iter_mut().flat_map(|service| service.works_mut()) {
        work.time = Some(match work.time.unwrap_or(Takes::DEFAULT) {
            Takes::Always(span) => Takes::Always(span.times(3)),
            Takes::LongTail { median, p99 } => Takes::LongTail { median: median.times(3), p99: p99.times(3) },
        });
    }
}
