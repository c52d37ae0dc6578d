//! A transaction at one participant: its locks, its vote, its doubt, and its end.

use super::{abort_cell, crashed_cell};
use crate::business::narrator::{Booking, Stage, Transaction};
use crate::two_phase_commit::LOCK_WAITS;
use crate::two_phase_commit::disk::State;
use crate::two_phase_commit::message::{Msg, Vote};
use crate::two_phase_commit::participant::Participant;
use crate::two_phase_commit::txn::{Txn, Why};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Branch {
    #[default]
    Unreached,
    /// It is the only participant, so there is no vote.
    Alone,
    /// The same, and it has carried out this request under an earlier transaction.
    Repeated,
    /// It takes the transaction for an earlier one with the same id.
    Ignored,
    Waiting,
    Locked,
    LockRefused,
    VotedNo,
    /// It has voted no, and has not released its locks.
    LeftLocks,
    ReadOnly,
    InDoubt {
        since: Time,
        is_pre_committed: bool,
    },
    /// It has been in doubt for long, and its coordinator was down.
    Blocked,
    /// Its commit is not on the disk yet.
    Committing,
    Committed,
    Aborted,
    /// It has aborted a transaction that is committed.
    Lost,
    /// A disk that was wiped, or has lied, has lost its yes vote.
    Forgotten {
        is_committed: bool,
    },
}

impl Stage for Branch {
    fn cell(self, node: NodeId, _: usize) -> Cell {
        let (text, ink) = match self {
            Self::Unreached => (text!("{node}: not started"), Ink::Quiet),
            Self::Alone => (text!("{node}: decides alone"), Ink::Plain),
            Self::Repeated => (text!("{node}: done before, not again"), Ink::Plain),
            Self::Ignored => (text!("{node}: ignores an old id"), Ink::Plain),
            Self::Waiting => (text!("{node}: waits for a lock"), Ink::Pending),
            Self::Locked => (text!("{node}: holds locks"), Ink::Pending),
            Self::LockRefused => (text!("{node}: lock refused"), Ink::Plain),
            Self::VotedNo => (text!("{node}: voted no"), Ink::Plain),
            Self::LeftLocks => (text!("{node}: voted no, kept its locks"), Ink::Wrong),
            Self::ReadOnly => (text!("{node}: only read"), Ink::Done),
            Self::InDoubt { is_pre_committed: false, .. } => (text!("{node}: voted yes, in doubt"), Ink::Pending),
            Self::InDoubt { .. } => (text!("{node}: pre-committed"), Ink::Pending),
            Self::Blocked => (text!("{node}: voted yes, blocked"), Ink::Wrong),
            Self::Committing => (text!("{node}: committing"), Ink::Pending),
            Self::Committed => (text!("{node}: committed"), Ink::Done),
            Self::Aborted => (text!("{node}: aborted"), Ink::Plain),
            Self::Lost => (text!("{node}: aborted"), Ink::Wrong),
            Self::Forgotten { .. } => (text!("{node}: vote lost"), Ink::Wrong),
        };
        Cell::new(text, ink)
    }

    fn booking(self) -> Booking {
        match self {
            Self::Committed => Booking::Booked,
            Self::Lost | Self::Forgotten { is_committed: true } => Booking::Lost,
            _ => Booking::NotBooked,
        }
    }

    fn is_stuck(self) -> bool {
        self == Self::Blocked
    }
}

impl Branch {
    pub(super) fn is_in_doubt(self) -> bool {
        matches!(self, Self::InDoubt { .. } | Self::Blocked)
    }

    /// What has become of it, now that the participant has handled an input.
    pub(super) fn next(
        self,
        txn: Txn,
        participant: &Participant,
        state: Option<State>,
        exchange: &Exchange<Msg>,
        now: Time,
    ) -> Self {
        let is_pre_committed = state == Some(State::PreCommitted);
        let reply = exchange.sent().find_map(|(_, message)| match message {
            Msg::Worked { txn: other, locks: Err(_) } if *other == txn => Some(Self::LockRefused),
            Msg::Vote { txn: other, vote: Vote::ReadOnly(_) } if *other == txn => Some(Self::ReadOnly),
            Msg::Vote { txn: other, vote: Vote::No(Why::Refused(_)) } if *other == txn => Some(Self::VotedNo),
            _ => None,
        });
        match (self, state, participant.working.get(txn)) {
            (Self::Unreached | Self::Ignored, Some(State::Committed), _) => Self::Ignored,
            // What the participant keeps under this id belongs to the earlier transaction.
            (Self::Ignored, ..) if !takes_work(txn, exchange) => self,
            (Self::InDoubt { since, .. }, Some(State::Prepared | State::PreCommitted), _) => {
                Self::InDoubt { since, is_pre_committed }
            }
            (Self::Blocked, Some(State::Prepared | State::PreCommitted), _) => self,
            (_, Some(State::Prepared | State::PreCommitted), _) => Self::InDoubt { since: now, is_pre_committed },
            // Late copies of messages change nothing about these.
            (Self::Alone | Self::Repeated | Self::ReadOnly | Self::LeftLocks | Self::Committed | Self::Lost, ..) => {
                self
            }
            (Self::Forgotten { is_committed: true }, ..) => self,
            (_, Some(State::Committed), _) => Self::Committing,
            (_, _, Some(work)) if work.locked < work.lines.len() => Self::Waiting,
            (_, _, Some(_)) => Self::Locked,
            _ if reply == Some(Self::VotedNo) && holds_locks(participant, txn) => Self::LeftLocks,
            (Self::Waiting | Self::Locked | Self::InDoubt { .. } | Self::Blocked, ..) => reply.unwrap_or(Self::Aborted),
            _ => reply.unwrap_or(self),
        }
    }
}

pub(super) fn brings_work(txn: Txn, input: &Input<Msg>) -> bool {
    matches!(input, Input::Message { message: Msg::Work { txn: other, .. }, .. } if *other == txn)
}

/// Whether the participant has asked for the locks of a transaction in this exchange. It then answers at once, or waits.
pub(super) fn takes_work(txn: Txn, exchange: &Exchange<Msg>) -> bool {
    brings_work(txn, &exchange.input) && (exchange.sent().next().is_some() || exchange.has_counted(LOCK_WAITS))
}

pub(super) fn holds_locks(participant: &Participant, txn: Txn) -> bool {
    participant.locks().held().any(|(_, holder)| holder == txn)
}

/// Tells of a participant that commits a transaction which its coordinator has aborted, or has forgotten in a crash.
pub(super) fn check_decision(
    transaction: &mut Transaction<Branch>,
    node: NodeId,
    coordinator: NodeId,
    step: &mut Step,
) {
    let number = transaction.number;
    if [Some(abort_cell(coordinator)), Some(crashed_cell(coordinator))].contains(&transaction.status) {
        transaction.harm(step, text!(
            "{node} commits transaction {number}, although {coordinator} has logged no decision to commit it. So the transaction counts as aborted, but takes effect."
        ));
    }
}

/// Tells of participants that have aborted a transaction that is committed.
pub(super) fn check_atomicity(transaction: &mut Transaction<Branch>, coordinator: NodeId, step: &mut Step) {
    let number = transaction.number;
    let committed = transaction.find(|branch| branch == Branch::Committed);
    if committed.is_none() && transaction.outcome != Some(true) {
        return;
    }
    for (node, branch) in transaction.stages().collect::<Vec<_>>() {
        // A participant that only reads has nothing to lose.
        let has_changes = transaction.lines(node).iter().any(|line| !line.only_looks());
        if has_changes && branch == (Branch::Forgotten { is_committed: false }) {
            transaction.set(node, Branch::Forgotten { is_committed: true });
            transaction.harm(
                step,
                text!("Transaction {number} is committed, but {node} has lost it and does not carry out its part."),
            );
        } else if has_changes && matches!(branch, Branch::Aborted | Branch::VotedNo | Branch::LockRefused) {
            transaction.set(node, Branch::Lost);
            transaction.harm(
                step,
                match committed {
                    Some(other) => text!("{other} has committed transaction {number}, but {node} has aborted it."),
                    None => {
                        text!("{coordinator} has declared transaction {number} committed, but {node} has aborted it.")
                    }
                },
            );
        }
    }
}
