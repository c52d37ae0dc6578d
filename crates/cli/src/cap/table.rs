//! The results in numbers, for a terminal and as JSON.

use crate::layout::Table;
use crate::output::{BOLD, DIM, styled};
use faultlab_core::engine::Span;
use faultlab_ops::api::cap::{Availability, Experiment, Numbers, OpOutcome, Run, Store, give_up, latencies};
use serde::Serialize;
use std::fmt::Write as _;

/// A latency in milliseconds with one decimal.
pub(super) fn millis(latency: Option<Span>) -> String {
    let tenths = latency.map(|latency| (latency.as_nanos() + 50_000) / 100_000);
    tenths.map_or("none".into(), |tenths| format!("{}.{}ms", tenths / 10, tenths % 10))
}

pub(super) fn table(it: &Experiment, runs: &[Run], name: fn(&Store) -> &str) -> Table {
    let cells = |run: &Run| {
        let answered = Availability::of_sides(it, run).map(Availability::percent);
        let costs = OpOutcome::COSTS.map(|outcome| run.count(outcome).to_string());
        [&[name(run.store).to_owned()][..], &answered, &costs, &latencies(it, run).map(millis)].concat()
    };
    Table::new(["Store", "minority", "majority", "refused", "stale", "overwritten", "lost", "read", "write"])
        .groups(&[("", 1), ("answered meanwhile", 2), ("operations of the whole run", 4), ("latency before", 2)])
        .widths(&[12, 10, 10, 11, 7, 13, 6, 11, 9])
        .gap(0)
        .rows(runs.iter().map(cells))
}

pub(super) fn text(it: &Experiment, runs: &[Run]) -> String {
    let operations = it.slots() * u64::from(it.clients());
    let (clients, timeout, seed) = (it.clients(), give_up(it), it.seed);
    let facts = format!("{clients} clients · {operations} operations for each store · timeout {timeout} · seed {seed}");
    let table = table(it, runs, |store| store.name);
    let mut out = format!("{}\n{}\n\n{table}\n", styled(BOLD, &it.headline()), styled(DIM, &facts));
    for outcome in OpOutcome::COSTS {
        let _ = writeln!(out, "{}", styled(DIM, &format!("{:14}{}", outcome.word(), outcome.meaning())));
    }
    out
}

#[derive(Serialize)]
struct Json {
    format_version: u32,
    partition_ns: u64,
    latency_ns: u64,
    detection_ns: u64,
    timeout_ns: u64,
    sites: u32,
    minority: u32,
    seed: u64,
    stores: Vec<Numbers>,
}

pub(super) fn json(it: &Experiment, runs: &[Run]) -> String {
    crate::json::pretty(&Json {
        format_version: 1,
        partition_ns: it.partition.as_nanos(),
        latency_ns: it.latency.as_nanos(),
        detection_ns: it.detection.as_nanos(),
        timeout_ns: give_up(it).as_nanos(),
        sites: it.sites,
        minority: it.cut(),
        seed: it.seed,
        stores: runs.iter().map(|run| run.numbers(it)).collect(),
    })
}
