//! Follows each record from its operation into the log, and compares the answer with it.

use super::claims::{KEPT, OFFSETS, ONCE, ORDERED, TRUE};
use super::ledger::Ledger;
use crate::log::protocol::records::{Entry, Record};
use crate::log::protocol::{Offset, Partition};
use crate::log::{Acks, Answer, Config, Op};
use faultlab_check::{Findings, Remark};
use faultlab_core::actor::OpId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::text;
use std::sync::Arc;

#[derive(Clone, Hash)]
pub(super) struct Records {
    config: Arc<Config>,
    /// By their numbers, which a world counts from 1.
    operations: Vec<Operation>,
    places: Vec<Place>,
    /// The latest record of each producer in each partition.
    latest: OrderedMap<(Partition, NodeId), Record>,
}

#[derive(Clone, Copy, Hash)]
pub(super) struct Operation {
    pub(super) producer: NodeId,
    pub(super) op: Op,
    pub(super) answer: Option<Answer>,
    /// Where the places of its records begin.
    first: usize,
}

/// How often a record is in its ledger, and where first.
#[derive(Clone, Copy, Default, Hash)]
pub(super) struct Place {
    copies: u32,
    offset: Offset,
    overtaken: bool,
}

impl Operation {
    fn is_acknowledged(&self) -> bool {
        matches!(self.answer, Some(Answer::Written { .. } | Answer::Committed))
    }

    fn place(&self, key: u32) -> usize {
        self.first + (key - self.op.keys().start) as usize
    }
}

impl Place {
    pub(super) fn is_committed(self, ledger: &Ledger) -> bool {
        self.copies > 0 && self.offset < ledger.watermark()
    }
}

fn records(entries: &[Entry]) -> impl Iterator<Item = Record> {
    entries.iter().flat_map(|entry| entry.batch.records()).copied()
}

impl Records {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self { config: config.clone(), operations: Vec::new(), places: Vec::new(), latest: OrderedMap::new() }
    }

    pub(super) fn operation(&self, id: OpId) -> Operation {
        self.operations[id.0 as usize - 1]
    }

    pub(super) fn of(&self, op: OpId) -> impl Iterator<Item = (Record, Partition, Place)> {
        let operation = self.operation(op);
        operation
            .op
            .keys()
            .map(move |key| (Record { op, key }, key % self.config.partitions, self.places[operation.place(key)]))
    }

    pub(super) fn invoke(&mut self, producer: NodeId, op: Op) {
        self.operations.push(Operation { producer, op, answer: None, first: self.places.len() });
        self.places.extend(op.keys().map(|_| Place::default()));
    }

    pub(super) fn append(&mut self, partition: Partition, entry: &Entry, findings: &mut Findings) {
        for (offset, &record) in (entry.offset..).zip(entry.batch.records()) {
            let operation = self.operation(record.op);
            let seen = |what: Text| text!("{record} is at offset {offset} of t-{partition}, {what}");
            if record.key % self.config.partitions != partition {
                findings.violated(&OFFSETS, seen(text!("but its key belongs to another partition")));
            }
            if operation.answer == Some(Answer::Failed) && !self.config.transactions {
                findings.violated(&TRUE, seen(text!("although its operation has failed")));
            }
            let latest = self.latest.entry((partition, operation.producer)).or_insert(record);
            let place = &mut self.places[operation.place(record.key)];
            place.copies += 1;
            if place.copies == 1 {
                place.offset = offset;
                place.overtaken = record < *latest;
            }
            match self.config.is_idempotent() {
                true if place.copies > 1 => findings.violated(&ONCE, seen(text!("and also at {}", place.offset))),
                true if place.overtaken => {
                    findings.violated(&ORDERED, seen(text!("after {latest}, which was sent later")))
                }
                _ => *latest = record.max(*latest),
            }
        }
    }

    /// Forgets the entries that a ledger has dropped.
    pub(super) fn roll_back(&mut self, ledger: &Ledger, dropped: &[Entry]) {
        for record in records(dropped) {
            let place = self.operation(record.op).place(record.key);
            self.places[place].copies -= 1;
        }
        self.latest.retain(|(partition, _), _| *partition != ledger.partition);
        for record in records(&ledger.entries) {
            let latest = self.latest.entry((ledger.partition, self.operation(record.op).producer)).or_insert(record);
            *latest = record.max(*latest);
        }
    }

    pub(super) fn has_acknowledged(&self, entries: &[Entry]) -> bool {
        records(entries).any(|record| self.operation(record.op).is_acknowledged())
    }

    /// `tell` makes a sentence of the lost records.
    pub(super) fn check_dropped(&self, dropped: &[Entry], tell: impl Fn(Text) -> Text, findings: &mut Findings) {
        let mut lost = records(dropped).filter(|record| {
            let operation = self.operation(record.op);
            operation.is_acknowledged() && self.places[operation.place(record.key)].copies == 0
        });
        let Some(first) = lost.next() else { return };
        let lost = match lost.count() {
            0 => text!("{first}, which was acknowledged"),
            more => text!("{} acknowledged records, from {first} on", more + 1),
        };
        findings.violated(&KEPT, tell(lost));
    }

    pub(super) fn answer(&mut self, id: OpId, answer: Answer, ledgers: &[Ledger], findings: &mut Findings) {
        self.operations[id.0 as usize - 1].answer = Some(answer);
        let operation = self.operation(id);
        for (record, partition, place) in self.of(id) {
            let ledger = &ledgers[partition as usize];
            let is_at = |offset| offset == place.offset || ledger.record_at(offset) == Some(record);
            let (claim, what) = match answer {
                _ if operation.is_acknowledged() && place.copies == 0 => {
                    (&KEPT, "is acknowledged, but the latest leader lacks it")
                }
                Answer::Written { .. } if self.config.acks == Acks::All && !place.is_committed(ledger) => {
                    (&TRUE, "is acknowledged before it is committed")
                }
                Answer::Written { offset } if record.key == operation.op.keys().start && !is_at(offset) => {
                    (&TRUE, "is not at the offset that was acknowledged")
                }
                Answer::Sent if self.config.acks != Acks::None => (&TRUE, "is reported without an acknowledgement"),
                Answer::Failed if place.copies > 0 && !self.config.transactions => {
                    (&TRUE, "is in the log, but its operation has failed")
                }
                _ => continue,
            };
            findings.violated(claim, text!("{record} for t-{partition} {what}"));
        }
    }

    /// Counts what went wrong, also where the settings promise nothing.
    pub(super) fn remark(&self) -> Remark {
        let [mut reported, mut lost, mut duplicated, mut reordered] = [0; 4];
        for operation in &self.operations {
            let done = operation.is_acknowledged() || operation.answer == Some(Answer::Sent);
            for place in &self.places[operation.first..][..operation.op.keys().len()] {
                reported += u64::from(done);
                lost += u64::from(done && place.copies == 0);
                duplicated += u64::from(place.copies > 1);
                reordered += u64::from(place.copies > 0 && place.overtaken);
            }
        }
        let fate = match self.config.acks {
            Acks::None => "sent records missing",
            _ if self.config.transactions => "committed records lost",
            _ => "acknowledged records lost",
        };
        Remark::new("Log", format!("{lost} of {reported} {fate}, {duplicated} duplicated, {reordered} out of order"))
            .with_counts([("reported", reported), ("lost", lost), ("duplicated", duplicated), ("reordered", reordered)])
    }
}
