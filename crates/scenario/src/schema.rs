//! The JSON Schema of scenario files, made from the types that read them.

use super::catalogue::Catalogue;
use super::file::Scenario;
use super::file::usual::Usual;
use super::file::write;
use super::pattern::Pattern;
use super::pattern::about::About;
use super::reading::variants;
use schemars::generate::SchemaSettings;
use schemars::{Schema, SchemaGenerator, json_schema};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// How a reference to a definition begins.
const DEFINITIONS: &str = "#/definitions/";

/// The schema of the scenario files of one pattern.
pub(super) fn of_pattern<P: Pattern>() -> Schema {
    let mut generator = SchemaSettings::draft07().into_generator();
    let own = [("config", generator.subschema_for::<P::Config>()), ("workload", generator.subschema_for::<P::Load>())];
    of_scenario(generator, &About::of::<P>(), own)
}

/// The schema of a scenario into which a pattern puts those of its own tables.
fn of_scenario(generator: SchemaGenerator, about: &About, own: [(&str, Schema); 2]) -> Schema {
    let mut schema = generator.into_root_schema_for::<Scenario>();
    schema.insert("title".into(), format!("A scenario of {}", about.name).into());
    if let Some(properties) = schema.get_mut("properties").and_then(Value::as_object_mut) {
        if let Some(pattern) = properties.get_mut("pattern").and_then(Value::as_object_mut) {
            pattern.insert("const".into(), about.name.into());
        }
        properties.insert(variants::KEY.into(), variants::schema().to_value());
        properties.insert(variants::CHANGE.into(), variants::schema_of_changes().to_value());
        usual(properties, &about.usual);
        for (name, own) in own {
            let description = properties.get(name).and_then(|table| table.get("description")).cloned();
            let table = json_schema!({ "allOf": [own], "description": description });
            properties.insert(name.into(), table.to_value());
        }
    }
    for (table, definition) in [("network", "NetworkTable"), ("limits", "LimitsTable")] {
        let defaults = schema.pointer(&format!("/properties/{table}/default")).cloned();
        let properties = schema.pointer_mut(&format!("/definitions/{definition}/properties"));
        let settings = properties.and_then(Value::as_object_mut).into_iter().flatten();
        for (name, setting) in settings {
            let default = defaults.as_ref().and_then(|defaults| defaults.get(name));
            if let (Some(default), Some(setting)) = (default, setting.as_object_mut()) {
                setting.insert("default".into(), default.clone());
            }
        }
    }
    let bound =
        |about: &str| json_schema!({ "description": about, "allOf": [{ "$ref": "#/definitions/Bound" }] }).to_value();
    let names: Vec<_> = about.quantities().map(|quantity| (quantity.name(), bound(quantity.about()))).collect();
    if let Some(bounds) = schema.pointer_mut("/definitions/Expect").and_then(Value::as_object_mut) {
        let bound = bounds.get("additionalProperties").cloned().unwrap_or_default();
        if let Some(properties) = bounds.get_mut("properties").and_then(Value::as_object_mut) {
            properties.extend(names);
        }
        if let Some(definitions) = schema.pointer_mut("/definitions").and_then(Value::as_object_mut) {
            definitions.insert("Bound".into(), bound);
        }
    }
    schema
}

/// Writes the defaults that the pattern has chosen beside the tables that they are in.
fn usual(properties: &mut Map<String, Value>, usual: &Usual) {
    let silent = serde_json::to_value(write::silent(usual)).unwrap_or_default();
    for name in ["network", "limits"] {
        if let (Some(table), Some(default)) =
            (properties.get_mut(name).and_then(Value::as_object_mut), silent.get(name))
        {
            table.insert("default".into(), default.clone());
        }
    }
}

/// One schema for the files of all patterns: which one applies is decided by `pattern = ".."`.
pub fn catalogue_schema(catalogue: &Catalogue) -> Value {
    let parts: Vec<Part> = catalogue.iter().map(|pattern| Part::of(pattern.name(), pattern.schema())).collect();
    let names: Vec<_> = parts.iter().map(|part| part.names_among(&parts)).collect();
    let mut definitions = Map::new();
    let mut branches = Vec::new();
    for (Part { pattern, schema, definitions: own }, names) in parts.into_iter().zip(&names) {
        branches.push(serde_json::json!({
            "if": { "properties": { "pattern": { "const": pattern } }, "required": ["pattern"] },
            "then": { "$ref": format!("{DEFINITIONS}{pattern}") },
        }));
        let own = own.into_iter().map(|(name, definition)| (names[&name].clone(), definition));
        for (name, mut definition) in own.chain([(pattern.to_owned(), schema)]) {
            each_reference(&mut definition, &mut |target| {
                if let Some(name) = names.get(referred(target)) {
                    *target = format!("{DEFINITIONS}{name}");
                }
            });
            definitions.insert(name, definition);
        }
    }
    let names: Vec<&str> = catalogue.iter().map(|pattern| pattern.name()).collect();
    serde_json::json!({
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "A Faultlab scenario",
        "type": "object",
        "required": ["title", "pattern", "duration"],
        "properties": { "pattern": { "description": "The pattern that runs", "enum": names } },
        "allOf": branches,
        "definitions": definitions,
    })
}

/// The schema of one pattern, and the definitions that it refers to.
struct Part {
    pattern: &'static str,
    schema: Value,
    definitions: Map<String, Value>,
}

impl Part {
    fn of(pattern: &'static str, mut schema: Schema) -> Self {
        schema.remove("$schema");
        let definitions = match schema.remove("definitions") {
            Some(Value::Object(definitions)) => definitions,
            _ => Map::new(),
        };
        Self { pattern, schema: schema.to_value(), definitions }
    }

    /// The name of each definition in the schema of all patterns. One that most patterns share keeps its name. Any other has the name
    /// of the first pattern that has it in front: `raft.Config`.
    fn names_among(&self, parts: &[Self]) -> BTreeMap<String, String> {
        let name_of = |name: &String| {
            let needed = self.needed_by(name);
            let agrees =
                |other: &&Self| needed.iter().all(|name| other.definitions.get(name) == self.definitions.get(name));
            let sharing: Vec<_> = parts.iter().filter(agrees).collect();
            if sharing.len() * 2 > parts.len() { name.clone() } else { format!("{}.{name}", sharing[0].pattern) }
        };
        self.definitions.keys().map(|name| (name.clone(), name_of(name))).collect()
    }

    /// A definition and all that it refers to, directly or not. Two patterns share it only if they agree on all of these.
    fn needed_by(&self, name: &str) -> BTreeSet<String> {
        let mut needed = BTreeSet::new();
        let mut open = vec![name.to_owned()];
        while let Some(name) = open.pop() {
            if needed.insert(name.clone()) {
                let mut definition = self.definitions.get(&name).cloned().unwrap_or_default();
                each_reference(&mut definition, &mut |target| open.push(referred(target).to_owned()));
            }
        }
        needed
    }
}

/// The name of the definition that a reference points to.
fn referred(target: &str) -> &str {
    target.trim_start_matches(DEFINITIONS)
}

fn each_reference(value: &mut Value, visit: &mut dyn FnMut(&mut String)) {
    match value {
        Value::Object(table) => {
            for (key, value) in table {
                match value {
                    Value::String(target) if key == "$ref" => visit(target),
                    value => each_reference(value, visit),
                }
            }
        }
        Value::Array(list) => list.iter_mut().for_each(|value| each_reference(value, visit)),
        _ => {}
    }
}
