//! What operators, servers and instances say to each other.

use super::config::Follow;
use super::disk::Disk;
use super::release::{Book, Mark, Quality, Release, Value, Version};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::Outcome;
use faultlab_scenario::kit::client;
use std::sync::Arc;

/// The server that decides what is released. The others copy from it.
pub const FIRST: NodeId = NodeId(0);

/// What an operator is asked to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Deserialize)]
pub enum Change {
    /// To release new values of this quality.
    Publish(Quality),
    /// To release the settings before the latest ones again.
    Rollback,
    /// To restore the centre from a backup, which has the oldest revision that is kept.
    Restore,
}

/// What became of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Answer {
    /// It was released under this number, perhaps in stages.
    Released(Version),
    /// It was refused: it cannot be read, another revision is being rolled out, or there is none to go back to.
    Refused,
    /// No answer came in time.
    Unknown,
}

impl Answer {
    /// What the answer says about the effect.
    pub fn outcome(self) -> Outcome {
        match self {
            Self::Released(_) => Outcome::Ok,
            Self::Refused => Outcome::Failed,
            Self::Unknown => Outcome::Unknown,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// An operator asks for a change; a repeated request has the same number.
    Change(u64, Change),
    /// The centre has decided on the request with this number.
    Decided(u64, Answer),
    /// A server asks the one that it copies from whether it has more than this.
    Copy(Mark),
    Copied(Arc<Book>),
    /// An instance asks for its settings. Its questions have numbers, and answers refer to them.
    Get(u64),
    /// The settings; `None` if the server has none itself, as after a restart.
    Settings(u64, Option<Arc<Release>>),
    /// An instance that has this revision wants to know when there is a newer one.
    Await(u64, Version, Follow),
    /// To a long poll: there is one.
    Changed(u64),
    /// There is none, or there was none for as long as a server holds such a question.
    Unchanged(u64),
    /// To a watch: what has changed since a revision, and the new revision.
    Changes(u64, Version, Version, Vec<(u32, Value)>),
    /// To a watch: the centre no longer knows the changes since the revision of the instance.
    Compacted(u64),
    /// The centre asks an instance how it is, in this round.
    Probe(u64),
    /// The latest revision that the instance has received, and whether it works with it.
    Health(u64, Version, bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server: ask for a newer book.
    Copy,
    /// Server: a question of this instance has been held for long enough.
    Hold(NodeId),
    /// First server: ask the instances of a stage how they are.
    Check,
    /// First server: the stage has lasted long enough.
    Stage,
    /// First server: the stage has lasted too long.
    Stall,
    /// Instance: ask the next question.
    Ask,
    /// Instance: no answer has come.
    Timeout,
    /// Instance: ask for the settings, whatever notifications say.
    Pull,
    /// Instance: a harmful value does its harm.
    Harm,
    /// Instance: the settings have proved good, so they go into the file.
    Keep,
    /// Instance: the rest of its parts take the new settings over. See `Bug::AppliesInSteps`.
    Rest,
    /// Operator: a request has waited for an answer.
    Retry(u64),
    /// Operator: a request has taken too long.
    GiveUp(u64),
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        match timer {
            client::Timer::Retry(number) => Self::Retry(number),
            client::Timer::GiveUp(number) => Self::GiveUp(number),
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Change;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Change(..) => "change",
            Self::Decided(..) => "decision",
            Self::Copy(..) => "copy",
            Self::Copied(..) => "copied",
            Self::Get(..) => "get",
            Self::Settings(..) => "settings",
            Self::Await(..) => "await",
            Self::Changed(..) | Self::Changes(..) => "news",
            Self::Unchanged(..) => "unchanged",
            Self::Compacted(..) => "compacted",
            Self::Probe(..) => "probe",
            Self::Health(..) => "health",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec![
            "change",
            "decision",
            "copy",
            "copied",
            "get",
            "settings",
            "await",
            "news",
            "unchanged",
            "compacted",
            "probe",
            "health",
        ]
    }
}
