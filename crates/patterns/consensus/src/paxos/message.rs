//! What proposers and acceptors say, and what they keep on their disks.

use faultlab_core::actor::{Durable, Protocol};
use faultlab_core::engine::ordered::OrderedMap;
use serde::Deserialize;
use std::fmt;

/// One instance of Paxos, independent of all others.
pub(super) type Slot = u64;

/// The number of an attempt. No two proposers use the same, and 0 stands for none.
pub(super) type Ballot = u64;

/// A value in a ballot. Proposals are ordered by their ballots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Proposal {
    pub(super) ballot: Ballot,
    pub(super) value: char,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// Phase 1a: promise to accept no lower ballot.
    Prepare(Slot, Ballot),
    /// Phase 1b: the promise, and the last proposal that the acceptor has accepted.
    Promise(Slot, Ballot, Option<Proposal>),
    /// Phase 2a: accept this proposal.
    Accept(Slot, Proposal),
    /// Phase 2b: the proposal of this ballot was accepted.
    Accepted(Slot, Ballot),
    /// The first ballot is refused, because the acceptor has promised the second. Safety does not need this, but it saves a timeout.
    Rejected(Slot, Ballot, Ballot),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// No majority has answered in time, or the backoff is over.
    Retry,
}

/// What a proposer is asked to do. The answer is the chosen value, or nothing if the proposer is busy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub struct Propose {
    pub(super) slot: Slot,
    pub(super) value: char,
}

/// What an acceptor keeps of one slot. A proposer keeps only its last ballot, in `promised`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Record {
    pub(super) promised: Ballot,
    pub(super) accepted: Option<Proposal>,
}

/// One phrase, so that a state has one line for each slot.
impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ballot {}", self.promised)?;
        self.accepted.map_or(Ok(()), |Proposal { ballot, value }| write!(f, " with {value} accepted in {ballot}"))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk(pub(super) OrderedMap<Slot, Record>);

impl Durable for Disk {
    type Write = (Slot, Record);

    fn apply(&mut self, &(slot, record): &Self::Write) {
        self.0.insert(slot, record);
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Propose;
    type Ret = Option<char>;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Prepare(..) => "prepare",
            Self::Promise(..) => "promise",
            Self::Accept(..) => "accept",
            Self::Accepted(..) => "accepted",
            Self::Rejected(..) => "rejected",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["prepare", "promise", "accept", "accepted", "rejected"]
    }
}
