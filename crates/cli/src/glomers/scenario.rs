//! From Maelstrom's options to a scenario.

use super::Arguments;
use super::levels::Level;
use super::options::Options;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_programs::Kind;
use faultlab_scenario::Document;
use std::path::Path;
use toml::{Table, Value};

/// The quiet time before the last reads, and the time in which the last requests end or time out.
const FINISH: Span = Span::from_secs(10);
const TAIL: Span = Span::from_secs(6);

/// A table of the entries that have a value.
fn table<const N: usize>(entries: [(&str, Option<Value>); N]) -> Table {
    entries.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?))).collect()
}

fn text(value: impl ToString) -> Option<Value> {
    Some(value.to_string().into())
}

pub(super) fn of(arguments: &Arguments, level: Option<&Level>, options: &Options) -> Document {
    let name = options.workload();
    let kind: Kind = Value::from(name).try_into().expect("the option takes only workloads");
    let title = level.map_or(format!("The workload {name}"), |level| format!("Gossip Glomers {}: {name}", level.name));
    let mut expect = table([("succeeded", options.availability.and_then(|share| text(format!(">= {share}"))))]);
    expect.extend(level.iter().flat_map(|level| level.bounds).map(|(name, bound)| ((*name).into(), (*bound).into())));
    // Reading a whole log takes many polls.
    let tail = if kind == Kind::Kafka { TAIL.times(4) } else { TAIL };
    Document(table([
        ("title", text(title)),
        ("pattern", text("process")),
        ("seed", Some((arguments.seed as i64).into())),
        ("duration", text(options.until() + if kind.has_last_reads() { FINISH + tail } else { tail })),
        ("config", Some(config(arguments, options).into())),
        ("workload", Some(workload(kind, options).into())),
        ("network", Some(table([("latency", latency(options))]).into())),
        ("nemesis", nemesis(options).map(Value::from)),
        ("expect", Some(expect.into())),
    ]))
}

fn config(arguments: &Arguments, options: &Options) -> Table {
    let Arguments { bin, args, time, .. } = arguments;
    // For Maelstrom, `--bin node.py` is a file here and no name in PATH.
    let is_here = !bin.contains(std::path::is_separator) && Path::new(bin).is_file();
    let program = if is_here { format!("./{bin}") } else { bin.clone() };
    table([
        ("command", Some([&[program], &args[..]].concat().into())),
        ("nodes", Some(options.servers().into())),
        ("time", time.as_deref().or((!tether::CAN_SIMULATE).then_some("real")).and_then(text)),
        ("topology", options.topology.as_ref().and_then(text)),
    ])
}

fn workload(kind: Kind, options: &Options) -> Table {
    let ten_latencies = Span::from_millis(options.latency.unwrap_or(0).into()).times(10);
    table([
        ("kind", text(options.workload())),
        ("clients", options.clients().map(Value::from)),
        ("pace", Some(table([("rate", text(format!("{}/s", options.rate.unwrap_or(5.0))))]).into())),
        ("until", text(options.until())),
        ("finish", text(FINISH).filter(|_| kind.has_last_reads())),
        ("timeout", text(ten_latencies).filter(|_| kind == Kind::LinKv && ten_latencies > Span::from_secs(1))),
        ("isolation", options.consistency_models.clone().map(Value::from)),
        ("keys", options.key_count.map(Value::from)),
        ("max_txn_length", options.max_txn_length.map(Value::from)),
        ("max_writes_per_key", options.max_writes_per_key.or((kind == Kind::Kafka).then_some(1_024)).map(Value::from)),
    ])
}

fn latency(options: &Options) -> Option<Value> {
    let mean = Span::from_millis(options.latency.unwrap_or(0).into());
    match options.latency_dist.as_deref() {
        // Without any latency no two requests would overlap, and nodes that keep answering each other would stop the clock.
        _ if mean.is_zero() => text("100us..500us"),
        Some("uniform") => text(SpanRange::new(Span::ZERO, mean.times(2))),
        Some("exponential") => Some(table([("mean", text(mean))]).into()),
        _ => text(mean),
    }
}

/// One fault at a time. The first begins in the first half of the workload, so that no seed passes for lack of a fault.
fn nemesis(options: &Options) -> Option<Table> {
    let kinds = options.nemesis.iter().flatten().map(|kind| if kind == "kill" { "crash" } else { kind });
    let mut kinds: Vec<&str> = kinds.filter(|kind| *kind != "partition" || options.servers() > 1).collect();
    if options.servers() >= 4
        && let Some(place) = kinds.iter().position(|kind| *kind == "partition")
    {
        // One partition in four is a ring, and the other kinds keep their shares.
        kinds = kinds.repeat(4);
        kinds[place] = "ring";
    }
    let interval = options.nemesis_interval.unwrap_or(Span::from_secs(10));
    let half = |span: Span| Span::from_nanos(span.as_nanos() / 2);
    let gap = interval.times(2).min(half(options.until()));
    let targets = if options.servers() > 2 { vec!["random", "minority"] } else { vec!["random"] };
    (!kinds.is_empty()).then(|| {
        table([
            ("kinds", Some(kinds.into())),
            ("targets", Some(targets.into())),
            ("every", text(SpanRange::new(half(gap), gap))),
            ("for", text(SpanRange::new(half(interval), interval + half(interval)))),
            ("spread", text("uniform")),
            ("at_once", Some(1.into())),
            ("keep_majority", Some(false.into())),
        ])
    })
}
