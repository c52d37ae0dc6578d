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

pub(super) struct Requests {
    pub(super) succeeded: usize,
    pub(super) errors: usize,
    unanswered: usize,
    /// Attempts to connect that have failed.
    unconnected: usize,
    /// Whether the test has tried after the last fault, or has still waited then, and nothing has succeeded since.
    pub(super) never_recovered: bool,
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
        let never_recovered = world.fault_free_since().is_some_and(|calm| {
            let has_tried = unconnected.last() >= Some(&calm)
                || own.iter().any(|it| it.begun >= calm || it.outcome == Outcome::Open);
            has_tried && !real().any(|it| it.outcome == Outcome::Answered && it.answered >= Some(calm))
        });
        Self {
            succeeded: count(&[Outcome::Answered]),
            errors: count(&[Outcome::Error]),
            unanswered: count(&[Outcome::Unanswered, Outcome::Open]),
            unconnected: unconnected.len(),
            never_recovered,
        }
    }

    pub(super) fn remark(&self) -> Remark {
        let Self { succeeded, errors, unanswered, unconnected, .. } = *self;
        let all = succeeded + errors + unanswered;
        let mut text =
            format!("{all} by the test: {succeeded} succeeded, {errors} got an error, {unanswered} no answer");
        if unconnected > 0 {
            text += &format!("; {unconnected} of its attempts to connect failed");
        }
        let counts =
            [("succeeded", succeeded), ("errors", errors), ("unanswered", unanswered), ("unconnected", unconnected)];
        Remark::new("Requests", text).with_counts(counts.map(|(name, count)| (name, count as u64)))
    }
}
