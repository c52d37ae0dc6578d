//! What applications, the manager and participants say to each other.

use crate::business::{Deal, DealId, Lines, Part};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::Outcome;
use std::sync::Arc;

pub use super::disk::Disk;

/// What a transaction asks of each participant, shared rather than copied.
pub type Parts = Arc<[Part]>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// An application reports a transaction and all its participants to the manager, before it calls any of them. So even if the
    /// application fails, the manager knows where to cancel.
    Begin {
        deal: DealId,
        /// Who takes part, and with what.
        parts: Parts,
    },
    /// The manager has the transaction on disk: the application may call the participants.
    Begun { deal: DealId },
    /// An application asks a participant to reserve. It may arrive twice, and it may arrive when the transaction has long been
    /// cancelled.
    Try {
        deal: DealId,
        /// What is to be reserved.
        lines: Lines,
    },
    /// A participant has reserved, which is on disk, or refuses, and then has changed nothing.
    Tried { deal: DealId, reserved: bool },
    /// An application asks the manager to confirm, because all participants have reserved. Sent again until the manager answers.
    Submit { deal: DealId },
    /// An application asks the manager to cancel, because a participant has refused or has not answered in time. Sent again until
    /// the manager answers.
    Abort { deal: DealId },
    /// The manager tells the application what is decided. The decision is on disk and never changes; it need not be what the
    /// application asked for, for the manager cancels by itself what takes too long.
    Decided { deal: DealId, confirmed: bool },
    /// The manager asks a participant to make its reservation final. Sent again until it answers; it must not refuse.
    Confirm { deal: DealId, lines: Lines },
    /// The manager asks a participant to give its reservation back. Sent again until it answers, and sent to all participants of
    /// the transaction, also to those that no try has reached.
    Cancel { deal: DealId, lines: Lines },
    /// A participant has confirmed or cancelled, now or earlier, or there was nothing to cancel.
    Done {
        deal: DealId,
        /// Whether it is as the manager wanted it; only a participant that has released a reservation on its own says no.
        kept: bool,
    },
    /// A participant has held a reservation for long and asks the manager what became of the transaction.
    Overdue { deal: DealId },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// On the manager: look for transactions that are due. On a participant: for reservations that have expired.
    Scan,
    /// On an application: this transaction has waited for an answer.
    Wait(DealId),
    /// On an application: this transaction has taken too long.
    GiveUp(DealId),
}

/// What an application tells in the end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// The manager has decided to confirm: it is done, or will be.
    Confirmed(DealId),
    /// The manager has decided to cancel: nothing has changed, or nothing will have.
    Cancelled(DealId),
    /// No participant was ever called.
    Refused,
    /// No answer came; the manager's decision will be carried out.
    Unknown(DealId),
}

impl Answer {
    /// What the answer says about the effect.
    pub fn outcome(self) -> Outcome {
        match self {
            Self::Confirmed(_) => Outcome::Ok,
            Self::Cancelled(_) | Self::Refused => Outcome::Failed,
            Self::Unknown(_) => Outcome::Unknown,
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
            Self::Begun { .. } => "begun",
            Self::Try { .. } => "try",
            Self::Tried { .. } => "tried",
            Self::Submit { .. } => "submit",
            Self::Abort { .. } => "abort",
            Self::Decided { .. } => "decided",
            Self::Confirm { .. } => "confirm",
            Self::Cancel { .. } => "cancel",
            Self::Done { .. } => "done",
            Self::Overdue { .. } => "overdue",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["begin", "begun", "try", "tried", "submit", "abort", "decided", "confirm", "cancel", "done", "overdue"]
    }
}

/// The parties are the first nodes of a cluster.
pub(super) fn node_of(part: &Part) -> NodeId {
    NodeId(part.party.0)
}
