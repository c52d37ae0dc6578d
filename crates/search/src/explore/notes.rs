//! The notes of many runs, counted by their kinds.

use super::outcome::{NOTE, Outcome};
use faultlab_core::engine::ordered::Sorting;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// So many kinds are counted.
const MOST_KINDS: usize = 64;

/// A note that some seeds have had.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Note {
    /// As the first of them had it.
    pub text: String,
    pub seeds: u64,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Notes(BTreeMap<String, Note>);

impl Notes {
    pub(crate) fn add(&mut self, outcome: &Outcome) {
        let texts = outcome.counters.keys().filter_map(|name| name.strip_prefix(NOTE));
        let kinds: BTreeMap<String, &str> = texts.map(|text| (kind_of(text), text)).collect();
        for (kind, text) in kinds {
            if self.0.len() < MOST_KINDS || self.0.contains_key(&kind) {
                self.0.entry(kind).or_insert_with(|| Note { text: text.into(), seeds: 0 }).seeds += 1;
            }
        }
    }

    pub(crate) fn commonest_first(&self) -> Vec<&Note> {
        let mut notes: Vec<_> = self.0.values().collect();
        notes.order_by_key(|note| Reverse(note.seeds));
        notes
    }
}

/// Numbers, paths and the last line of a log differ from run to run. Many notes that differ only in them would hide the others.
fn kind_of(text: &str) -> String {
    let own = text.split_once(" (its log: ").map_or(text, |(own, _)| own);
    let words: Vec<&str> = own.split(' ').filter(|word| !word.contains('/')).collect();
    words.join(" ").replace(char::is_numeric, "")
}
