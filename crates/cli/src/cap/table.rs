//! The results in numbers, for a terminal and as JSON.

use crate::output::{BOLD, DIM, styled};
use faultlab_core::engine::Span;
use faultlab_ops::api::cap::{Availability, Experiment, OpOutcome, Run, give_up, latencies};
use serde_json::json;
use std::fmt::Write as _;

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
    let all = json!({
        "format_version": 1,
        "partition_ns": it.partition.as_nanos(),
        "latency_ns": it.latency.as_nanos(),
        "detection_ns": it.detection.as_nanos(),
        "timeout_ns": give_up(it).as_nanos(),
        "sites": it.sites,
        "minority": it.cut(),
        "seed": it.seed,
        "stores": runs.iter().map(|run| run.json(it)).collect::<Vec<_>>(),
    });
    format!("{all:#}\n")
}
