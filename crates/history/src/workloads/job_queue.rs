//! A queue of jobs that delivers each one until a worker acknowledges it.
//!
//! `enqueue 7` adds a job, `take` is answered with a job or nil, and `acknowledge 7` says that the job is done. In the end each
//! worker repeats `drain {:after_ms 3000}` until the answer is nil. That is a `take` for which the queue has had so long to put
//! back the jobs of workers that died.
//!
//! [`total`](super::queues::total) is content when a value has come out once. Here a job is **lost** if its `enqueue` succeeded, no
//! worker acknowledged it, and no drain found it. A job that comes out again is *redelivered*, which is counted and allowed.
//!
//! A `take` of unknown outcome may reach the queue just before the drain, and hide one job from it. If there are enough of them
//! to hide all missing jobs, the verdict is `unknown`.

use super::findings::{Case, Class, Findings, by, counted};
use super::{each_key, milliseconds, misfit};
use crate::history::{BadHistory, Datum, History, Moment};
use crate::judgement::Judgement;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// The name of this judge.
pub const NAME: &str = "job-queue";

/// What happened to a job. The numbers are those of operations.
#[derive(Default)]
struct Job {
    /// When the first `enqueue` began that may have taken effect.
    offered: Option<Moment>,
    accepted: Option<u32>,
    refused: Option<u32>,
    deliveries: Vec<u32>,
    /// Whether a drain found it, or an `acknowledge` may have removed it.
    is_settled: bool,
}

/// A drain that found the queue empty.
#[derive(Clone, Copy)]
struct Empty {
    index: u32,
    asked: Moment,
    after: Span,
}

#[derive(Default)]
struct Queue<'a> {
    jobs: OrderedMap<&'a Datum, Job>,
    /// For each process that drains, whether its last drain found nothing.
    drains: OrderedMap<u32, Option<Empty>>,
    unknown_takes: usize,
}

/// Judges whether every job was delivered until it was done, and none was invented.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    each_key(history, judge_one)
}

fn read(history: &History) -> Result<Queue<'_>, BadHistory> {
    let mut queue = Queue::default();
    for (index, operation) in (0..).zip(&history.operations) {
        let outcome = operation.outcome();
        let answer = operation.completion.as_ref().filter(|_| outcome == Outcome::Ok).map(|end| &end.value);
        match history.function(operation) {
            "enqueue" => {
                let job = queue.jobs.entry(&operation.input).or_default();
                if outcome == Outcome::Failed {
                    job.refused = Some(index);
                } else {
                    job.offered.get_or_insert(operation.invoked);
                }
                if outcome == Outcome::Ok {
                    job.accepted = Some(index);
                }
            }
            "acknowledge" => queue.jobs.entry(&operation.input).or_default().is_settled |= outcome != Outcome::Failed,
            function @ ("take" | "drain") => {
                let is_drain = function == "drain";
                queue.unknown_takes += usize::from(outcome == Outcome::Unknown);
                if let Some(value) = answer.filter(|value| **value != Datum::Nil) {
                    let job = queue.jobs.entry(value).or_default();
                    job.deliveries.push(index);
                    job.is_settled |= is_drain;
                }
                if is_drain {
                    let after = milliseconds(history, operation, "after_ms")?.unwrap_or(Span::ZERO);
                    let empty = Empty { index, asked: operation.invoked, after };
                    queue.drains.insert(operation.process, (answer == Some(&Datum::Nil)).then_some(empty));
                }
            }
            _ => return Err(misfit(history, operation, NAME, "`enqueue`, `take`, `acknowledge` and `drain`")),
        }
    }
    Ok(queue)
}

fn judge_one(history: &History) -> Result<Judgement, BadHistory> {
    let queue = read(history)?;
    let ended = |index: u32| history.operations[index as usize].ended().expect("it was answered");
    // Each worker may ask another server, so all of them must have found the queue empty.
    let drains: Option<Vec<Empty>> = queue.drains.values().copied().collect();
    let emptied = drains.and_then(|drains| drains.into_iter().min_by_key(|empty| empty.asked));
    let [mut lost, mut unexpected, mut failed] = ["lost", "unexpected", "failed"].map(Class::wrong);
    let [mut pending, mut redelivered] = ["pending", "redelivered"].map(Class::noted);
    for (value, job) in &queue.jobs {
        if job.deliveries.len() > 1 {
            redelivered.count(value, job.deliveries.len() - 1);
        }
        let is_unexplained = |take: &&u32| job.offered.is_none_or(|offered| ended(**take) < offered);
        if let Some(take) = job.deliveries.iter().find(is_unexplained) {
            let (class, why) = match job.refused {
                Some(_) => (&mut failed, "its `enqueue` failed"),
                None => (&mut unexpected, "no client had enqueued it"),
            };
            class.add(value, || Case {
                conflict: format!("job {value} was delivered ({}), although {why}", by(history, *take)),
                culprit: *take,
                against: job.refused.into_iter().collect(),
            });
        }
        // A queue may deliver a job before it has stored it, so only the answer to `enqueue` is a promise.
        if job.accepted.is_none() || job.is_settled {
            continue;
        }
        let sightings = job.accepted.iter().chain(&job.deliveries).copied();
        let last = sightings.clone().max_by_key(|index| ended(*index)).expect("it was accepted");
        let is_due = |empty: &Empty| ended(last) < empty.asked && ended(last).time + empty.after <= empty.asked.time;
        let Some(empty) = emptied.filter(is_due) else {
            pending.count(value, 1);
            continue;
        };
        lost.add(value, || {
            let fate = match job.deliveries.last() {
                Some(take) => format!("was taken ({}), was not acknowledged, and never came back", by(history, *take)),
                None => format!("was enqueued ({}) and never delivered", by(history, last)),
            };
            let conflict = format!("job {value} {fate}; in the end the queue was empty ({})", by(history, empty.index));
            Case { conflict, culprit: empty.index, against: sightings.collect() }
        });
    }
    let accepted = queue.jobs.values().filter(|job| job.accepted.is_some()).count();
    let mut doubt = (accepted == 0).then(|| "no job was enqueued".to_owned());
    if (1..=queue.unknown_takes).contains(&lost.len()) {
        let takes = counted(queue.unknown_takes, "take");
        doubt = Some(format!("{} missing, but {takes} of unknown outcome may explain it", counted(lost.len(), "job")));
        lost = lost.into_noted();
    } else if pending.len() > 0 {
        let jobs = counted(pending.len(), "job");
        doubt = Some(format!("{jobs} not done, but no drain emptied the queue long enough after that"));
    }
    let pass = format!("no job was lost, of {}; {} redelivered", counted(accepted, "job"), redelivered.len());
    let classes = vec![lost, unexpected, failed, pending, redelivered];
    Ok(Findings { classes, doubt, pass }.judgement(history))
}
