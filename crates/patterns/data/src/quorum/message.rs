//! What clients, coordinators and replicas send.

use super::disk::Disk;
use super::merkle::Branch;
use super::object::Object;
use super::ring::Version;
use crate::keyspace::{Answer, Key, Op};
use faultlab_core::actor::Protocol;
use faultlab_core::debug_as_display;
use faultlab_core::engine::NodeId;
use std::fmt;

/// Keys with their objects.
pub(super) type Batch = Vec<(Key, Object)>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// Client to coordinator: read the key, or write this object.
    Request {
        number: u64,
        key: Key,
        write: Option<Object>,
    },
    /// The answer. `life` counts the starts of the coordinator.
    Reply {
        number: u64,
        life: u32,
        reply: Reply,
    },
    /// Coordinator to replica: what do you have?
    Read {
        round: u64,
        key: Key,
    },
    Found {
        round: u64,
        object: Object,
    },
    /// Coordinator to replica: merge this. A receiver that is not `home` keeps it as a hint.
    Write {
        round: u64,
        key: Key,
        object: Object,
        home: NodeId,
    },
    Stored {
        round: u64,
    },
    /// Read repair in the background. It has no answer.
    Repair(Key, Object),
    /// Hints for the receiver.
    Handoff(Batch),
    HandedOff(Batch),
    /// Anti-entropy: hashes of the sender's trees.
    Hashes(Vec<(Branch, u64)>),
    /// These branches have other hashes here.
    Differ(Vec<Branch>),
    /// The objects under the leaves that differ.
    Transfer(Batch),
    /// A probe for a silent server.
    Ping,
    Pong,
    /// Coordinator to replica: all replicas have this tombstone.
    Reap(Key, Object),
    /// A joining server says how far it is.
    Ring(Version),
    /// The answer: all rounds of the sender follow this version or a later one.
    RingKnown(Version),
    /// A joining server asks for the keys that it takes over.
    Fetch(Version),
    Stream(Version, Batch),
}

/// What a coordinator tells a client.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Reply {
    Found(Object),
    Written,
    /// Too few replicas are reachable, and none was asked.
    Unavailable,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Coordinator: the replicas of this round have had their time.
    Round(u64),
    Handoff,
    AntiEntropy,
    Sync,
    /// Client: send the request again.
    Retry,
    /// Client: the operation has taken too long.
    GiveUp,
    /// Replica: remove this tombstone.
    Reap(Key),
    /// Joining server: begin, or repeat the current step.
    Join,
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Request { .. } => "request",
            Self::Reply { .. } => "reply",
            Self::Read { .. } => "read",
            Self::Found { .. } => "found",
            Self::Write { .. } => "write",
            Self::Stored { .. } => "stored",
            Self::Repair(..) => "repair",
            Self::Handoff(_) | Self::HandedOff(_) => "handoff",
            Self::Hashes(_) | Self::Differ(_) => "tree",
            Self::Transfer(_) => "transfer",
            Self::Ping | Self::Pong => "probe",
            Self::Reap(..) => "reap",
            Self::Ring(_) | Self::RingKnown(_) => "ring",
            Self::Fetch(_) | Self::Stream(..) => "stream",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec![
            "request", "reply", "read", "found", "write", "stored", "repair", "handoff", "tree", "transfer", "probe",
            "reap", "ring", "stream",
        ]
    }

    fn size(&self) -> u32 {
        64 + match self {
            Self::Handoff(batch) | Self::HandedOff(batch) | Self::Transfer(batch) | Self::Stream(_, batch) => {
                48 * batch.len() as u32
            }
            Self::Hashes(hashes) => 12 * hashes.len() as u32,
            Self::Differ(branches) => 4 * branches.len() as u32,
            _ => 0,
        }
    }
}

/// The first few of a list, and how many more there are.
pub(super) fn listed(words: &mut dyn Iterator<Item = String>, len: usize) -> String {
    const LISTED: usize = 8;
    let first = words.take(LISTED).collect::<Vec<_>>().join(", ");
    match len {
        0 => "none".to_owned(),
        1..=LISTED => first,
        _ => format!("{first} and {} more", len - LISTED),
    }
}

impl fmt::Display for Msg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let objects = |batch: &Batch| listed(&mut batch.iter().map(|(key, it)| format!("{key}={it}")), batch.len());
        match self {
            Self::Request { number, key, write: None } => write!(f, "request {number}: get {key}"),
            Self::Request { number, key, write: Some(object) } => write!(f, "request {number}: put {key}={object}"),
            Self::Reply { number, reply: Reply::Found(object), .. } => write!(f, "reply {number}: {object}"),
            Self::Reply { number, reply: Reply::Written, .. } => write!(f, "reply {number}: written"),
            Self::Reply { number, reply: Reply::Unavailable, .. } => write!(f, "reply {number}: unavailable"),
            Self::Read { round, key } => write!(f, "read {key} (round {round})"),
            Self::Found { round, object } => write!(f, "found {object} (round {round})"),
            Self::Write { round, key, object, home } => {
                write!(f, "write {key}={object} for n{} (round {round})", home.0 + 1)
            }
            Self::Stored { round } => write!(f, "stored (round {round})"),
            Self::Repair(key, object) => write!(f, "repair {key}={object}"),
            Self::Handoff(batch) => write!(f, "hand off {}", objects(batch)),
            Self::HandedOff(batch) => write!(f, "received {}", objects(batch)),
            Self::Hashes(all) => {
                write!(f, "hashes of {}", listed(&mut all.iter().map(|it| it.0.to_string()), all.len()))
            }
            Self::Differ(all) => {
                write!(f, "differences in {}", listed(&mut all.iter().map(Branch::to_string), all.len()))
            }
            Self::Transfer(batch) => write!(f, "transfer {}", objects(batch)),
            Self::Ping => f.write_str("ping"),
            Self::Pong => f.write_str("pong"),
            Self::Reap(key, object) => write!(f, "reap {key}={object}"),
            Self::Ring(version) => write!(f, "ring: {version}"),
            Self::RingKnown(version) => write!(f, "confirmed: {version}"),
            Self::Fetch(_) => f.write_str("fetch the keys"),
            Self::Stream(_, batch) => write!(f, "stream {}", objects(batch)),
        }
    }
}

debug_as_display!(Msg);
