//! A run as one block of bytes. The format is told in the [module above](super).

use super::extent::Extent;
use super::gauges::{self, Gauge};
use super::page::Shown;
use super::rows::{Parts, Rows};
use crate::html::{Column, Sections};
use faultlab_core::engine::trace::RecordId;
use faultlab_report::states::{Slot, States};
use faultlab_report::timeline::{self, Interval};
use serde::Serialize;

const VERSION: u32 = 2;

/// What is small.
#[derive(Serialize)]
struct Head<'a> {
    version: u32,
    faultlab: &'a str,
    title: &'a str,
    about: &'a str,
    pattern: &'a str,
    /// As a text: a number of JavaScript has 53 bits.
    seed: String,
    duration: u64,
    /// When the run ends, and where the trace stops if that is earlier.
    end: u64,
    cut: Option<u64>,
    nodes: Vec<Node<'a>>,
    names: Vec<&'a str>,
    parts: &'a [Parts],
    again: &'a [(usize, u64)],
    records: usize,
    gauges: Vec<Gauge<'a>>,
    left_out: LeftOut,
    summary: &'a serde_json::Value,
}

#[derive(Serialize)]
struct Node<'a> {
    name: &'a str,
    client: bool,
    region: Option<&'a str>,
}

/// What is not in the page.
#[derive(Serialize)]
struct LeftOut {
    /// How many records came after the trace's limit.
    by_trace: u64,
    /// How many records of the trace lie outside of the window.
    by_page: usize,
    /// The window within which all records are.
    window: Option<[u64; 2]>,
    /// Whether operations are there outside of it.
    operations: bool,
}

/// The time span of the known states, and the names of their lines. It is stored before the states and not in the head, so that the
/// head need not wait for them: states are recorded last.
#[derive(Serialize)]
struct StatesHead<'a> {
    from: u64,
    to: u64,
    /// Whether that is all that there is.
    whole: bool,
    moments: usize,
    /// How many inputs waited when it was most: whether there is a chart of them.
    waiting: u64,
    labels: Vec<(u8, &'a str)>,
}

/// Adds the first `kept` moments and what changed in them.
fn add_states(sections: &mut Sections, states: &States, kept: usize, rows: &[RecordId], times: &[u64]) {
    sections.texts(&states.texts);
    let mut columns: [Column; 5] = Default::default();
    let [record, node, count, label, value] = &mut columns;
    let (mut changes, mut row_before, mut used) = (states.changes.iter(), 0, 0);
    for moment in &states.moments[..kept] {
        // The row itself, or else the next one in the page: those before it had not seen the change.
        let row = rows.partition_point(|id| *id < moment.record);
        record.put((row - row_before) as u64);
        node.put(u64::from(moment.node.0));
        count.put(u64::from(moment.changes));
        row_before = row;
        let now = times.get(row).copied().unwrap_or(0);
        for change in changes.by_ref().take(moment.changes as usize) {
            let (slot, _) = states.labels[change.label as usize];
            label.put(u64::from(change.label));
            value.put(match (change.value, slot) {
                (None, _) => 0,
                (Some(number), slot) if slot.is_text() && number == used => {
                    used += 1;
                    1
                }
                (Some(number), slot) if slot.is_text() => 2 + number,
                // A timer that never fires is due at the largest number.
                (Some(due), Slot::Alarm) => due.saturating_sub(now).saturating_add(1),
                (Some(number), _) => number.saturating_add(1),
            });
        }
    }
    for column in &columns {
        sections.column(column);
    }
}

/// The block of a run, compressed.
pub fn encode(shown: &Shown) -> Vec<u8> {
    let Shown { trace, extent, states, .. } = shown;
    let (end, cut) = timeline::ends(trace);
    let rows = Rows::of(trace, extent);
    let head = Head {
        version: VERSION,
        faultlab: &trace.header.version,
        title: &trace.header.title,
        about: shown.about,
        pattern: &trace.header.pattern,
        seed: trace.header.seed.to_string(),
        duration: trace.header.duration.as_nanos(),
        end: end.as_nanos(),
        cut: cut.map(|cut| cut.as_nanos()),
        nodes: nodes(shown),
        names: rows.names.iter().collect(),
        parts: &rows.parts,
        again: &rows.again,
        records: rows.ids.len(),
        gauges: gauges::of(trace, end, &super::graph::ranking(&shown.summary["graph"])),
        left_out: left_out(shown, rows.ids.len(), extent),
        summary: shown.summary,
    };
    let mut sections = Sections::new();
    sections.json(&head);
    sections.texts(&rows.texts);
    for column in rows.columns() {
        sections.column(column);
    }
    // What changed after the last row can be seen at none.
    let kept = states.moments.partition_point(|moment| rows.ids.last().is_some_and(|last| moment.record <= *last));
    let whole = Interval { from: faultlab_core::engine::Time::ZERO, to: end };
    sections.json(&StatesHead {
        from: states.window.from.as_nanos(),
        to: states.window.to.as_nanos(),
        whole: extent.states == whole && states.complete,
        moments: kept,
        waiting: states.most_waiting(),
        labels: states.labels.iter().map(|(slot, label)| (*slot as u8, label.as_str())).collect(),
    });
    add_states(&mut sections, states, kept, &rows.ids, &rows.times);
    sections.finish()
}

fn nodes<'a>(shown: &Shown<'a>) -> Vec<Node<'a>> {
    let node = |node: &'a faultlab_core::engine::trace::NodeInfo| Node {
        name: &node.name,
        client: node.client,
        region: node.region.as_deref(),
    };
    shown.trace.header.nodes.iter().map(node).collect()
}

fn left_out(shown: &Shown, kept: usize, extent: &Extent) -> LeftOut {
    LeftOut {
        by_trace: shown.trace.left_out,
        by_page: shown.trace.records.len() - kept,
        window: extent.records.map(|window| [window.from.as_nanos(), window.to.as_nanos()]),
        operations: extent.operations,
    }
}
