//! What users, operators, hosts, API servers and the store say to each other, and what the store keeps on its disk.

use super::catalog::{Catalog, Event, Interest};
use super::object::{Body, Key, Object, Revision, Uid};
use faultlab_core::actor::{Durable, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use serde::Deserialize;

/// Names a request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket {
    /// Who asks, and gets the answer.
    pub node: NodeId,
    /// The operation of a user; 0 for operators and hosts.
    pub op: u64,
    pub number: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    List {
        by: Ticket,
        /// Which ones.
        interest: Interest,
        /// Whether the store must say it. Otherwise the API server lists its copy, which may lag behind.
        latest: bool,
        /// A copy that is older than this does not help.
        least: Revision,
    },
    /// These are there.
    Listed { by: Ticket, revision: Revision, objects: Vec<Object> },
    /// Tell me each change from here on.
    Watch {
        /// The last change that the sender knows.
        after: Revision,
        /// Which objects it wants to see.
        interest: Interest,
    },
    /// The sender watches elsewhere.
    Unwatch,
    /// These are all changes between two revisions. Without any it is a bookmark: nothing has changed.
    Events {
        /// The receiver must know everything up to here.
        after: Revision,
        /// Then it knows everything up to here.
        upto: Revision,
        events: Vec<Event>,
    },
    /// The changes after that revision are forgotten: list again.
    TooOld,
    /// Change an object.
    Write { by: Ticket, write: Write },
    Wrote {
        by: Ticket,
        /// The revision that it made, or why it was refused.
        result: Result<Revision, Refusal>,
    },
}

/// A change that a client asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    /// Make an object that belongs to a cluster, or to none (0).
    Create(Key, Uid, Body),
    /// Write an object anew, if its last change is still this one.
    Update(Key, Option<Revision>, Body),
    /// Delete an object, if it is still this one. A member goes when its host has stopped it, and a cluster when its finalizer is removed.
    Delete(Key, Option<Uid>),
    /// The host has stopped this member.
    Remove(Key, Uid),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Refusal {
    /// There is an object with this name.
    Exists,
    /// There is none, or another one.
    Missing,
    /// It has been changed since.
    Conflict,
    /// Its cluster is gone, is being deleted, or has no such slot.
    Forbidden,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Every node with a copy: no list has come, or the watch is silent.
    Silence,
    /// Those that serve watches: time for a bookmark.
    Bookmark,
    /// Operator: renew the lease, or look whether it has ended.
    Elect,
    /// Operator: the next change is worked out, and leaves.
    Act,
    /// Operator: no answer has come.
    Reply,
    /// Operator: look at this cluster again.
    Again(u32),
    /// Operator: look at all clusters again.
    Resync,
    /// Host: this member runs now.
    Started(Uid),
    /// Host: this member has stopped.
    Stopped(Uid),
    /// Host: repeat what has not arrived.
    Report,
    /// User: send the request again.
    Retry,
    /// User: the operation has taken too long.
    GiveUp,
}

/// What users do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub enum Op {
    /// Create a cluster with so many members, or change their number.
    Scale {
        /// The cluster.
        cluster: u32,
        /// How many members.
        members: u32,
    },
    /// Upgrade to the next release.
    Upgrade {
        /// The cluster.
        cluster: u32,
    },
    /// Evict a member from its host. The operator replaces it.
    Evict {
        /// The cluster.
        cluster: u32,
        /// The slot.
        slot: u32,
    },
    /// Delete a cluster, with its volumes.
    Delete {
        /// The cluster.
        cluster: u32,
    },
}

impl Op {
    /// The cluster that it is about.
    pub fn cluster(self) -> u32 {
        match self {
            Self::Scale { cluster, .. }
            | Self::Upgrade { cluster }
            | Self::Evict { cluster, .. }
            | Self::Delete { cluster } => cluster,
        }
    }
}

/// What became of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// The store has written it down.
    Done,
    /// It was not written, because there is no such object, or it is being deleted.
    Refused,
    /// There was no clear answer.
    Unknown,
}

/// What survives a crash. Only the store keeps more than the number of its starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// All objects, and the latest changes.
    pub catalog: Catalog,
    /// The last request of each user. Connections deliver requests once and in order, which the store enforces with it.
    pub last: OrderedMap<NodeId, (u64, u64)>,
    /// How often the node has started: the numbers of its requests follow from it.
    pub starts: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// An object changes. So many changes are remembered for watches.
    Commit(Event, usize),
    /// A request of a user was refused.
    Refused(Ticket),
    Start,
}

impl Disk {
    /// Whether this request of a user, or a later one, has been dealt with.
    pub fn knows(&self, by: Ticket) -> bool {
        by.op > 0 && self.last.get(&by.node).is_some_and(|last| (by.op, by.number) <= *last)
    }
}

impl Durable for Disk {
    type Write = Change;

    fn apply(&mut self, change: &Change) {
        let by = match change {
            Change::Commit(event, keep) => {
                self.catalog.apply(event, *keep);
                event.by
            }
            Change::Refused(by) => *by,
            Change::Start => {
                self.starts += 1;
                return;
            }
        };
        if by.op > 0 {
            self.last.insert(by.node, (by.op, by.number));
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
            Self::List { .. } => "list",
            Self::Listed { .. } => "listed",
            Self::Watch { .. } | Self::Unwatch => "watch",
            Self::Events { .. } => "events",
            Self::TooOld => "too-old",
            // Deletions are rare among the renewals of the lease, and a fault that is aimed at a kind should hit them.
            Self::Write { write: Write::Delete(..), .. } => "delete",
            Self::Write { .. } => "write",
            Self::Wrote { .. } => "wrote",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["list", "listed", "watch", "events", "too-old", "write", "delete", "wrote"]
    }

    fn size(&self) -> u32 {
        let entries = match self {
            Self::Listed { objects, .. } => objects.len(),
            Self::Events { events, .. } => events.len(),
            _ => 1,
        };
        64 + 256 * entries as u32
    }
}

/// The store, which is the first node.
pub const STORE: NodeId = NodeId(0);
