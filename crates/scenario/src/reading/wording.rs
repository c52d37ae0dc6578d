//! What serde found wrong, in words for the person who wrote the file.

use super::cures::{self, Place};
use super::diagnostic::{Problem, help_for};
use super::findings::{Mistake, Wrong};
use faultlab_core::engine::printable::floor_boundary;
use std::ops::Range;

/// A range of the text, whatever the reader said.
pub(crate) fn within(text: &str, at: &Range<usize>) -> Range<usize> {
    let start = floor_boundary(text, at.start);
    start..floor_boundary(text, at.end).max(start)
}

/// The settings of all tables, which take a while to list.
type Places<'p> = &'p dyn Fn() -> &'p [Place];

/// A mistake that serde found.
pub(crate) fn problem(mistake: Mistake, text: &str, places: Places<'_>) -> Problem {
    let Mistake { at, table, wrong } = mistake;
    let at = within(text, &at);
    let table = table.iter().map(String::as_str).collect::<Vec<_>>();
    let (message, help) = match wrong {
        Wrong::Key(name, known) => {
            let what = if text[at.end..].starts_with(']') { "table" } else { "setting" };
            let help = cures::unknown_key(table.last().unwrap_or(&""), &name, known, places);
            (format!("unknown {what} `{name}`"), Some(help))
        }
        Wrong::Value(name, known) => {
            (format!("unknown value `{name}`"), Some(help_for("possible values", &name, known.iter().copied())))
        }
        Wrong::Missing(name) => (format!("`{name}` is missing"), Some(example(&name))),
        Wrong::Type { found, expected } => wrong_type(&found, &expected, &text[at.clone()], &table, places),
        Wrong::Other(message) => (message, None),
    };
    Problem::new(at, message, help)
}

/// How to add a setting that is missing.
pub(crate) fn example(name: &str) -> String {
    let value = match name {
        "title" => "\"What the scenario shows, as a claim\"",
        "duration" => "\"20s\"",
        "at" => "\"4s\"",
        "median" => "\"2ms\"",
        "p99" => "\"40ms\"",
        "from" | "to" | "who" | "node" => "\"n1\"",
        "rate" => "\"1MB/s\"",
        "share" => "\"5%\"",
        "by" => "\"200ms\"",
        "within" => "\"5s\"",
        "kinds" => "[\"crash\"]",
        _ => "..",
    };
    format!("add {name} = {value}")
}

/// A value of another type: `written` in the file under the last key of `path`.
fn wrong_type(
    found: &str,
    expected: &str,
    written: &str,
    path: &[&str],
    places: Places<'_>,
) -> (String, Option<String>) {
    let expected = match expected {
        "a string" => "a text in quotes",
        "a sequence" => "a list",
        "a boolean" => "true or false",
        "u8" => "a whole number from 0 to 255",
        "u16" => "a whole number from 0 to 65535",
        "u32" => "a whole number from 0 to 4294967295",
        "u64" | "usize" => "a whole number, 0 or more",
        "a map" | "map" => "a table",
        other if other.starts_with("struct ") => "a table",
        other => other,
    };
    let (key, table) = match path {
        [] => ("", ""),
        [key] => (*key, ""),
        [.., table, key] => (*key, *table),
    };
    if let Some(cure) = cures::meant(table, key) {
        return (format!("unknown setting `{key}`"), Some(cure));
    }
    let is_header = written.starts_with('[') && !written.contains('\n');
    let help = match (expected, found) {
        ("a list", "a table") if is_header => {
            Some(format!("there may be several: write [{written}] with double brackets"))
        }
        ("a table", "a list") if written.starts_with("[[") => {
            Some(format!("there is only one: write [{key}] with single brackets"))
        }
        ("a list", _) => Some(format!("write a list even of one: {key} = [{written}]")),
        ("a table", _) => {
            let braces = format!("write {key} = {{ .. }} with its settings in the braces");
            Some(match cures::belongs(table, key, places()) {
                // A fault can have the name of a setting of the network.
                Some(elsewhere) if table == "fault" => {
                    format!("{braces}. If it is meant for the whole run, {elsewhere}")
                }
                elsewhere => elsewhere.unwrap_or(braces),
            })
        }
        (number, text) if number.starts_with("a whole number") && is_number_in_quotes(text) => {
            Some(format!("write {key} = {}, without quotes", written.trim_matches(['"', '\''])))
        }
        ("a text in quotes", _) if !written.contains(['"', '\n']) => Some(format!("write {key} = \"{written}\"")),
        _ => None,
    };
    (format!("expected {expected}, found {found}"), help)
}

/// Whether what was found is a text of digits.
fn is_number_in_quotes(found: &str) -> bool {
    let text = found.strip_prefix("the text \"").and_then(|rest| rest.strip_suffix('"'));
    text.is_some_and(|text| text.trim().parse::<u64>().is_ok())
}
