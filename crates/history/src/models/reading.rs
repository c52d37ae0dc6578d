//! A history as a model reads it: key by key, without the operations that prove nothing.
//!
//! Left out are operations that certainly took no effect, and reads without a known answer. Operations on different
//! keys are independent, and a history is linearizable if it is so for each key (Herlihy and Wing's locality), so each
//! key is a part of its own. That is the largest saving of all: the search is exponential, and parts are small.

use super::{Asked, Model};
use crate::history::{BadHistory, Datum, History};
use crate::linearizability::{Call, NEVER};
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use faultlab_core::engine::trace::Outcome;

/// The operations on one key.
#[derive(Clone, Debug)]
pub struct Part<'a, O> {
    /// The key; `None` if the history has no keys.
    pub key: Option<&'a Datum>,
    /// The operations as the model reads them, by their beginnings.
    pub calls: Vec<Call<'a, O>>,
    /// For each call, its place in [`History::operations`].
    pub sources: Vec<u32>,
}

/// Reads a history, and takes it apart by key, in the order of the keys.
///
/// # Errors
/// The first operation that means nothing to the model.
pub fn parts<'a, M: Model>(model: &M, history: &'a History) -> Result<Vec<Part<'a, M::Op>>, BadHistory> {
    let mut places: OrderedMap<Option<&Datum>, usize> = OrderedMap::new();
    let mut parts: Vec<Part<M::Op>> = Vec::new();
    for (source, operation) in (0..).zip(&history.operations) {
        let line = operation.invoked.line;
        if operation.key.is_some() != history.operations[0].key.is_some() {
            let message = "some operations name a key and some do not";
            return Err(BadHistory::at(line, message, "give every operation a key, or none"));
        }
        let help = || format!("the model is `{}`; another may fit better", model.name());
        let asked = Asked::of(history, operation);
        let op = model
            .read_by(history.process(operation), &asked)
            .map_err(|message| BadHistory::at(line, message, help()))?;
        let seen = asked.answer.filter(|seen| model.tells(&op, seen));
        let tells_nothing = operation.outcome() == Outcome::Failed || seen.is_none() && model.only_looks(&op, None);
        if tells_nothing {
            continue;
        }
        let key = operation.key.as_ref();
        let place = *places.entry(key).or_insert_with(|| {
            parts.push(Part { key, calls: Vec::new(), sources: Vec::new() });
            parts.len() - 1
        });
        let end = operation.ended().map_or(NEVER, |at| at.order);
        parts[place].calls.push(Call { op, seen, begin: operation.invoked.order, end });
        parts[place].sources.push(source);
    }
    parts.order_by_key(|part| part.key);
    Ok(parts)
}
