//! The operations that a test prints as lines of JSON, among whatever else it logs.

use super::source_code;
use crate::node::Tape;
use faultlab_core::engine::NodeId;
use faultlab_history::history::jsonl;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// The fields that structured loggers add. Any other field may be a misspelt one, which the judge reports.
const OF_LOGGERS: [&str; 12] =
    ["time", "ts", "timestamp", "level", "msg", "message", "error", "pid", "hostname", "logger", "caller", "source"];

/// A file for `faultlab judge`. Each operation gets its time, and its node as a part of its process.
///
/// What looks like an operation and is none, such as a dictionary that Python has printed, stays in it. The judge reports that.
pub(crate) fn history(tape: &Tape, model: &str) -> String {
    let mut text =
        json!({ "format": jsonl::FORMAT, "format_version": jsonl::FORMAT_VERSION, "model": model }).to_string();
    // The processes whose operation has not ended.
    let mut waiting = BTreeSet::new();
    for (time, entry) in tape.timed() {
        let Some(machine) = tape.plan().map(|plan| plan.machines.get(NodeId(entry.node))).filter(|it| it.job.is_test())
        else {
            continue;
        };
        // A logger may put its prefix before the object.
        let objects = entry.step.log.iter().filter_map(|line| Some(line.split_at(line.find('{')?)));
        for (_, object) in objects.filter(|(before, _)| !source_code::precedes(before)) {
            let Some(Ok(mut event)) =
                serde_json::Deserializer::from_str(object).into_iter::<Map<String, Value>>().next()
            else {
                if looks_like_event(object) {
                    text += &format!("\n{object}");
                }
                continue;
            };
            let process = match event.get("process") {
                None => machine.name.clone(),
                Some(Value::String(own)) => format!("{}/{own}", machine.name),
                Some(own) => format!("{}/{own}", machine.name),
            };
            let Some(kind) = kind_of(&event, waiting.contains(&process)) else { continue };
            if kind == "invoke" {
                waiting.insert(process.clone());
            } else {
                waiting.remove(&process);
            }
            event.retain(|key, _| !OF_LOGGERS.contains(&key.as_str()));
            event.insert("type".into(), kind.into());
            event.insert("process".into(), process.into());
            event.insert("t".into(), time.as_nanos().into());
            text += &format!("\n{}", Value::Object(event));
        }
    }
    text + "\n"
}

/// Whether the word `type` is followed by one of its values.
fn looks_like_event(text: &str) -> bool {
    let text = text.to_lowercase();
    let words: Vec<&str> = text.split(|it: char| !it.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let kinds = ["invoke", "ok", "fail", "failed", "info", "unknown"];
    words.windows(2).any(|pair| pair[0] == "type" && kinds.contains(&pair[1]))
}

/// The `type` of an event in the judge's words; `None` for another line of a structured log.
fn kind_of(event: &Map<String, Value>, is_awaited: bool) -> Option<String> {
    const FIELDS: [&str; 7] = ["type", "f", "key", "value", "process", "error", "time"];
    let kind = event.get("type")?.as_str()?.to_lowercase();
    let is_event = event.contains_key("f") || is_awaited && event.keys().all(|key| FIELDS.contains(&key.as_str()));
    match kind.as_str() {
        "invoke" | "ok" | "failed" | "unknown" => Some(kind),
        // Jepsen's words.
        "fail" => Some("failed".into()),
        "info" => is_event.then(|| "unknown".into()),
        _ => is_event.then_some(kind),
    }
}
