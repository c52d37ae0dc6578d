//! The notes of many runs, counted by their kinds.

use super::outcome::{Outcome, WARNING};
use faultlab_core::engine::ordered::Sorting;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// So many kinds are counted.
const MOST_KINDS: usize = 64;

/// A note that some seeds have had.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Warning {
    /// As the first of them had it.
    pub text: String,
    /// How many they were.
    pub seeds: u64,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Warnings(BTreeMap<String, Warning>);

impl Warnings {
    pub(crate) fn add(&mut self, outcome: &Outcome) {
        let texts = outcome.counters.keys().filter_map(|name| name.strip_prefix(WARNING));
        let kinds: BTreeMap<String, &str> = texts.map(|text| (kind_of(text), text)).collect();
        for (kind, text) in kinds {
            if self.0.len() < MOST_KINDS || self.0.contains_key(&kind) {
                self.0.entry(kind).or_insert_with(|| Warning { text: text.into(), seeds: 0 }).seeds += 1;
            }
        }
    }

    pub(crate) fn commonest_first(&self) -> Vec<&Warning> {
        let mut warnings: Vec<_> = self.0.values().collect();
        warnings.order_by_key(|warning| Reverse(warning.seeds));
        warnings
    }
}

/// Numbers, paths and the last line of a log differ from run to run. Many warnings that differ only in them would hide the others.
fn kind_of(text: &str) -> String {
    let own = text.split_once(" (its log: ").map_or(text, |(own, _)| own);
    let words: Vec<&str> = own.split(' ').filter(|word| !word.contains('/')).collect();
    words.join(" ").replace(char::is_numeric, "")
}
