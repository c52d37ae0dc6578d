//! Messages from their sending to their end: two records made one.

use super::Part;
use faultlab_core::engine::trace::{Delivery, DropReason, Record, RecordId, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Time};

#[derive(Clone, Copy, Debug)]
pub(super) struct Message<'t> {
    /// The record of its sending.
    pub(super) send: &'t Record,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) kind: &'static str,
    pub(super) text: &'t str,
    pub(super) ending: Ending<'t>,
}

/// What became of it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Ending<'t> {
    /// It arrived at a moment and was handled, or dropped, by a record.
    Ended(Time, &'t Record),
    /// The network did not let it through; the reason in a word.
    Stopped(&'static str),
    /// It is on its way, or waits, when the trace ends. It arrives at a moment, if that is known.
    Open(Option<Time>),
}

impl Message<'_> {
    /// Why its receiver dropped it; `None` if it did not.
    pub(super) fn refused(&self) -> Option<&'static str> {
        match self.ending {
            Ending::Ended(_, Record { what: RecordKind::Drop { reason: DropReason::Down, .. }, .. }) => Some("down"),
            Ending::Ended(_, Record { what: RecordKind::Drop { reason: DropReason::InboxFull, .. }, .. }) => {
                Some("inbox full")
            }
            _ => None,
        }
    }
}

/// All messages of the part whose sending or whose end lies in its window, by their sending.
pub(super) fn messages<'t>(trace: &'t Trace, part: &Part) -> Vec<Message<'t>> {
    let anytime = Part { window: None, ..part.clone() };
    let mut found: Vec<Message<'t>> = Vec::new();
    for record in trace.records.iter().filter(|record| anytime.holds(record)) {
        match &record.what {
            RecordKind::Send { to, kind, text, passage: delivery } => {
                let Some(from) = record.node else { continue };
                let copy = |ending| Message { send: record, from, to: *to, kind, text, ending };
                found.extend(endings(*delivery).into_iter().flatten().map(copy));
            }
            RecordKind::Deliver { waited, .. } => {
                let arrived = Time::from_nanos(record.time.as_nanos().saturating_sub(waited.as_nanos()));
                end(&mut found, record.cause, Ending::Ended(arrived, record));
            }
            RecordKind::Drop { from: Some(_), .. } => end(&mut found, record.cause, Ending::Ended(record.time, record)),
            _ => {}
        }
    }
    found.retain(|message| {
        part.at(message.send.time) || matches!(message.ending, Ending::Ended(_, record) if part.at(record.time))
    });
    found
}

/// What is to become of each copy when it is sent.
fn endings(delivery: Delivery) -> [Option<Ending<'static>>; 2] {
    let one = |ending| [Some(ending), None];
    match delivery {
        Delivery::Arrives { at } | Delivery::Altered { at, .. } => one(Ending::Open(Some(at))),
        Delivery::Duplicated { at, again } => [Some(Ending::Open(Some(at))), Some(Ending::Open(Some(again)))],
        Delivery::Clogged { .. } => one(Ending::Open(None)),
        Delivery::Lost => one(Ending::Stopped("lost")),
        Delivery::Cut => one(Ending::Stopped("cut")),
        Delivery::Capped => one(Ending::Stopped("too many in flight")),
        Delivery::Dropped => one(Ending::Stopped("dropped")),
        Delivery::Corrupted => one(Ending::Stopped("corrupted")),
        Delivery::Overflowed => one(Ending::Stopped("queue full")),
    }
}

/// Why the network does not let a message through, if so.
pub(super) fn stopped(delivery: Delivery) -> Option<&'static str> {
    match endings(delivery) {
        [Some(Ending::Stopped(why)), _] => Some(why),
        _ => None,
    }
}

/// Ends the first copy that is still open.
fn end<'t>(found: &mut [Message<'t>], send: Option<RecordId>, ending: Ending<'t>) {
    let Some(send) = send else { return };
    let first = found.partition_point(|message| message.send.id < send);
    let copies = found[first..].iter_mut().take_while(|message| message.send.id == send);
    if let Some(open) = copies.into_iter().find(|message| matches!(message.ending, Ending::Open(_))) {
        open.ending = ending;
    }
}
