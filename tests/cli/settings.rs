//! Every setting that the schema names: an unknown key beside it is refused, and so is, or is run, the largest value in it.

use faultlab::patterns;
use faultlab_scenario::{AnyPattern, RunOptions, load};
use serde_json::{Value, json};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Puts a value into its place in a file.
type Place<'p> = &'p dyn Fn(Value) -> Value;

/// Visits every part of a schema, with a function that makes a file with a value in that part's place.
fn walk(root: &Value, part: &Value, place: Place<'_>, visit: &mut dyn FnMut(&Value, Place<'_>)) {
    let part = resolve(root, part);
    visit(part, place);
    for alternative in ["anyOf", "oneOf"].iter().filter_map(|key| part.get(key)?.as_array()).flatten() {
        walk(root, alternative, place, visit);
    }
    if let Some(items) = part.get("items") {
        walk(root, items, &|item| place(json!([item])), visit);
    }
    for (name, property) in part.get("properties").and_then(Value::as_object).into_iter().flatten() {
        let beside = least(root, part);
        let within = |value| {
            let mut table = beside.clone();
            table[name] = value;
            place(table)
        };
        walk(root, property, &within, visit);
    }
}

/// Follows a reference, also where it stands alone beside a comment.
fn resolve<'s>(root: &'s Value, part: &'s Value) -> &'s Value {
    let reference = part.get("$ref").or_else(|| part.get("allOf")?.get(0)?.get("$ref")).and_then(Value::as_str);
    reference.map_or(part, |path| root.pointer(path.trim_start_matches('#')).expect("a definition"))
}

/// The least that can stand in a part's place.
fn least(root: &Value, part: &Value) -> Value {
    let part = resolve(root, part);
    if let Some(value) = part.get("const").or_else(|| part.get("enum")?.get(0)) {
        return value.clone();
    }
    if let Some(alternatives) = part.get("anyOf").or_else(|| part.get("oneOf")) {
        return least(root, &alternatives[0]);
    }
    match part["type"].as_str().or_else(|| part["type"][0].as_str()).unwrap_or("object") {
        "string" => part.get("examples").map_or(json!("x"), |examples| examples[0].clone()),
        "integer" | "number" => part.get("minimum").cloned().unwrap_or(json!(1)),
        "boolean" => json!(true),
        "array" => json!([least(root, &part["items"])]),
        _ => {
            let required = part.get("required").and_then(Value::as_array).into_iter().flatten();
            let entry = |name: &Value| {
                (name.as_str().unwrap().to_owned(), least(root, &part["properties"][name.as_str().unwrap()]))
            };
            Value::Object(required.map(entry).collect())
        }
    }
}

/// A file with a line for each key at the top, and a short run unless it says otherwise.
fn text(file: &Value) -> String {
    let mut file = file.clone();
    let usual = [("limits", json!({ "events": 50 })), ("nodes", json!({ "work": "100us" }))];
    for (name, value) in usual {
        file.as_object_mut().unwrap().entry(name).or_insert(value);
    }
    let lines = file.as_object().unwrap().iter();
    lines.map(|(name, value)| format!("{name} = {}\n", toml::Value::try_from(value).unwrap())).collect()
}

/// The schema of a pattern's files. All patterns share everything but two tables, so only the first is walked whole.
fn schemas() -> impl Iterator<Item = (&'static dyn AnyPattern, Value)> {
    let raft =
        patterns::ALL.iter().find(|pattern| pattern.name() == "raft").expect("the pattern with the most settings");
    let others = patterns::ALL.iter().filter(|pattern| pattern.name() != "raft").map(|pattern| {
        let mut schema = pattern.schema().to_value();
        let own = |name: &String| ["title", "pattern", "duration", "config", "workload"].contains(&name.as_str());
        schema["properties"].as_object_mut().unwrap().retain(|name, _| own(name));
        (*pattern, schema)
    });
    std::iter::once((*raft, raft.schema().to_value())).chain(others)
}

#[test]
fn every_table_refuses_a_key_that_it_does_not_have() {
    let mut tables = 0;
    for (_, schema) in schemas() {
        walk(&schema, &schema, &|file| file, &mut |part, place| {
            if part.get("additionalProperties") != Some(&json!(false)) {
                return;
            }
            let mut table = least(&schema, part);
            table["no_such_key"] = json!(1);
            let text = text(&place(table));
            let line = 1 + text.lines().position(|line| line.contains("no_such_key")).unwrap();
            let refused =
                load(patterns::ALL, "x.toml", &text).err().unwrap_or_else(|| panic!("accepted:\n{text}")).to_string();
            let named = |said: &str| said.starts_with(&format!("x.toml:{line}:")) && said.contains("`no_such_key`");
            assert!(refused.lines().any(named), "{text}\n{refused}");
            tables += 1;
        });
    }
    assert!(tables > 100, "only {tables} tables were tried");
}

/// The extremes of a quantity or a number, the largest last; empty for anything else.
fn extremes(part: &Value) -> Vec<Value> {
    let texts = |texts: &[&str]| texts.iter().map(|text| json!(text)).collect();
    match part.get("examples").and_then(|examples| examples[0].as_str()) {
        Some("150ms") => texts(&["0s", "1ns", "18446744073s"]),
        Some("150ms..300ms") => texts(&["0s", "0s..18446744073s", "18446744073s"]),
        Some("-2s") => texts(&["-8760h", "8760h", "18446744073s"]),
        Some("200/s") => texts(&["1/h", "1000000/s", "18446744073709551/s"]),
        Some("0.2%") => texts(&["0%", "1ppm", "100%"]),
        Some("-200ppm") => texts(&["-50%", "100%", "9223372036854775807ppm"]),
        Some("64KB") => texts(&["1B", "1TB", "9223372036854775807B"]),
        Some("1MB/s") => texts(&["1B/s", "1TB/s", "9223372036854775807B/s"]),
        _ if part["type"] == "integer" || part["type"][0] == "integer" => {
            let bounds = ["minimum", "maximum"].iter().filter_map(|bound| part.get(bound).cloned());
            bounds.chain([json!(0), json!(u32::MAX), json!(i64::MAX)]).collect()
        }
        _ => Vec::new(),
    }
}

/// Runs a file. Says why it was refused, if it was.
fn run(text: &str) -> Option<String> {
    let run = || match load(patterns::ALL, "x.toml", text) {
        Ok(scenario) => {
            scenario.run(&RunOptions::default());
            None
        }
        Err(refused) => Some(refused.to_string()),
    };
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|_| panic!("this file panics:\n{text}"))
}

#[test]
fn the_largest_values_are_run_or_refused() {
    let (mut ran, mut refused) = (0, 0);
    for (_, schema) in schemas() {
        walk(&schema, &schema, &|file| file, &mut |part, place| {
            for value in extremes(part) {
                match run(&text(&place(value))) {
                    Some(_) => refused += 1,
                    None => ran += 1,
                }
            }
        });
    }
    assert!(ran > 300 && refused > 300, "{ran} ran, {refused} were refused");
}

#[test]
fn numbers_beyond_those_of_toml_are_refused_with_the_largest() {
    let head = "title = \"x\"\npattern = \"raft\"\nduration = \"1s\"\n";
    for setting in
        ["seed = 18446744073709551615", "limits.events = 9223372036854775808", "config.nodes = 99999999999999999999999"]
    {
        let refused = run(&format!("{head}{setting}\n")).expect(setting);
        assert!(refused.starts_with("x.toml:4:") && refused.contains("9223372036854775807"), "{refused}");
    }
}
