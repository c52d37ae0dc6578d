//! Which events are known: a set of their numbers that grows for the whole run.

use super::bank::FRESH;
use super::message::EventId;
use crate::business::DealId;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::table::Table;

/// A set of events. Those of a transfer are bits in one row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Known {
    events: Table<DealId, u128>,
    /// Copies under fresh numbers, which there are only with the bug that gives them.
    copies: OrderedSet<EventId>,
    len: usize,
}

impl Known {
    /// Whether an event is in the set.
    pub fn contains(&self, id: EventId) -> bool {
        match bit(id) {
            Some(bit) => self.events.get(id.0).is_some_and(|events| events & bit != 0),
            None => self.copies.contains(&id),
        }
    }

    /// Adds an event; tells whether it is new.
    pub fn insert(&mut self, id: EventId) -> bool {
        let new = match bit(id) {
            Some(bit) => {
                let events = self.events.get_or_insert_with(id.0, u128::default);
                let before = std::mem::replace(events, *events | bit);
                before != *events
            }
            None => self.copies.insert(id),
        };
        self.len += usize::from(new);
        new
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }
}

/// The event's bit in the row of its transfer; `None` for a copy under a fresh number.
fn bit((_, place): EventId) -> Option<u128> {
    (place < FRESH).then(|| 1 << place)
}
