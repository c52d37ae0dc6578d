//! Which settings the plans of a sweep changed.
//!
//! A journal does not keep the plans, so they are drawn again, without being run.

use super::mix::Mix;
use faultlab_scenario::{AnyScenario, Orders};
use std::collections::BTreeSet;
use std::ops::Range;
use toml::Value;

/// So many plans are looked at. A setting that one plan in twenty changes is missed in two of a million sweeps.
pub const PLANS: u64 = 256;

/// The tables of a file that hold settings.
const TABLES: [&str; 4] = ["config", "workload", "network", "disk"];

/// The settings that differ from the scenario's in the first [`PLANS`] plans of these seeds, as in `config.nodes`, table by table.
/// `clock` stands for all clocks.
pub fn settings(scenario: &dyn AnyScenario, mix: Mix, orders: Orders, seeds: Range<u64>) -> Vec<String> {
    let file = scenario.settings_document().0;
    let mut changed = BTreeSet::new();
    let mut clocks = false;
    for seed in seeds.take(PLANS as usize) {
        let plan = scenario.draw(mix.class(seed), orders, seed).settings_document().0;
        clocks |= plan.get("clock") != file.get("clock");
        for (place, name) in TABLES.into_iter().enumerate() {
            let [before, after] = [&file, &plan].map(|document| document.get(name).and_then(Value::as_table));
            // A document may leave out what has its default value, so a changed setting may be in only one of the two.
            for key in before.into_iter().chain(after).flat_map(|table| table.keys()) {
                if before.and_then(|table| table.get(key)) != after.and_then(|table| table.get(key)) {
                    changed.insert((place, key.clone()));
                }
            }
        }
    }
    let names = changed.into_iter().map(|(place, key)| format!("{}.{key}", TABLES[place]));
    names.chain(clocks.then(|| "clock".to_owned())).collect()
}

/// The settings that a `plan` has changed and that its `shrunk` form still has, as in `config.nodes = 3`.
pub(crate) fn still_drawn(scenario: &dyn AnyScenario, plan: &dyn AnyScenario, shrunk: &dyn AnyScenario) -> Vec<String> {
    let [written, drawn, kept] = [scenario, plan, shrunk].map(|scenario| scenario.settings_document().0);
    let mut settings = Vec::new();
    for name in TABLES {
        for (key, value) in kept.get(name).and_then(Value::as_table).into_iter().flatten() {
            let [before, in_plan] =
                [&written, &drawn].map(|document| document.get(name).and_then(|table| table.get(key)));
            // Shrinking may have made a drawn number smaller.
            if before != in_plan && before != Some(value) {
                settings.push(format!("{name}.{key} = {value}"));
            }
        }
    }
    if kept.get("clock") != written.get("clock") {
        settings.push("clocks that drift".into());
    }
    settings
}
