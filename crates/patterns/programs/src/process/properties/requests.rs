//! What became of the requests of an application's test.

use super::super::machines::Job;
use super::super::message::Msg;
use super::super::node::Session;
use super::super::story::{Outcome, Request, Story};
use faultlab_check::Remark;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;

/// A request that has waited for less when the run ends was only cut off, and does not count.
const PATIENCE: Span = Span::from_millis(500);

/// A test may expect a few errors, such as that of a duplicate key.
const MANY_ERRORS: usize = 3;

pub(super) struct Requests {
    /// With those whose answer is not decoded, and may be an error.
    pub(super) succeeded: usize,
    undecoded: usize,
    pub(super) errors: usize,
    unanswered: usize,
    /// Attempts to connect that have failed.
    unconnected: usize,
    /// Whether the test has only tried in vain since the last fault, or for a long time before the end.
    pub(super) is_stuck: bool,
    /// Whether the final check has got any answer.
    pub(super) has_final_answer: bool,
}

impl Requests {
    pub(super) fn of(world: &World<Msg>, session: &Session) -> Self {
        let story = Story::of(&session.tape);
        let is_test = |node: NodeId| session.plan.machines.get(node).job == Job::Test;
        let counts = |it: &&Request| it.outcome != Outcome::Open || it.begun + PATIENCE <= world.now();
        let own: Vec<&Request> = story.requests.iter().filter(|it| is_test(it.client)).filter(counts).collect();
        let unconnected: Vec<Time> = story.unconnected.iter().filter(|it| is_test(it.0)).map(|it| it.1).collect();
        let real = || own.iter().filter(|it| !it.is_preamble);
        let count = |outcomes: &[Outcome]| real().filter(|it| outcomes.contains(&it.outcome)).count();
        let works = |it: &Request| matches!(it.outcome, Outcome::Answered | Outcome::Refused);
        let success = real().filter(|it| works(it)).filter_map(|it| it.answered).max();
        let later = || own.iter().filter(|it| Some(it.begun) >= success && !works(it));
        let tries_in_vain = unconnected.last().is_some_and(|time| Some(*time) >= success)
            || later().any(|it| it.outcome != Outcome::Error)
            || later().count() >= MANY_ERRORS;
        // Half of the time that is free of random faults.
        let tail = Span::from_nanos(world.now().as_nanos().saturating_sub(session.plan.until.as_nanos()) / 2);
        let is_long_ago = |calm: Time| success.is_none_or(|time| time < calm || time + tail <= world.now());
        let is_stuck =
            tries_in_vain && !session.plan.has_endless_fault && world.fault_free_since().is_some_and(is_long_ago);
        Self {
            succeeded: count(&[Outcome::Answered]),
            undecoded: real().filter(|it| it.outcome == Outcome::Answered && !it.is_decoded).count(),
            errors: count(&[Outcome::Refused, Outcome::Error]),
            unanswered: count(&[Outcome::Unanswered, Outcome::Open]),
            unconnected: unconnected.len(),
            is_stuck,
            has_final_answer: story
                .requests
                .iter()
                .any(|it| session.plan.machines.get(it.client).job == Job::Finally && it.answered.is_some()),
        }
    }

    pub(super) fn remark(&self) -> Remark {
        let Self { succeeded, undecoded, errors, unanswered, unconnected, .. } = *self;
        let all = succeeded + errors + unanswered;
        let succeeded = succeeded - undecoded;
        let mut text =
            format!("{all} by the test: {succeeded} succeeded, {errors} got an error, {unanswered} no answer");
        if undecoded > 0 {
            text += &format!(", {undecoded} an answer that is not decoded and may be an error");
        }
        if unconnected > 0 {
            text += &format!("; {unconnected} of its attempts to connect failed");
        }
        let counts = [
            ("succeeded", succeeded),
            ("errors", errors),
            ("unanswered", unanswered),
            ("undecoded", undecoded),
            ("unconnected", unconnected),
        ];
        Remark::new("Requests", text).with_counts(counts.map(|(name, count)| (name, count as u64)))
    }
}
