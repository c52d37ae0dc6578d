//! A counter that settles: `add` a whole number, `read` the sum. Maelstrom's `g-counter` and `pn-counter`.
//!
//! While additions go on, a read may show any part of them. After them, every last read must be the sum of what was
//! acknowledged and of any part of what has an unknown outcome. What certainly failed counts nothing.
//! Which reads are the last ones: see `closing_reads`.

use super::findings::{Case, Class, Findings, by, counted};
use super::sums::Sums;
use super::{NO_CLOSING_READ, closing_reads, each_key, misfit, misshapen};
use crate::history::{BadHistory, Datum, History};
use crate::judgement::Judgement;
use faultlab_core::engine::trace::Outcome;

/// The name of this judge.
pub const NAME: &str = "final-sum";

/// Judges whether every last read is a sum that is possible.
///
/// # Errors
/// The first operation that means nothing to a counter, or a value that is no whole number.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    each_key(history, judge_one)
}

fn judge_one(history: &History) -> Result<Judgement, BadHistory> {
    let (certain, possible) = additions(history)?;
    let last = closing_reads(history);
    if last.is_empty() {
        return Ok(Judgement::unknown(NO_CLOSING_READ));
    }
    let open = counted(possible.len(), "addition");
    let is_certain = possible.is_empty();
    let Some(sums) = Sums::of(certain, possible) else {
        return Ok(Judgement::unknown(format!("{open} of unknown outcome make too many sums possible")));
    };
    let mut impossible = Class::wrong("impossible sum");
    for place in &last {
        let end = history.operations[*place as usize].completion.as_ref();
        let Some(sum) = end.and_then(|end| end.value.int()).filter(|sum| !sums.contains(*sum)) else { continue };
        let unknown = if is_certain { String::new() } else { format!(", and {open} of unknown outcome") };
        impossible.add(&Datum::Int(sum), || Case {
            conflict: format!(
                "a last read is {sum} ({}), but the acknowledged additions come to {certain}{unknown}; possible: {}",
                by(history, *place),
                sums.tell()
            ),
            culprit: *place,
            against: Vec::new(),
        });
    }
    let pass = format!(
        "{} possible: {}",
        if last.len() == 1 { "the last read is" } else { "all last reads are" },
        sums.tell()
    );
    Ok(Findings { classes: vec![impossible], doubt: None, pass }.judgement(history))
}

/// The sum of what was acknowledged, and the numbers that were added or not.
fn additions(history: &History) -> Result<(i128, Vec<i64>), BadHistory> {
    let (mut certain, mut possible) = (0, Vec::new());
    for operation in &history.operations {
        let outcome = operation.outcome();
        match history.function(operation) {
            "add" | "inc" | "increment" => {
                let number = operation.input.int();
                let number = number
                    .ok_or_else(|| misshapen(history, operation, "argument", "a whole number", &operation.input))?;
                match outcome {
                    Outcome::Ok => certain += i128::from(number),
                    Outcome::Unknown => possible.push(number),
                    Outcome::Failed => {}
                }
            }
            "read" => {
                let answer = operation.completion.as_ref().filter(|_| outcome == Outcome::Ok).map(|end| &end.value);
                if let Some(other) = answer.filter(|answer| answer.int().is_none()) {
                    return Err(misshapen(history, operation, "answer", "a whole number", other));
                }
            }
            _ => return Err(misfit(history, operation, NAME, "`add` and `read`")),
        }
    }
    Ok((certain, possible))
}
