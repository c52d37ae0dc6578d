//! What a key was meant to be that its table does not have.
//!
//! Similar spelling finds `timout`, but not `duration` in a fault, which is `for`, nor `nodes` at the top, which is right but belongs
//! to `[config]`. So words that people use for a setting are listed here, and the schema says in which table a key stands.

use super::diagnostic::{help_for, nearest};
use serde_json::Value;

/// In a table, words that people write, and the setting that they mean with an example.
const MEANT: [(&str, &[&str], &str); 21] = [
    ("story", &["steps", "captions"], "[[story.step]] above each caption"),
    ("fault", &["time", "when", "start", "starts", "begin", "begins", "from", "after"], "`at`, as in at = \"2s\""),
    (
        "fault",
        &["duration", "length", "lasts", "last", "during", "end", "ends", "stop", "timeout"],
        "`for`, as in for = \"2s\"",
    ),
    ("fault", &["repeat", "interval", "period", "again"], "`every`, as in every = \"5s\""),
    ("fault", &["kill", "stop_node", "restart", "node_crash", "shutdown"], "`crash`, as in crash = \"n1\""),
    ("fault", &["type", "kind", "action", "name", "fault"], "the fault's own key, as in crash = \"n1\""),
    ("fault", &["node", "nodes", "target", "targets", "who", "server"], "the fault's own key, as in crash = \"n1\""),
    ("fault", &["isolate", "split", "network_partition", "cut"], "`partition`, as in partition = [[\"n1\"], \"rest\"]"),
    ("fault", &["latency", "loss"], "`degrade`, as in degrade = { from = \"n1\", to = \"n2\", loss = \"30%\" }"),
    (
        "expect",
        &["violate", "violated", "violation", "violations", "breaks", "fails", "broken"],
        "`violates`, as in violates = [\"no-panic\"]",
    ),
    ("expect", &["ignore", "ignored", "skip"], "`ignores`, as in ignores = [\"no-panic\"]"),
    ("nemesis", &["faults", "type", "types", "actions"], "`kinds`, as in kinds = [\"crash\"]"),
    ("nemesis", &["duration", "length", "lasts"], "`for`, as in for = \"100ms..2s\""),
    ("nemesis", &["interval", "period", "rate"], "`every`, as in every = \"1s..3s\""),
    ("network", &["delay", "rtt", "ping", "lag"], "`latency`, as in latency = \"1ms..8ms\""),
    ("network", &["drop", "drop_rate", "packet_loss", "error_rate"], "`loss`, as in loss = \"2%\""),
    ("disk", &["latency", "fsync", "delay"], "`sync`, as in sync = \"1ms\""),
    ("", &["name", "claim", "description"], "`title`, as in title = \"What the scenario shows\""),
    ("", &["warmup", "warm_up"], "`measure_from`, as in measure_from = \"10s\""),
    ("", &["time", "length", "runtime", "run_time", "end"], "`duration`, as in duration = \"20s\""),
    ("", &["faults"], "`fault`: write [[fault]] above each one"),
];

/// A setting, and the table that it stands in: none for the top of the file.
pub(crate) struct Place {
    pub(crate) table: String,
    pub(crate) key: String,
}

/// The settings of a scenario by their tables, from its schema.
pub(crate) fn places(schema: &Value) -> Vec<Place> {
    let target = |property: &Value| {
        let items = property.get("items").unwrap_or(property);
        let choices = ["allOf", "anyOf"].iter().filter_map(|key| items.get(key)?.as_array()).flatten();
        let reference = std::iter::once(items).chain(choices).find_map(|value| value.get("$ref")?.as_str());
        schema.pointer(reference?.strip_prefix('#')?).and_then(|table| table.get("properties")?.as_object())
    };
    let mut places = Vec::new();
    for (name, property) in schema.get("properties").and_then(Value::as_object).into_iter().flatten() {
        match target(property) {
            None => places.push(Place { table: String::new(), key: name.clone() }),
            Some(inner) => {
                for (key, property) in inner {
                    places.push(Place { table: name.clone(), key: key.clone() });
                    // A list of tables has no single line to write below.
                    let nested = target(property).filter(|_| property.get("items").is_none());
                    let keys = nested.into_iter().flat_map(|table| table.keys());
                    places.extend(keys.map(|nested| Place { table: format!("{name}.{key}"), key: nested.clone() }));
                }
            }
        }
    }
    places
}

/// What the key `written` in this table was meant to be, where that has a name of its own.
pub(super) fn meant(table: &str, written: &str) -> Option<String> {
    let written = written.to_lowercase().replace('-', "_");
    let known = MEANT.iter().find(|(of, words, _)| *of == table && words.contains(&written.as_str()));
    known.map(|(.., meant)| format!("write {meant}"))
}

/// The other table that has this key. One within this table comes first.
pub(crate) fn belongs(table: &str, written: &str, places: &[Place]) -> Option<String> {
    // A fault and an expectation have keys of their own for nearly everything.
    let is_general = |place: &&Place| !["fault", "clock"].iter().any(|own| place.table.starts_with(own));
    let others = || places.iter().filter(|place| place.key == written && place.table != table).filter(is_general);
    let within = others().find(|place| place.table.split_once('.').is_some_and(|(outer, _)| outer == table));
    let place = within.or_else(|| others().find(|place| !place.table.contains('.')))?;
    Some(match place.table.as_str() {
        "" => format!("`{written}` belongs at the top of the file, above the first [table]"),
        table => format!("`{written}` belongs to [{table}]: write it below that line"),
    })
}

/// What to do about a key that its table does not have.
pub(super) fn unknown_key<'p>(table: &str, written: &str, known: &[&str], places: impl Fn() -> &'p [Place]) -> String {
    // Every selector has this key, whatever the fault.
    if known.contains(&"random") && ["count", "number", "n"].contains(&written) {
        return "write `random`, as in { role = \"follower\", random = 2 }".to_owned();
    }
    let similar = nearest(written, known.iter().copied()).filter(|near| near.eq_ignore_ascii_case(written));
    match meant(table, written).or_else(|| belongs(table, written, places())) {
        Some(cure) if similar.is_none() => cure,
        _ => help_for("settings here", written, known.iter().copied()),
    }
}
