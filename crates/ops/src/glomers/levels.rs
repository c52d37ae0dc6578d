//! The levels of Gossip Glomers, each as the options that it stands for.

use super::{Concurrency, Options, WORKLOADS};
use crate::{Error, Result};
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::help_for;

pub struct Level {
    pub name: &'static str,
    options: Options,
    /// What it asks beyond correctness, as `[expect]` says it.
    pub(super) bounds: &'static [(&'static str, &'static str)],
}

/// The level with this name and its options. The name may also be that of a workload, or `test`
/// as in `maelstrom test`.
pub fn choose(name: &str) -> Result<(Option<Level>, Options)> {
    if let Some(level) = levels().into_iter().find(|level| level.name == name) {
        let options = level.options.clone();
        return Ok((Some(level), options));
    }
    let workload = WORKLOADS.contains(&name).then(|| name.to_owned());
    if workload.is_none() && name != "test" {
        let names = levels().map(|level| level.name).into_iter().chain(WORKLOADS);
        return Err(Error::input(format!("there is no level `{name}`"), help_for("levels and workloads", name, names)));
    }
    Ok((None, Options { workload, ..Options::default() }))
}

fn levels() -> [Level; 14] {
    let level = |name, options| Level { name, options, bounds: &[] };
    let run = |workload: &str, servers, seconds, rate| Options {
        workload: Some(workload.into()),
        node_count: Some(servers),
        time_limit: Some(Span::from_secs(seconds)),
        rate: Some(rate),
        ..Options::default()
    };
    let partitioned = |options| Options { nemesis: Some(vec!["partition".into()]), ..options };
    let available = |options| Options { availability: Some(Share::ALWAYS), ..options };
    let large = || Options { latency: Some(100), ..run("broadcast", 25, 20, 100.0) };
    let busy = |workload, servers| Options {
        concurrency: Some(Concurrency::PerServer(2)),
        ..run(workload, servers, 20, 1000.0)
    };
    let transactions = |servers, isolation: &str| Options {
        consistency_models: Some(vec![isolation.into()]),
        ..available(busy("txn-rw-register", servers))
    };
    [
        level("1", run("echo", 1, 10, 5.0)),
        level("2", available(partitioned(run("unique-ids", 3, 30, 1000.0)))),
        level("3a", run("broadcast", 1, 20, 10.0)),
        level("3b", run("broadcast", 5, 20, 10.0)),
        level("3c", partitioned(run("broadcast", 5, 20, 10.0))),
        Level {
            bounds: &[("messages_per_operation", "< 30"), ("spread_p50", "< 400ms"), ("spread_max", "< 600ms")],
            ..level("3d", large())
        },
        Level {
            bounds: &[("messages_per_operation", "< 20"), ("spread_p50", "< 1s"), ("spread_max", "< 2s")],
            ..level("3e", large())
        },
        level("4", partitioned(run("g-counter", 3, 20, 100.0))),
        level("5a", busy("kafka", 1)),
        level("5b", busy("kafka", 2)),
        level("5c", busy("kafka", 2)),
        level("6a", transactions(1, "read-uncommitted")),
        level("6b", partitioned(transactions(2, "read-uncommitted"))),
        level("6c", partitioned(transactions(2, "read-committed"))),
    ]
}
