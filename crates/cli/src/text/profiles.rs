//! Reminds the reader of a run that a profile is a model of its product.

use crate::Context;
use faultlab_scenario::{AnyScenario, ProfileInfo};
use std::collections::BTreeSet;
use toml::Value;

/// A sentence about the products whose profiles the scenario names, and the known differences that its faults have met.
pub(crate) fn in_words(cx: &Context, scenario: &dyn AnyScenario, has_occurred: impl Fn(&str) -> bool) -> String {
    let known = cx.pattern(scenario.pattern()).map(|pattern| pattern.profiles()).unwrap_or_default();
    if known.is_empty() {
        return String::new();
    }
    let document = Value::Table(scenario.document().0);
    let named = named_in(&document);
    let is_used = |info: &&ProfileInfo| match info.profile {
        Some(name) => named.contains(name),
        // The pattern's own defaults are those of the product, which is worth a word only if a difference matters.
        None => info.differences_met(&has_occurred).next().is_some(),
    };
    let used: Vec<&ProfileInfo> = known.iter().filter(is_used).collect();
    let products = Vec::from_iter(used.iter().map(|info| info.product).collect::<BTreeSet<_>>());
    let Some(first) = products.first() else { return String::new() };
    let products = products.join(", ");
    let head = format!("a model with the defaults of {products}; `faultlab explain {first}` lists known differences");
    let met: BTreeSet<&str> = used.iter().flat_map(|info| info.differences_met(&has_occurred)).collect();
    match Vec::from_iter(met).join(" ") {
        met if met.is_empty() => head,
        met => format!("{head}. Some can matter under these kinds of faults: {met}"),
    }
}

/// The values of all settings with the name `profile`, at any depth.
fn named_in(value: &Value) -> BTreeSet<&str> {
    match value {
        Value::Table(table) => {
            let own = table.get("profile").and_then(Value::as_str);
            table.values().flat_map(named_in).chain(own).collect()
        }
        Value::Array(values) => values.iter().flat_map(named_in).collect(),
        _ => BTreeSet::new(),
    }
}
