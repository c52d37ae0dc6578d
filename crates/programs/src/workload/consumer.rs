//! What a client of `kafka` remembers: the keys that it polls, and how far it has read each.

use super::operation::{Function, Op, list};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_history::history::Datum;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Consumer {
    /// The next offset of each key that it polls.
    next: OrderedMap<Datum, i64>,
    /// The keys that it has sent to or polled.
    used: OrderedSet<Datum>,
    /// Those for which a message of its own was acknowledged.
    filled: OrderedSet<Datum>,
}

impl Consumer {
    pub(super) fn offsets(&self) -> Datum {
        Datum::map(self.next.iter().map(|(key, offset)| (key.clone(), Datum::Int(*offset))))
    }

    pub(super) fn begin(&mut self, op: &Op) {
        match op.function {
            Function::Send => self.used.extend(op.arguments.first().cloned()),
            Function::Assign => self.used.extend(op.arguments.iter().cloned()),
            Function::Crash => self.next.values_mut().for_each(|offset| *offset = 0),
            _ => {}
        }
    }

    pub(super) fn acknowledge(&mut self, send: &Op) {
        self.filled.extend(send.arguments.first().cloned());
    }

    /// Gives up the keys that may have no message. Some nodes refuse to poll such a key, and Maelstrom's last reads leave it out.
    pub(super) fn keep_filled(&mut self) {
        self.used = self.filled.clone();
    }

    /// Polls these keys from now on. A new one begins at its offset in `committed`, or at 0.
    pub(super) fn assign(&mut self, keys: &[Datum], committed: &Datum) {
        self.next.retain(|key, _| keys.contains(key));
        for key in keys {
            let first = key.word().and_then(|key| committed.get(key)?.int());
            self.next.entry(key.clone()).or_insert(first.unwrap_or(0));
        }
    }

    /// Polls every key that it has used, for the last reads.
    pub(super) fn assign_all(&mut self) {
        self.next = self.used.iter().map(|key| (key.clone(), 0)).collect();
    }

    /// Moves past the messages of a poll. Returns the offsets to commit, if any were new.
    pub(super) fn advance(&mut self, batches: &Datum) -> Option<Datum> {
        let advance = |(key, next): (&Datum, &mut i64)| {
            let last =
                batches.get(key.word()?)?.items()?.iter().filter_map(offset).max().filter(|last| last >= next)?;
            *next = last.checked_add(1)?;
            Some((key.clone(), Datum::Int(last)))
        };
        let read: Vec<_> = self.next.iter_mut().filter_map(advance).collect();
        (!read.is_empty()).then(|| Datum::map(read))
    }
}

fn offset(entry: &Datum) -> Option<i64> {
    if let [offset, _] = entry.items()? { offset.int() } else { None }
}

/// The messages of a poll, if they have the right shape.
pub(super) fn batches(value: &Datum) -> Option<Datum> {
    let are_entries = |entries: &[Datum]| entries.iter().all(|entry| offset(entry).is_some());
    each_value(value, &|batch| list(batch).filter(|batch| batch.items().is_some_and(are_entries)))
}

/// Committed offsets, if they have the right shape.
pub(super) fn committed(value: &Datum) -> Option<Datum> {
    each_value(value, &|offset| offset.int().map(Datum::Int))
}

fn each_value(map: &Datum, read: &dyn Fn(&Datum) -> Option<Datum>) -> Option<Datum> {
    match map {
        Datum::Map(pairs) => {
            pairs.iter().map(|(key, value)| Some((key.clone(), read(value)?))).collect::<Option<_>>().map(Datum::Map)
        }
        _ => None,
    }
}
