//! Records as columns of numbers.

use super::extent::Extent;
use crate::html::Column;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::{Delivery, DropReason, Outcome, Record, RecordId, RecordKind, Trace};
use faultlab_report::texts::Texts;

/// What a record is about, apart from its number, time, cause and node. The kind decides what the rest means.
#[derive(Default)]
struct Row<'t> {
    kind: Kind,
    peer: Option<NodeId>,
    name: Option<&'t str>,
    text: Option<&'t str>,
    n: u64,
    m: u64,
}

/// The numbers of kinds. Part of the format: never renumber. The page has the same list (`page/run/kinds.js`).
#[derive(Clone, Copy, Debug, Default)]
#[repr(u8)]
enum Kind {
    /// `n`: the incarnation.
    #[default]
    Start = 0,
    /// `peer`: the receiver; `name`: the kind; `n`: the delivery; `m`: how long it takes, or the fault that holds it up.
    Send = 1,
    /// `peer`: the sender; `name`: the kind; `n`: how long it waited.
    Deliver = 2,
    /// `peer`: the sender; `name`: the kind; `n`: 0 down, 1 inbox full.
    Drop = 3,
    /// `name`: the timer; `n`: how long it waited.
    Timer = 4,
    /// `n`: the operation.
    Invoke = 5,
    /// `n`: the operation; `m`: 0 ok, 1 failed, 2 unknown.
    Return = 6,
    Write = 7,
    /// `n`: how many writes.
    Sync = 8,
    /// `name`: the role.
    Role = 9,
    /// `name`: the counter; `n`: how much.
    Note = 10,
    /// `n`: the fault; groups and ends are in the head.
    FaultBegin = 11,
    /// `n`: the fault.
    FaultEnd = 12,
    Settle = 13,
    /// `n`: how many writes were lost.
    Crash = 14,
    Pause = 15,
    Resume = 16,
    /// `name`: what is wrong.
    Impaired = 17,
    /// `name`: what was wrong.
    Mended = 18,
    TornWrite = 19,
    /// `name`: what was wrong.
    DiskFailed = 20,
    /// `n`: how far; `m`: 1 if backwards.
    ClockStep = 21,
    Panic = 22,
    /// `name`: the property; `n`: 1 if it was seen when the run was over, 0 if after an event, even one that is not in
    /// the page.
    Violation = 23,
}

impl<'t> Row<'t> {
    fn of(record: &'t Record) -> Self {
        let row = |kind| Row { kind, ..Row::default() };
        match &record.what {
            RecordKind::Start { incarnation } => Row { n: u64::from(*incarnation), ..row(Kind::Start) },
            RecordKind::Send { to, kind, text, passage: delivery } => {
                let (n, m) = ending(*delivery, record);
                Row { peer: Some(*to), name: Some(kind), text: Some(text), n, m, ..row(Kind::Send) }
            }
            RecordKind::Deliver { from, kind, text, waited } => {
                let n = waited.as_nanos();
                Row { peer: Some(*from), name: Some(kind), text: Some(text), n, ..row(Kind::Deliver) }
            }
            RecordKind::Drop { from, kind, reason } => {
                let n = match reason {
                    DropReason::Down => 0,
                    DropReason::InboxFull => 1,
                };
                Row { peer: *from, name: Some(kind), n, ..row(Kind::Drop) }
            }
            RecordKind::Timer { name, waited } => Row { name: Some(name), n: waited.as_nanos(), ..row(Kind::Timer) },
            RecordKind::Invoke { op, text } => Row { text: Some(text), n: *op, ..row(Kind::Invoke) },
            RecordKind::Return { op, text, outcome } => {
                let m = match outcome {
                    Outcome::Ok => 0,
                    Outcome::Failed => 1,
                    Outcome::Unknown => 2,
                };
                Row { text: Some(text), n: *op, m, ..row(Kind::Return) }
            }
            RecordKind::Write { text } => Row { text: Some(text), ..row(Kind::Write) },
            RecordKind::Sync { writes } => Row { n: *writes, ..row(Kind::Sync) },
            RecordKind::Role { role } => Row { name: Some(role), ..row(Kind::Role) },
            RecordKind::Note { name, amount } => Row { name: Some(name), n: *amount, ..row(Kind::Note) },
            RecordKind::FaultBegin { fault, text, .. } => {
                Row { text: Some(text), n: u64::from(*fault), ..row(Kind::FaultBegin) }
            }
            RecordKind::FaultEnd { fault } => Row { n: u64::from(*fault), ..row(Kind::FaultEnd) },
            RecordKind::Settle { text, .. } => Row { text: Some(text), ..row(Kind::Settle) },
            RecordKind::Crash { lost_writes } => Row { n: *lost_writes, ..row(Kind::Crash) },
            RecordKind::Pause => row(Kind::Pause),
            RecordKind::Resume => row(Kind::Resume),
            RecordKind::Impaired { by } => Row { name: Some(by.word()), ..row(Kind::Impaired) },
            RecordKind::Mended { of } => Row { name: Some(of.word()), ..row(Kind::Mended) },
            RecordKind::TornWrite => row(Kind::TornWrite),
            RecordKind::DiskFailed { by } => Row { name: Some(by.word()), ..row(Kind::DiskFailed) },
            RecordKind::ClockStep { by } => {
                let (n, m) = (by.as_nanos().unsigned_abs(), u64::from(by.as_nanos() < 0));
                Row { n, m, ..row(Kind::ClockStep) }
            }
            RecordKind::Panic { text } => Row { text: Some(text), ..row(Kind::Panic) },
            RecordKind::Violation { property, text } => {
                let n = u64::from(record.cause.is_none());
                Row { name: Some(property), text: Some(text), n, ..row(Kind::Violation) }
            }
        }
    }
}

/// The number of a delivery, and how long it takes.
fn ending(delivery: Delivery, record: &Record) -> (u64, u64) {
    let takes = |at: faultlab_core::engine::Time| at.since(record.time).as_nanos();
    match delivery {
        Delivery::Arrives { at } => (0, takes(at)),
        Delivery::Duplicated { at, .. } => (1, takes(at)),
        Delivery::Lost => (2, 0),
        Delivery::Cut => (3, 0),
        Delivery::Capped => (4, 0),
        Delivery::Dropped => (5, 0),
        Delivery::Corrupted => (6, 0),
        Delivery::Overflowed => (7, 0),
        Delivery::Clogged { by, .. } => (8, u64::from(by)),
        Delivery::Altered { at, .. } => (9, takes(at)),
    }
}

/// A fault's text, groups and ends, in the order of the records that begin them. The text is that of the record: the first picture
/// shows it, and needs no other.
#[derive(serde::Serialize)]
pub(super) struct Parts {
    text: String,
    groups: Vec<Vec<u32>>,
    ends: Vec<u32>,
}

/// The records of a page.
#[derive(Default)]
pub(super) struct Rows {
    pub(super) ids: Vec<RecordId>,
    pub(super) names: Texts,
    pub(super) texts: Texts,
    pub(super) parts: Vec<Parts>,
    /// Rows of messages that arrive twice, and how much later the second copy comes.
    pub(super) again: Vec<(usize, u64)>,
    pub(super) times: Vec<u64>,
    /// The number of each row's text plus one.
    text_of: Vec<u32>,
    id: Column,
    time: Column,
    cause: Column,
    node: Column,
    what: Column,
    peer: Column,
    name: Column,
    text: Column,
    n: Column,
    m: Column,
}

impl Rows {
    pub(super) fn of(trace: &Trace, extent: &Extent) -> Self {
        let mut rows = Self::default();
        for record in trace.records.iter().filter(|record| extent.holds(record)) {
            rows.add(record);
        }
        rows
    }

    pub(super) fn columns(&self) -> [&Column; 10] {
        let Self { id, time, cause, node, what, peer, name, text, n, m, .. } = self;
        [id, time, cause, node, what, peer, name, text, n, m]
    }

    fn add(&mut self, record: &Record) {
        let row = Row::of(record);
        let place = self.ids.len();
        let before = self.ids.last().map_or(0, |id| id.0);
        self.id.put(record.id.0 - before);
        self.time.put(record.time.as_nanos() - self.times.last().copied().unwrap_or(0));
        // The latest of several with the same number is a violation, and nothing follows from those.
        let cause = record.cause.map(|cause| self.ids.binary_search(&cause).ok());
        self.cause.put(match cause {
            None => 0,
            Some(None) => 1,
            Some(Some(cause)) => 1 + (place - cause) as u64,
        });
        self.node.put(number(record.node));
        self.what.put(row.kind as u64);
        self.peer.put(number(row.peer));
        self.name.put(row.name.map_or(0, |name| 1 + u64::from(self.names.number(name))));
        self.put_text(row.text, cause.flatten());
        self.n.put(row.n);
        self.m.put(row.m);
        self.put_rest(record, place);
        self.ids.push(record.id);
        self.times.push(record.time.as_nanos());
    }

    fn put_text(&mut self, text: Option<&str>, cause: Option<usize>) {
        let Some(text) = text else {
            self.text.put(0);
            return self.text_of.push(0);
        };
        let of_cause = cause.map_or(0, |cause| self.text_of[cause]);
        if of_cause > 0 && self.texts.get(of_cause - 1) == text {
            self.text.put(1);
            return self.text_of.push(of_cause);
        }
        let next = self.texts.len() as u32;
        let number = self.texts.number(text);
        self.text.put(if number == next { 2 } else { 3 + u64::from(number) });
        self.text_of.push(number + 1);
    }

    fn put_rest(&mut self, record: &Record, place: usize) {
        let plain = |nodes: &[NodeId]| nodes.iter().map(|node| node.0).collect();
        match &record.what {
            RecordKind::Send { passage: Delivery::Duplicated { at, again }, .. } => {
                self.again.push((place, again.since(*at).as_nanos()));
            }
            RecordKind::FaultBegin { text, groups, ends, .. } => {
                let groups = groups.iter().map(|group| plain(group)).collect();
                self.parts.push(Parts { text: text.to_string(), groups, ends: plain(ends) });
            }
            RecordKind::Settle { text, core, .. } => {
                self.parts.push(Parts { text: text.to_string(), groups: vec![plain(core)], ends: Vec::new() });
            }
            _ => {}
        }
    }
}

fn number(node: Option<NodeId>) -> u64 {
    node.map_or(0, |node| 1 + u64::from(node.0))
}

#[cfg(test)]
mod tests {
    use super::Kind::*;

    /// The page has the same names, in capitals, with the same numbers.
    #[test]
    fn the_page_knows_every_kind_by_its_number() {
        let known = include_str!("page/run/kinds.js");
        let kinds = [
            Start, Send, Deliver, Drop, Timer, Invoke, Return, Write, Sync, Role, Note, FaultBegin, FaultEnd, Settle,
            Crash, Pause, Resume, Impaired, Mended, TornWrite, DiskFailed, ClockStep, Panic, Violation,
        ];
        for (place, kind) in kinds.into_iter().enumerate() {
            assert_eq!(place, kind as usize);
            let mut name = String::new();
            for letter in format!("{kind:?}").chars() {
                name.extend((letter.is_uppercase() && !name.is_empty()).then_some('_'));
                name.extend(letter.to_uppercase());
            }
            assert!(known.contains(&format!(" {name}: {place},")), "{name}: {place}");
        }
    }
}
