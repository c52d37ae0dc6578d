//! What became of the requests of an application's test.

use super::super::machines::Job;
use super::super::message::Msg;
use super::super::node::Session;
use super::super::story::{Outcome, Request, Story};
use faultlab_check::Remark;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use std::collections::BTreeSet;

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
    /// What the test has only tried in vain since the last fault, or for a long time before the end.
    pub(super) in_vain: Option<String>,
    /// Whether the final check has got any answer.
    pub(super) has_final_answer: bool,
}

impl Requests {
    pub(super) fn of(world: &World<Msg>, session: &Session) -> Self {
        let story = Story::of(&session.tape);
        let is_test = |node: NodeId| session.plan.machines.get(node).job == Job::Test;
        let counts = |it: &&Request| it.outcome != Outcome::Open || it.begun + PATIENCE <= world.now();
        let own: Vec<&Request> = story.requests.iter().filter(|it| is_test(it.client)).filter(counts).collect();
        let unconnected = story.unconnected.iter().filter(|it| is_test(it.0));
        let unconnected: Vec<(NodeId, Time)> = unconnected.map(|(_, server, time)| (*server, *time)).collect();
        let real = || own.iter().filter(|it| !it.is_preamble);
        let count = |outcomes: &[Outcome]| real().filter(|it| outcomes.contains(&it.outcome)).count();
        Self {
            succeeded: count(&[Outcome::Answered]),
            undecoded: real().filter(|it| it.outcome == Outcome::Answered && !it.is_decoded).count(),
            errors: count(&[Outcome::Refused, Outcome::Error]),
            unanswered: count(&[Outcome::Unanswered, Outcome::Open]),
            unconnected: unconnected.len(),
            in_vain: in_vain(world, session, &own, &unconnected),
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

/// The requests that no longer work. Answers of one service must not hide that another is stuck, nor reads that writes are.
fn in_vain(world: &World<Msg>, session: &Session, own: &[&Request], unconnected: &[(NodeId, Time)]) -> Option<String> {
    let calm = world.fault_free_since().filter(|_| !session.plan.has_endless_fault)?;
    // Half of the time that is free of random faults.
    let tail = Span::from_nanos(world.now().as_nanos().saturating_sub(session.plan.until.as_nanos()) / 2);
    // Failures before `since` do not count, unless the test still waits.
    let is_stuck = |requests: Vec<&Request>, last_unconnected: Option<Time>, since: Time| {
        let works = |it: &Request| matches!(it.outcome, Outcome::Answered | Outcome::Refused);
        let success = requests.iter().filter(|it| !it.is_preamble && works(it)).filter_map(|it| it.answered).max();
        let counts = |it: &Request| Some(it.begun) >= success && (it.begun >= since || it.outcome == Outcome::Open);
        let later = || requests.iter().filter(|it| counts(it) && !works(it));
        let tries = last_unconnected.is_some_and(|time| Some(time) >= success && time >= since)
            || later().any(|it| it.outcome != Outcome::Error)
            || later().count() >= MANY_ERRORS;
        tries && success.is_none_or(|time| time < calm || time + tail <= world.now())
    };
    let service = |node: NodeId| session.plan.machines.get(node).service.as_str();
    let asked = own.iter().flat_map(|it| [None, it.method].map(|method| (service(it.server), method)));
    let parts: BTreeSet<_> = asked.chain(unconnected.iter().map(|(server, _)| (service(*server), None))).collect();
    // A test may have finished with one part of the application, so only its attempts after `until` count.
    let since = calm.max(Time::ZERO + session.plan.until);
    let part = parts.into_iter().find(|(name, method)| {
        let is_meant = |it: &&Request| service(it.server) == *name && (method.is_none() || it.method == *method);
        let refused = unconnected.iter().rfind(|(server, _)| service(*server) == *name && method.is_none());
        is_stuck(own.iter().copied().filter(is_meant).collect(), refused.map(|it| it.1), since)
    });
    match part {
        Some((name, Some(method))) => Some(format!("{method} requests to {name}")),
        Some((name, None)) => Some(format!("requests to {name}")),
        None => is_stuck(own.to_vec(), unconnected.last().map(|it| it.1), Time::ZERO).then(|| "requests".into()),
    }
}
