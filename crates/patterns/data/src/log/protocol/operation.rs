//! What applications ask of producers, and what they get back.

use serde::Deserialize;
use std::ops::Range;

/// What a producer is asked to do. A record goes to the partition `key % partitions`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub enum Op {
    /// Write records. A transactional producer commits them together.
    Send {
        /// The key of the first record. The others have the keys that follow it.
        key: u32,
        /// How many records there are.
        records: u32,
    },
    /// Write records in a transaction, and then abort it.
    Abort {
        /// The key of the first record.
        key: u32,
        /// How many records there are.
        records: u32,
    },
}

impl Op {
    /// The keys of its records.
    pub fn keys(self) -> Range<u32> {
        let (Self::Send { key, records } | Self::Abort { key, records }) = self;
        key..key.saturating_add(records)
    }
}

/// What became of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Answer {
    /// All records are acknowledged.
    Written {
        /// The offset of the first record.
        offset: u64,
    },
    /// The records have left the producer, which waits for no acknowledgement.
    Sent,
    /// The transaction is committed.
    Committed,
    /// The transaction is aborted, as the operation asked.
    Aborted,
    /// No record was sent, or the transaction will never be committed.
    Failed,
    /// The producer has given up. The operation may still take effect.
    Unknown,
}
