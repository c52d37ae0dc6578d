//! The small operations of a transaction, as any notation writes them.
//!
//! `[:append 5 1]`, `[:w 5 1]` and `[:r 5 [1 2]]` in EDN are `["append",5,1]`, `["w",5,1]` and `["r",5,[1,2]]` in JSON. Both
//! are read here, through [`Value`]. What a read returned counts only if its transaction committed, so an invocation and a
//! transaction that aborted may write anything there, or leave it out.

use super::builder::{Builder, Phase};
use super::history::{Action, Op};
use crate::edn::{Form, Kind};
use crate::history::{BadHistory, Datum};

/// A value of a recorded file.
pub(super) trait Value: Sized {
    /// An example of an event, for help.
    const EXAMPLE: &'static str;
    fn is_nil(&self) -> bool;
    fn int(&self) -> Option<i64>;
    /// The letters of a keyword, or of a text where there are no keywords.
    fn word(&self) -> Option<&str>;
    fn items(&self) -> Option<&[Self]>;
    /// The value as the name of a key.
    fn name(&self) -> String;
    /// The value for a message.
    fn what(&self) -> String;
}

impl Value for Form<'_> {
    const EXAMPLE: &'static str =
        "expected such as `{:type :ok, :f :txn, :process 0, :value [[:append 5 1] [:r 5 [1]]]}`";

    fn is_nil(&self) -> bool {
        self.kind == Kind::Nil
    }

    fn int(&self) -> Option<i64> {
        if let Kind::Int(number) = self.kind { Some(number) } else { None }
    }

    fn word(&self) -> Option<&str> {
        match &self.kind {
            Kind::Keyword(word) => Some(word),
            Kind::Text(text) => Some(text),
            _ => None,
        }
    }

    fn items(&self) -> Option<&[Self]> {
        if let Kind::Sequence(items) = &self.kind { Some(items) } else { None }
    }

    fn name(&self) -> String {
        match &self.kind {
            Kind::Int(number) => number.to_string(),
            Kind::Keyword(word) => format!(":{word}"),
            Kind::Symbol(word) => (*word).to_owned(),
            Kind::Text(text) => format!("{text:?}"),
            _ => Datum::from(self).to_string(),
        }
    }

    fn what(&self) -> String {
        self.kind.what()
    }
}

impl Value for Datum {
    const EXAMPLE: &'static str = "expected such as {\"type\":\"ok\",\"process\":0,\"f\":\"txn\",\"value\":[[\"append\",\"x\",1],[\"r\",\"x\",[1]]]}";

    fn is_nil(&self) -> bool {
        *self == Self::Nil
    }

    fn int(&self) -> Option<i64> {
        Self::int(self)
    }

    fn word(&self) -> Option<&str> {
        Self::word(self)
    }

    fn items(&self) -> Option<&[Self]> {
        Self::items(self)
    }

    fn name(&self) -> String {
        self.to_string()
    }

    fn what(&self) -> String {
        format!("`{self}`")
    }
}

fn expected<V: Value>(line: u32, what: &str, found: &V) -> BadHistory {
    BadHistory::at(line, format!("expected {what}, found {}", found.what()), V::EXAMPLE)
}

/// The operations of an event. Those of a transaction that did not commit may be missing.
pub(super) fn read<V: Value>(
    value: Option<&V>,
    line: u32,
    phase: Phase,
    builder: &mut Builder,
) -> Result<Vec<Op>, BadHistory> {
    let ops = value.and_then(V::items).map(|ops| ops.iter().map(|op| operation(op, line, phase, builder)).collect());
    match (phase, ops, value) {
        (_, Some(Ok(ops)), _) => Ok(ops),
        // What a client writes beside a failure may be anything, such as the failure itself.
        (Phase::Fail | Phase::Info, ..) => Ok(Vec::new()),
        (_, Some(Err(bad)), _) => Err(bad),
        (_, None, Some(other)) => Err(expected(line, "a list of operations as value", other)),
        (_, None, None) => Err(BadHistory::at(line, "this event has no value", V::EXAMPLE)),
    }
}

fn operation<V: Value>(op: &V, line: u32, phase: Phase, builder: &mut Builder) -> Result<Op, BadHistory> {
    const SHAPE: &str = "an operation such as [:append 5 1], [:w 5 1] or [:r 5 nil]";
    let Some(parts) = op.items() else { return Err(expected(line, SHAPE, op)) };
    let (function, key, value) = match parts {
        [function, key, value] => (function, key, Some(value)),
        [function, key] => (function, key, None),
        _ => {
            let message = format!("expected {SHAPE}, found {} parts", parts.len());
            return Err(BadHistory::at(line, message, V::EXAMPLE));
        }
    };
    let written = || match value {
        Some(value) => value.int().ok_or_else(|| expected(line, "an integer to write", value)),
        None => Err(expected(line, "an integer to write", op)),
    };
    let action = match function.word() {
        Some("append") => Action::Append(written()?),
        Some("w" | "write") => Action::Write(written()?),
        Some("r" | "read") => match value {
            Some(value) if phase == Phase::Ok => result(value, line)?,
            // Elle takes a result that is left out for nil.
            None if phase == Phase::Ok => Action::Nothing,
            _ => Action::Unread,
        },
        _ => return Err(expected(line, ":append, :w or :r", function)),
    };
    let key = match key.int() {
        Some(number) => builder.number(number),
        None => builder.key(&key.name()),
    };
    Ok(Op { key, action })
}

/// What a read of a committed transaction returned.
fn result<V: Value>(value: &V, line: u32) -> Result<Action, BadHistory> {
    if value.is_nil() {
        return Ok(Action::Nothing);
    }
    if let Some(value) = value.int() {
        return Ok(Action::Value(value));
    }
    match value.items() {
        None => Err(expected(line, "nil, an integer or a list of integers as what a read returned", value)),
        Some([]) => Ok(Action::Nothing),
        Some(items) => {
            let item = |item: &V| item.int().ok_or_else(|| expected(line, "an integer in a list", item));
            Ok(Action::List(items.iter().map(item).collect::<Result<_, _>>()?))
        }
    }
}
