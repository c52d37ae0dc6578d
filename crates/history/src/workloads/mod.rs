//! Judges of systems that are no sequential objects: what Jepsen and Maelstrom call workloads.
//!
//! Many systems promise less than linearizability and more than nothing: what was broadcast reaches every node in the end, what
//! was enqueued comes out, a counter settles on the right sum. For each such guarantee there is a function from a
//! [`History`], recorded by any program, to a [`Judgement`]:
//!
//! | function | operations | promise |
//! |---|---|---|
//! | [`growing_set::judge`] | `add`, `read` | what is known to be in the set is in the last read |
//! | [`growing_set::judge_everywhere`] | `add`, `read` | the same for the last read of every process |
//! | [`growing_set::judge_final`] | `add`, `read` | the last read has all that was acknowledged |
//! | [`queues::total`] | `enqueue`, `dequeue`, `drain` | what is enqueued comes out |
//! | [`job_queue::judge`] | `enqueue`, `take`, `acknowledge`, `drain` | a job is delivered until it is done |
//! | [`leased_lock::judge`] | `acquire`, `release` | one owner at a time holds the lock, and its tokens grow |
//! | [`final_sum::judge`] | `add`, `read` | every last read is a sum that is possible |
//! | [`unique_ids::judge`] | `generate` | no id is given twice |
//! | [`echo::judge`] | `echo` | every answer is what was sent |
//! | [`log::judge`] | `send`, `poll`, `assign` | messages have one order, and each is read in it |
//! | [`bank::judge`] | `transfer`, `read` | every read shows the same total |
//! | [`long_fork::judge`] | `write`, `read` | readers agree about the order of the writes |
//! | [`adya::judge`] | `insert` | of two inserts that exclude each other, one succeeds |
//!
//! Three rules hold for all of them:
//!
//! - *Unknown outcomes prove nothing.* What was given up may have happened or not, so no verdict depends on either.
//! - *What failed did not happen.* If its effect is seen all the same, that is a violation.
//! - *What was not checked does not pass.* Without a read at the end, the verdict is `unknown`, with the reason.
//!
//! All of them take time linear in the size of the history, apart from sorting.

pub mod adya;
pub mod bank;
pub mod echo;
pub mod final_sum;
mod findings;
pub mod growing_set;
pub mod job_queue;
pub mod leased_lock;
pub mod log;
pub mod long_fork;
pub mod queues;
mod sums;
#[cfg(test)]
mod tests;
pub mod unique_ids;

use super::Verdict;
use super::history::{BadHistory, Datum, History, Operation};
use super::judgement::Judgement;
use super::models::Asked;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::text;

/// Judges each key of a history by itself, if its operations name keys. The first violation counts; without one, a key that is
/// not known to be right makes the whole unknown.
fn each_key(
    history: &History,
    judge: impl Fn(&History) -> Result<Judgement, BadHistory>,
) -> Result<Judgement, BadHistory> {
    let mut keys: OrderedMap<Option<&Datum>, Vec<&Operation>> = OrderedMap::new();
    for operation in &history.operations {
        keys.entry(operation.key.as_ref()).or_default().push(operation);
    }
    if keys.len() <= 1 {
        return judge(history);
    }
    let count = keys.len();
    let (mut passed, mut unknown) = (None, None);
    for (key, operations) in keys {
        let operations = operations.into_iter().cloned().collect();
        let part = History {
            model: history.model.clone(),
            timed: history.timed,
            processes: history.processes.clone(),
            functions: history.functions.clone(),
            operations,
            events: history.events,
        };
        let mut judgement = judge(&part)?;
        if let Some(key) = key {
            judgement.headline = text!("key {key}: {}", judgement.headline);
        }
        match judgement.verdict {
            Verdict::Fail => return Ok(judgement),
            Verdict::Unknown => unknown = unknown.or(Some(judgement)),
            Verdict::Pass => passed = passed.or(Some(judgement)),
        }
    }
    Ok(unknown.or(passed).map_or_else(
        || Judgement::unknown("the history has no operations"),
        |judgement| Judgement { headline: text!("{} ({count} keys were judged)", judgement.headline), ..judgement },
    ))
}

/// Why a history without closing reads is not judged.
const NO_CLOSING_READ: &str = "no process ended with a read that began after the last `add` had ended";

/// The last reads: those that began after everything else than reads had ended, and after which their process did nothing.
///
/// A process whose last read did not succeed has none: what it read before was perhaps not its last word.
fn closing_reads(history: &History) -> Vec<u32> {
    let mut quiet = None;
    let mut last: Vec<Option<u32>> = vec![None; history.processes.len()];
    for (place, operation) in (0..).zip(&history.operations) {
        last[operation.process as usize] = Some(place);
        if history.function(operation) != "read" {
            let end = operation.completion.as_ref().map_or(operation.invoked, |end| end.at);
            quiet = quiet.max(Some(end.order));
        }
    }
    let closes = |place: &u32| {
        let operation = &history.operations[*place as usize];
        operation.outcome() == Outcome::Ok && Some(operation.invoked.order) > quiet
    };
    last.into_iter().flatten().filter(closes).collect()
}

/// The time that an operation names in this field of its argument, if it has the field.
fn milliseconds(history: &History, operation: &Operation, field: &str) -> Result<Option<Span>, BadHistory> {
    let Some(value) = operation.input.get(field) else { return Ok(None) };
    if !history.timed {
        let message = format!("`{field}` means nothing in a history without times");
        return Err(BadHistory::at(operation.invoked.line, message, "record the time of each event"));
    }
    let millis = value.int().and_then(|millis| u32::try_from(millis).ok());
    let millis = millis.ok_or_else(|| misshapen(history, operation, field, "a number of milliseconds", value))?;
    Ok(Some(Span::from_millis(millis.into())))
}

/// The complaint about an operation that means nothing to a judge.
fn misfit(history: &History, operation: &Operation, model: &str, functions: &str) -> BadHistory {
    let message = Asked::of(history, operation).no_function(model, functions);
    BadHistory::at(operation.invoked.line, message, format!("the model is `{model}`; another may fit better"))
}

/// The complaint about an argument or an answer of another shape.
fn misshapen(history: &History, operation: &Operation, what: &str, wanted: &str, found: &Datum) -> BadHistory {
    let line = if what == "answer" { operation.ended().map_or(0, |at| at.line) } else { operation.invoked.line };
    let message = format!("the {what} of `{}` should be {wanted}, and is `{found}`", history.function(operation));
    BadHistory::at(line, message, "another model may fit better")
}
