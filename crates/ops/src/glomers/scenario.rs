//! From Maelstrom's options to a scenario.

use super::{Level, Options};
use crate::judge::our_level;
use crate::{Error, Result};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_programs::Kind;
use faultlab_scenario::Document;

use toml::{Table, Value};

/// The quiet time before the last reads, and the time in which the last requests end or time out.
const FINISH: Span = Span::from_secs(10);
const TAIL: Span = Span::from_secs(6);

/// How many keys Maelstrom uses at a time.
const KEYS: u32 = 10;

pub struct Program<'a> {
    pub command: Vec<String>,
    /// Where its time comes from, unless it is simulated.
    pub time: Option<&'a str>,
}

/// A table of the entries that have a value.
fn table<const N: usize>(entries: [(&str, Option<Value>); N]) -> Table {
    entries.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?))).collect()
}

fn text(value: impl ToString) -> Option<Value> {
    Some(value.to_string().into())
}

/// The scenario in which a program runs with these options.
pub fn scenario(program: &Program, level: Option<&Level>, options: &Options, seed: u64) -> Result<Document> {
    if options.servers() == 1 && options.faults().any(|kind| kind == "partition") {
        let help = if level.is_some() {
            "raise --node-count"
        } else {
            "raise --node-count, or leave out `--nemesis partition`"
        };
        return Err(Error::input("one server cannot be partitioned", help));
    }
    let name = options.workload();
    let kind: Kind = Value::from(name).try_into().expect("the option takes only workloads");
    let title = level.map_or(format!("The workload {name}"), |level| format!("Gossip Glomers {}: {name}", level.name));
    let mut expect = table([("succeeded", options.availability.and_then(|share| text(format!(">= {share}"))))]);
    expect.extend(level.iter().flat_map(|level| level.bounds).map(|(name, bound)| ((*name).into(), (*bound).into())));
    // Reading a whole log takes many polls.
    let tail = if kind == Kind::Kafka { TAIL.times(4) } else { TAIL };
    Ok(Document(table([
        ("title", text(title)),
        ("pattern", text("process")),
        ("seed", Some((seed as i64).into())),
        ("duration", text(options.until() + if kind.has_last_reads() { FINISH + tail } else { tail })),
        ("config", Some(config(program, options).into())),
        ("workload", Some(workload(kind, options).into())),
        ("network", Some(table([("latency", latency(options))]).into())),
        ("nemesis", nemesis(options).map(Value::from)),
        ("expect", Some(expect.into())),
    ])))
}

fn config(program: &Program, options: &Options) -> Table {
    table([
        ("command", Some(program.command.clone().into())),
        ("nodes", Some(options.servers().into())),
        ("time", program.time.and_then(text)),
        ("topology", options.topology.as_ref().and_then(text)),
    ])
}

fn workload(kind: Kind, options: &Options) -> Table {
    let rate = Some(options.rate.unwrap_or(5.0)).filter(|rate| *rate > 0.0);
    let levels = options.consistency_models.as_ref().map(|names| names.iter().map(|name| our_level(name.trim())));
    table([
        ("kind", text(options.workload())),
        ("clients", options.clients().map(Value::from)),
        ("pace", rate.map(|rate| table([("rate", text(format!("{rate}/s")))]).into())),
        ("until", text(if rate.is_some() { options.until() } else { Span::ZERO })),
        ("finish", text(FINISH).filter(|_| kind.has_last_reads())),
        ("timeout", timeout(kind, options).and_then(text)),
        ("isolation", levels.map(|levels| levels.collect::<Vec<_>>().into())),
        ("keys", options.key_count.or(kind.has_keys().then_some(KEYS)).map(Value::from)),
        ("key_distribution", text("exponential").filter(|_| kind.has_keys())),
        ("old_reads", text("10%").filter(|_| kind.has_transactions())),
        ("max_txn_length", options.max_txn_length.map(Value::from)),
        ("max_writes_per_key", options.max_writes_per_key.map(Value::from)),
    ])
}

/// When a client gives a request up, if this differs from the default of a scenario.
fn timeout(kind: Kind, options: &Options) -> Option<Span> {
    let ten_latencies = Span::from_millis(options.latency.unwrap_or(0).into()).times(10);
    if kind == Kind::LinKv {
        return Some(ten_latencies).filter(|timeout| *timeout > Span::from_secs(1));
    }
    // A client whose server was killed must ask again before the time is up.
    let short = part(options.until(), 8).max(ten_latencies).max(Span::from_millis(500));
    Some(short).filter(|timeout| options.has_crashes() && *timeout < Span::from_secs(5))
}

fn part(span: Span, parts: u64) -> Span {
    Span::from_nanos(span.as_nanos() / parts)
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
    let mut kinds: Vec<&str> = options.faults().collect();
    if options.servers() >= 4
        && let Some(place) = kinds.iter().position(|kind| *kind == "partition")
    {
        // One partition in four is a ring, and the other kinds keep their shares.
        kinds = kinds.repeat(4);
        kinds[place] = "ring";
    }
    let interval = options.nemesis_interval.unwrap_or(Span::from_secs(10));
    let half = |span: Span| part(span, 2);
    let gap = interval.times(2).min(half(options.until()));
    // A killed server must come back while clients still ask. Without clients, faults go on for the whole time.
    let until = match options.has_crashes() {
        true => Some(part(options.until(), 4).times(3)),
        false => (options.rate == Some(0.0)).then(|| options.until()),
    };
    let targets = if options.servers() > 2 { vec!["random", "minority"] } else { vec!["random"] };
    (!kinds.is_empty()).then(|| {
        table([
            ("kinds", Some(kinds.into())),
            ("targets", Some(targets.into())),
            ("every", text(SpanRange::new(half(gap), gap))),
            ("for", text(SpanRange::new(half(interval), interval + half(interval)))),
            ("until", until.and_then(text)),
            ("spread", text("uniform")),
            ("at_once", Some(1.into())),
            ("keep_majority", Some(false.into())),
        ])
    })
}
