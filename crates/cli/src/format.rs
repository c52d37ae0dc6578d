//! `faultlab explain scenario`: what can stand in a scenario file, from the schema of the types that read it.

use super::layout::wrapped;
use super::output::{BOLD, DIM, styled};
use crate::Context;
use serde_json::Value;
use std::fmt::Write as _;

/// Explained elsewhere: by the pattern, or under `faults` and `nemesis`.
const ELSEWHERE: [(&str, &str); 4] = [
    ("config", "faultlab explain PATTERN --full"),
    ("workload", "faultlab explain PATTERN --full"),
    ("fault", "faultlab explain faults"),
    ("nemesis", "faultlab explain nemesis"),
];

/// The whole format for people: first what stands at the top, then section by section.
pub(super) fn text(cx: &Context) -> String {
    // The tables that are explained here are the same for all patterns.
    let pattern = cx.build.groups[0].patterns[0];
    let schema = pattern.schema().to_value();
    let mut out = format!("{}\n", styled(BOLD, "At the top"));
    let all = properties(&schema);
    for (name, property) in all.iter().filter(|(_, property)| table(&schema, property).is_none()) {
        setting(&mut out, &schema, name, property);
    }
    for (name, property) in all {
        let Some((section, repeated)) = table(&schema, property) else { continue };
        let head = if repeated { format!("[[{name}]]") } else { format!("[{name}]") };
        let _ = writeln!(out, "\n{}", styled(BOLD, &head));
        let _ = writeln!(out, "  {}", wrapped(&about(property), "  "));
        if let Some((_, command)) = ELSEWHERE.iter().find(|(known, _)| known == name) {
            let _ = writeln!(out, "  {}", styled(DIM, command));
            continue;
        }
        // A pattern's own counters can be bounded as well; `explain` names them with the pattern.
        let own = |name: &str| pattern.counters().iter().any(|counter| counter.name == name);
        for (name, property) in properties(section).into_iter().filter(|(name, _)| !own(name)) {
            setting(&mut out, &schema, name, property);
        }
    }
    out
}

fn setting(out: &mut String, schema: &Value, name: &str, property: &Value) {
    let target = resolve(schema, property);
    let said = about(property);
    let said = if said.is_empty() { about(target) } else { said };
    let default = match property.get("default") {
        None | Some(Value::Null) => String::new(),
        Some(_) if said.contains("Default ") => String::new(),
        Some(Value::String(text)) if text.is_empty() => String::new(),
        Some(default) if default.as_object().is_some_and(serde_json::Map::is_empty) => String::new(),
        Some(default) if default.as_array().is_some_and(Vec::is_empty) => String::new(),
        Some(default) => format!(" Default: {default}."),
    };
    let _ = writeln!(out, "  {name:<18} {}", wrapped(&format!("{said}{default}"), &" ".repeat(21)));
}

fn about(property: &Value) -> String {
    property.get("description").and_then(Value::as_str).unwrap_or_default().replace('\n', " ")
}

fn properties(schema: &Value) -> Vec<(&String, &Value)> {
    schema.get("properties").and_then(Value::as_object).into_iter().flatten().collect()
}

/// The table that a property is, and whether there may be several; none if it is a plain value.
fn table<'s>(schema: &'s Value, property: &'s Value) -> Option<(&'s Value, bool)> {
    let items = property.get("items");
    let target = resolve(schema, items.unwrap_or(property));
    let is_table = target.get("properties").is_some();
    is_table.then_some((target, items.is_some()))
}

/// Follows a reference to a definition, also where it stands alone among alternatives or beside a comment.
fn resolve<'s>(schema: &'s Value, property: &'s Value) -> &'s Value {
    let alternatives = ["allOf", "anyOf"].iter().filter_map(|key| property.get(*key)?.as_array()).flatten();
    let mut candidates = std::iter::once(property).chain(alternatives);
    let reference = candidates.find_map(|candidate| candidate.get("$ref")?.as_str()?.strip_prefix('#'));
    reference.and_then(|path| schema.pointer(path)).unwrap_or(property)
}
