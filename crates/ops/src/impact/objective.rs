//! The bounds of `[expect]` that do not depend on the length of a run, and whether a run without faults meets them.

use crate::changes::get;
use crate::what_if::{chance, counts};
use faultlab_check::outcomes::Outcomes;
use faultlab_core::engine::metrics::Series;
use faultlab_core::engine::{Share, Span};
use faultlab_experiment::Count;
use faultlab_scenario::{Bound, Limit};
use toml::Table;

/// The bounds on latency, each with how many answers in a million may take longer. The first that a file has says when an answer is
/// late. Healthy answers often exceed the last ones, and would hide a small loss.
const LATENCIES: [(&str, u64); 5] = [
    ("latency_p99", 10_000),
    ("latency_p999", 1_000),
    ("latency_max", 0),
    ("latency_p95", 50_000),
    ("latency_p50", 500_000),
];

/// How a run fares by one bound.
pub(super) struct Judged {
    /// The requests that are too slow or fail are bad.
    pub(super) count: Count,
    /// If that is more than the bound allows, by more than a few requests: in words.
    pub(super) missed: Option<String>,
    /// Whether chance cannot explain the excess.
    pub(super) is_clear: bool,
}

/// After which time an answer or a message is late, if the file says so.
pub(super) fn late_after(file: &Table, is_queue: bool) -> Option<Span> {
    match is_queue {
        true => longest(file, "backlog_age"),
        false => LATENCIES.into_iter().find_map(|(name, _)| longest(file, name)),
    }
}

/// The file's bounds on the success and the latency of requests, and on the age of messages.
pub(super) fn bounds(file: &Table) -> Table {
    let names =
        ["success_rate", "endpoint_success_rate", "backlog_age"].into_iter().chain(LATENCIES.map(|(name, _)| name));
    names.filter_map(|name| Some((name.to_owned(), get(file, &["expect", name])?.clone()))).collect()
}

/// How many requests a run needs to judge the success rate: so many that eight may fail, but at most those for 99.95%.
pub(super) fn requests_needed(file: &Table) -> u64 {
    let strictest = least(file, "success_rate").max(least(file, "endpoint_success_rate"));
    strictest.map_or(0, |least| 8_000_000 / u64::from(1_000_000 - least.as_ppm()).max(500))
}

/// A run by each bound of the file. For one file, all runs give the same bounds in the same order.
pub(super) fn judge(file: &Table, run: &Outcomes) -> Vec<Judged> {
    let mut all = Vec::new();
    let mut add = |count: Count, allowed_ppm: u64, words: String| {
        let (bad, allowed) = (count.bad, count.all * allowed_ppm / 1_000_000);
        let is_clear = bad > allowed + chance(allowed) + 2;
        let missed = (is_clear || bad > allowed + 3).then(|| format!("{} of the {words}", percent(count)));
        all.push(Judged { count, missed, is_clear });
    };
    for (name, allowed) in LATENCIES {
        let Some(time) = longest(file, name) else { continue };
        add(late(&run.endpoints, time), allowed, format!("answers take longer than the {time} of {name}"));
    }
    if let Some(time) = longest(file, "backlog_age") {
        add(late(&run.queues, time), 0, format!("messages take longer than the {time} of backlog_age"));
    }
    let rest = |least: Share| u64::from(1_000_000 - least.as_ppm());
    if let Some(least) = least(file, "success_rate") {
        add(total(&run.endpoints, Span::MAX), rest(least), format!("requests fail, and success_rate asks for {least}"));
    }
    if let Some(least) = least(file, "endpoint_success_rate") {
        let endpoints = run.endpoints.chunks(1).map(|one| (&*one[0].0, total(one, Span::MAX)));
        let (name, worst) = endpoints.max_by_key(|(_, count)| count.share()).unwrap_or_default();
        add(worst, rest(least), format!("requests to {name} fail, and endpoint_success_rate asks for {least}"));
    }
    all
}

/// The bad share, rounded up to a tenth of a percent.
pub(super) fn percent(count: Count) -> Share {
    Share::from_ppm(count.share().as_ppm().next_multiple_of(1_000))
}

/// The requests of a run without its last quarter, in which they may still be open.
pub(super) fn total(parts: &[(String, Series)], late_after: Span) -> Count {
    let of = |(_, series): &(String, Series)| counts(series, late_after).into_iter().take(series.bins().len() * 3 / 4);
    parts.iter().flat_map(of).sum()
}

/// The same, of which only the late answers are bad.
fn late(parts: &[(String, Series)], after: Span) -> Count {
    let Count { all, bad } = total(parts, after);
    Count { all, bad: bad - total(parts, Span::MAX).bad }
}

fn bound(file: &Table, name: &str) -> Option<Bound> {
    get(file, &["expect", name])?.clone().try_into().ok()
}

/// The time that an upper bound allows.
fn longest(file: &Table, name: &str) -> Option<Span> {
    match bound(file, name)? {
        bound @ Bound { limit: Limit::Time(time), .. } if bound.allows(0) => Some(time),
        _ => None,
    }
}

/// The share that a lower bound asks for.
fn least(file: &Table, name: &str) -> Option<Share> {
    match bound(file, name)? {
        bound @ Bound { limit: Limit::Share(least), .. } if !bound.allows(0) => Some(least),
        _ => None,
    }
}
