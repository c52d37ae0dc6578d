//! The settings of a pattern: what can be wrong with them, and how tables show them.

use crate::file::write;
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::fmt::Debug;

/// Settings of a pattern: a struct with serde's `Deserialize` and `Serialize`, schemars' `JsonSchema`, and defaults.
pub trait Settings:
    DeserializeOwned + Serialize + JsonSchema + Default + Clone + Debug + Send + Sync + 'static
{
}

impl<T: DeserializeOwned + Serialize + JsonSchema + Default + Clone + Debug + Send + Sync + 'static> Settings for T {}

/// The most servers that a pattern should accept.
pub const MAX_SERVERS: u32 = 1_000;
/// The most clients that a pattern should accept.
pub const MAX_CLIENTS: u32 = 1_000;

/// A setting whose value cannot be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingProblem {
    /// Where: `["config", "services", "shop", "instances"]`. A number stands for an entry of a list.
    pub path: Vec<String>,
    /// What is wrong, in a sentence.
    pub message: String,
    /// What to do.
    pub help: String,
}

impl SettingProblem {
    /// A problem with the setting at this path.
    pub fn at<S: Into<String>>(
        path: impl IntoIterator<Item = S>,
        message: impl Into<String>,
        help: impl Into<String>,
    ) -> Self {
        Self { path: path.into_iter().map(Into::into).collect(), message: message.into(), help: help.into() }
    }

    /// A problem with `[config]`'s setting `name`.
    pub fn config(name: &'static str, message: impl Into<String>, help: impl Into<String>) -> Self {
        Self::at(["config", name], message, help)
    }

    /// A problem with `[workload]`'s setting `name`.
    pub fn workload(name: &'static str, message: impl Into<String>, help: impl Into<String>) -> Self {
        Self::at(["workload", name], message, help)
    }

    /// A problem unless `value` lies between `min` and `max`.
    pub fn unless_within(path: [&'static str; 2], value: u64, min: u64, max: u64) -> Option<Self> {
        (!(min..=max).contains(&value)).then(|| Self {
            path: path.map(String::from).into(),
            message: format!("`{}` is {value}, which is not between {min} and {max}", path[1]),
            help: format!("choose a number from {min} to {max}"),
        })
    }
}

/// For patterns without settings of their own.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NoSettings {}

/// A setting as a table shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SettingInfo {
    pub name: String,
    /// Its default as written in a file; empty if there is none.
    pub default: String,
    pub about: String,
}

/// A table within the settings of a pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SettingTable {
    /// Where it stands: `config.services.NAME`, where the file chooses the name.
    pub path: String,
    pub settings: Vec<SettingInfo>,
    /// The table whose settings it has as well.
    pub also: Option<String>,
}

/// The settings of a type, with their defaults, in the order of their names.
pub fn settings_of<S: Settings>() -> Vec<SettingInfo> {
    with_defaults(&schema_of::<S>(), &write::as_table(&S::default()))
}

fn with_defaults(schema: &Schema, defaults: &toml::Table) -> Vec<SettingInfo> {
    let defaults = serde_json::to_value(defaults).unwrap_or_default();
    let default = |name: &str, _: &Value| defaults.get(name).map(as_toml).unwrap_or_default();
    listed(schema.as_value(), default)
}

/// The tables within `[config]` and `[workload]`. What a table has in common with one before it is not repeated.
pub(crate) fn tables_of<C: Settings, L: Settings>() -> Vec<SettingTable> {
    tables(&schema_of::<C>(), &schema_of::<L>())
}

fn tables(config: &Schema, load: &Schema) -> Vec<SettingTable> {
    let mut all = Vec::new();
    nested(config.as_value(), config.as_value(), "config", &mut Vec::new(), &mut all);
    nested(load.as_value(), load.as_value(), "workload", &mut Vec::new(), &mut all);
    let mut found: Vec<SettingTable> = Vec::new();
    let has = |table: &SettingTable, setting: &SettingInfo| table.settings.iter().any(|own| own.about == setting.about);
    for mut table in all {
        let within =
            |other: &&SettingTable| !other.settings.is_empty() && other.settings.iter().all(|own| has(&table, own));
        if let Some(other) = found.iter().find(within) {
            let parent = table.path.rsplit_once('.').map_or("", |(parent, _)| parent);
            if found.iter().any(|above| above.path == parent && above.also.is_some()) {
                continue;
            }
            table.also = Some(other.path.clone());
            let rest = table.settings.iter().filter(|setting| !has(other, setting)).cloned();
            table.settings = rest.collect();
        }
        found.push(table);
    }
    found
}

fn schema_of<S: Settings>() -> Schema {
    SchemaSettings::draft07().into_generator().into_root_schema_for::<S>()
}

fn listed(schema: &Value, default: impl Fn(&str, &Value) -> String) -> Vec<SettingInfo> {
    let empty = Map::new();
    let properties = schema.get("properties").and_then(Value::as_object).unwrap_or(&empty);
    let info = |(name, property): (&String, &Value)| SettingInfo {
        name: name.clone(),
        default: default(name, property),
        about: property.get("description").and_then(Value::as_str).unwrap_or("").replace('\n', " "),
    };
    properties.iter().map(info).collect()
}

/// Collects the tables within `schema`, each where it is met first.
fn nested(schema: &Value, root: &Value, path: &str, seen: &mut Vec<String>, found: &mut Vec<SettingTable>) {
    let Some(properties) = schema.get("properties").and_then(Value::as_object) else { return };
    for (name, property) in properties {
        let mut tables = Vec::new();
        referred(property, root, format!("{path}.{name}"), &mut tables);
        for (path, name, table) in tables {
            if seen.contains(&name) {
                continue;
            }
            seen.push(name);
            let default = |_: &str, property: &Value| property.get("default").map(as_toml).unwrap_or_default();
            found.push(SettingTable { path: path.clone(), settings: listed(table, default), also: None });
            nested(table, root, &path, seen, found);
        }
    }
}

/// The tables that a property can be or contain, with their places and the names of their types.
fn referred<'s>(value: &'s Value, root: &'s Value, path: String, found: &mut Vec<(String, String, &'s Value)>) {
    if let Some(name) = value.get("$ref").and_then(Value::as_str).and_then(|name| name.strip_prefix("#/")) {
        let Some(definition) = root.pointer(&format!("/{name}")) else { return };
        match definition.get("properties") {
            Some(_) => found.push((path, name.to_owned(), definition)),
            None => referred(definition, root, path, found),
        }
        return;
    }
    if let Some(inner) = value.get("additionalProperties") {
        referred(inner, root, format!("{path}.NAME"), found);
    }
    if let Some(inner) = value.get("items") {
        referred(inner, root, path.clone(), found);
    }
    for choice in ["anyOf", "allOf", "oneOf"].iter().filter_map(|key| value.get(key)?.as_array()).flatten() {
        referred(choice, root, path.clone(), found);
    }
}

/// A value as TOML writes it within a line; nothing for a value that is left out.
pub(super) fn as_toml(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::Object(table) => {
            let fields: Vec<String> =
                table.iter().map(|(name, value)| format!("{name} = {}", as_toml(value))).collect();
            format!("{{ {} }}", fields.join(", "))
        }
        Value::Array(list) => format!("[{}]", list.iter().map(as_toml).collect::<Vec<_>>().join(", ")),
        plain => plain.to_string(),
    }
}
