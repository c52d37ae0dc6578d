//! JSON as Jepsen's tools write it: the entries of [EDN maps](super::maps), with texts in place of keywords.
//!
//! ```json
//! [{"type":"invoke","process":0,"f":"write","value":1,"index":0},
//!  {"type":"ok","process":0,"f":"write","value":1,"index":1}]
//! ```
//!
//! The objects stand in one array, or one after the other. Line breaks mean nothing.

use super::described::Described;
use super::jsonl::plain;
use super::{BadHistory, Datum, Recorder};
use serde::Deserialize;

const HELP: &str = "expected such as {\"type\":\"invoke\",\"process\":0,\"f\":\"write\",\"value\":1}";

/// The entries that matter; others are passed over.
#[derive(Deserialize)]
struct Entries {
    #[serde(alias = ":type")]
    r#type: String,
    #[serde(default, alias = ":process")]
    process: Datum,
    #[serde(default, alias = ":f")]
    f: Option<String>,
    #[serde(default, alias = ":key")]
    key: Option<Datum>,
    #[serde(default, alias = ":value")]
    value: Datum,
    #[serde(default, alias = ":time", alias = "t")]
    time: Datum,
    #[serde(default, alias = ":index")]
    index: Datum,
}

/// Takes all objects of a text.
pub(super) fn take_all(recorder: &mut Recorder, text: &str) -> Result<(), BadHistory> {
    let mut at = Place { rest: text, line: 1 };
    at.pass(char::is_whitespace);
    let array = at.rest.starts_with('[');
    if array {
        at.go(1);
    }
    loop {
        at.pass(|letter| letter.is_whitespace() || letter == ',');
        match at.rest.chars().next() {
            None if array => return Err(BadHistory::at(at.line, "the text ends, but its array is not closed", HELP)),
            None => return Ok(()),
            Some(']') if array => {
                at.go(1);
                at.pass(char::is_whitespace);
                let message = "there is more after the end of the array";
                let end = at.rest.is_empty();
                return if end { Ok(()) } else { Err(BadHistory::at(at.line, message, "leave it out")) };
            }
            _ => {}
        }
        let mut values = serde_json::Deserializer::from_str(at.rest).into_iter::<Entries>();
        let entries = match values.next() {
            Some(Ok(entries)) => entries,
            Some(Err(error)) => {
                let line = at.line + error.line().saturating_sub(1) as u32;
                return Err(BadHistory::at(line, format!("the event cannot be read: {}", plain(&error)), HELP));
            }
            None => return Ok(()),
        };
        let Entries { r#type, process, f, key, value, time, index } = entries;
        let event = Described {
            line: at.line,
            process,
            kind: r#type.into(),
            function: f.map(|name| name.trim_start_matches(':').to_owned().into()),
            key,
            value,
            time: time.int(),
            index: index.int(),
        };
        event.record(recorder, HELP)?;
        let taken = values.byte_offset();
        at.go(taken);
    }
}

/// Where the reader is.
struct Place<'a> {
    rest: &'a str,
    line: u32,
}

impl Place<'_> {
    fn go(&mut self, bytes: usize) {
        let (passed, rest) = self.rest.split_at(bytes);
        self.line += passed.bytes().filter(|byte| *byte == b'\n').count() as u32;
        self.rest = rest;
    }

    fn pass(&mut self, blank: impl Fn(char) -> bool) {
        self.go(self.rest.len() - self.rest.trim_start_matches(blank).len());
    }
}
