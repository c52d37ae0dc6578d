//! Queues without order.
//!
//! [`total`] is Jepsen's `total-queue`: what goes in must come out. Every acknowledged value must be dequeued, or it is **lost**;
//! a value that was never enqueued is **unexpected**, one whose `enqueue` failed is **failed**. A value that comes out more often
//! than it went in is *duplicated*. That is reported and no violation, because most queues deliver at least once; a queue
//! that must not do it is an [`unordered-queue`](crate::models::unordered_queue). A value of unknown outcome that came
//! out was *recovered*.
//!
//! A value can only be lost from a queue that was emptied. So a lost value is a violation if a `drain` that succeeded, or a
//! `dequeue` that found nothing, began after the value was acknowledged. It is none if a dequeue of unknown outcome may have
//! taken the value. Then the verdict is `unknown`.
//!
//! [`unordered`] judges linearizability without a search. Values do not meet, as long as no dequeue found the queue empty: an
//! enqueue may take effect as soon as it begins, and a dequeue as late as it ends. So the history is linearizable if, whenever a
//! dequeue ends, at least as many enqueues of its value have begun as dequeues of it have ended.

use super::findings::{Case, Class, Findings, by, counted};
use super::{each_key, misfit, misshapen};
use crate::history::{BadHistory, Datum, History, Operation};
use crate::judgement::{Judgement, linearizable};
use crate::linearizability::{Call, Limits};
use crate::models::reading::parts;
use crate::models::unordered_queue::{Op, UnorderedQueue};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// The name of [`total`].
pub const TOTAL: &str = "total-queue";

/// What happened to a value. A queue may get it several times.
#[derive(Default)]
struct Passage {
    /// How many enqueues may have taken effect.
    tried: usize,
    /// The acknowledged ones.
    added: Vec<u32>,
    failed: Option<u32>,
    /// The operations that returned it.
    taken: Vec<u32>,
}

/// When a queue was emptied, and what is unknown about it.
#[derive(Default)]
struct Emptying {
    /// When the last operation began that left the queue empty.
    emptied: Option<u32>,
    /// How many dequeues of unknown outcome there are, each of which may have taken a value.
    open: usize,
    /// Whether a drain has an unknown outcome, which may have taken any number.
    is_drained_unseen: bool,
}

fn passages(history: &History) -> Result<(OrderedMap<&Datum, Passage>, Emptying), BadHistory> {
    let (mut values, mut emptying) = (OrderedMap::<&Datum, Passage>::new(), Emptying::default());
    for (place, operation) in (0..).zip(&history.operations) {
        let outcome = operation.outcome();
        let answer = operation.completion.as_ref().filter(|_| outcome == Outcome::Ok).map(|end| &end.value);
        let emptied = emptying.emptied.max(Some(operation.invoked.order));
        match (history.function(operation), answer) {
            ("enqueue" | "enq" | "offer" | "push", _) => {
                let passage = values.entry(&operation.input).or_default();
                match outcome {
                    Outcome::Failed => passage.failed = passage.failed.or(Some(place)),
                    Outcome::Unknown => passage.tried += 1,
                    Outcome::Ok => {
                        passage.tried += 1;
                        passage.added.push(place);
                    }
                }
            }
            ("dequeue" | "deq" | "poll" | "pop", Some(Datum::Nil)) => emptying.emptied = emptied,
            ("dequeue" | "deq" | "poll" | "pop", Some(value)) => values.entry(value).or_default().taken.push(place),
            ("dequeue" | "deq" | "poll" | "pop", None) => emptying.open += usize::from(outcome == Outcome::Unknown),
            ("drain", Some(answer)) => {
                let items = if *answer == Datum::Nil { Some(&[][..]) } else { answer.items() };
                let items = items.ok_or_else(|| misshapen(history, operation, "answer", "a list of values", answer))?;
                for value in items {
                    values.entry(value).or_default().taken.push(place);
                }
                emptying.emptied = emptied;
            }
            ("drain", None) => emptying.is_drained_unseen |= outcome == Outcome::Unknown,
            _ => return Err(misfit(history, operation, TOTAL, "`enqueue`, `dequeue` and `drain`")),
        }
    }
    Ok((values, emptying))
}

/// Judges whether what was enqueued came out.
pub fn total(history: &History) -> Result<Judgement, BadHistory> {
    each_key(history, total_one)
}

fn total_one(history: &History) -> Result<Judgement, BadHistory> {
    let (values, emptying) = passages(history)?;
    let [mut lost, mut unexpected, mut failed] = ["lost", "unexpected", "failed"].map(Class::wrong);
    let [mut missing, mut duplicated, mut recovered] = ["not dequeued", "duplicated", "recovered"].map(Class::noted);
    let mut acknowledged = 0;
    for (value, passage) in &values {
        let Passage { tried, added, taken, .. } = passage;
        acknowledged += added.len();
        if let (0, Some(taker)) = (*tried, taken.first()) {
            let (class, how) = match passage.failed {
                None => (&mut unexpected, "which nothing enqueued"),
                Some(_) => (&mut failed, "whose `enqueue` failed"),
            };
            class.add(value, || Case {
                conflict: format!("{value} came out, {how} ({})", by(history, *taker)),
                culprit: *taker,
                against: passage.failed.into_iter().collect(),
            });
            continue;
        }
        if taken.len() > *tried {
            duplicated.count(value, taken.len() - tried);
        }
        let came = taken.len().min(*tried);
        if came > added.len() {
            recovered.count(value, came - added.len());
        }
        for place in added.iter().skip(came) {
            let end = history.operations[*place as usize].ended().map(|at| at.order);
            if emptying.emptied > end {
                lost.add(value, || Case {
                    conflict: format!("{value} was acknowledged ({}) and never came out", by(history, *place)),
                    culprit: *place,
                    against: Vec::new(),
                });
            } else {
                missing.count(value, 1);
            }
        }
    }
    let doubt = emptying.doubt(lost.len(), missing.len());
    if emptying.may_explain(lost.len()) {
        lost = lost.into_noted();
    }
    let twice = match duplicated.len() {
        0 => String::new(),
        count => format!("; {} more than once", counted(count, "value")),
    };
    let pass = format!("what was acknowledged came out, {} in all{twice}", counted(acknowledged, "value"));
    let classes = vec![lost, unexpected, failed, missing, duplicated, recovered];
    Ok(Findings { classes, doubt, pass }.judgement(history))
}

impl Emptying {
    /// Whether operations of unknown outcome may have taken this many values.
    fn may_explain(&self, lost: usize) -> bool {
        self.is_drained_unseen || lost <= self.open
    }

    /// Why values that did not come out prove nothing, if they do not.
    fn doubt(&self, lost: usize, missing: usize) -> Option<String> {
        if lost > 0 && self.may_explain(lost) {
            let operations =
                if self.is_drained_unseen { "a `drain`".to_owned() } else { counted(self.open, "dequeue") };
            return Some(format!(
                "{} acknowledged and never dequeued, but {operations} of unknown outcome may explain it",
                counted(lost, "value")
            ));
        }
        (missing > 0).then(|| {
            let missing = counted(missing, "value");
            format!(
                "{missing} acknowledged and never dequeued, but nothing shows that the queue was emptied after that"
            )
        })
    }
}

/// Judges whether a queue without order is linearizable.
pub fn unordered(history: &History, limits: Limits) -> Result<Judgement, BadHistory> {
    let parts = parts(&UnorderedQueue, history)?;
    let is_empty = |call: &Call<'_, Op>| call.op == Op::Dequeue && call.seen == Some(&Datum::Nil);
    if parts.iter().any(|part| part.calls.iter().any(is_empty)) {
        return linearizable(&UnorderedQueue, history, limits);
    }
    let surplus = parts.iter().find_map(|part| Some((part.key, surplus(&part.calls)?)));
    let Some((key, value)) = surplus else {
        let keys = if parts.len() > 1 { format!(", each of {} keys", parts.len()) } else { String::new() };
        return Ok(Judgement::pass(format!("linearizable{keys}")));
    };
    // The operations on that value alone have no legal order, and the search finds out quickly which one fits nowhere.
    let concerns = |operation: &&Operation| {
        let answer = operation.completion.as_ref().map(|end| &end.value);
        operation.key.as_ref() == key && (operation.input == *value || answer == Some(value))
    };
    let operations = history.operations.iter().filter(concerns).cloned().collect();
    linearizable(&UnorderedQueue, &History { operations, ..history.clone() }, limits)
}

/// The first value that comes out more often than it can have gone in.
fn surplus<'a>(calls: &'a [Call<'_, Op>]) -> Option<&'a Datum> {
    let mut moments: Vec<(u32, bool, &Datum)> = Vec::new();
    for call in calls {
        match (&call.op, call.seen) {
            (Op::Enqueue(value), _) => moments.push((call.begin, true, value)),
            (Op::Dequeue, Some(value)) => moments.push((call.end, false, value)),
            (Op::Dequeue, None) => {}
        }
    }
    moments.sort_unstable();
    let mut there: OrderedMap<&Datum, u32> = OrderedMap::new();
    moments.into_iter().find_map(|(_, is_in, value)| {
        let count = there.entry(value).or_insert(0);
        match count.checked_sub(1) {
            _ if is_in => *count += 1,
            Some(left) => *count = left,
            None => return Some(value),
        }
        None
    })
}
