//! What a file says, for a reader who has not opened it: its story, its faults, and what each variant changes.

use super::head;
use crate::Context;
use crate::layout::{FACT, fact, wrapped};
use faultlab_scenario::RunReport;
use toml::{Table, Value};

/// How many faults are told.
const MOST_FAULTS: usize = 4;

/// The keys of a fault that say when it happens, in the order in which they are told.
const TIMES: [&str; 5] = ["at", "upon", "for", "every", "until"];

/// What stands above the table of a file's variants; `report` is that of the file as it is written.
pub(super) fn introduction(cx: &Context, file: &Table, report: &RunReport) -> String {
    let mut out = head(cx, report, "") + "\n";
    // The lines of the text were broken for the file.
    let about = file.get("about").and_then(Value::as_str).unwrap_or_default();
    let about = about.split_whitespace().collect::<Vec<_>>().join(" ");
    if !about.is_empty() {
        out += &format!("{}\n\n", wrapped(&about, ""));
    }
    match faults(file) {
        faults if faults.is_empty() => out,
        faults => format!("{out}{}\n", fact("Faults", &wrapped(&faults.join(" · "), FACT))),
    }
}

fn faults(file: &Table) -> Vec<String> {
    let written = file.get("fault").and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
    let mut told: Vec<String> = written.iter().take(MOST_FAULTS).filter_map(Value::as_table).map(fault).collect();
    if written.len() > MOST_FAULTS {
        told.push(format!("{} more", written.len() - MOST_FAULTS));
    }
    if file.contains_key("nemesis") {
        told.push("random faults".into());
    }
    told
}

/// `crash n1 at 4s for 100ms`.
fn fault(fault: &Table) -> String {
    let what = fault.iter().map(|(key, value)| (key.as_str(), value)).filter(|(key, _)| !TIMES.contains(key));
    let when = TIMES.into_iter().filter_map(|key| Some((key, fault.get(key)?)));
    what.chain(when).map(|(key, value)| format!("{key} {}", plain(value))).collect::<Vec<_>>().join(" ")
}

/// The settings that a variant changes, as `config.r = 2`. What it expects is no part of the system.
pub(super) fn changes(file: &Table, variant: &str) -> Vec<String> {
    let changed = file.get("variants").and_then(|variants| variants.get(variant)?.as_table());
    let mut told = Vec::new();
    for (key, value) in changed.into_iter().flatten() {
        if !matches!(key.as_str(), "expect" | "title" | "about") {
            flatten(key, value, &mut told);
        }
    }
    told
}

fn flatten(key: &str, value: &Value, told: &mut Vec<String>) {
    match value {
        Value::Table(table) => table.iter().for_each(|(inner, value)| flatten(&format!("{key}.{inner}"), value, told)),
        Value::String(text) if text.is_empty() => told.push(format!("no {key}")),
        Value::Array(list) if key == "fault" && list.is_empty() => told.push("no faults".into()),
        Value::Array(list) if key == "fault" => told.extend(list.iter().filter_map(Value::as_table).map(fault)),
        _ => told.push(format!("{key} = {}", plain(value))),
    }
}

/// A value as the file has it, on one line and without quotes.
fn plain(value: &Value) -> String {
    value.to_string().replace('"', "").replace('\n', " ")
}
