//! Reminds the reader of a run that a profile is a model of its product.

use crate::catalogue;
use faultlab_scenario::AnyScenario;
use std::collections::BTreeSet;
use toml::Value;

/// A sentence about the products whose profiles the scenario names; empty if there are none.
pub(super) fn in_words(scenario: &dyn AnyScenario) -> String {
    let known = catalogue::named(scenario.pattern()).map(|pattern| pattern.profiles()).unwrap_or_default();
    if known.is_empty() {
        return String::new();
    }
    let document = Value::Table(scenario.document().0);
    let named = named_in(&document);
    let used = known.iter().filter(|info| info.profile.is_some_and(|name| named.contains(name)));
    let products: Vec<&str> = used.map(|info| info.product).collect::<BTreeSet<_>>().into_iter().collect();
    let Some(first) = products.first() else { return String::new() };
    format!("a model with the defaults of {}; `faultlab explain {first}` lists known differences", products.join(", "))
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
