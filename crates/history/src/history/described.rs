//! An event as a file describes it, whatever the notation: what its type, its process and its value mean.
//!
//! - `:fail` means that the operation did not happen, whatever it asked. It shows nothing about the object.
//! - `:info`, or `:timed-out` in place of a value, means that the outcome is unknown. The process may go on; the operation
//!   stays open.
//! - `:ok` of a `cas` repeats the argument; the answer is *swapped*. Recorders that write `true` or `false` instead are
//!   taken at their word.
//! - Times may go back a little, because clients take them before their events are written down in order; they may also be
//!   missing, or -1. The order of the lines is the order of the events.
//! - `:nemesis` is no client. What it does is kept as an [`Incident`](super::Incident).

use super::recorder::{Event, EventKind, Recorder};
use super::{BadHistory, Datum};
use faultlab_core::engine::Time;
use faultlab_core::engine::trace::Outcome;
use std::borrow::Cow;

/// The entries of an event that matter. An entry that the file leaves out is nil.
#[derive(Debug, Default)]
pub(super) struct Described<'a> {
    pub(super) line: u32,
    pub(super) process: Datum,
    pub(super) kind: Cow<'a, str>,
    pub(super) function: Option<Cow<'a, str>>,
    pub(super) key: Option<Datum>,
    pub(super) value: Datum,
    pub(super) time: Option<i64>,
    pub(super) index: Option<i64>,
}

impl Described<'_> {
    /// Hands the event to the recorder.
    pub(super) fn record(self, recorder: &mut Recorder, help: &str) -> Result<(), BadHistory> {
        let line = self.line;
        let bad = |message: String| BadHistory::at(line, message, help);
        if let Some(index) = self.index {
            recorder.index(index, line)?;
        }
        let time = self.time.filter(|nanos| *nanos >= 0).map(|nanos| Time::from_nanos(nanos as u64));
        let function = self.function.or_else(|| is_transaction(&self.value).then_some("txn".into()));
        let process: Cow<str> = match &self.process {
            // Examples of transactions by a single client leave it out.
            Datum::Nil => "client".into(),
            Datum::Int(number) => number.to_string().into(),
            Datum::Word(name) | Datum::Text(name) if name.trim_start_matches(':') == "nemesis" => {
                recorder.incident(line, time, function.as_deref().unwrap_or_default(), self.value);
                return Ok(());
            }
            Datum::Word(name) | Datum::Text(name) => (&**name).into(),
            other => return Err(bad(format!("`{other}` is no process; expected a number or a name"))),
        };
        let (kind, value) = meaning(&self.kind, function.as_deref(), self.value).map_err(bad)?;
        if function.is_none() && kind == EventKind::Invoke {
            return Err(bad("the event has no `:f`, which names its operation".into()));
        }
        recorder.take(Event {
            kind,
            process: &process,
            function: function.as_deref(),
            key: self.key,
            value,
            time,
            line,
        })
    }
}

/// Whether a value is a list of operations such as `[:append 5 1]`.
fn is_transaction(value: &Datum) -> bool {
    let operation = |item: &Datum| matches!(item.items(), Some([name, _, ..]) if name.word().is_some());
    value.items().is_some_and(|items| items.iter().all(operation))
}

/// What a type and a value say.
fn meaning(kind: &str, function: Option<&str>, value: Datum) -> Result<(EventKind, Datum), String> {
    let timed_out = matches!(&value, Datum::Word(word) if &**word == "timed-out");
    let outcome = match kind.trim_start_matches(':') {
        "invoke" => return Ok((EventKind::Invoke, value)),
        "ok" if timed_out => return Err("an operation that timed out cannot have succeeded".into()),
        "ok" => Outcome::Ok,
        "info" | "unknown" | "timed-out" => Outcome::Unknown,
        "fail" | "failed" if timed_out => Outcome::Unknown,
        "fail" | "failed" => Outcome::Failed,
        other => return Err(format!("`{other}` is no type; the types are invoke, ok, fail and info")),
    };
    let value = match (outcome, value) {
        (Outcome::Ok, Datum::Bool(answer)) => Datum::Bool(answer),
        (Outcome::Ok, _) if function == Some("cas") => Datum::Bool(true),
        (Outcome::Ok, value) => value,
        _ => Datum::Nil,
    };
    Ok((EventKind::Complete(outcome), value))
}
