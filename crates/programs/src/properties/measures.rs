//! What a workload cost and how fast it spread: the numbers that levels 2, 3d, 3e and 6 of Gossip Glomers bound.

use super::traffic;
use crate::SERVER_MESSAGES;
use crate::workload::Kind;
use faultlab_check::Remark;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::Stats;
use faultlab_history::history::{Datum, History, Operation};
use faultlab_scenario::Measure;
use faultlab_scenario::kit::remarked;

/// From so many messages for each operation on, the summary names the commonest one.
const COSTLY: u64 = 100;

const SPREAD_P50: &str = "spread_p50_ns";
const SPREAD_MAX: &str = "spread_max_ns";

pub(crate) const MEASURES: &[Measure] = &[
    Measure::count(
        "messages_per_operation",
        "Messages between servers and services for each operation, rounded down",
        |stats| stats.note(SERVER_MESSAGES.name).checked_div(stats.invoked),
    ),
    Measure::share("succeeded", "The share of operations that succeeded", |stats| {
        (stats.ok * 1_000_000).checked_div(stats.invoked)
    }),
    Measure::time("spread_p50", "The median time from when a value is known to the last read that lacks it", |stats| {
        remarked(stats, "Cost", SPREAD_P50)
    }),
    Measure::time("spread_max", "The longest such time", |stats| remarked(stats, "Cost", SPREAD_MAX)),
];

pub(super) fn remark(kind: Kind, history: &History, stats: &Stats) -> Remark {
    let tenths = stats.note(SERVER_MESSAGES.name) * 10 / stats.invoked.max(1);
    let mut cost = format!("{}.{} messages between servers for each operation", tenths / 10, tenths % 10);
    if tenths / 10 >= COSTLY {
        cost = format!("{cost} · {}", traffic::commonest(stats));
    }
    let spreads = if matches!(kind, Kind::Broadcast | Kind::GSet) { spreads(history) } else { Vec::new() };
    let Some(longest) = spreads.last().map(|spread| spread.nanos) else { return Remark::new("Cost", cost) };
    let median = spreads[spreads.len() / 2].nanos;
    let [p50, max] = [median, longest].map(|nanos| Span::from_millis(nanos / 1_000_000));
    let spread = match spreads.iter().any(|spread| spread.is_unfinished) {
        true => "spread unfinished: a client's last read still lacks a value".into(),
        false => format!("spread p50 {p50}, max {max}"),
    };
    Remark::new("Cost", format!("{cost} · {spread}")).with_counts([(SPREAD_P50, median), (SPREAD_MAX, longest)])
}

#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Spread {
    /// From its acknowledgement or first read to the beginning of the last read that lacks it.
    nanos: u64,
    /// Whether that read was the last of its client, so that the value may never arrive.
    is_unfinished: bool,
}

/// The spread of each value, ascending.
fn spreads(history: &History) -> Vec<Spread> {
    let is_read = |operation: &Operation| history.function(operation) == "read";
    let mut known: OrderedMap<&Datum, Time> = OrderedMap::new();
    let mut reads = Vec::new();
    for operation in &history.operations {
        let Some(end) = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok) else { continue };
        let mut values: Vec<&Datum> = end.value.items().map_or(vec![&operation.input], |items| items.iter().collect());
        for value in &values {
            let since = known.entry(value).or_insert(end.at.time);
            *since = end.at.time.min(*since);
        }
        values.sort_unstable();
        reads.extend(is_read(operation).then_some((operation.invoked.time, operation.process, values)));
    }
    let mut last_reads = OrderedMap::new();
    for (begun, client, _) in &reads {
        last_reads.insert(*client, *begun);
    }
    let spread = |(value, since): (&&Datum, &Time)| {
        let mut later = reads.iter().rev().take_while(|(begun, ..)| begun > since);
        let Some((begun, client, _)) = later.find(|(.., values)| values.binary_search(value).is_err()) else {
            return Spread::default();
        };
        Spread { nanos: begun.since(*since).as_nanos(), is_unfinished: last_reads.get(client) == Some(begun) }
    };
    let mut spreads: Vec<Spread> = known.iter().map(spread).collect();
    spreads.sort_unstable();
    spreads
}
