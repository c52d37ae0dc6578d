//! What clients, coordinators and participants say to each other.

use super::disk::{Disk, State};
use super::txn::{Decision, Serial, Ticket, Txn, Why};
use crate::business::{Amount, Deal, Lines};
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::Outcome;
use std::sync::Arc;

/// What a participant saw in the accounts that it was asked to look at, in their order; `None` if it was asked to change
/// something.
pub type Seen = Option<Arc<[Amount]>>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A client wants a deal. Sent again under the same number until it is answered.
    Begin {
        /// The client's number for it.
        serial: Serial,
        /// In which of its starts the client believes the coordinator to be. A coordinator that has restarted no longer knows
        /// what it has refused, so it takes nothing that was meant for an earlier start: it may be a late copy.
        epoch: u32,
        deal: Deal,
    },
    /// The coordinator has restarted; the client is to ask again with this number of its starts.
    Restarted {
        /// The client's number for what it asked.
        serial: Serial,
        /// How often the coordinator has started.
        epoch: u32,
    },
    /// The coordinator tells the client what became of it.
    End {
        /// The client's number for it.
        serial: Serial,
        answer: Answer,
    },
    /// The participant is to lock what these lines are about.
    Work {
        txn: Txn,
        /// Its part.
        lines: Lines,
        /// All older transactions of this coordinator are over everywhere.
        mark: Txn,
    },
    /// The locks are there, or will not be.
    Worked {
        txn: Txn,
        /// The number of the locks, or why there are none.
        locks: Result<Ticket, Why>,
    },
    /// The first phase: can you commit, whatever happens from now on?
    Prepare {
        txn: Txn,
        /// The locks that must still be the same.
        ticket: Ticket,
        /// The participants that have something to change, whom one that is in doubt may ask.
        peers: Arc<[NodeId]>,
    },
    Vote {
        txn: Txn,
        vote: Vote,
    },
    /// Three-phase commit: all participants have voted yes; be ready to commit even without the decision.
    PreCommit {
        txn: Txn,
    },
    /// Three-phase commit: this participant is ready to.
    Ready {
        txn: Txn,
    },
    /// The last phase: what was decided.
    Decide {
        txn: Txn,
        decision: Decision,
    },
    /// The participant has carried a commit out and will never ask about it again.
    Ack {
        txn: Txn,
    },
    /// Who is in doubt asks what became of a transaction.
    Inquire {
        txn: Txn,
    },
    /// Three-phase commit: how far a participant that was asked has got, if it knows no decision either.
    Standing {
        txn: Txn,
        state: State,
    },
    /// A transaction with a single participant, which decides alone.
    Local {
        txn: Txn,
        /// Whose it is; participants recognize repetitions by it.
        client: NodeId,
        /// The client's number for it.
        serial: Serial,
        /// All of it.
        lines: Lines,
        /// As in [`Work`](Self::Work).
        mark: Txn,
    },
    /// What the single participant decided.
    LocalEnd {
        txn: Txn,
        /// Why not; `None` if it is done.
        refused: Option<Why>,
        seen: Seen,
    },
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Vote {
    /// It will do as is decided, whatever happens; with what it saw.
    Yes(Seen),
    /// It has nothing to change and takes no further part; with what it saw.
    ReadOnly(Seen),
    /// It cannot.
    No(Why),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// A coordinator has waited long enough for what it needs next.
    Coordinate(Txn),
    /// A participant has waited long enough to be asked for its vote, or to be told the decision.
    Participate(Txn),
    Retry,
    GiveUp(OpId),
}

/// What a client tells in the end.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// It is done, for good.
    Committed {
        /// As this transaction; `None` if it had a single participant.
        txn: Txn,
        /// What was seen, account by account, if it was a look.
        seen: Seen,
    },
    /// It is not done and never will be.
    Aborted(Why),
    /// The outcome is unknown: the coordinator has not answered.
    Unknown,
}

impl Answer {
    /// How the operation counts.
    pub fn outcome(&self) -> Outcome {
        match self {
            Self::Committed { .. } => Outcome::Ok,
            Self::Aborted(_) => Outcome::Failed,
            Self::Unknown => Outcome::Unknown,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Deal;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Begin { .. } => "begin",
            Self::Restarted { .. } => "restarted",
            Self::End { .. } => "end",
            Self::Work { .. } => "work",
            Self::Worked { .. } => "worked",
            Self::Prepare { .. } => "prepare",
            Self::Vote { .. } => "vote",
            Self::PreCommit { .. } => "pre-commit",
            Self::Ready { .. } => "ready",
            Self::Decide { decision: Decision::Commit, .. } => "commit",
            Self::Decide { decision: Decision::Abort, .. } => "abort",
            Self::Ack { .. } => "ack",
            Self::Inquire { .. } => "inquire",
            Self::Standing { .. } => "standing",
            Self::Local { .. } => "local",
            Self::LocalEnd { .. } => "local-end",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec![
            "begin",
            "restarted",
            "end",
            "work",
            "worked",
            "prepare",
            "vote",
            "pre-commit",
            "ready",
            "commit",
            "abort",
            "ack",
            "inquire",
            "standing",
            "local",
            "local-end",
        ]
    }
}
