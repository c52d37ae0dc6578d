//! Messages from their sending to their end: two records made one.

use super::Part;
use faultlab_core::engine::trace::{Delivery, DropReason, Record, RecordId, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Time};

/// One copy of a message.
#[derive(Clone, Copy, Debug)]
pub(super) struct Message<'t> {
    /// The record of its sending.
    pub(super) send: &'t Record,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) kind: &'static str,
    pub(super) text: &'t str,
    pub(super) fate: Fate<'t>,
}

/// What became of it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fate<'t> {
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
        match self.fate {
            Fate::Ended(_, Record { what: RecordKind::Drop { reason: DropReason::Down, .. }, .. }) => Some("down"),
            Fate::Ended(_, Record { what: RecordKind::Drop { reason: DropReason::InboxFull, .. }, .. }) => {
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
            RecordKind::Send { to, kind, text, passage } => {
                let Some(from) = record.node else { continue };
                let copy = |fate| Message { send: record, from, to: *to, kind, text, fate };
                found.extend(fates(*passage).into_iter().flatten().map(copy));
            }
            RecordKind::Deliver { waited, .. } => {
                let arrived = Time::from_nanos(record.time.as_nanos().saturating_sub(waited.as_nanos()));
                end(&mut found, record.cause, Fate::Ended(arrived, record));
            }
            RecordKind::Drop { from: Some(_), .. } => end(&mut found, record.cause, Fate::Ended(record.time, record)),
            _ => {}
        }
    }
    found.retain(|message| {
        part.at(message.send.time) || matches!(message.fate, Fate::Ended(_, record) if part.at(record.time))
    });
    found
}

/// What is to become of each copy when it is sent.
fn fates(passage: Delivery) -> [Option<Fate<'static>>; 2] {
    let one = |fate| [Some(fate), None];
    match passage {
        Delivery::Arrives { at } | Delivery::Altered { at, .. } => one(Fate::Open(Some(at))),
        Delivery::Duplicated { at, again } => [Some(Fate::Open(Some(at))), Some(Fate::Open(Some(again)))],
        Delivery::Clogged { .. } => one(Fate::Open(None)),
        Delivery::Lost => one(Fate::Stopped("lost")),
        Delivery::Cut => one(Fate::Stopped("cut")),
        Delivery::Capped => one(Fate::Stopped("too many in flight")),
        Delivery::Dropped => one(Fate::Stopped("dropped")),
        Delivery::Corrupted => one(Fate::Stopped("corrupted")),
        Delivery::Overflowed => one(Fate::Stopped("queue full")),
    }
}

/// Why the network does not let a message through, if so.
pub(super) fn stopped(passage: Delivery) -> Option<&'static str> {
    match fates(passage) {
        [Some(Fate::Stopped(why)), _] => Some(why),
        _ => None,
    }
}

/// Ends the first copy that is still open.
fn end<'t>(found: &mut [Message<'t>], send: Option<RecordId>, fate: Fate<'t>) {
    let Some(send) = send else { return };
    let first = found.partition_point(|message| message.send.id < send);
    let copies = found[first..].iter_mut().take_while(|message| message.send.id == send);
    if let Some(open) = copies.into_iter().find(|message| matches!(message.fate, Fate::Open(_))) {
        open.fate = fate;
    }
}
