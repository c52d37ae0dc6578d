//! What the server and its clients say to each other, and the server's checkpoint.

use super::masks::{Masked, Member, Share};
use faultlab_core::actor::{Durable, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::Vector;
use std::fmt;
use std::sync::Arc;

/// The server. The clients follow it.
pub const SERVER: NodeId = NodeId(0);

/// Names a piece of work. Later jobs are greater, also after a restart of the server.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Job {
    /// The round whose model it starts from.
    pub round: u64,
    /// In asynchronous training, a client can get several jobs in one round.
    pub turn: u64,
}

impl fmt::Debug for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.turn == 0 { write!(f, "r{}", self.round) } else { write!(f, "r{}.{}", self.round, self.turn) }
    }
}

/// What a client has learned.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// Its model less the one that it was sent.
    Plain(Vector),
    /// The same, weighted, rounded and masked.
    Masked(Masked),
}

/// A message. Each begins with its job.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// Secure aggregation: the server asks a client to draw its secrets.
    Invite(Job),
    /// The client has done so, and has sealed shares of them for the others.
    Shares(Job, Member),
    /// The server asks a client to train.
    Train {
        job: Job,
        /// The model to start from.
        model: Vector,
        /// Secure aggregation: the clients that mask their updates with each other.
        cohort: Arc<[Member]>,
        bytes: u32,
    },
    Update {
        job: Job,
        /// What it has learned.
        change: Change,
        rows: u32,
        bytes: u32,
    },
    /// The server asks whether a client still trains. That costs less than sending the model again.
    Poll(Job),
    /// It does not, so the model or the update was lost.
    Idle(Job),
    /// Secure aggregation: the updates of these clients are in the sum, and the others have dropped out.
    Unmask(Job, Arc<[NodeId]>),
    /// For each member of the cohort, a share of one of its secrets.
    Reveal(Job, Vec<Share>),
    /// The client cannot answer, because it has lost its secrets in a restart.
    Decline(Job),
}

impl Msg {
    /// The job that it is about.
    pub fn job(&self) -> Job {
        match self {
            Self::Train { job, .. } | Self::Update { job, .. } => *job,
            Self::Invite(job) | Self::Poll(job) | Self::Idle(job) | Self::Decline(job) => *job,
            Self::Shares(job, _) | Self::Unmask(job, _) | Self::Reveal(job, _) => *job,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server: the round has waited long enough.
    Deadline,
    /// Asynchronous server: this client's job has taken too long.
    Expire(NodeId),
    /// Server: ask those that have not answered.
    Retry,
    Trained,
}

/// What the server keeps on its disk. It writes one before each round.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Checkpoint {
    /// The round that begins. Discarded rounds and restarts count too.
    pub round: u64,
    /// How many new models were made.
    pub version: u32,
    pub model: Vector,
    /// The updates that the last round added to it.
    pub used: Vec<(NodeId, Job)>,
}

impl Durable for Checkpoint {
    type Write = Self;

    fn apply(&mut self, checkpoint: &Self) {
        self.clone_from(checkpoint);
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = ();
    type Ret = ();
    type Disk = Checkpoint;

    fn kind(&self) -> &'static str {
        match self {
            Self::Invite(_) | Self::Shares(..) => "shares",
            Self::Train { .. } => "train",
            Self::Update { .. } => "update",
            Self::Poll(_) | Self::Idle(_) | Self::Decline(_) => "poll",
            Self::Unmask(..) => "unmask",
            Self::Reveal(..) => "reveal",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["train", "update", "poll", "shares", "unmask", "reveal"]
    }

    fn size(&self) -> u32 {
        match self {
            Self::Train { bytes, .. } | Self::Update { bytes, .. } => *bytes,
            _ => 64,
        }
    }

    fn is_work(timer: &Timer) -> bool {
        *timer == Timer::Trained
    }
}
