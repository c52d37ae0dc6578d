//! The results in numbers, for a terminal and as JSON.

use super::experiment::Experiment;
use super::outcomes::{Mark, OpOutcome};
use super::stores::{Run, give_up};
use crate::output::{BOLD, DIM, styled};
use faultlab_core::engine::Span;
use serde_json::json;
use std::fmt::Write as _;

/// How many of some operations were answered, rightly or not.
#[derive(Clone, Copy, serde::Serialize)]
pub(super) struct Availability {
    pub(super) answered: u64,
    pub(super) asked: u64,
}

impl Availability {
    pub(super) fn of(run: &Run, counts: &dyn Fn(&Mark) -> bool) -> Self {
        let asked = run.marks.iter().filter(|mark| counts(mark));
        Self {
            answered: asked.clone().filter(|mark| mark.outcome != OpOutcome::Refused).count() as u64,
            asked: asked.count() as u64,
        }
    }

    /// That of the minority and that of the majority, during the partition.
    pub(super) fn of_sides(it: &Experiment, run: &Run) -> [Self; 2] {
        [true, false]
            .map(|side| Self::of(run, &|mark| it.is_partitioned(mark.at) && it.is_cut_off(mark.client) == side))
    }

    /// Rounded down, so that 100% means all.
    pub(super) fn percent(self) -> String {
        format!("{}%", self.answered * 100 / self.asked.max(1))
    }
}

/// The mean latency of reads and that of writes, before the partition.
pub(super) fn latencies(it: &Experiment, run: &Run) -> [Option<Span>; 2] {
    [false, true].map(|is_write| {
        let before = run.marks.iter().filter(|mark| mark.at < it.outage().start && mark.is_write == is_write);
        let nanos = before.filter_map(|mark| mark.latency).map(Span::as_nanos);
        nanos.clone().sum::<u64>().checked_div(nanos.count() as u64).map(Span::from_nanos)
    })
}

/// A latency in milliseconds with one decimal.
pub(super) fn millis(latency: Option<Span>) -> String {
    let tenths = latency.map(|latency| (latency.as_nanos() + 50_000) / 100_000);
    tenths.map_or("none".into(), |tenths| format!("{}.{}ms", tenths / 10, tenths % 10))
}

pub(super) const COLUMNS: [&str; 8] =
    ["minority", "majority", "refused", "stale", "overwritten", "lost", "read", "write"];

/// The numbers of a store under these columns.
pub(super) fn cells(it: &Experiment, run: &Run) -> Vec<String> {
    let costs = OpOutcome::COSTS.map(|outcome| run.count(outcome).to_string());
    [&Availability::of_sides(it, run).map(Availability::percent)[..], &costs, &latencies(it, run).map(millis)].concat()
}

pub(super) fn text(it: &Experiment, runs: &[Run]) -> String {
    let row = |name: &str, cells: &[String]| {
        let cells = cells.iter().zip([10, 10, 11, 7, 13, 6, 11, 9]).map(|(cell, width)| format!("{cell:>width$}"));
        format!("{name:12}{}", cells.collect::<String>())
    };
    let operations = it.slots() * u64::from(it.clients());
    let (clients, timeout, seed) = (it.clients(), give_up(it), it.seed);
    let facts = format!("{clients} clients · {operations} operations for each store · timeout {timeout} · seed {seed}");
    let groups = format!("{:>32}{:>37}{:>20}", "answered meanwhile", "operations of the whole run", "latency before");
    let mut out = format!("{}\n{}\n\n", styled(BOLD, &it.headline()), styled(DIM, &facts));
    let _ = writeln!(out, "{}\n{}", styled(DIM, &groups), styled(BOLD, &row("Store", &COLUMNS.map(str::to_owned))));
    for run in runs {
        let _ = writeln!(out, "{}", row(run.store.name, &cells(it, run)));
    }
    out.push('\n');
    for outcome in OpOutcome::COSTS {
        let _ = writeln!(out, "{}", styled(DIM, &format!("{:14}{}", outcome.word(), outcome.meaning())));
    }
    out
}

pub(super) fn json(it: &Experiment, runs: &[Run]) -> String {
    let store = |run: &Run| {
        let [minority, majority] = Availability::of_sides(it, run);
        let [read, write] = latencies(it, run).map(|latency| latency.map(Span::as_nanos));
        let outcomes = OpOutcome::ALL.map(|outcome| (outcome.word().to_owned(), run.count(outcome).into()));
        json!({
            "store": run.store.name,
            "pattern": run.store.pattern,
            "verdict": run.report.verdict.word(),
            "digest": run.report.digest.to_string(),
            "operations": serde_json::Map::from_iter(outcomes),
            "minority": minority,
            "majority": majority,
            "read_mean_ns": read,
            "write_mean_ns": write,
        })
    };
    let all = json!({
        "format_version": 1,
        "partition_ns": it.partition.as_nanos(),
        "latency_ns": it.latency.as_nanos(),
        "detection_ns": it.detection.as_nanos(),
        "timeout_ns": give_up(it).as_nanos(),
        "sites": it.sites,
        "minority": it.cut(),
        "seed": it.seed,
        "stores": runs.iter().map(store).collect::<Vec<_>>(),
    });
    format!("{all:#}\n")
}
