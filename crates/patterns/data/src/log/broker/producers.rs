//! What a leader knows of the producers: their last batches, and their open and aborted transactions.
//!
//! All of it follows from the log. So a new leader recognises a batch that the old one has appended.

use crate::log::protocol::records::{BatchId, Body, Entry};
use crate::log::protocol::{Epoch, Error, Offset};
use crate::log::{Bug, Config};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::collections::VecDeque;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Producers {
    /// The last batches of each producer, the newest first.
    recent: OrderedMap<u32, VecDeque<(BatchId, Offset)>>,
    /// The first offset of each open transaction. Producer id and epoch identify a transaction.
    open: OrderedMap<(u32, Epoch), Offset>,
    aborted: OrderedSet<(u32, Epoch)>,
}

impl Producers {
    pub(super) fn recover(config: &Config, log: &[Entry]) -> Self {
        let mut producers = Self::default();
        for entry in log {
            producers.track(config, entry);
        }
        if config.has(Bug::ForgetsProducers) {
            producers.recent.clear();
        }
        producers
    }

    /// Returns the offset of a batch that is in the log already, and `None` for one that may be appended.
    pub(super) fn check(&self, config: &Config, id: BatchId, oldest: bool) -> Result<Option<Offset>, Error> {
        let mut recent = self.recent.get(&id.producer).into_iter().flatten();
        let last = recent.clone().next().map(|(last, _)| *last);
        if let Some((_, offset)) = recent.find(|(known, _)| *known == id) {
            return Ok(Some(*offset));
        }
        if config.has(Bug::IgnoresSequence) && !config.transactions {
            return Ok(None);
        }
        if config.has(Bug::WritesAfterMarker) && last == Some(BatchId { sequence: u32::MAX, ..id }) {
            return Ok(None);
        }
        if last > Some(id) {
            return Err(Error::Stale);
        }
        // No retry can fill a gap before the sender's oldest batch.
        if oldest || last == Some(BatchId { sequence: id.sequence - 1, ..id }) {
            Ok(None)
        } else {
            Err(Error::OutOfOrder)
        }
    }

    pub(super) fn track(&mut self, config: &Config, entry: &Entry) {
        let id = entry.batch.id;
        let recent = self.recent.entry(id.producer).or_default();
        recent.push_front((id, entry.offset));
        recent.truncate(Config::REMEMBERED_BATCHES as usize);
        let transaction = (id.producer, id.epoch);
        if let Body::Marker { commit } = entry.batch.body {
            self.open.remove(&transaction);
            if !commit {
                self.aborted.insert(transaction);
            }
        } else if config.transactions {
            self.open.entry(transaction).or_insert(entry.offset);
        }
    }

    pub(super) fn first_open(&self) -> Option<Offset> {
        self.open.values().copied().min()
    }

    pub(super) fn is_aborted(&self, id: BatchId) -> bool {
        self.aborted.contains(&(id.producer, id.epoch))
    }
}
