//! Linearizability: whether clients could tell the system from a single object that does one thing at a time.
//!
//! The history is taken apart by key, and each key is [searched](search()) for a legal order. There are three answers, and
//! the third is never taken for the first: a legal order for every key; a key without one, shown as the longest legal
//! order and the operation that fits nowhere after it; or limits that were reached before either was known.

mod bits;
mod conflict;
mod doubt;
mod elements;
mod explain;
mod growing;
mod line;
mod memo;
mod object;
mod orders;
mod pending;
mod queue;
mod reasons;
mod search;
mod settle;
#[cfg(test)]
mod tests;
mod twins;
mod zones;

pub use doubt::Doubt;
pub use explain::{Violation, explain};
pub use orders::{Order, Reach, orders};
pub use search::{Call, Found, Limits, NEVER, search};

use crate::history::{BadHistory, History};
use crate::models::Model;
use crate::models::reading::parts;
use search::Budget;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Linearizability {
    /// It is: every key has a legal order.
    Holds { keys: usize },
    /// It is not.
    Broken(Box<Violation>),
    /// A limit was reached before this was decided.
    Unknown {
        /// How many keys are not known to have a legal order.
        keys: usize,
        steps: u64,
    },
}

/// Checks a history.
pub fn check<M: Model>(model: &M, history: &History, limits: Limits) -> Result<Linearizability, BadHistory> {
    examine(model, history, limits).map(|(answer, _)| answer)
}

/// Checks a history. If the answer is unknown, the doubt says why.
pub fn examine<M: Model>(
    model: &M,
    history: &History,
    limits: Limits,
) -> Result<(Linearizability, Option<Doubt>), BadHistory> {
    let parts = parts(model, history)?;
    let mut left = limits.steps;
    let mut doubt: Option<Doubt> = None;
    for (number, part) in parts.iter().enumerate() {
        // One key that explodes must not take everything: another one may hold a violation.
        let share = if number + 1 == parts.len() { left } else { left - left / 2 };
        let mut own = Budget { steps: share, ..Budget::from(limits) };
        for object in elements::split(model, part).as_deref().unwrap_or(std::slice::from_ref(part)) {
            match settle::find(model, &object.calls, &mut own) {
                Found::Order(_) => {}
                Found::Stuck { order, culprit } => {
                    let violation = match own.cut_short {
                        true => Violation::unlocated(history, object, culprit),
                        false => explain(model, history, object, &order, culprit),
                    };
                    return Ok((Linearizability::Broken(Box::new(violation)), None));
                }
                Found::Exhausted => {
                    let first = doubt.get_or_insert_with(|| Doubt {
                        keys: parts.len(),
                        undecided: 0,
                        steps: 0,
                        memory: own.steps > 0,
                        key: part.key.cloned(),
                        reached: own.reached.map(|place| object.sources[place as usize]),
                    });
                    first.undecided += 1;
                    break;
                }
            }
        }
        left -= share - own.steps;
    }
    let steps = limits.steps - left;
    Ok(match doubt {
        None => (Linearizability::Holds { keys: parts.len() }, None),
        Some(doubt) => (Linearizability::Unknown { keys: doubt.undecided, steps }, Some(Doubt { steps, ..doubt })),
    })
}
