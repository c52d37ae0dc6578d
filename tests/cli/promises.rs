//! The command keeps what version 0.4.0 promised: its options, names, exit codes, JSON fields and tools, and the files that it wrote.
//!
//! The files in `stored/0.4.0/` were recorded with that version, and are never changed. The command may say more than they do.

use crate::support::{Place, Ran, code};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::Stdio;

const RECORDS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/stored/0.4.0");

/// For each key, words with spaces between them.
type Words = BTreeMap<String, String>;

#[derive(Deserialize)]
struct Session {
    case: Vec<Case>,
}

/// A command or a call of a tool, and what the release answered.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Case {
    run: String,
    exit: i32,
    /// A file that the command writes. Its JSON is read in place of the output.
    file: Option<String>,
    tool: Option<String>,
    arguments: Value,
    /// Parts of the text, wherever its lines are wrapped.
    says: Vec<String>,
    /// The files in each folder.
    writes: Words,
    /// The fields of the object at each path, such as `.bugs[]`: `name:text`, `seeds[]:number`, or only `name` if it was empty.
    fields: Words,
    /// Values that occur at each path.
    values: Words,
}

/// What a JSON document contains, as pairs of a path and a word of [`Case::fields`] or [`Case::values`].
#[derive(Default)]
struct Contents {
    fields: BTreeSet<(String, String)>,
    values: BTreeSet<(String, String)>,
}

impl Contents {
    fn add(&mut self, path: &str, value: &Value) {
        match value {
            Value::Object(object) => {
                let parent = if path.is_empty() { "." } else { path };
                for (key, field) in object {
                    self.fields.insert((parent.into(), key.clone()));
                    self.fields.insert((parent.into(), format!("{key}{}", type_of(field))));
                    self.add(&format!("{path}.{key}"), field);
                }
            }
            Value::Array(items) => items.iter().for_each(|item| self.add(&format!("{path}[]"), item)),
            Value::String(text) => _ = self.values.insert((path.into(), text.clone())),
            other => _ = self.values.insert((path.into(), other.to_string())),
        }
    }
}

fn type_of(value: &Value) -> String {
    match value {
        Value::String(_) => ":text".into(),
        Value::Number(_) => ":number".into(),
        Value::Bool(_) => ":flag".into(),
        Value::Array(items) => format!("[]{}", items.first().map(type_of).unwrap_or_default()),
        Value::Object(_) | Value::Null => String::new(),
    }
}

fn read<T: DeserializeOwned>(name: &str) -> T {
    toml::from_str(&fs::read_to_string(Path::new(RECORDS).join(name)).unwrap()).unwrap()
}

fn pairs(words: &Words) -> impl Iterator<Item = (String, String)> {
    words.iter().flat_map(|(key, words)| words.split_whitespace().map(|word| (key.clone(), word.to_owned())))
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let target = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy(&path, &target);
        } else {
            fs::copy(&path, &target).unwrap();
        }
    }
}

/// Calls a tool. The output is `{"tool": its entry in the list, "result": its answer}`, and the answer's text stands in `err`.
fn call(place: &Place, tool: &str, arguments: &Value) -> Ran {
    let mut command = place.command(&["mcp", "--site", "https://example.org/", "--within", "600"]);
    let mut server = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut requests = server.stdin.take().unwrap();
    let mut replies = BufReader::new(server.stdout.take().unwrap()).lines();
    let mut ask = |method: &str, params: Value| {
        writeln!(requests, "{}", json!({ "jsonrpc": "2.0", "id": method, "method": method, "params": params }))
            .unwrap();
        let reply: Value = serde_json::from_str(&replies.next().unwrap().unwrap()).unwrap();
        assert!(reply["result"].is_object(), "{tool}: {reply}");
        reply["result"].clone()
    };
    ask("initialize", json!({ "protocolVersion": "2025-03-26" }));
    let list = ask("tools/list", json!({}));
    let entry = list["tools"].as_array().unwrap().iter().find(|entry| entry["name"] == tool);
    let result = ask("tools/call", json!({ "name": tool, "arguments": arguments }));
    drop(requests);
    Ran {
        code: server.wait().unwrap().code().unwrap(),
        out: json!({ "tool": entry, "result": result }).to_string(),
        err: result["content"][0]["text"].as_str().unwrap().to_owned(),
    }
}

#[test]
fn a_whole_number_for_a_tool_may_have_a_point() {
    let place = Place::new();
    let run = |seed: Value| call(&place, "run", &json!({ "scenario": "raft/leader_isolated", "seed": seed })).err;
    assert_eq!(run(json!(3.0)), run(json!(3)));
    assert!(run(json!(3.5)).contains("whole number"));
}

#[test]
fn the_tool_passes_no_sweep_of_a_file_that_misses_its_objective() {
    let text = "title = 'T'\npattern = 'services'\nduration = '2s'\nconfig.services.shop.errors = '20%'\n\
        expect.success_rate = '>= 99%'";
    let said = call(&Place::new(), "sweep", &json!({ "text": text, "seeds": 6 })).err;
    assert!(said.contains("UNKNOWN: 0 of 6 seeds") && said.contains("does not pass success_rate"), "{said}");
}

/// A property may be renamed or merged, as long as its former name is understood.
fn is_former_property(place: &Place, path: &str, name: &str) -> bool {
    path == ".properties[].name" && place.run(&["explain", name, "--json"]).out.contains("\"claim\"")
}

impl Case {
    /// What the release had, and the command has no longer.
    fn losses(&self, place: &Place) -> Vec<String> {
        let ran = match &self.tool {
            Some(tool) => call(place, tool, &self.arguments),
            None => place.run(&self.run.split(' ').collect::<Vec<_>>()),
        };
        if ran.code != self.exit {
            return vec![format!("exit code {}, which is now {}:\n{}{}", self.exit, ran.code, ran.out, ran.err)];
        }
        let text = ran.out.split_whitespace().chain(ran.err.split_whitespace()).collect::<Vec<_>>().join(" ");
        let mut contents = Contents::default();
        if !self.fields.is_empty() || !self.values.is_empty() {
            let json = self.file.as_ref().map_or(ran.out, |file| place.read(file));
            for document in serde_json::Deserializer::from_str(&json).into_iter() {
                contents.add("", &document.unwrap_or_else(|error| panic!("{}: {error}", self.run)));
            }
        }

        let texts = self.says.iter().filter(|part| !text.contains(*part));
        let files = pairs(&self.writes).filter(|(folder, file)| !place.path(folder).join(file).exists());
        let fields = pairs(&self.fields).filter(|field| !contents.fields.contains(field));
        // Messages of programs are hashed differently now. A tape refuses a replay whose events differ.
        let is_rehashed = |path: &str| path == ".digest" && self.run.contains("--tape");
        let values = pairs(&self.values)
            .filter(|value| !is_rehashed(&value.0))
            .filter(|value| !contents.values.contains(value) && !is_former_property(place, &value.0, &value.1));
        texts
            .map(|part| format!("the text `{part}`"))
            .chain(files.map(|(folder, file)| format!("the file {folder}/{file}")))
            .chain(fields.map(|(path, field)| format!("the field {field} of {path}")))
            .chain(values.map(|(path, value)| format!("the value {value} of {path}")))
            .collect()
    }
}

/// Runs the cases of a file in their order, in one copy of `folder/`.
fn assert_kept(name: &str) {
    let place = Place::new();
    copy(&Path::new(RECORDS).join("folder"), &place.path(""));
    let mut losses = Vec::new();
    for case in read::<Session>(name).case {
        let subject = case.tool.as_ref().unwrap_or(&case.run);
        losses.extend(case.losses(&place).iter().map(|loss| format!("`{subject}` has lost {loss}")));
    }
    assert!(losses.is_empty(), "{name}:\n{}", losses.join("\n"));
}

#[test]
#[ignore = "long"]
fn commands_take_their_options() {
    let place = Place::new();
    for (command, options) in read::<Words>("options.toml") {
        // What stands before `--help` is parsed, and nothing runs. Options may exclude each other, so each is tried alone.
        for option in options.split_whitespace().chain(["--help"]) {
            let words: Vec<&str> = command.split(' ').chain([option, "--help"]).collect();
            place.run(&words).exits(code::PASSED);
        }
    }
}

#[test]
#[ignore = "long"]
fn built_in_names_are_known() {
    assert_kept("names.toml");
}

#[test]
#[ignore = "long"]
fn commands_have_their_exit_codes_fields_and_files() {
    assert_kept("commands.toml");
}

#[test]
#[ignore = "long"]
fn tools_take_their_arguments_and_give_their_results() {
    assert_kept("tools.toml");
}

#[test]
fn stored_files_open_whole() {
    assert_kept("files.toml");
}

#[test]
#[ignore = "needs Go, Java, Python and Node.js"]
fn stored_answers_pass_their_lessons() {
    assert_kept("answers.toml");
}
