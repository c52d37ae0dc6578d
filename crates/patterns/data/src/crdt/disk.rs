//! What survives a crash: a snapshot, and a journal of the changes since then.

use super::message::Change;
use super::types::{Document, Dot};
use faultlab_core::actor::Durable;
use faultlab_core::debug_as_display;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::fmt;
use std::sync::Arc;

/// The last update of each client: the number of its request, and its dot.
pub(super) type Sessions = OrderedMap<NodeId, (u64, Dot)>;

/// The disk of a node. Clients, and replicas that are not durable, only count their starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub(super) starts: u32,
    pub(super) sessions: Sessions,
    /// The first change may be a whole state: the snapshot.
    pub(super) journal: Vec<Arc<Change>>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Record {
    Start,
    /// A change, and the client and request that caused it here. They are one record, so that a crash keeps both or neither.
    Change(Arc<Change>, Option<(NodeId, (u64, Dot))>),
    Snapshot(Arc<Change>),
    /// The count of starts goes on from here.
    Starts(u32),
}

impl Disk {
    pub(super) fn replay(&self, document: &mut Document) {
        self.journal.iter().for_each(|change| change.apply_to(document));
    }
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match record {
            Record::Start => self.starts += 1,
            Record::Starts(starts) => self.starts = *starts,
            Record::Change(change, session) => {
                self.journal.push(change.clone());
                self.sessions.extend(*session);
            }
            Record::Snapshot(state) => self.journal = vec![state.clone()],
        }
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Start => f.write_str("start"),
            Self::Starts(starts) => write!(f, "go on from start {starts}"),
            Self::Change(change, _) => change.fmt(f),
            Self::Snapshot(state) => write!(f, "snapshot of {state}"),
        }
    }
}

debug_as_display!(Record);
