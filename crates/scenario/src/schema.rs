//! The JSON Schema of scenario files, made from the types that read them.

use super::catalogue::Catalogue;
use super::file::own::Base;
use super::file::usual::Usual;
use super::file::write;
use super::pattern::Pattern;
use super::pattern::about::About;
use super::reading::variants;
use super::tables::check::CheckTable;
use super::tables::schedule::ScheduleTable;
use schemars::generate::SchemaSettings;
use schemars::{Schema, SchemaGenerator, json_schema};
use serde_json::{Map, Value};

/// The schema of the scenario files of one pattern.
pub(super) fn of_pattern<P: Pattern>() -> Schema {
    let mut generator = SchemaSettings::draft07().into_generator();
    let own = [("config", generator.subschema_for::<P::Config>()), ("workload", generator.subschema_for::<P::Load>())];
    of_scenario(generator, &About::of::<P>(), own)
}

/// The schema of a scenario into which a pattern puts those of its own tables.
fn of_scenario(mut generator: SchemaGenerator, about: &About, own: [(&str, Schema); 2]) -> Schema {
    let beside = [
        ("check", "The bounds of `faultlab check`.", generator.subschema_for::<CheckTable>()),
        ("schedule", "Every event of the run, in place of chance.", generator.subschema_for::<ScheduleTable>()),
    ];
    let mut schema = generator.into_root_schema_for::<Base>();
    schema.insert("title".into(), format!("A scenario of {}", about.name).into());
    if let Some(properties) = schema.get_mut("properties").and_then(Value::as_object_mut) {
        if let Some(pattern) = properties.get_mut("pattern").and_then(Value::as_object_mut) {
            pattern.insert("const".into(), about.name.into());
        }
        properties.insert(variants::KEY.into(), variants::schema().to_value());
        for (name, description, table) in beside {
            properties.insert(name.into(), json_schema!({ "allOf": [table], "description": description }).to_value());
        }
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
    let measures = about.measures().map(|measure| (measure.name.to_string(), bound(measure.about)));
    let counters = about.counters.iter().map(|counter| (counter.name.to_string(), bound(counter.about)));
    let names: Vec<_> = measures.chain(counters).collect();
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
    let branch = |name: &'static str, schema: Schema| {
        serde_json::json!({
            "if": { "properties": { "pattern": { "const": name } }, "required": ["pattern"] },
            "then": { "$ref": format!("#/definitions/{name}") },
            "definition": schema.to_value(),
        })
    };
    let mut definitions = Map::new();
    let mut branches = Vec::new();
    for pattern in catalogue {
        let mut branch = branch(pattern.name(), pattern.schema());
        let mut schema = branch["definition"].take();
        if let Some(branch) = branch.as_object_mut() {
            branch.remove("definition");
        }
        branches.push(branch);
        lift_definitions(pattern.name(), &mut schema, &mut definitions);
        definitions.insert(pattern.name().into(), schema);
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

/// Moves a pattern's own definitions to the top under a name with the pattern's in front, and renames references to them.
fn lift_definitions(pattern: &str, schema: &mut Value, all: &mut Map<String, Value>) {
    let Some(table) = schema.as_object_mut() else { return };
    table.remove("$schema");
    let Some(Value::Object(own)) = table.remove("definitions") else { return };
    rename_references(pattern, schema);
    for (name, mut definition) in own {
        rename_references(pattern, &mut definition);
        all.insert(format!("{pattern}.{name}"), definition);
    }
}

fn rename_references(pattern: &str, value: &mut Value) {
    match value {
        Value::Object(table) => {
            for (key, value) in table {
                match value {
                    Value::String(target) if key == "$ref" => {
                        *target = target.replace("#/definitions/", &format!("#/definitions/{pattern}."));
                    }
                    value => rename_references(pattern, value),
                }
            }
        }
        Value::Array(list) => list.iter_mut().for_each(|value| rename_references(pattern, value)),
        _ => {}
    }
}
