//! An echo: `echo` with any value is answered with the same value.
//!
//! The answer may be the value itself or, as Maelstrom records it, the whole message with the value beside `echo`. An answer that
//! never came is a violation too: a service that only has to repeat what it hears has no reason for silence.

use super::findings::{Case, Class, Findings, by, counted};
use super::misfit;
use crate::history::{BadHistory, History};
use crate::judgement::Judgement;
use faultlab_core::engine::trace::Outcome;

/// The name of this judge.
pub const NAME: &str = "echo";

/// Judges whether every answer is what was sent.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    let (mut different, mut unanswered) = (Class::wrong("different"), Class::wrong("unanswered"));
    for (place, operation) in (0..).zip(&history.operations) {
        if history.function(operation) != "echo" {
            return Err(misfit(history, operation, NAME, "`echo`"));
        }
        let sent = &operation.input;
        let answer = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok).map(|end| &end.value);
        let case = |conflict| Case { conflict, culprit: place, against: Vec::new() };
        match answer {
            None => {
                unanswered.add(sent, || case(format!("the request `{sent}` was not answered ({})", by(history, place))))
            }
            Some(answer) if answer != sent && answer.get("echo") != Some(sent) => {
                different.add(sent, || case(format!("`{sent}` was answered with `{answer}` ({})", by(history, place))))
            }
            Some(_) => {}
        }
    }
    let pass = format!("every answer is what was sent, {} in all", counted(history.operations.len(), "answer"));
    Ok(Findings { classes: vec![different, unanswered], doubt: None, pass }.judgement(history))
}
