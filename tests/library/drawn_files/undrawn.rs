//! The settings that no drawn file has, so that a gap of the generator shows.

use super::values::Schema;
use faultlab::scenario::AnyPattern;
use std::collections::BTreeSet;
use toml::{Table, Value};

/// These say how to name, judge or repeat a run, and not what happens in it.
const NO_SETTINGS: &[&str] = &["about", "seed", "expect", "check", "schedule", "variants", "change", "bug"];

/// The keys in the schema of a pattern that none of these files has in any table.
pub(crate) fn undrawn(pattern: &dyn AnyPattern, files: impl Iterator<Item = String>) -> BTreeSet<String> {
    let mut keys = Schema(pattern.schema().to_value()).keys_except(NO_SETTINGS);
    for file in files {
        remove_keys(&file.parse::<Table>().unwrap().into(), &mut keys);
    }
    keys
}

fn remove_keys(value: &Value, keys: &mut BTreeSet<String>) {
    for (key, inner) in value.as_table().into_iter().flatten() {
        keys.remove(key);
        remove_keys(inner, keys);
    }
    for inner in value.as_array().into_iter().flatten() {
        remove_keys(inner, keys);
    }
}
