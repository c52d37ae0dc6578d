//! What clients and replicas send.

use super::disk::Disk;
use super::types::{Document, Dots, Update};
use super::{Answer, Op};
use faultlab_core::actor::Protocol;
use faultlab_core::debug_as_display;
use faultlab_scenario::kit::client;
use std::fmt;
use std::sync::Arc;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A client's request, with its number.
    Request(u64, Op),
    Reply(u64, Answer),
    /// Anti-entropy: the sender has these updates, and asks for all others.
    Pull(Dots),
    /// Changes, in causal order.
    Changes(Vec<Arc<Change>>),
    /// The sender has these updates. Only sent if an update needs several copies.
    Confirm(Dots),
}

/// Updates on their way to a replica. An operation or a delta comes with the updates that must be applied before it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    Operation(Update, Dots),
    Delta(Document, Dots),
    State(Document),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    AntiEntropy,
    Client(client::Timer),
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        Self::Client(timer)
    }
}

/// The bytes that a header, an entry or a run of dots takes on the wire.
const FIELD: u32 = 16;

impl Change {
    /// Whether a replica with these updates may apply it.
    pub(super) fn is_ready_for(&self, seen: &Dots) -> bool {
        match self {
            Self::Operation(_, after) | Self::Delta(_, after) => seen.covers(after),
            Self::State(_) => true,
        }
    }

    /// Whether it has an update that is not among these.
    pub(super) fn is_new_to(&self, seen: &Dots) -> bool {
        match self {
            Self::Operation(update, _) => !seen.contains(update.dot),
            Self::Delta(document, _) | Self::State(document) => !seen.covers(document.seen()),
        }
    }

    pub(super) fn apply_to(&self, document: &mut Document) {
        match self {
            Self::Operation(update, _) => document.apply(update),
            Self::Delta(other, _) | Self::State(other) => document.merge(other),
        }
    }

    fn fields(&self) -> usize {
        match self {
            Self::Operation(update, after) => 1 + update.observed.len() + after.runs().len(),
            Self::Delta(delta, after) => delta.entries() + delta.seen().runs().len() + after.runs().len(),
            Self::State(state) => state.entries() + state.seen().runs().len(),
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Request(..) => "request",
            Self::Reply(..) => "reply",
            Self::Pull(_) => "pull",
            Self::Changes(_) => "changes",
            Self::Confirm(_) => "confirm",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["request", "reply", "pull", "changes", "confirm"]
    }

    fn size(&self) -> u32 {
        let fields = match self {
            Self::Request(..) | Self::Reply(..) => 1,
            Self::Pull(seen) | Self::Confirm(seen) => seen.runs().len(),
            Self::Changes(changes) => changes.iter().map(|change| change.fields()).sum(),
        };
        FIELD * (1 + fields as u32)
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Operation(update, after) => write!(f, "operation {} `{}` after {after}", update.dot, update.op),
            Self::Delta(delta, after) => write!(f, "delta {} after {after}", delta.seen()),
            Self::State(state) => write!(f, "state {}", state.seen()),
        }
    }
}

impl fmt::Display for Msg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(number, op) => write!(f, "request {number}: {op}"),
            Self::Reply(number, answer) => write!(f, "reply {number}: {answer}"),
            Self::Pull(seen) => write!(f, "pull what is not in {seen}"),
            Self::Changes(changes) => match &changes[..] {
                [change] => change.fmt(f),
                changes => write!(f, "{} operations", changes.len()),
            },
            Self::Confirm(seen) => write!(f, "confirm {seen}"),
        }
    }
}

debug_as_display!(Change, Msg);
