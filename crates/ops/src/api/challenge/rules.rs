//! What an answer may change. All that a challenge does not allow is refused, so no new setting can become a way around it.

use super::Challenge;
use crate::changes;
use faultlab_scenario::{Problem, locate};
use toml::de::DeTable;
use toml::{Table, Value};

/// Keys that have no effect on a grade.
const HARMLESS: [&str; 3] = ["title", "about", "seed"];

/// A value in which an answer differs from the scenario of its challenge.
pub(super) struct Change {
    pub(super) path: Vec<String>,
    before: Option<Value>,
}

/// All that an answer has changed, in the order of the keys.
pub(super) fn changes(start: &Table, answer: &Table) -> Vec<Change> {
    let mut found = Vec::new();
    compare(&[], Some(&start.clone().into()), Some(&answer.clone().into()), &mut found);
    found.retain(|change| !change.path.first().is_some_and(|key| HARMLESS.contains(&key.as_str())));
    found.sort_by(|one, other| one.path.cmp(&other.path));
    found
}

fn compare(path: &[String], before: Option<&Value>, after: Option<&Value>, found: &mut Vec<Change>) {
    let below = |key: &str| [path, &[key.to_owned()]].concat();
    match (before, after) {
        _ if before == after => {}
        (Some(Value::Table(old)), Some(Value::Table(new))) => {
            for key in old.keys().chain(new.keys().filter(|key| !old.contains_key(*key))) {
                compare(&below(key), old.get(key), new.get(key), found);
            }
        }
        (Some(Value::Array(old)), Some(Value::Array(new))) if old.len() == new.len() => {
            for (index, (old, new)) in old.iter().zip(new).enumerate() {
                compare(&below(&index.to_string()), Some(old), Some(new), found);
            }
        }
        // A whole table counts as one change, even if all its keys are allowed: its presence can switch a mechanism on or off.
        _ => found.push(Change { path: path.to_vec(), before: before.cloned() }),
    }
}

impl Challenge {
    pub(super) fn allows(&self, change: &Change) -> bool {
        self.settings.keys().filter_map(|key| changes::keys(key)).any(|allowed| change.path.starts_with(&allowed))
    }

    /// Why a change of the answer `text` is no solution, and how to undo it.
    pub(super) fn refuse(&self, change: &Change, text: &str) -> Problem {
        let key = change.path.join(".");
        let undo = match &change.before {
            None => format!("remove `{key}`"),
            Some(Value::Table(_) | Value::Array(_)) => format!("restore `{key}` as it was at the start"),
            Some(value) => format!("set `{key}` back to {value}"),
        };
        let allowed: Vec<&str> = self.settings.keys().map(String::as_str).collect();
        let help = format!("{undo}; you may change {}", allowed.join(", "));
        problem(text, &change.path, reason(&change.path), help)
    }
}

/// A mistake at the value under `path`, or at the nearest table if the value is missing.
pub(super) fn problem(text: &str, path: &[String], message: String, help: String) -> Problem {
    let (file, _) = DeTable::parse_recoverable(text);
    let path: Vec<&str> = path.iter().map(String::as_str).collect();
    Problem::new(locate(file.get_ref(), &path), message, help)
}

fn reason(path: &[String]) -> String {
    let keys: Vec<&str> = path.iter().map(String::as_str).collect();
    let sentence = match keys[..] {
        ["duration" | "measure_from" | "limits", ..] => {
            "a run of another length is no solution: the system must last for the whole run"
        }
        ["fault" | "nemesis", ..] => "changing the faults is no solution: they are what the system must survive",
        ["workload" | "operation", ..] => "changing the load is no solution: the users keep coming as they do",
        ["expect", "ignores" | "violates", ..] => "excusing a property is no solution: every property must hold",
        ["expect", ..] => "changing the goals is no solution: the settings must reach them",
        ["variants", ..] => "changing the variants is no solution: the same settings must work in each of them",
        ["network" | "disk" | "nodes" | "clock" | "regions" | "schedule", ..] => {
            "other machines or another network are no solution: the system must work on these"
        }
        ["config", .., "time" | "wait" | "work" | "workers" | "cores" | "instances" | "nodes" | "startup"] => {
            "faster or more servers are no solution: the budget does not pay for them"
        }
        _ => return format!("changing `{}` is no solution: it is a fixed part of this challenge", path.join(".")),
    };
    sentence.to_owned()
}
