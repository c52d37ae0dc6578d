//! A trace as other tools want it.
//!
//! | format | for |
//! |---|---|
//! | [`shiviz()`] | ShiViz, which draws logs with vector clocks and finds patterns in them |
//! | [`perfetto()`] | Perfetto and every other viewer of Chrome's trace events |
//! | [`mermaid()`] | a sequence diagram in an issue, a wiki or a book |
//! | [`svg()`] | a picture for a paper or a slide |
//! | [`csv()`] | spreadsheets and data frames |
//! | [`otlp_at`], [`jaeger_at`], [`zipkin_at`] | viewers of distributed traces |
//!
//! Each takes a [`Part`] of a trace, because most of these tools, and the eyes behind them, are made for hundreds of events and
//! not for a hundred thousand.

mod clocks;
mod csv;
mod excerpt;
mod mermaid;
mod messages;
mod perfetto;
mod shiviz;
mod spans;
mod svg;
#[cfg(test)]
mod tests;

pub use csv::csv;
pub use excerpt::Excerpt;
pub use mermaid::{TAKES as MERMAID_TAKES, mermaid};
pub use perfetto::perfetto;
pub use shiviz::shiviz;
pub use spans::{jaeger_at, otlp_at, zipkin_at};
pub use svg::escaped;
pub use svg::{Crowded, svg};

use faultlab_core::engine::trace::{Record, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Time};
use faultlab_report::timeline::Interval;
use faultlab_report::words::{with_names, words};
use std::collections::BTreeSet;

/// Which part of a trace to export; by default all of it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Part {
    /// Only what happens in this time.
    pub window: Option<Interval>,
    /// Only what happens on these nodes, and messages between them; empty for all.
    pub nodes: BTreeSet<NodeId>,
    /// Only messages of these kinds; empty for all. What is no message stays.
    pub kinds: BTreeSet<String>,
    /// No messages of these kinds.
    pub without: BTreeSet<String>,
}

impl Part {
    /// Whether a record belongs to it. What concerns the world belongs to every choice of nodes.
    pub fn holds(&self, record: &Record) -> bool {
        let (peer, kind) = match &record.what {
            RecordKind::Send { to, kind, .. } => (Some(*to), Some(*kind)),
            RecordKind::Deliver { from, kind, .. } => (Some(*from), Some(*kind)),
            RecordKind::Drop { from: Some(from), kind, .. } => (Some(*from), Some(*kind)),
            _ => (None, None),
        };
        self.at(record.time) && self.on(record.node) && self.on(peer) && kind.is_none_or(|kind| self.of(kind))
    }

    /// Whether a moment lies within the window.
    fn at(&self, time: Time) -> bool {
        self.window.is_none_or(|window| window.from <= time && time <= window.to)
    }

    fn on(&self, node: Option<NodeId>) -> bool {
        node.is_none_or(|node| self.nodes.is_empty() || self.nodes.contains(&node))
    }

    fn of(&self, kind: &str) -> bool {
        (self.kinds.is_empty() || self.kinds.contains(kind)) && !self.without.contains(kind)
    }

    /// The window, or else the whole run.
    fn time(&self, trace: &Trace) -> Interval {
        let last = trace.records.last().map_or(Time::ZERO, |record| record.time);
        let end = last.max(Time::ZERO + trace.header.duration);
        let whole = Interval { from: Time::ZERO, to: end };
        self.window.map_or(whole, |window| Interval { to: window.to.min(end), ..window })
    }
}

/// The text with the names of nodes in place of their numbers.
fn told(trace: &Trace, text: &str) -> String {
    with_names(text, &trace.header.nodes)
}

/// A record in words. The end of a fault names the fault.
fn tell(trace: &Trace, record: &Record) -> String {
    if let RecordKind::FaultEnd { fault } = record.what {
        let before = trace.records[..trace.records.partition_point(|other| other.id < record.id)].iter().rev();
        let text = before.into_iter().find_map(|other| match &other.what {
            RecordKind::FaultBegin { fault: begun, text, .. } if *begun == fault => Some(text),
            _ => None,
        });
        if let Some(text) = text {
            return format!("fault ends: {}", told(trace, text));
        }
    }
    told(trace, &words(&record.what, |node| name(trace, node)))
}

fn name(trace: &Trace, node: NodeId) -> String {
    faultlab_report::words::name(&trace.header.nodes, node)
}

/// The row of a record's cause. Violations may share a number, but nothing follows from them.
fn cause(trace: &Trace, record: &Record) -> Option<usize> {
    trace.records.binary_search_by_key(&record.cause?, |other| other.id).ok()
}

/// What of an interval lies in a window.
fn within(interval: Interval, window: Interval) -> Option<Interval> {
    let (from, to) = (interval.from.max(window.from), interval.to.min(window.to));
    (from <= to).then_some(Interval { from, to })
}

/// For each interval a row on which it covers no other, the first that is free. They come by their beginnings.
fn rows(intervals: impl Iterator<Item = Interval>) -> Vec<usize> {
    let mut ends: Vec<Time> = Vec::new();
    let place = |during: Interval| {
        let free = ends.iter().position(|end| *end <= during.from).unwrap_or(ends.len());
        if free == ends.len() {
            ends.push(during.to);
        }
        ends[free] = during.to;
        free
    };
    intervals.map(place).collect()
}
