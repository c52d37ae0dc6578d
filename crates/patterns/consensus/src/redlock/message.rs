//! The commands of clients, the answers of Redis, and what a server keeps on its disk.

use faultlab_core::actor::{Durable, OpId, Protocol};
use faultlab_core::engine::{LocalTime, NodeId};
use serde::Deserialize;

/// Stands for the random value of a lock: no two attempts have the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Value {
    pub(super) client: NodeId,
    pub(super) op: OpId,
    pub(super) attempt: u32,
}

/// The key of the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key {
    pub(super) value: Value,
    /// A time of day, as in Redis. It survives a restart, and a clock that jumps moves it closer.
    pub(super) expires: LocalTime,
}

/// Numbers the requests of one attempt: 0 is its `SET`, and the others are extensions.
pub(super) type Round = u32;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// `SET key value NX PX ttl`.
    Set(Value),
    /// A script: if the key has this value, its TTL begins again. With `extend_or_set`, a missing key is set.
    Extend(Value, Round),
    /// A script: if the key has this value, it is deleted.
    Delete(Value),
    /// The key was set or extended.
    Ok(Value, Round),
    /// It was not.
    Nil(Value, Round),
    /// From a primary to its replica: the number of failovers so far, and the key. It is also the heartbeat.
    Replicate(u64, Option<Key>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server: the delay after a restart is over.
    Rejoin,
    /// Primary: send a heartbeat. Replica: the primary has been silent for too long.
    Replication,
    /// Client: no majority has answered its `SET` in time, or its backoff is over.
    Retry,
    /// Client: extend the lock.
    Watchdog,
    /// Client: the work is done, and the lock is checked.
    Check,
    /// Client: the write takes effect.
    Write,
}

/// What clients are asked to do: work under the lock, and write the result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub struct Job;

/// What became of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// The result was written.
    Written,
    /// The client was busy with another job.
    Busy,
    /// The lock expired during the work, so nothing was written.
    Expired,
}

/// What survives a crash of a server. Each write replaces all of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Disk {
    /// The number of failovers, which Sentinel writes to the configuration file.
    pub(super) epoch: u64,
    pub(super) key: Option<Key>,
}

impl Durable for Disk {
    type Write = Self;

    fn apply(&mut self, write: &Self) {
        *self = *write;
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Job;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Set(..) => "set",
            Self::Extend(..) => "extend",
            Self::Delete(..) => "delete",
            Self::Ok(..) | Self::Nil(..) => "answer",
            Self::Replicate(..) => "replicate",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["set", "extend", "delete", "answer", "replicate"]
    }

    fn is_work(timer: &Timer) -> bool {
        *timer == Timer::Check
    }
}
