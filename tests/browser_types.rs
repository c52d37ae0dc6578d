//! The browser's types follow from the results in Rust. `TYPES=overwrite` writes them anew.

use faultlab_ops::api::{Mistake, answers, architecture, challenge, results};
use schemars::generate::SchemaSettings;
use serde_json::Value;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/book/web/simulator/types.js");
const MARK: &str = "// The rest is generated: `TYPES=overwrite cargo test --test browser_types`.\n";

fn generated() -> String {
    let mut generator = SchemaSettings::default().for_serialize().into_generator();
    generator.subschema_for::<(answers::Loaded, answers::Failure, answers::Shrunk, answers::Ranked)>();
    generator.subschema_for::<(answers::Imported, answers::Judged, results::capacity::Capacity)>();
    generator.subschema_for::<(answers::SweepProgress, answers::ShrinkProgress, answers::StepProgress)>();
    generator.subschema_for::<(challenge::Brief, challenge::Grade, Mistake, architecture::Outline)>();
    let typedef = |(name, schema): (&String, &Value)| format!(" * @typedef {{{}}} {name}\n", type_of(schema));
    format!("/**\n{} */\n\nexport {{}};\n", generator.definitions().iter().map(typedef).collect::<String>())
}

fn type_of(schema: &Value) -> String {
    let union = |types: Vec<String>| types.join(" | ");
    if let Some(reference) = schema["$ref"].as_str() {
        return reference.trim_start_matches("#/$defs/").to_owned();
    }
    if let Some(alternatives) = schema["anyOf"].as_array() {
        return union(alternatives.iter().map(type_of).collect());
    }
    if let Some(words) = schema["enum"].as_array() {
        return union(words.iter().map(|word| word.to_string().replace('"', "'")).collect());
    }
    match &schema["type"] {
        Value::Array(kinds) => union(kinds.iter().map(|kind| of_kind(kind, schema)).collect()),
        Value::Null => "unknown".to_owned(),
        kind => of_kind(kind, schema),
    }
}

fn of_kind(kind: &Value, schema: &Value) -> String {
    let field = |(name, field): (&String, &Value)| {
        let is_required = schema["required"].as_array().is_some_and(|names| names.iter().any(|it| it == name));
        format!("{name}{}: {}", if is_required { "" } else { "?" }, type_of(field))
    };
    match (kind.as_str().expect("a type has a name"), schema["properties"].as_object()) {
        ("object", Some(fields)) => format!("{{ {} }}", fields.iter().map(field).collect::<Vec<_>>().join(", ")),
        ("object", None) => format!("Record<string, {}>", type_of(&schema["additionalProperties"])),
        ("array", _) => match type_of(&schema["items"]) {
            union if union.contains(" | ") => format!("({union})[]"),
            item => format!("{item}[]"),
        },
        ("integer", _) => "number".to_owned(),
        (other, _) => other.to_owned(),
    }
}

#[test]
#[allow(clippy::disallowed_methods, reason = "the variable only chooses between comparing and writing")]
fn the_types_of_the_browser_are_those_of_the_results() {
    let stored = std::fs::read_to_string(FILE).unwrap();
    let (by_hand, _) = stored.split_once(MARK).expect("the file marks its generated part");
    let fresh = format!("{by_hand}{MARK}{}", generated());
    if std::env::var("TYPES").is_ok_and(|value| value == "overwrite") {
        return std::fs::write(FILE, fresh).unwrap();
    }
    assert!(stored == fresh, "{FILE} is stale: run `TYPES=overwrite cargo test --test browser_types`");
}
