//! The settings of a pattern, as its JSON Schema lists them.

use serde_json::Value as Json;
use std::collections::{BTreeSet, VecDeque};
use toml::Value;

/// In a path, this stands for a name that the file chooses, such as that of a service.
pub(super) const NAME: &str = "*";

/// In a path, this stands for an entry of a list.
pub(super) const ENTRY: &str = "[]";

/// These say how to name, judge or repeat a run, and not what happens in it.
const NO_SETTINGS: &[&str] = &["about", "seed", "expect", "check", "schedule", "story", "variants", "change", "bug"];

/// The schema of one pattern.
pub(super) struct Schema(pub(super) Json);

/// A key of a table.
pub(super) struct Setting<'s> {
    /// The keys that lead to it, and its own.
    pub(super) path: Vec<&'s str>,
    pub(super) schema: &'s Json,
    /// The schema of the table in which it stands.
    pub(super) table: &'s Json,
}

impl Setting<'_> {
    /// Whether it belongs to the pattern. All patterns share the other tables.
    pub(super) fn is_own(&self) -> bool {
        matches!(self.path[..], ["config" | "workload", _, ..])
    }
}

impl Schema {
    /// The definition that a schema refers to, with its name.
    pub(super) fn resolve<'s>(&'s self, mut schema: &'s Json) -> (&'s str, &'s Json) {
        let mut name = "";
        loop {
            if let Some(target) = schema["$ref"].as_str() {
                name = target.rsplit('/').next().unwrap();
                schema = &self.0["definitions"][name];
            } else if schema["allOf"].is_array() {
                schema = &schema["allOf"][0];
            } else {
                return (name, schema);
            }
        }
    }

    /// The settings of `[config]` or `[workload]`, each with its schema.
    pub(super) fn settings(&self, table: &str) -> Vec<(&String, &Json)> {
        let (_, table) = self.resolve(&self.0["properties"][table]);
        properties(table).collect()
    }

    /// The settings of all tables. A table that can stand in several places is listed at the nearest.
    pub(super) fn all_settings(&self) -> Vec<Setting<'_>> {
        let mut settings = Vec::new();
        let mut seen = BTreeSet::new();
        let mut open = VecDeque::from([(Vec::new(), &self.0)]);
        while let Some((path, schema)) = open.pop_front() {
            let (name, table) = self.resolve(schema);
            if !table.is_object() || !name.is_empty() && !seen.insert(name) {
                continue;
            }
            let below = |key| [&path[..], &[key]].concat();
            for (key, schema) in properties(table).filter(|(key, _)| !NO_SETTINGS.contains(&key.as_str())) {
                settings.push(Setting { path: below(key.as_str()), schema, table });
                open.push_back((below(key), schema));
            }
            open.extend(choices(table).map(|choice| (path.clone(), choice)));
            open.extend([(below(ENTRY), &table["items"]), (below(NAME), &table["additionalProperties"])]);
        }
        settings
    }

    /// Tells `hear` the schema of each setting within this value.
    pub(super) fn visit(&self, value: &Value, schema: &Json, hear: &mut dyn FnMut(&Json)) {
        let (_, schema) = self.resolve(schema);
        if !schema.is_object() {
            return;
        }
        for choice in choices(schema) {
            self.visit(value, choice, hear);
        }
        for (key, inner) in value.as_table().into_iter().flatten() {
            let setting = schema["properties"].get(key).unwrap_or(&schema["additionalProperties"]);
            hear(setting);
            self.visit(inner, setting, hear);
        }
        for entry in value.as_array().into_iter().flatten() {
            self.visit(entry, &schema["items"], hear);
        }
    }
}

pub(super) fn properties(table: &Json) -> impl Iterator<Item = (&String, &Json)> {
    table["properties"].as_object().into_iter().flatten()
}

/// The forms in which a value may be written.
pub(super) fn choices(schema: &Json) -> impl Iterator<Item = &Json> {
    ["anyOf", "oneOf"].into_iter().filter_map(|word| schema[word].as_array()).flatten()
}

pub(super) fn is_required(table: &Json, key: &str) -> bool {
    table["required"].as_array().into_iter().flatten().any(|required| required == key)
}
