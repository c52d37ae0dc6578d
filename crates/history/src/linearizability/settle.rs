//! Which way to go: a short one that is made for the object, or the plain search.
//!
//! Registers with distinct writes, queues and whatever only grows have ways of their own. These answer exactly as the search
//! does, and sooner. What they do not tell is which operation is at fault, so that is found by judging beginnings of the
//! history: the first end up to which there is no legal order any more. In a beginning an operation that has not ended may
//! have taken effect or not; if it has, its answer is already known.

use super::growing::{Growing, Reads};
use super::object::Recorded;
use super::search::{Budget, Call, Found, NEVER, explore};
use super::{queue, zones};
use crate::models::Model;
use crate::models::collection::Collection;

/// How many steps a search takes for each operation, if little overlaps.
const EASY: u64 = 50;

/// Whether a history has a legal order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Settled {
    /// It has; this one, if the way there leads past one.
    Legal(Option<Vec<u32>>),
    /// It has none.
    Illegal,
    Exhausted,
}

/// Searches for a legal order of `calls` on the shortest way, and takes the steps from `budget`. An order that is not
/// needed is empty.
pub(super) fn find<M: Model>(model: &M, calls: &[Call<'_, M::Op>], budget: &mut Budget) -> Found {
    budget.cut_short = false;
    match settle(model, calls, budget) {
        None => explore(&Recorded::new(model, calls), budget),
        Some(Settled::Legal(order)) => Found::Order(order.unwrap_or_default()),
        Some(Settled::Exhausted) => Found::Exhausted,
        Some(Settled::Illegal) => {
            // Without many operations that overlap the search finds the culprit at once.
            let steps = budget.steps.min(EASY * calls.len() as u64);
            let mut small = Budget { steps, ..*budget };
            let found = match model.collection() {
                None => explore(&Recorded::new(model, calls), &mut small),
                Some(_) => Found::Exhausted,
            };
            if found == Found::Exhausted { stuck(model, calls, budget) } else { found }
        }
    }
}

/// The answer of a short way, if there is one for these calls.
pub(super) fn settle<M: Model>(model: &M, calls: &[Call<'_, M::Op>], budget: &mut Budget) -> Option<Settled> {
    if model.collection() == Some(Collection::Queue) {
        let (operations, first) = queue::operations(model, calls)?;
        return Some(match queue::explore(&operations, first, budget) {
            Settled::Legal(Some(order)) => {
                let own = order.into_iter().filter_map(|place| place.checked_sub(first as u32));
                Settled::Legal(Some(own.collect()))
            }
            other => other,
        });
    }
    if model.collection().is_some() {
        return Some(match Growing::new(model, calls)? {
            Reads::Contradict => Settled::Illegal,
            Reads::Agree(object) => match explore(&object, budget) {
                Found::Order(order) => Settled::Legal(Some(order)),
                Found::Stuck { .. } => Settled::Illegal,
                Found::Exhausted => Settled::Exhausted,
            },
        });
    }
    let legal = zones::linearizable(model, calls)?;
    Some(if legal { Settled::Legal(None) } else { Settled::Illegal })
}

/// The first end that leaves no legal order, and a legal order up to there. If the budget does not suffice, it is some such end with
/// an empty order, and the budget says so.
fn stuck<M: Model>(model: &M, calls: &[Call<'_, M::Op>], budget: &mut Budget) -> Found {
    let mut ends: Vec<(u32, u32)> = (0..).zip(calls).map(|(place, call)| (call.end, place)).collect();
    ends.retain(|(end, _)| *end != NEVER);
    ends.sort_unstable();
    // Up to `low` ends there is an order, and with `high` there is none. Where the search got stuck is a good guess.
    let (mut low, mut high) = (0, ends.len());
    let guess = budget.reached.take().and_then(|place| ends.iter().position(|(_, other)| *other == place));
    let mut guesses = guess.into_iter().flat_map(|place| [place + 1, place]);
    while high - low > 1 {
        let middle = guesses.find(|guess| (low + 1..high).contains(guess)).unwrap_or(usize::midpoint(low, high));
        let (beginning, _) = until(model, calls, ends[middle - 1].0 + 1);
        match settle(model, &beginning, budget) {
            Some(Settled::Illegal) => high = middle,
            Some(Settled::Exhausted) => return cut_short(ends[high - 1].1, budget),
            _ => low = middle,
        }
    }
    let (end, culprit) = ends[high - 1];
    let (beginning, places) = until(model, calls, end);
    let order = match settle(model, &beginning, budget) {
        Some(Settled::Legal(Some(order))) => order,
        _ => match explore(&Recorded::new(model, &beginning), budget) {
            Found::Order(order) | Found::Stuck { order, .. } => order,
            Found::Exhausted => return cut_short(culprit, budget),
        },
    };
    Found::Stuck { order: order.into_iter().map(|place| places[place as usize]).collect(), culprit }
}

fn cut_short(culprit: u32, budget: &mut Budget) -> Found {
    budget.cut_short = true;
    Found::Stuck { order: Vec::new(), culprit }
}

/// What had begun before this moment, as it stood then, with its places among all calls.
fn until<'a, M: Model>(model: &M, calls: &[Call<'a, M::Op>], moment: u32) -> (Vec<Call<'a, M::Op>>, Vec<u32>) {
    let begun = (0..).zip(calls).filter(|(_, call)| call.begin < moment);
    let cut = begun.filter_map(|(place, call)| {
        let over = call.end < moment;
        let matters = over || !model.only_looks(&call.op, call.seen);
        let end = if over { call.end } else { NEVER };
        matters.then(|| (Call { op: call.op.clone(), end, ..*call }, place))
    });
    cut.unzip()
}
