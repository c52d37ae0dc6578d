//! Independent objects in one history: Jepsen's `independent` writes each value as `[key value]`, and a cas as
//! `[key [expected new]]`.
//!
//! Nothing marks such a pair, and a register may hold pairs itself. What tells them apart is that a *look* has a key too: it
//! is invoked with `[key nil]`, where a look at a register of pairs is invoked with nil. So pairs are taken apart if every
//! operation of the history is invoked with one, every answer names the same key, and there is a look, or a cas whose pair
//! holds another pair.

use super::{BadHistory, Datum, History};
use faultlab_core::engine::trace::Outcome;

/// A key that is a number or a name, and its value.
fn pair(value: &Datum) -> Option<(&Datum, &Datum)> {
    match value.items()? {
        [key @ (Datum::Int(_) | Datum::Text(_) | Datum::Word(_)), value] => Some((key, value)),
        _ => None,
    }
}

/// Whether the values of a history are certainly pairs of a key and a value.
pub fn are_pairs(history: &History) -> bool {
    // For each function, whether all its arguments are nil: then it looks.
    let mut looks = vec![true; history.functions.len()];
    for operation in &history.operations {
        let (None, Some((_, value))) = (&operation.key, pair(&operation.input)) else { return false };
        let is_cas = history.function(operation) == "cas";
        if is_cas && value.items().is_none_or(|items| items.len() != 2) {
            return false;
        }
        looks[operation.function as usize] &= *value == Datum::Nil;
    }
    let mut certain = false;
    for operation in &history.operations {
        let look = looks[operation.function as usize];
        certain |= look || history.function(operation) == "cas";
        let answer = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok).map(|end| &end.value);
        let fits = match answer {
            None => true,
            Some(Datum::Nil | Datum::Bool(_)) => !look,
            Some(answer) => pair(answer).map(|(key, _)| key) == pair(&operation.input).map(|(key, _)| key),
        };
        if !fits {
            return false;
        }
    }
    certain
}

/// Takes the pairs of a history apart, so that each operation names its key.
///
/// # Errors
/// The first operation whose argument is no pair.
pub fn separate(history: &mut History) -> Result<(), BadHistory> {
    for operation in &mut history.operations {
        let Some([key, value]) = operation.input.items() else {
            let message = format!("expected a value such as [key value], found `{}`", operation.input);
            return Err(BadHistory::at(operation.invoked.line, message, "leave out --keys independent"));
        };
        let (key, value) = (key.clone(), value.clone());
        if let Some(end) = &mut operation.completion
            && let Some([answered, answer]) = end.value.items()
            && *answered == key
        {
            end.value = answer.clone();
        }
        (operation.key, operation.input) = (Some(key), value);
    }
    Ok(())
}
