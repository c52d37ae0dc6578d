//! The arguments of a call. Each tool has a type for them, which gives their JSON Schema, and that gives their checks.

use crate::Result;
use crate::output::Failure;
use crate::text::quoted;
use faultlab_report::words::clip;
use faultlab_scenario::help_for;
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use std::fmt::Display;

/// The most letters of a name, a path or a question.
const LONGEST_WORD: usize = 2_000;

/// The most entries of a list.
const LONGEST_LIST: usize = 200;

/// The schema of a tool's arguments. An assistant reads it with every question, so it has only types and descriptions.
pub(super) fn schema_of<T: JsonSchema>() -> Value {
    let mut full = SchemaSettings::default().into_generator().into_root_schema_for::<T>().to_value();
    let mut schema = json!({ "type": "object", "properties": {} });
    for (name, field) in full["properties"].as_object().into_iter().flatten() {
        // The second type of an optional argument is `null`.
        let kind = field["type"].get(0).unwrap_or(&field["type"]);
        schema["properties"][name] = json!({ "type": kind, "description": field["description"] });
        if let Some(items) = field.get("items") {
            schema["properties"][name]["items"] = items.clone();
        }
    }
    if let Some(required) = full.get_mut("required") {
        schema["required"] = required.take();
    }
    schema
}

/// What an argument must be, if the value is something else.
fn misfit(name: &str, field: &Value, value: &Value) -> Option<String> {
    let is_word = |value: &Value| value.as_str().is_some_and(|word| word.chars().count() <= LONGEST_WORD);
    let is_list = |list: &Vec<Value>| list.len() <= LONGEST_LIST && list.iter().all(is_word);
    let (fits, wanted) = match field["type"].as_str() {
        Some("array") => {
            (value.as_array().is_some_and(is_list), format!("a list of at most {LONGEST_LIST} short strings"))
        }
        Some("integer") => (whole_number(value).is_some(), format!("a whole number from 0 to {}", i64::MAX)),
        Some("boolean") => (value.is_boolean(), "true or false".into()),
        // That of a whole file.
        _ if name == "text" => (value.is_string(), "a string".into()),
        _ => (is_word(value), format!("a string of at most {LONGEST_WORD} characters")),
    };
    (!fits).then_some(wanted)
}

/// In JSON Schema `3.0` and `1e3` are integers too. Above 2^53 such a number may not be the one that was written.
fn whole_number(value: &Value) -> Option<u64> {
    const EXACT: f64 = (1_u64 << 53) as f64;
    let with_point = value.as_f64().filter(|number| number.fract() == 0.0 && (0.0..EXACT).contains(number));
    value.as_u64().filter(|_| value.is_i64()).or(with_point.map(|number| number as u64))
}

/// What a call was given.
#[derive(Default)]
pub(super) struct Input(pub(super) Map<String, Value>);

impl Input {
    /// The arguments as the type of their tool.
    pub(super) fn read<T: DeserializeOwned + JsonSchema>(&self) -> Result<T> {
        let schema = schema_of::<T>();
        let fields = schema["properties"].as_object().expect("it is an object");
        if let Some(unknown) = self.0.keys().find(|given| !fields.contains_key(*given)) {
            let unknown = clip(unknown, 80);
            let help = help_for("arguments", &unknown, fields.keys().map(String::as_str));
            return Err(Failure::input(format!("this tool has no argument `{unknown}`"), help));
        }
        let mut given = Map::new();
        for (name, field) in fields {
            let value = self.0.get(name).unwrap_or(&Value::Null);
            let is_required = schema["required"].as_array().is_some_and(|names| names.iter().any(|it| it == name));
            // Some assistants send `null` or an empty string for what they leave out.
            if !is_required && (value.is_null() || value == "" && field["type"] == "string") {
                continue;
            }
            if let Some(wanted) = misfit(name, field, value) {
                return Err(Failure::input(
                    format!("`{name}` must be {wanted}"),
                    field["description"].as_str().unwrap_or_default(),
                ));
            }
            given.insert(name.clone(), whole_number(value).map_or_else(|| value.clone(), Value::from));
        }
        Ok(serde_json::from_value(given.into()).expect("each argument fits its schema"))
    }

    /// Those of these arguments that were given, as options in the command that an answer shows.
    pub(super) fn options(&self, names: &[&str]) -> Vec<String> {
        let option = |name: &&str| {
            let option = format!("--{}", name.replace('_', "-"));
            match self.0.get(*name)? {
                Value::Bool(true) => Some(option),
                Value::String(text) if !text.is_empty() => Some(format!("{option}={text}")),
                value => whole_number(value).map(|number| format!("{option}={number}")),
            }
        };
        names.iter().filter_map(option).collect()
    }
}

/// The value that an argument says.
pub(super) fn parsed<T, E: Display>(
    name: &str,
    text: Option<String>,
    parse: impl FnOnce(&str) -> std::result::Result<T, E>,
) -> Result<Option<T>> {
    let Some(text) = text else { return Ok(None) };
    let message = |why| format!("`{name}` cannot be `{}`: {why}", clip(&text, 80));
    parse(&text).map(Some).map_err(|why| Failure::input(message(why), "correct the argument, or leave it out"))
}

/// Words as they follow a command in a shell.
pub(super) fn typed(words: &[String]) -> String {
    words.iter().map(|word| format!(" {}", quoted(word))).collect()
}
