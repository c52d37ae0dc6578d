//! Appends that arrive out of order.
//!
//! With many appends under way, some overtake others. A follower refuses entries that do not follow its log, so that the
//! leader can find the place where the logs meet. But it also keeps these entries, and appends them once those in between
//! have arrived. To all other servers this looks as if the network had delivered the entries a little later, so it needs no
//! separate proof. Without it, one late message would cause all later entries to be sent again, which makes a pipelining
//! leader slower than one that waits.

use super::log::{Entries, Index, Term};
use faultlab_core::engine::ordered::OrderedMap;

/// What came early, of one term: a leader's log only grows, so all of it belongs to the same log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Early<C> {
    term: Term,
    /// By the index before the first entry.
    kept: OrderedMap<Index, Entries<C>>,
}

impl<C> Default for Early<C> {
    fn default() -> Self {
        Self { term: 0, kept: OrderedMap::new() }
    }
}

impl<C: Clone> Early<C> {
    /// Keeps `entries`, which follow index `prev` in the log of the leader of `term`, unless there are `most` already.
    /// Returns whether it did.
    pub(super) fn keep(&mut self, term: Term, prev: Index, entries: Entries<C>, most: u32) -> bool {
        if self.term != term {
            self.kept.clear();
            self.term = term;
        }
        let room = self.kept.len() < most as usize && !entries.is_empty();
        if room {
            self.kept.insert(prev, entries);
        }
        room
    }

    /// What follows index `last` in the log of the leader of `term`, if it has come. What ends before is forgotten.
    pub(super) fn next(&mut self, term: Term, last: Index) -> Option<Entries<C>> {
        while let Some((first, entries)) = self.kept.pop_first_if(|first| *first <= last) {
            let known = (last - first) as usize;
            if self.term == term && known < entries.len() {
                return Some(if known == 0 { entries } else { Entries::from(&entries[known..]) });
            }
        }
        None
    }
}
