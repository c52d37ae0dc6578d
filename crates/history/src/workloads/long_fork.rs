//! Two readers who disagree about which of two writes came first.
//!
//! Each key is written once, in a transaction of its own: `{:f :write, :value [[:w 7 1]]}`. Other transactions read several
//! keys: `{:f :read, :value [[:r 7 1] [:r 8 nil]]}`. If one read shows `x` without `y`, and another `y` without `x`, no order of
//! the two writes explains both. Snapshot isolation excludes this; parallel snapshot isolation does not.

use super::findings::{Case, Class, Findings, by};
use crate::history::{BadHistory, Datum, History, Operation};
use crate::judgement::Judgement;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// The name of this judge.
pub const NAME: &str = "long-fork";

enum Transaction<'a> {
    Writes(&'a Datum),
    /// The keys that it found written, and those that it did not.
    Reads(Vec<&'a Datum>, Vec<&'a Datum>),
}

fn read(value: &Datum, line: u32) -> Result<Transaction<'_>, BadHistory> {
    const HELP: &str = "a transaction writes one key, such as [[:w 7 1]], or only reads, such as [[:r 7 1] [:r 8 nil]]";
    let bad = || BadHistory::at(line, format!("`{value}` is no transaction of `{NAME}`"), HELP);
    let operations = value.items().ok_or_else(bad)?;
    let (mut seen, mut missed) = (Vec::new(), Vec::new());
    for operation in operations {
        match operation.items().ok_or_else(bad)? {
            [function, key, _] if function.word() == Some("w") && operations.len() == 1 => {
                return Ok(Transaction::Writes(key));
            }
            [function, key, rest @ ..] if function.word() == Some("r") && rest.len() < 2 => {
                let found = rest.first().is_some_and(|value| *value != Datum::Nil);
                if found { seen.push(key) } else { missed.push(key) }
            }
            _ => return Err(bad()),
        }
    }
    Ok(Transaction::Reads(seen, missed))
}

/// Judges whether all readers agree about the order of the writes.
///
/// # Errors
/// The first operation that is no transaction of this workload, or a key that is written twice.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    let mut writes: OrderedMap<&Datum, &Operation> = OrderedMap::new();
    // For each pair of keys, the first read that shows the one without the other.
    let mut ahead: OrderedMap<(&Datum, &Datum), u32> = OrderedMap::new();
    let (mut reads, mut forks) = (0, Class::wrong("long fork"));
    for (place, operation) in (0..).zip(&history.operations) {
        let line = operation.invoked.line;
        if let Transaction::Writes(key) = read(&operation.input, line)? {
            if let Some(earlier) = writes.insert(key, operation) {
                let message = format!("key {key} was already written in line {}", earlier.invoked.line);
                return Err(BadHistory::at(line, message, "this model needs a history that writes each key once"));
            }
            continue;
        }
        let Some(end) = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok) else { continue };
        let Transaction::Reads(seen, missed) = read(&end.value, end.at.line)? else { continue };
        reads += 1;
        for (x, y) in seen.iter().flat_map(|x| missed.iter().map(move |y| (*x, *y))) {
            if let Some(other) = ahead.get(&(y, x)) {
                forks.add(x, || Case {
                    conflict: format!(
                        "one read shows the write of key {y} without that of key {x} ({}), another the reverse ({})",
                        by(history, *other),
                        by(history, place)
                    ),
                    culprit: place,
                    against: vec![*other],
                });
            }
            ahead.entry((x, y)).or_insert(place);
        }
    }
    let doubt = ahead.is_empty().then(|| format!("none of {reads} reads shows one key written and another not"));
    let pass = format!("{reads} reads agree about the order of the writes");
    Ok(Findings { classes: vec![forks], doubt, pass }.judgement(history))
}
