//! The numbers in a table of runs: what became of operations, and what the pattern is about.

use super::{percent, quantile, rounded};
use crate::Context;
use crate::numbers::{short, thousands};
use faultlab_check::intern;
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::{Headline, Limit, Reading, RunReport, Status};

/// What stands in the place of a number that a run did not measure.
const NONE: &str = "-";

/// How many of the pattern's own numbers a table shows.
const MOST_HEADLINES: usize = 3;

/// Differences between runs, in percent: one that stands out, and the least that is more than another order of events.
const MUCH: u64 = 50;
const LITTLE: u64 = 5;

/// No column is narrower, so that most runs fit under the head of an earlier one.
const NARROWEST: usize = 6;

/// The bounds whose numbers are in the columns of every table, with the heads of those.
const USUAL_BOUNDS: [(&str, &str); 7] = [
    ("success_rate", "success"),
    ("operations_ok", "ok"),
    ("operations_failed", "failed"),
    ("operations_unknown", "unknown"),
    ("latency_p50", "p50"),
    ("latency_p99", "p99"),
    ("availability", "uptime"),
];

/// A head, and a cell for each run.
pub(crate) struct Column {
    pub(crate) head: &'static str,
    pub(crate) cells: Vec<String>,
    /// Whether `[expect]` bounds its number.
    is_bounded: bool,
}

impl Column {
    /// Its width, with the gap before it.
    pub(super) fn width(&self) -> usize {
        2 + self.cells.iter().map(|cell| cell.chars().count()).fold(NARROWEST.max(self.head.len()), usize::max)
    }
}

/// The columns that compare these runs. The variants of one file also get one for each bound.
pub(crate) fn columns(cx: &Context, reports: &[&RunReport], are_variants: bool) -> Vec<Column> {
    let column = |head, cell: &dyn Fn(&RunReport) -> String| Column {
        head,
        cells: reports.iter().map(|report| cell(report)).collect(),
        is_bounded: false,
    };
    let share = |share: Option<Share>| share.map_or(NONE.into(), percent);
    let latency = |report: &RunReport, per_mille| match report.stats.ok {
        0 => NONE.into(),
        _ => quantile(report, per_mille),
    };
    let headlines = headlines(cx, reports);
    let mut columns = Vec::new();
    if headlines.is_empty() || reports.iter().any(|report| report.stats.invoked > 0) {
        columns.push(column("success", &|report| share(report.stats.success_rate())));
        columns.push(column("ok", &|report| thousands(report.stats.ok)));
        columns.push(column("failed", &|report| thousands(report.stats.failed)));
        columns.push(column("unknown", &|report| thousands(report.stats.unknown)));
        if reports.iter().any(|report| report.stats.stuck() > 0) {
            columns.push(column("stuck", &|report| thousands(report.stats.stuck())));
        }
        columns.push(column("p50", &|report| latency(report, 500)));
        columns.push(column("p99", &|report| latency(report, 990)));
        // A client that waits out an outage begins few operations in it, so the success rate hides the outage.
        let uptimes = reports.iter().filter_map(|report| Some(u64::from(report.availability()?.as_ppm())));
        if differ(&uptimes.collect::<Vec<_>>(), LITTLE) {
            columns.push(column("uptime", &|report| share(report.availability())));
        }
    }
    let of_headline = |headline: &Headline| {
        column(headline.label(), &|report| headline.read(&report.stats).map_or(NONE.into(), reading))
    };
    columns.extend(headlines.iter().map(of_headline));
    for name in reports.iter().flat_map(|report| &report.expectations).map(|bound| &bound.name).filter(|_| are_variants)
    {
        let own = cx.pattern(reports[0].pattern).and_then(|it| it.headlines().iter().find(|it| it.name() == *name));
        let usual = USUAL_BOUNDS.iter().find(|(bound, _)| bound == name).map(|(_, head)| *head);
        let new =
            own.map_or_else(|| column(usual.unwrap_or(intern(name)), &|report| bounded(report, name)), of_headline);
        let is_met =
            |report: &&RunReport| report.expectations.iter().all(|it| it.name != *name || it.status == Status::Met);
        // A number that is the same in all runs compares nothing.
        let is_news = new.cells.iter().any(|cell| *cell != new.cells[0]) || !reports.iter().all(is_met);
        match columns.iter_mut().find(|known| known.head == new.head) {
            Some(known) => known.is_bounded = is_news,
            None if is_news => columns.push(Column { is_bounded: true, ..new }),
            None => {}
        }
    }
    columns
}

/// The number of a run that some run bounds. A variant may have dropped the bound, and still has the counter.
fn bounded(report: &RunReport, name: &str) -> String {
    match report.expectations.iter().find(|bound| bound.name == name) {
        Some(bound) => {
            bound.actual.parse::<Span>().ok().filter(|it| !it.is_zero()).map_or_else(|| rounded(bound), short)
        }
        None => report.counters.get(name).map_or(NONE.into(), |count| thousands(*count)),
    }
}

/// Leaves columns out until the others fit into this width.
pub(super) fn fit(columns: &mut Vec<Column>, room: usize) {
    let is_zero = |column: &Column| column.cells.iter().all(|cell| cell == "0");
    // The least needed first. Counts of failures go only if there was no failure.
    for spare in ["p50", "ok", "unknown", "uptime", "p99", "failed"] {
        if columns.iter().map(Column::width).sum::<usize>() > room {
            let is_needed =
                |column: &Column| column.is_bounded || matches!(column.head, "unknown" | "failed") && !is_zero(column);
            columns.retain(|column| column.head != spare || is_needed(column));
        }
    }
    while columns.len() > 1 && columns.iter().map(Column::width).sum::<usize>() > room {
        columns.pop();
    }
}

/// The pattern's headlines in which the runs differ much. If there is none, the counters that the file bounds serve, or else headlines
/// that differ little. Runs that differ in nothing show the first headline that is not simply zero.
fn headlines(cx: &Context, reports: &[&RunReport]) -> Vec<Headline> {
    let [first, _, ..] = reports else { return Vec::new() };
    if reports.iter().any(|report| report.pattern != first.pattern) {
        return Vec::new();
    }
    let own = cx.pattern(first.pattern).map_or(&[][..], |pattern| pattern.headlines());
    let is_bounded =
        |name: &str| reports.iter().flat_map(|report| &report.expectations).any(|bound| bound.name == name);
    let is_new = |name: &str| own.iter().all(|headline| headline.counter_name() != Some(name));
    let bounded = first.counters.keys().filter(|name| is_bounded(name) && is_new(name));
    let bounded: Vec<Headline> = bounded.map(|name| Headline::counter(name, name)).collect();
    let values = |headline: &Headline| -> Vec<u64> {
        reports.iter().filter_map(|report| headline.read(&report.stats)).map(|it| it.value.number()).collect()
    };
    for (candidates, by) in [(own, MUCH), (&bounded[..], MUCH), (own, LITTLE)] {
        let differing = candidates.iter().copied().filter(|headline| differ(&values(headline), by));
        let chosen: Vec<Headline> = differing.take(MOST_HEADLINES).collect();
        if !chosen.is_empty() {
            return chosen;
        }
    }
    let says_something = |reading: Reading| reading.value.number() > 0 || reading.out_of.is_some();
    own.iter().copied().filter(|headline| headline.read(&first.stats).is_some_and(says_something)).take(1).collect()
}

/// Whether the largest number exceeds the smallest by more than so many percent.
fn differ(numbers: &[u64], percent: u64) -> bool {
    let extremes = numbers.iter().min().zip(numbers.iter().max());
    extremes.is_some_and(|(least, most)| most - least > least.saturating_mul(percent) / 100)
}

/// `31 of 209`, `21.6s`.
pub(super) fn reading(reading: Reading) -> String {
    let value = match reading.value {
        Limit::Count(count) if reading.is_in_thousandths => {
            format!("{}.{:03}", thousands(count / 1_000), count % 1_000)
        }
        Limit::Count(count) => thousands(count),
        Limit::Time(span) => short(span),
        Limit::Share(share) => percent(share),
    };
    match reading.out_of {
        Some(whole) => format!("{value} of {}", thousands(whole)),
        None => value,
    }
}
