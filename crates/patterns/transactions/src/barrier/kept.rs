//! A table whose rows are deleted when they are old enough, as databases of long-lived services need one.

use faultlab_core::engine::LocalTime;
use faultlab_core::engine::table::{Numbered, Table};
use std::collections::VecDeque;

/// Rows by key, and the order in which they were first written.
///
/// The rows are looked up all the time and their age hardly ever, so the two are apart: a cache holds many small rows.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Kept<K: Numbered + Ord, V> {
    rows: Table<K, V>,
    order: VecDeque<(LocalTime, K)>,
}

impl<K: Numbered + Ord, V> Default for Kept<K, V> {
    fn default() -> Self {
        Self { rows: Table::default(), order: VecDeque::new() }
    }
}

impl<K: Numbered + Ord, V: Copy + Default> Kept<K, V> {
    pub fn get(&self, key: K) -> Option<V> {
        self.rows.get(key).copied()
    }

    /// When the row of a key was first written. Quick for young rows only.
    pub fn since(&self, key: K) -> Option<LocalTime> {
        self.order.iter().rev().find(|(_, known)| *known == key).map(|(since, _)| *since)
    }

    /// Changes the row of a key, which is new if there was none: then it counts as written at `now`.
    pub fn change(&mut self, key: K, now: LocalTime, change: impl FnOnce(V) -> V) {
        let order = &mut self.order;
        let row = self.rows.get_or_insert_with(key, || {
            order.push_back((now, key));
            V::default()
        });
        *row = change(*row);
    }

    /// Whether a row was first written before this moment.
    pub fn has_older_than(&self, moment: LocalTime) -> bool {
        self.order.front().is_some_and(|(since, _)| *since < moment)
    }

    /// Deletes the rows that were first written before this moment.
    pub fn forget(&mut self, before: LocalTime) {
        let old = self.order.iter().take_while(|(since, _)| *since < before).count();
        for (_, key) in self.order.drain(..old) {
            self.rows.remove(key);
        }
    }

    pub fn len(&self) -> usize {
        self.rows.len()
    }

    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }
}
