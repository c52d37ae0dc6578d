//! JSON for scripts.

use serde::Serialize;

/// A result with its keys in alphabetical order.
pub fn value(result: impl Serialize) -> serde_json::Value {
    serde_json::to_value(result).expect("results are plain data")
}

/// The value on one line.
pub fn line(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("results are plain data") + "\n"
}

/// The value, indented.
pub fn pretty(value: &impl Serialize) -> String {
    serde_json::to_string_pretty(value).expect("results are plain data") + "\n"
}
