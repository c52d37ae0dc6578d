//! The legal order of each key, step by step: what a page shows of a history.
//!
//! [`check`](super::check) stops at the first key without a legal order, and some of its ways prove that there is an order without
//! finding one. Here every key is searched until its order is known, and kept with the states that the object goes through.

use super::explain::{Violation, explain};
use super::object::Recorded;
use super::search::{Budget, Found, Limits, explore};
use super::{elements, settle};
use crate::history::{BadHistory, Datum, History};
use crate::models::Model;
use crate::models::reading::{Part, parts};

/// How many bytes of states are put into words. Each state of a list repeats those before it, so all of them can be a
/// thousand times longer than the history.
const MOST_WORDS: usize = 4 << 20;

/// The operations on one key in the order in which they can have taken effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Order {
    /// The key; `None` if the history has no keys.
    pub key: Option<Datum>,
    /// How many operations the search had to place.
    pub operations: usize,
    /// How far the order leads.
    pub reach: Reach,
    /// The operations by their places in [`History::operations`]. If the key has no legal order, this is one that gets farthest.
    pub steps: Vec<u32>,
    /// What the object holds at first.
    pub initial: String,
    /// What it holds after each of the last steps; `None` if the step changed nothing. Earlier steps are left out if their
    /// texts would be too long.
    pub states: Vec<Option<String>>,
}

/// How far an [`Order`] leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reach {
    /// To the end: it is a legal order.
    Whole,
    /// To an operation that fits nowhere.
    Stuck(Box<Violation>),
    /// Nowhere: the search reached a limit before it had an order. The check may know by a short way whether there is one.
    Unknown,
}

/// Searches for the order of each key.
pub fn orders<M: Model>(model: &M, history: &History, limits: Limits) -> Result<Vec<Order>, BadHistory> {
    let parts = parts(model, history)?;
    let mut left = limits.steps;
    let mut words = MOST_WORDS;
    let order = |(number, part): (usize, &Part<'_, M::Op>)| {
        // One key that explodes must not take everything from the others.
        let share = if number + 1 == parts.len() { left } else { left - left / 2 };
        let mut own = Budget { steps: share, ..Budget::from(limits) };
        let elements = elements::split(model, part).unwrap_or_default();
        // If the operations on one element contradict each other, the order is about those alone.
        let is_stuck =
            |element: &&Part<'_, M::Op>| matches!(settle::find(model, &element.calls, &mut own), Found::Stuck { .. });
        let part = elements.iter().find(is_stuck).unwrap_or(part);
        let (reach, places) = match find(model, part, &mut own) {
            Found::Order(order) => (Reach::Whole, order),
            Found::Stuck { .. } if own.cut_short => (Reach::Unknown, Vec::new()),
            Found::Stuck { order, culprit } => {
                (Reach::Stuck(Box::new(explain(model, history, part, &order, culprit))), order)
            }
            Found::Exhausted => (Reach::Unknown, Vec::new()),
        };
        left -= share - own.steps;
        Order {
            key: part.key.cloned(),
            operations: part.calls.len(),
            reach,
            steps: places.iter().map(|place| part.sources[*place as usize]).collect(),
            initial: model.tell(&model.initial()),
            states: states(model, part, &places, &mut words),
        }
    };
    Ok(parts.iter().enumerate().map(order).collect())
}

/// As [`settle::find`], which may leave out the order if there is one.
fn find<M: Model>(model: &M, part: &Part<'_, M::Op>, budget: &mut Budget) -> Found {
    match settle::find(model, &part.calls, budget) {
        Found::Order(order) if order.is_empty() => explore(&Recorded::new(model, &part.calls), budget),
        found => found,
    }
}

/// The states after the last steps, as many as `words` suffices for.
fn states<M: Model>(model: &M, part: &Part<'_, M::Op>, places: &[u32], words: &mut usize) -> Vec<Option<String>> {
    let after = |state: &M::State, place: &u32| {
        let call = &part.calls[*place as usize];
        model.step(state, &call.op, call.seen).expect("a legal order is legal")
    };
    // First how long each would be, about, then those that fit.
    let mut state = model.initial();
    let mut sizes = Vec::with_capacity(places.len());
    for place in places {
        let next = after(&state, place);
        sizes.push(if next == state { 0 } else { 16 + model.weight(&next) });
        state = next;
    }
    let mut first = places.len();
    while first > 0 && sizes[first - 1] <= *words {
        first -= 1;
        *words -= sizes[first];
    }
    let mut state = places[..first].iter().fold(model.initial(), |state, place| after(&state, place));
    let told = |place: &u32| {
        let next = after(&state, place);
        let text = (next != state).then(|| model.tell(&next));
        state = next;
        text
    };
    places[first..].iter().map(told).collect()
}
