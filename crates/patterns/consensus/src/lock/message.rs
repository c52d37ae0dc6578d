//! What clients say to the lock service and to the storage, and what both keep on their disks.

use faultlab_core::actor::{Durable, OpId, Protocol};
use faultlab_core::engine::{LocalTime, NodeId};
use serde::Deserialize;

/// The number of a grant, larger than all before.
pub type Token = u64;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A client asks for the lock, or for another lease if it holds it: the operation, and the time on its clock.
    Acquire(OpId, LocalTime),
    /// The lock is the client's for one lease, counted from this time on its clock.
    Granted(OpId, LocalTime, Token),
    /// The client no longer needs the lock.
    Release(Token),
    /// To the storage: what is the number?
    Read(Token),
    /// The number.
    Value(Token, u64),
    /// To the storage: this is the number from now on.
    Write(Token, u64),
    Written(Token),
    /// The storage has seen a larger token.
    Rejected(Token),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Lock service: the lease is over.
    Expire,
    /// Client: the lease that it asked for at this time is over.
    Lapse(LocalTime),
    /// Client: send the request of this stage again.
    Retry,
    /// Client: ask for another lease.
    Renew,
    /// Client: the work between read and write is done.
    Worked,
    /// Client: the lease was checked, and the write leaves.
    Write,
    /// Client: the operation has taken too long.
    GiveUp,
}

/// What clients are asked to do: add 1 to the number, under the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub struct Add;

/// What became of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// It was written.
    Added,
    /// It was not written: there was no lock in time, or the lease was lost.
    NotAdded,
    /// The storage did not answer.
    Unknown,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Lock service: the last token that was granted.
    pub granted: Token,
    /// Storage: the largest token seen.
    pub fence: Token,
    /// Storage: the number, how often it was written, and by which grant last.
    pub number: u64,
    /// Storage: how often the number was written.
    pub writes: u64,
    /// Storage: the grant that wrote last.
    pub writer: Token,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    Grant(Token),
    /// A larger token was seen.
    Fence(Token),
    /// A grant writes the number.
    Number(Token, u64),
}

impl Durable for Disk {
    type Write = Change;

    fn apply(&mut self, change: &Change) {
        match *change {
            Change::Grant(token) => self.granted = token,
            Change::Fence(token) => self.fence = token,
            Change::Number(token, number) => {
                self.number = number;
                self.writer = token;
                self.writes += 1;
                self.fence = self.fence.max(token);
            }
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Add;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Acquire(..) => "acquire",
            Self::Granted(..) => "grant",
            Self::Release(..) => "release",
            Self::Read(..) | Self::Write(..) => "request",
            Self::Value(..) | Self::Written(..) | Self::Rejected(..) => "answer",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["acquire", "grant", "release", "request", "answer"]
    }
}

/// The lock service, which is the first node, and the storage, which is the second.
pub const LOCK: NodeId = NodeId(0);
pub const STORAGE: NodeId = NodeId(1);
