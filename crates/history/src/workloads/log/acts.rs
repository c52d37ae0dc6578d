//! What clients of a log did, in any of the recorded formats.
//!
//! Jepsen and Maelstrom record transactions of `[:send key message]` and `[:poll]`; an answered `send` has `[offset message]` in place
//! of the message, and an answered `poll` a map from keys to lists of such pairs. Messages of Maelstrom's protocol are read as well:
//! `send {key, msg}` with the answer `{offset}`, `poll {offsets}` with the answer `{msgs}`.

use super::NAME;
use crate::history::{BadHistory, Datum, History, Operation};
use crate::workloads::{misfit, misshapen};
use faultlab_core::engine::trace::Outcome;

/// Something that a client did, or tried to do.
pub(super) enum Act<'a> {
    Send {
        /// To which key: its letters, because JSON has no other keys.
        key: String,
        message: &'a Datum,
        /// Where it is; `None` if this is unknown.
        offset: Option<i64>,
        outcome: Outcome,
    },
    /// It got messages of a key. A poll that returned nothing has no such act.
    Poll {
        key: String,
        batch: Vec<(i64, &'a Datum)>,
    },
    /// Its poll succeeded. This comes before what the poll returned.
    Polled,
    /// It polls these keys from now on.
    Take {
        keys: Vec<String>,
        is_shared: bool,
    },
    Restart,
}

/// Everything that clients did, by the operations that it belongs to.
pub(super) fn acts(history: &History) -> Result<Vec<(u32, Act<'_>)>, BadHistory> {
    let mut acts = Vec::new();
    for (place, operation) in (0..).zip(&history.operations) {
        let outcome = operation.outcome();
        let answer = operation.completion.as_ref().filter(|_| outcome == Outcome::Ok).map(|end| &end.value);
        let mut push = |act| acts.push((place, act));
        match history.function(operation) {
            function @ ("assign" | "subscribe") if outcome != Outcome::Failed => {
                let keys = operation.input.items();
                let keys =
                    keys.ok_or_else(|| misshapen(history, operation, "argument", "a list of keys", &operation.input))?;
                push(Act::Take { keys: keys.iter().map(letters).collect(), is_shared: function == "subscribe" });
            }
            "crash" => push(Act::Restart),
            "send" | "poll" | "txn" => match answer {
                Some(answer) => answered(history, operation, answer, &mut push)?,
                None => attempted(history, operation, outcome, &mut push)?,
            },
            "assign" | "subscribe" | "debug-topic-partitions" | "commit_offsets" | "list_committed_offsets" => {}
            _ => return Err(misfit(history, operation, NAME, "`send`, `poll`, `txn`, `assign` and `subscribe`")),
        }
    }
    Ok(acts)
}

/// A key as it is told apart: JSON makes a text of every key of a map.
fn letters(key: &Datum) -> String {
    key.word().map_or_else(|| key.to_string(), str::to_owned)
}

const STEP: &str = "a list of [:send key message] and [:poll]";

/// What an operation tried that did not succeed for certain: only its messages count.
fn attempted<'a>(
    history: &History,
    operation: &'a Operation,
    outcome: Outcome,
    push: &mut impl FnMut(Act<'a>),
) -> Result<(), BadHistory> {
    let input = &operation.input;
    let mut send = |key, message| push(Act::Send { key: letters(key), message, offset: None, outcome });
    if let (Some(key), Some(message)) = (input.get("key"), input.get("msg")) {
        send(key, message);
        return Ok(());
    }
    for step in input.items().unwrap_or_default() {
        match step.items() {
            Some([word, key, message]) if word.word() == Some("send") => send(key, message),
            Some([word, ..]) if word.word() == Some("poll") => {}
            _ => return Err(misshapen(history, operation, "argument", STEP, input)),
        }
    }
    Ok(())
}

fn answered<'a>(
    history: &History,
    operation: &'a Operation,
    answer: &'a Datum,
    push: &mut impl FnMut(Act<'a>),
) -> Result<(), BadHistory> {
    let bad =
        || misshapen(history, operation, "answer", "a list of [:send key [offset message]] and [:poll {..}]", answer);
    let input = &operation.input;
    if let (Some(key), Some(message)) = (input.get("key"), input.get("msg")) {
        let offset = answer.get("offset").unwrap_or(answer).int().ok_or_else(bad)?;
        push(Act::Send { key: letters(key), message, offset: Some(offset), outcome: Outcome::Ok });
        return Ok(());
    }
    if let Datum::Map(_) = answer {
        push(Act::Polled);
        return batches(answer.get("msgs").unwrap_or(answer), push).ok_or_else(bad);
    }
    for step in answer.items().ok_or_else(bad)? {
        let parts = step.items().ok_or_else(bad)?;
        match (parts.first().and_then(Datum::word), parts) {
            (Some("send"), [_, key, message]) => {
                let (offset, message) = match message.items() {
                    Some([Datum::Int(offset), message]) => (Some(*offset), message),
                    Some([Datum::Nil, message]) => (None, message),
                    _ => (None, message),
                };
                push(Act::Send { key: letters(key), message, offset, outcome: Outcome::Ok });
            }
            (Some("poll"), [_]) => push(Act::Polled),
            (Some("poll"), [_, found]) => {
                push(Act::Polled);
                batches(found, push).ok_or_else(bad)?;
            }
            _ => return Err(bad()),
        }
    }
    Ok(())
}

/// The messages of a poll, key by key; `None` if they are not written as such.
fn batches<'a>(found: &'a Datum, push: &mut impl FnMut(Act<'a>)) -> Option<()> {
    let pairs = match found {
        Datum::Nil => return Some(()),
        Datum::Map(pairs) => pairs,
        _ => return None,
    };
    for (key, batch) in pairs.iter() {
        let pair = |pair: &'a Datum| match pair.items() {
            Some([Datum::Int(offset), message]) => Some((*offset, message)),
            _ => None,
        };
        push(Act::Poll { key: letters(key), batch: batch.items()?.iter().map(pair).collect::<Option<_>>()? });
    }
    Some(())
}
