//! What a run shows beside the requests of users: queues, batch jobs and optional calls.

use super::PILES_UP;
use faultlab_check::outcomes::Outcomes;
use faultlab_experiment::Count;
use faultlab_report::graph::{Call, CallNumbers, Kind};
use faultlab_scenario::RunReport;

/// What became of the requests and messages of a run.
pub(crate) fn outcomes(run: &RunReport) -> &Outcomes {
    &run.observations.outcomes
}

/// The queues of a run, each with its messages that have ended. The dead letters are bad.
pub(crate) fn dead_letters(run: &RunReport) -> impl Iterator<Item = (&str, Count)> {
    outcomes(run).queues.iter().map(|(name, series)| {
        let bad: u64 = series.bins().iter().map(|bin| bin.failed).sum();
        let consumed: u64 = series.bins().iter().map(|bin| bin.latency.count()).sum();
        (name.as_str(), Count { all: bad + consumed, bad })
    })
}

/// What piles up at the end of a run, in words.
pub(crate) fn backlog(run: &RunReport) -> Option<&str> {
    run.stats.remarks().iter().find(|remark| remark.counts.contains_key(PILES_UP)).map(|remark| &*remark.text)
}

/// The requests that services began by themselves. Those that failed are bad.
pub(crate) fn own_requests(run: &RunReport) -> Count {
    Count { all: run.stats.note("own_requests"), bad: run.stats.note("own_failures") }
}

/// The optional calls of which more than a tenth get no answer, in words.
pub(crate) fn failing_optional_calls(run: &RunReport) -> Vec<String> {
    let Some(graph) = run.graph() else { return Vec::new() };
    let words = |call: &Call| {
        let [from, to] = [call.from, call.to].map(|node| &graph.nodes[node]);
        let numbers = CallNumbers::over(&call.slices);
        let answered = numbers.requests.saturating_sub(numbers.failed_requests);
        let percent = numbers.calls.saturating_sub(answered + numbers.failed_calls) * 100 / numbers.calls.max(1);
        (percent > 10 && from.kind != Kind::Queue).then(|| format!("{percent}% from {} to {}", from.name, to.name))
    };
    graph.calls.iter().filter_map(words).collect()
}

/// In words, if a run has ended before a release.
pub(crate) fn unfinished_release(run: &RunReport) -> Option<&str> {
    let remark = run.stats.remarks().iter().find(|remark| remark.counts.contains_key("unfinished_releases"))?;
    Some(&remark.text)
}
