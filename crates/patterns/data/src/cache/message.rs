//! What the application, the cache, the database and change capture send, and what they keep on their disks.

use faultlab_core::actor::{Durable, OpId, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use serde::Deserialize;

pub(super) const DATABASE: NodeId = NodeId(0);
pub(super) const CACHE: NodeId = NodeId(1);

pub(super) type Key = u32;
/// The value of a row: 1 at first, and one more after each write.
pub(super) type Version = u64;
/// The version of a row that does not exist.
pub(super) const ABSENT: Version = 0;
/// The permission to fill one entry. No two have the same number.
pub(super) type Lease = u64;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// To the cache: look this key up.
    Get {
        op: OpId,
        key: Key,
    },
    Hit {
        op: OpId,
        version: Version,
    },
    /// It has none. With leases, only this lease can fill it.
    Miss {
        op: OpId,
        lease: Option<Lease>,
    },
    /// It has none, and another reader has the lease.
    Wait {
        op: OpId,
    },
    /// To the cache: a reader stores what it has read from the database.
    Fill {
        key: Key,
        version: Version,
        lease: Option<Lease>,
    },
    /// To the cache: a writer stores what it has written.
    Set {
        key: Key,
        version: Version,
    },
    /// To the cache: remove this entry.
    Delete {
        op: OpId,
        key: Key,
    },
    Deleted {
        op: OpId,
    },
    /// To the database: read a row.
    Select {
        op: OpId,
        key: Key,
    },
    /// To the database: change a row, or insert it.
    Update {
        op: OpId,
        key: Key,
    },
    /// The version that was read or written.
    Row {
        op: OpId,
        version: Version,
    },
    /// To the database: which keys follow this position in the log?
    Poll {
        offset: usize,
    },
    /// These keys, up to the position `end`.
    Changes {
        end: usize,
        keys: Vec<Key>,
    },
    /// To the cache: remove these entries.
    Invalidate {
        end: usize,
        keys: Vec<Key>,
    },
    Invalidated {
        end: usize,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Cache: the TTL of this entry, or its lease, is over.
    Expire(Key),
    /// Application: look the key up again.
    Retry(OpId),
    /// Application: the operation has taken too long.
    Timeout(OpId),
    /// Application: the second delete of this write is due.
    DeleteAgain(OpId, Key),
    /// Change capture: read the log.
    Poll,
    /// Application: the cache has not answered a lookup in time.
    FallBack(OpId),
    /// Database: the replica has this write.
    Replicated(OpId),
}

/// What the application is asked to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub enum Op {
    Read(Key),
    Write(Key),
}

/// What it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    Read { key: Key, version: Version },
    Written { key: Key, version: Version },
    TimedOut,
}

/// What survives a crash. The entries of the cache do not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Database: the key of each write, in their order, as in a binlog.
    pub(super) log: Vec<Key>,
    /// Database: how often each key was written.
    pub(super) writes: OrderedMap<Key, u64>,
    /// Database: the operations that it has executed.
    pub(super) executed: OrderedSet<OpId>,
    /// Change capture: the position in the log up to which the cache has confirmed the deletes.
    pub(super) offset: usize,
    /// Cache: how often it has started.
    pub(super) starts: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    Commit { op: OpId, key: Key },
    Offset(usize),
    Start,
}

impl Disk {
    /// The version of a row in a database that began with so many rows.
    pub(super) fn version(&self, key: Key, rows: u32) -> Version {
        u64::from((1..=rows).contains(&key)) + self.writes.get(&key).copied().unwrap_or(0)
    }
}

impl Durable for Disk {
    type Write = Change;

    fn apply(&mut self, change: &Change) {
        match *change {
            Change::Commit { op, key } => {
                self.log.push(key);
                self.executed.insert(op);
                *self.writes.entry(key).or_default() += 1;
            }
            Change::Offset(offset) => self.offset = offset,
            Change::Start => self.starts += 1,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Get { .. } => "get",
            Self::Fill { .. } | Self::Set { .. } => "set",
            Self::Delete { .. } | Self::Invalidate { .. } => "delete",
            Self::Select { .. } | Self::Update { .. } => "query",
            Self::Poll { .. } | Self::Changes { .. } => "log",
            _ => "answer",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["get", "set", "delete", "query", "log", "answer"]
    }
}
