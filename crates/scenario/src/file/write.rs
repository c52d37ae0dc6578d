//! A scenario as a file that a person can read.
//!
//! Only what differs from the defaults is written, with settings that hold several values in one line, so that a file made
//! here looks like one made by hand. Read again it gives an equal scenario, and therefore the same run.
//!
//! A [`Document`] is the content of such a file, as a tree that can be cut and changed without knowing what it means. Reading it shows
//! whether what is left is a scenario.

use super::Scenario;
use super::usual::Usual;
use crate::reading::reader;
use crate::tables::check::CheckTable;
use crate::tables::machines::ClockTable;
use crate::tables::select::every_node;
use serde::Serialize;
use std::fmt::Write as _;
use toml::{Table, Value};

/// What stands in a scenario file.
#[derive(Clone, Debug, PartialEq)]
pub struct Document(pub Table);

impl Document {
    /// The file's text, under comments that say `remarks`.
    pub fn text(&self, remarks: &[String]) -> String {
        let mut out = String::new();
        for line in remarks.iter().flat_map(|remark| remark.lines()) {
            let _ = writeln!(out, "{}", format!("# {line}").trim_end());
        }
        emit(&mut out, "", &self.0);
        out
    }

    /// A name as a key of TOML: in quotes if it needs them.
    pub fn key(name: &str) -> String {
        quoted(name)
    }
}

/// The scenario as a document, without settings that have the defaults of its pattern.
pub(crate) fn document(file: &Scenario, usual: &Usual, [config, workload]: [Table; 2]) -> Document {
    let silent = as_table(&silent(usual));
    let mut said = as_table(file);
    for (name, value) in &mut said {
        if let (Value::Table(table), Some(Value::Table(default))) = (value, silent.get(name)) {
            *table = without(table, default);
        }
    }
    for clock in said.get_mut("clock").and_then(Value::as_array_mut).into_iter().flatten() {
        forget_what_is_right(clock);
    }
    for (name, own) in [("config", config), ("workload", workload)] {
        said.insert(name.to_owned(), Value::Table(own));
    }
    if let Some(check) = &file.check {
        said.insert("check".into(), without(&as_table(check), &as_table(&CheckTable::default())).into());
    }
    said.retain(|name, value| match value {
        Value::Table(table) => !table.is_empty(),
        Value::Array(array) => !array.is_empty(),
        // The seed is said even if it is the default: it is what a reader wants to change.
        _ => name == "seed" || silent.get(name) != Some(value),
    });
    Document(said)
}

/// A scenario of which everything has its default.
pub(crate) fn silent(usual: &Usual) -> Scenario {
    let least = [("title", ""), ("pattern", ""), ("duration", "0s")];
    let least = least.map(|(key, value)| (key.to_owned(), Value::String(value.to_owned())));
    let mut silent: Scenario = reader::made(&least.into_iter().collect()).expect("everything else has a default");
    usual.fill(&mut silent, |_, _| false);
    silent
}

/// The settings of a table that differ from `usual`.
pub(crate) fn without(table: &Table, usual: &Table) -> Table {
    let differs = |(key, value): &(&String, &Value)| usual.get(*key) != Some(*value);
    table.iter().filter(differs).map(|(key, value)| (key.clone(), value.clone())).collect()
}

/// A clock says only in which way it is wrong.
fn forget_what_is_right(clock: &mut Value) {
    let right = ClockTable { node: every_node(), offset: Default::default(), drift: Default::default() };
    let right = as_table(&right);
    if let Value::Table(clock) = clock {
        clock.retain(|key, value| key == "node" || right.get(key) != Some(value));
    }
}

/// Settings as a table.
pub(crate) fn as_table(value: &impl Serialize) -> Table {
    Table::try_from(value).expect("a scenario is plain data")
}

/// Writes settings first and tables after them, as TOML demands, each list of tables as sections.
fn emit(out: &mut String, path: &str, table: &Table) {
    for (key, value) in table.iter().filter(|(_, value)| !is_section(path, value)) {
        let _ = match value.as_array().filter(|_| path == "schedule") {
            Some(steps) => {
                let lines: Vec<String> = steps.iter().map(|step| format!("    {step},\n")).collect();
                writeln!(out, "{key} = [\n{}]", lines.concat())
            }
            None => writeln!(out, "{} = {value}", quoted(key)),
        };
    }
    for (key, value) in table.iter().filter(|(_, value)| is_section(path, value)) {
        let path = match path {
            "" => quoted(key),
            path => format!("{path}.{}", quoted(key)),
        };
        match value {
            Value::Table(table) => {
                if table.values().any(|value| !is_section(&path, value)) {
                    let _ = write!(out, "\n[{path}]\n");
                }
                emit(out, &path, table);
            }
            Value::Array(tables) => {
                for table in tables.iter().filter_map(Value::as_table) {
                    let _ = write!(out, "\n[[{path}]]\n");
                    for (key, value) in table {
                        let _ = writeln!(out, "{} = {value}", quoted(key));
                    }
                }
            }
            _ => unreachable!("only tables are sections"),
        }
    }
}

/// Tables at the top, lists of tables anywhere, and named tables in `[config]` such as the services, are sections of their own; what is deeper stands in one line. So does each step of a
/// schedule.
fn is_section(path: &str, value: &Value) -> bool {
    match value {
        Value::Table(table) if path == "config" => table.len() > 1 && table.values().all(Value::is_table),
        Value::Table(_) => path.is_empty(),
        Value::Array(array) => path != "schedule" && !array.is_empty() && array.iter().all(Value::is_table),
        _ => false,
    }
}

/// A key, in quotes if it needs them.
fn quoted(key: &str) -> String {
    let bare = |letter: char| letter.is_ascii_alphanumeric() || letter == '_' || letter == '-';
    match !key.is_empty() && key.chars().all(bare) {
        true => key.to_owned(),
        false => Value::String(key.to_owned()).to_string(),
    }
}
