//! How the values of the consensus look in traces and conversations: short, and for people only.
//!
//! A position is written `index@term`, an entry `term:command`, and an empty entry `term:-`.

use super::StateMachine;
use super::disk::RaftWrite;
use super::log::{Content, Entries, Entry, Position, Proposal};
use super::membership::{Membership, Refusal};
use super::message::{Appending, Message};
use faultlab_core::engine::NodeId;
use std::fmt::{Debug, Display, Formatter, Result};

/// A value, or what stands for none.
pub(crate) struct Or<T>(pub(crate) Option<T>, pub(crate) &'static str);

impl<T: Display> Display for Or<T> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match &self.0 {
            Some(value) => value.fmt(f),
            None => f.write_str(self.1),
        }
    }
}

impl Debug for Position {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{}@{}", self.index, self.term)
    }
}

impl<C: Debug> Debug for Entry<C> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match &self.content {
            Content::Empty => write!(f, "{}:-", self.term),
            Content::Command(Proposal { command, .. }) => write!(f, "{}:{command:?}", self.term),
            Content::Membership(membership) => write!(f, "{}:{membership:?}", self.term),
        }
    }
}

impl<C: Debug> Debug for Entries<C> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl<S: StateMachine> Debug for RaftWrite<S> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Term { term, vote } => write!(f, "term {term}, vote {}", Or(*vote, "none")),
            Self::Append { after, entries } => write!(f, "log after {}: {entries:?}", after.index),
            Self::Snapshot { snapshot, cut } => {
                write!(f, "snapshot up to {:?}, log cut up to {cut}", snapshot.last)
            }
        }
    }
}

impl Debug for Membership {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let list = |f: &mut Formatter<'_>, nodes: &[NodeId]| {
            nodes
                .iter()
                .enumerate()
                .try_for_each(|(place, node)| write!(f, "{}{node}", if place > 0 { " " } else { "" }))
        };
        write!(f, "members {{")?;
        list(f, &self.voters)?;
        if !self.outgoing.is_empty() {
            write!(f, " and of before ")?;
            list(f, &self.outgoing)?;
        }
        if !self.learners.is_empty() {
            write!(f, ", learning ")?;
            list(f, &self.learners)?;
        }
        write!(f, "}}")
    }
}

impl Display for Refusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            Self::OwnTermNotCommitted => "no entry of its term is committed yet",
            Self::ChangeUnderWay => "another change is under way",
            Self::TransferUnderWay => "it is handing over",
            Self::TransferTimedOut => "handing over took too long",
            Self::TooSlow => "the newcomer did not catch up",
            Self::OneAtATime => "only one voter may change at a time",
            Self::Impossible => "that cannot be",
        })
    }
}

impl Debug for Appending {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Matched { index } => write!(f, "up to {index}"),
            Self::Conflict { prev, term: Some(term), first } => {
                write!(f, "not after {prev}: has term {term} there, from {first} on")
            }
            Self::Conflict { prev, term: None, first } => write!(f, "not after {prev}: next is {first}"),
            Self::Deposed => write!(f, "no, a later term has begun"),
        }
    }
}

impl<S: StateMachine> Debug for Message<S> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        use faultlab_core::actor::Protocol;
        write!(f, "{}", self.kind())?;
        match self {
            Self::RequestVote { term, last, transfer, .. } => {
                write!(f, " term {term}, log ends {last:?}{}", if *transfer { ", as the leader wants" } else { "" })
            }
            Self::Vote { term, granted, .. } => write!(f, " {} term {term}", if *granted { "yes" } else { "no" }),
            Self::Append { term, prev, entries, commit, round } => {
                write!(f, " term {term}, after {prev:?}")?;
                if !entries.is_empty() {
                    write!(f, " {entries:?}")?;
                }
                write!(f, ", commit {commit}, round {round}")
            }
            Self::InstallSnapshot { term, snapshot, round } => {
                let machine = snapshot.replica.machine();
                write!(f, " term {term}, up to {:?} {machine:?}, round {round}", snapshot.last)
            }
            Self::Appended { term, round, outcome } => write!(f, " {outcome:?}, term {term}, round {round}"),
            Self::TimeoutNow { term } => write!(f, " term {term}"),
            Self::ReadIndex { op } => write!(f, " for {op}"),
            Self::ReadReady { op, index } => write!(f, " for {op}: up to {index}"),
        }
    }
}
