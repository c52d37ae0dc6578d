//! The latest deltas or operations of a replica, for peers that have missed them.

use crate::crdt::message::Change;
use crate::crdt::types::{Document, Dots};
use std::collections::VecDeque;
use std::sync::Arc;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Log {
    /// The updates that the replica has and the log has not.
    floor: Dots,
    /// In the order in which they were applied.
    pub(crate) changes: VecDeque<Arc<Change>>,
}

impl Log {
    /// An empty log of a replica with these updates.
    pub(super) fn after(seen: &Dots) -> Self {
        Self { floor: seen.clone(), changes: VecDeque::new() }
    }

    /// Adds a change that was applied. A whole state is too large to keep.
    pub(super) fn push(&mut self, change: &Arc<Change>, capacity: u32) {
        match **change {
            Change::State(_) => self.forget(change),
            _ => self.changes.push_back(change.clone()),
        }
        if self.changes.len() > capacity as usize
            && let Some(oldest) = self.changes.pop_front()
        {
            self.forget(&oldest);
        }
    }

    fn forget(&mut self, change: &Change) {
        match change {
            Change::Operation(update, _) => self.floor.insert(update.dot),
            Change::Delta(document, _) | Change::State(document) => self.floor.merge(document.seen()),
        }
    }

    /// Whether the log has all that a peer with these updates lacks.
    pub(super) fn reaches(&self, peer: &Dots) -> bool {
        peer.covers(&self.floor)
    }

    /// The changes that a peer lacks: operations one by one, deltas merged into one.
    pub(super) fn since(&self, peer: &Dots) -> Vec<Arc<Change>> {
        let mut changes = Vec::new();
        let mut merged = None::<Document>;
        for change in self.changes.iter().filter(|change| change.is_new_to(peer)) {
            match &**change {
                Change::Delta(delta, _) => merged.get_or_insert_default().merge(delta),
                _ => changes.push(change.clone()),
            }
        }
        changes.extend(merged.map(|delta| Arc::new(Change::Delta(delta, peer.clone()))));
        changes
    }
}
