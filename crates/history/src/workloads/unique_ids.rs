//! Unique ids: `generate` answers with a value of any type, and no value comes twice.

use super::findings::{Case, Class, Findings, by, counted};
use super::{misfit, misshapen};
use crate::history::{BadHistory, Datum, History};
use crate::judgement::Judgement;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// The name of this judge.
pub const NAME: &str = "unique-ids";

/// Judges whether every id was given once.
///
/// # Errors
/// The first operation that is no `generate`, or that was answered without an id.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    let mut first: OrderedMap<&Datum, u32> = OrderedMap::new();
    let mut duplicated = Class::wrong("duplicated");
    for (place, operation) in (0..).zip(&history.operations) {
        if history.function(operation) != "generate" {
            return Err(misfit(history, operation, NAME, "`generate`"));
        }
        let Some(end) = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok) else { continue };
        if end.value == Datum::Nil {
            return Err(misshapen(history, operation, "answer", "an id", &end.value));
        }
        let earlier = *first.entry(&end.value).or_insert(place);
        if earlier != place {
            duplicated.add(&end.value, || Case {
                conflict: format!(
                    "the id {} was given twice, to {} and to {}",
                    end.value,
                    by(history, earlier),
                    by(history, place)
                ),
                culprit: place,
                against: vec![earlier],
            });
        }
    }
    let doubt = first.is_empty().then(|| "no id was given".to_owned());
    let pass = format!("no id was given twice, of {}", counted(first.len(), "id"));
    Ok(Findings { classes: vec![duplicated], doubt, pass }.judgement(history))
}
