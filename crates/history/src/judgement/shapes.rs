//! Refuses a history whose values have shapes that its model would misread.
//!
//! Models only compare values, so a `take` that is answered with `[3]` or `"empty"` would seem to deliver a job that nobody
//! enqueued. That is how its client records answers, and says nothing about the system. So what comes out of an object must have
//! the shape of something that went in. Models that compute with their values, such as counters, check those themselves.

use super::{Keys, Request};
use crate::history::{BadHistory, Datum, History, Operation};
use crate::models::Asked;
use crate::workloads::growing_set;
use faultlab_core::engine::ordered::OrderedSet;

/// What an operation does with a value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// It puts the value into the object.
    Given,
    /// It is answered with the value.
    Returned,
    /// It compares the value with those in the object.
    Compared,
    /// It means the job or the owner of another operation.
    Named,
}

/// The type of a value, and the names in it if it is a map.
fn shape(value: &Datum) -> (&'static str, Vec<&str>) {
    match value {
        Datum::Nil => ("nil", Vec::new()),
        Datum::Bool(_) => ("boolean", Vec::new()),
        Datum::Int(_) => ("integer", Vec::new()),
        Datum::Text(_) => ("text", Vec::new()),
        Datum::Word(_) => ("word", Vec::new()),
        Datum::List(_) => ("list", Vec::new()),
        Datum::Map(pairs) => ("map", pairs.iter().filter_map(|(name, _)| name.word()).collect()),
    }
}

fn items(value: &Datum) -> &[Datum] {
    value.items().unwrap_or_default()
}

fn field<'a>(value: &'a Datum, name: &str) -> &'a Datum {
    value.get(name).unwrap_or(value)
}

/// The values in the steps of a transaction, such as `[:write key value]`, that have one of these functions.
fn of_steps<'a>(steps: &'a Datum, functions: &'a [&str]) -> impl Iterator<Item = &'a Datum> {
    items(steps).iter().filter_map(|step| match items(step) {
        [function, .., value] if items(step).len() == 3 && functions.contains(&function.word()?) => Some(value),
        _ => None,
    })
}

/// The messages in `{key [[offset message]]}`, which may stand in the steps of a transaction.
fn polled(answer: &Datum) -> Vec<&Datum> {
    let Datum::Map(batches) = field(answer, "msgs") else {
        return items(answer).iter().filter_map(|step| items(step).get(1)).flat_map(polled).collect();
    };
    batches.iter().flat_map(|(_, batch)| items(batch)).filter_map(|pair| items(pair).get(1)).collect()
}

/// The values of an operation that its model compares with those of others.
fn values<'a>(model: &str, Asked { function, input, answer }: Asked<'a>) -> Vec<(Role, &'a Datum)> {
    use Role::{Compared, Given, Named, Returned};
    let answer = answer.unwrap_or(&Datum::Nil);
    let given = |value| (Given, value);
    let returned = |value| (Returned, value);
    match (model, function) {
        ("counter" | "final-sum" | "bank" | "bank-overdraft" | "etcd" | "adya-g2" | "long-fork", _) => Vec::new(),
        ("leased-lock", "acquire") => vec![(Given, field(input, "owner"))],
        ("leased-lock", "release") | ("job-queue", "acknowledge") => vec![(Named, input)],
        ("echo", _) => vec![(Given, input), (Returned, if answer == input { answer } else { field(answer, "echo") })],
        ("log", _) => {
            let sent = of_steps(input, &["send"]).chain(input.get("msg"));
            sent.map(given).chain(polled(answer).into_iter().map(returned)).collect()
        }
        ("multi-register", _) => {
            of_steps(input, &["write", "w"]).map(given).chain(of_steps(answer, &["read", "r"]).map(returned)).collect()
        }
        ("register" | "cas-register" | "key-value", "read" | "get")
        | ("job-queue", "take" | "drain")
        | (_, "dequeue" | "deq" | "poll" | "pop") => vec![(Returned, answer)],
        (_, "read" | "drain") => growing_set::items(answer).into_iter().flatten().map(returned).collect(),
        ("set", "contains" | "remove" | "delete") => vec![(Compared, input)],
        (_, "cas") => [Compared, Given].into_iter().zip(items(input)).collect(),
        _ if stores(function) || matches!(function, "add" | "insert" | "broadcast") => vec![(Given, input)],
        _ => Vec::new(),
    }
}

/// Whether an operation that succeeds has changed the object. An `add` has not if a set had the element already.
fn stores(function: &str) -> bool {
    matches!(function, "write" | "put" | "set" | "append" | "enqueue" | "enq" | "offer" | "push")
}

/// Checks the shapes in a history of this model.
pub(super) fn check(model: &str, history: &History, request: &Request) -> Result<(), BadHistory> {
    let all = || {
        let of = |operation| values(model, Asked::of(history, operation)).into_iter().map(move |it| (operation, it));
        history.operations.iter().flat_map(of)
    };
    let with_role = |wanted| all().filter(move |(_, (role, _))| *role == wanted).map(|(_, (_, value))| value);
    history.operations.iter().try_for_each(|operation| check_unused(model, history, operation, request.keys))?;
    let Some(example) = with_role(Role::Given).next() else { return Ok(()) };
    let first = request.initial.iter().flat_map(|value| items(value).iter().chain([value]));
    let shapes: OrderedSet<_> = with_role(Role::Given).chain(first).map(shape).collect();
    let known: OrderedSet<&Datum> = with_role(Role::Given).chain(with_role(Role::Returned)).collect();
    for (operation, (role, value)) in all() {
        let is_nothing = *value == Datum::Nil || model == "key-value" && value.word() == Some("");
        let cause = match role {
            Role::Named if !known.contains(&value) => "which no other operation has",
            Role::Returned | Role::Compared if !is_nothing && !shapes.contains(&shape(value)) => {
                "but no value of that shape went in"
            }
            _ => continue,
        };
        let (verb, at) = match operation.ended() {
            Some(end) if role == Role::Returned => ("returns", end),
            _ => ("names", operation.invoked),
        };
        let message = format!("`{}` {verb} `{value}`, {cause}", history.function(operation));
        let help = format!("record each value as it went in, such as `{example}`, and nil for none");
        return Err(BadHistory::at(at.line, message, help));
    }
    Ok(())
}

/// Refuses an argument or an answer that models do not look at, if it changes what the operation means.
fn check_unused(model: &str, history: &History, operation: &Operation, keys: Keys) -> Result<(), BadHistory> {
    let Asked { function, input, answer: Some(answer) } = Asked::of(history, operation) else { return Ok(()) };
    let is_read = matches!((model, function), ("register" | "cas-register" | "key-value", "read" | "get"));
    let is_counter = matches!(model, "counter" | "final-sum");
    // Knossos copies the answer of a read into its invocation.
    let is_redundant = [answer, &Datum::Nil].contains(&input) || operation.key.as_ref() == Some(input);
    let (message, help) = if (stores(function) || is_counter) && *answer == Datum::Bool(false) && input != answer {
        (format!("`{function}` succeeded with the answer `false`"), "record a refusal as `fail`")
    } else if is_read && keys != Keys::Whole && !is_redundant && input.word() != Some("") {
        (format!("`{function}` takes no argument, and has `{input}`"), "if that is its key, record it as `key`")
    } else {
        return Ok(());
    };
    Err(BadHistory::at(operation.invoked.line, message, help))
}
