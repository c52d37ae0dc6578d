//! A log for ShiViz (Beschastnikh et al. 2016).
//!
//! ShiViz reads logs of any shape by a regular expression with the groups `host`, `clock` and `event`. It takes the expression from
//! the first line of the file, and from the second one that parts several executions, which is empty here. More groups become
//! fields of the event. An event takes two lines:
//!
//! ```text
//! n1 {"c3":1,"n1":1}
//! 0.016527597s gets request 1.1 cas k2=none->1 from c3
//! ```
//!
//! Only what belongs to a node has a place in logical time, so faults of the network are not in the log; what they stopped is.

use super::clocks::{self, Clock};
use super::{Part, tell};
use faultlab_core::engine::trace::{Delivery, NodeInfo, Record, RecordKind, Trace};
use std::fmt::Write as _;

/// The first line of the file. What it matches is a whole event: newer versions of ShiViz put `^` and `$` around it.
pub(super) const EXPRESSION: &str = r"(?<host>\S+) (?<clock>{.*})\n(?<time>\S+) (?<event>.*)";

/// The part of the trace as a log.
pub fn shiviz(trace: &Trace, part: &Part) -> String {
    let hosts: Vec<String> = trace.header.nodes.iter().map(host).collect();
    let mut out = format!("{EXPRESSION}\n\n");
    clocks::each(trace, part, matters, |record, clock| {
        let node = record.node.expect("only what happens on a node has a clock");
        let text = tell(trace, record) + delivery(&record.what);
        // An event is one line, whatever its text contains.
        let text = text.replace(['\n', '\r'], " ");
        let _ = writeln!(out, "{} {}\n{} {text}", hosts[node.index()], vector(clock, &hosts), record.time);
    });
    out
}

/// Disks and counters change nothing between nodes, and timers are to be seen by what they make nodes do.
fn matters(record: &Record) -> bool {
    !matches!(
        record.what,
        RecordKind::Write { .. } | RecordKind::Sync { .. } | RecordKind::Note { .. } | RecordKind::Timer { .. }
    )
}

/// A name without spaces.
fn host(node: &NodeInfo) -> String {
    node.name.split_whitespace().collect::<Vec<_>>().join("_")
}

fn vector(clock: &Clock, hosts: &[String]) -> String {
    let seen = hosts.iter().zip(clock.iter()).filter(|(_, count)| **count > 0);
    let entries: Vec<String> = seen.map(|(host, count)| format!("{}:{count}", serde_json::json!(host))).collect();
    format!("{{{}}}", entries.join(","))
}

/// What the network did with a message, if it did not just deliver it.
fn delivery(what: &RecordKind) -> &'static str {
    let RecordKind::Send { passage: delivery, .. } = what else { return "" };
    match delivery {
        Delivery::Arrives { .. } => "",
        Delivery::Duplicated { .. } => " (arrives twice)",
        Delivery::Lost => " (lost)",
        Delivery::Cut => " (stopped by a cut)",
        Delivery::Capped => " (dropped: too many in flight)",
        Delivery::Dropped => " (dropped by a fault)",
        Delivery::Corrupted => " (corrupted and dropped)",
        Delivery::Overflowed => " (dropped: the link's queue is full)",
        Delivery::Clogged { .. } => " (held up)",
        Delivery::Altered { .. } => " (changed on the way)",
    }
}
