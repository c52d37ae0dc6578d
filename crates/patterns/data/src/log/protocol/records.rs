//! Records, the batches in which they travel, and the log of a replica.

use super::{Epoch, Offset};
use faultlab_core::actor::OpId;
use std::sync::Arc;

/// A record. Its value is the operation that wrote it, so no two records are equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Record {
    pub(crate) op: OpId,
    pub(crate) key: u32,
}

/// What a leader recognises a repeated batch by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BatchId {
    pub(crate) producer: u32,
    pub(crate) epoch: Epoch,
    /// Counts the batches of this epoch in one partition, from 0.
    pub(crate) sequence: u32,
}

/// What a producer or the coordinator appends in one piece.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Batch {
    pub(crate) id: BatchId,
    pub(crate) body: Body,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Body {
    Records(Arc<[Record]>),
    /// The end of a transaction. It takes one offset.
    Marker {
        commit: bool,
    },
}

impl Batch {
    /// A marker has the last sequence number of its epoch, so no batch of the transaction can follow it.
    pub(crate) fn marker(producer: u32, epoch: Epoch, commit: bool) -> Self {
        Self { id: BatchId { producer, epoch, sequence: u32::MAX }, body: Body::Marker { commit } }
    }

    pub(crate) fn records(&self) -> &[Record] {
        match &self.body {
            Body::Records(records) => records,
            Body::Marker { .. } => &[],
        }
    }
}

/// A batch in a log, with its first offset and the epoch of the leader that appended it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry {
    pub(crate) offset: Offset,
    pub(crate) epoch: Epoch,
    pub(crate) batch: Batch,
}

impl Entry {
    /// The offset that follows it.
    pub(crate) fn end(&self) -> Offset {
        self.offset + self.batch.records().len().max(1) as u64
    }
}

/// How many records these entries hold.
pub(crate) fn count(entries: &[Entry]) -> usize {
    entries.iter().map(|entry| entry.batch.records().len()).sum()
}

/// The end of a log: the next offset, and the leader epoch of the last entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    pub(crate) offset: Offset,
    pub(crate) epoch: Epoch,
}

impl Position {
    fn after(entries: &[Entry]) -> Self {
        entries.last().map(|last| Self { offset: last.end(), epoch: last.epoch }).unwrap_or_default()
    }
}

/// What a broker stores of one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct ReplicaLog {
    pub(crate) entries: Vec<Entry>,
    /// The high watermark at the last append. A broker starts with it.
    pub(crate) checkpoint: Offset,
}

impl ReplicaLog {
    pub(crate) fn end(&self) -> Position {
        Position::after(&self.entries)
    }

    /// Where the log ends without the entries of later epochs.
    pub(crate) fn end_of(&self, epoch: Epoch) -> Position {
        Position::after(&self.entries[..self.boundary(|entry| entry.epoch <= epoch)])
    }

    /// The entries from an offset on.
    pub(crate) fn since(&self, offset: Offset) -> &[Entry] {
        &self.entries[self.boundary(|entry| entry.offset < offset)..]
    }

    pub(super) fn truncate(&mut self, offset: Offset) {
        self.entries.truncate(self.boundary(|entry| entry.end() <= offset));
        self.checkpoint = self.checkpoint.min(self.end().offset);
    }

    /// How many entries come before a place. Nearly all requests are about the tail, so the search tries that first.
    fn boundary(&self, before: impl Fn(&Entry) -> bool) -> usize {
        const TAIL: usize = 32;
        let tail = self.entries.len().checked_sub(TAIL).filter(|tail| before(&self.entries[*tail])).unwrap_or(0);
        tail + self.entries[tail..].partition_point(before)
    }
}
