//! Two inserts of which each excludes the other: Adya's G2, with predicates.
//!
//! `{:f :insert, :value [key [1 nil]]}` inserts a row with this key into the first of two tables, and `[key [nil 2]]` into the
//! second, each only if a query finds the key in neither table. In a serializable database one insert for each key succeeds.
//! If both do, each transaction missed what the other wrote.

use super::findings::{Case, Class, Findings, by};
use super::{misfit, misshapen};
use crate::history::{BadHistory, Datum, History};
use crate::judgement::Judgement;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// The name of this judge.
pub const NAME: &str = "adya-g2";

/// Judges whether at most one insert of each key succeeded.
///
/// # Errors
/// The first operation that is no insert with a key.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    let mut inserts: OrderedMap<&Datum, u32> = OrderedMap::new();
    let mut both = Class::wrong("G2");
    for (place, operation) in (0..).zip(&history.operations) {
        if history.function(operation) != "insert" {
            return Err(misfit(history, operation, NAME, "`insert`"));
        }
        let first = operation.input.items().filter(|items| items.len() == 2).map(|items| &items[0]);
        let key = operation.key.as_ref().or(first);
        let key = key.ok_or_else(|| misshapen(history, operation, "argument", "[key [1 nil]]", &operation.input))?;
        if operation.outcome() != Outcome::Ok {
            continue;
        }
        let earlier = *inserts.entry(key).or_insert(place);
        if earlier != place {
            both.add(key, || Case {
                conflict: format!(
                    "two inserts of key {key} succeeded, although each excludes the other ({}; {})",
                    by(history, earlier),
                    by(history, place)
                ),
                culprit: place,
                against: vec![earlier],
            });
        }
    }
    let doubt = inserts.is_empty().then(|| "no insert succeeded".to_owned());
    let pass = format!("one insert succeeded for each of {} keys", inserts.len());
    Ok(Findings { classes: vec![both], doubt, pass }.judgement(history))
}
