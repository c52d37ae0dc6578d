//! Membership: section 6 of the paper, chapter 4 of the dissertation.
//!
//! The members are kept in the log itself, as entries. A server uses the latest such entry in its log, committed or
//! not, and returns to the previous one if that entry is replaced. So the winner of an election knows which majority
//! elected it. Between two memberships there must be no moment at which a majority of the old one and a majority of the
//! new one can decide without a common member. There are two ways: change one voter at a time, so that any two
//! majorities overlap; or pass through a *joint* membership, in which decisions need a majority of the old voters and
//! one of the new.
//!
//! *Learners* get the log and have no say. A newcomer begins as one, so that the majority does not have to wait for a
//! server with an empty log.

use faultlab_core::engine::NodeId;
use serde::{Deserialize, Serialize};

/// Who takes part, as an entry of the log says it. All lists ascend.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Membership {
    /// Whose majority decides.
    pub voters: Vec<NodeId>,
    /// In a joint membership, whose majority must agree as well: the voters until now. Empty otherwise.
    pub outgoing: Vec<NodeId>,
    /// Who gets the log and has no say.
    pub learners: Vec<NodeId>,
}

/// How the voters change.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Changes {
    /// Through a joint membership: any number of voters at once (section 6 of the paper).
    #[default]
    Joint,
    /// One voter at a time (chapter 4 of the dissertation).
    Single,
}

/// When a newcomer has caught up and gets its vote.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum CatchUp {
    /// When a round of replication takes less than the least election timeout; it gets ten (section 4.2.1 of the
    /// dissertation).
    #[default]
    Rounds,
    /// When it holds nine tenths of the leader's log, as etcd has it.
    NineTenths,
    /// At once, with an empty log: until it has caught up, it may be what a majority waits for.
    Never,
}

/// What is to become of the members.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// This server gets a vote, once it has caught up.
    Add(NodeId),
    /// This server gets the log, without a vote; a voter loses its vote.
    AddLearner(NodeId),
    /// This server leaves the cluster.
    Remove(NodeId),
    /// These are the voters, and there are no other members.
    Become(Vec<NodeId>),
}

/// Why a leader declines a request, for now or for ever.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Refusal {
    /// It has not committed an entry of its own term yet. Without this rule, single changes by two leaders can lead to
    /// majorities without a common member (Ongaro's correction of 2015).
    OwnTermNotCommitted,
    /// Another change of the members is not finished.
    ChangeUnderWay,
    /// It is handing over its leadership.
    TransferUnderWay,
    /// The transfer took too long; it leads on.
    TransferTimedOut,
    /// The newcomer did not catch up.
    TooSlow,
    /// Single changes are demanded, and this one changes more than one voter.
    OneAtATime,
    /// No voter would be left, or the server in question has no vote or is unknown.
    Impossible,
}

impl Refusal {
    /// Whether it is worth asking again.
    pub fn passes(self) -> bool {
        match self {
            Self::OwnTermNotCommitted | Self::ChangeUnderWay | Self::TransferUnderWay => true,
            Self::TransferTimedOut | Self::TooSlow | Self::OneAtATime | Self::Impossible => false,
        }
    }
}
