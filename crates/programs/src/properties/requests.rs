//! What became of the requests of an application's test.

use crate::machines::Job;
use crate::message::Msg;
use crate::node::Session;
use crate::story::{Outcome, Request, Story, Unconnected};
use faultlab_check::Remark;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use std::collections::BTreeSet;

/// A request that has waited for less when the run ends was only cut off. Nor do failures count that have not gone on for so long.
const PATIENCE: Span = Span::from_millis(500);

/// A test may expect a few errors, such as that of a duplicate key.
const MANY_ERRORS: usize = 3;

pub(super) struct Requests {
    own: Vec<Request>,
    unconnected: Vec<Unconnected>,
    /// Whether the final check has got any answer.
    pub(super) has_final_answer: bool,
}

/// Some of the test's requests. Answers of one service must not hide that another is stuck, nor reads that writes are.
struct Part<'a> {
    name: String,
    requests: Vec<&'a Request>,
    /// When attempts to connect have failed.
    unconnected: Vec<Time>,
}

impl Requests {
    pub(super) fn of(world: &World<Msg>, session: &Session) -> Self {
        let Story { requests: mut own, mut unconnected, .. } = Story::of(&session.tape);
        let job = |node: NodeId| session.plan.machines.get(node).job;
        let has_final_answer = own.iter().any(|it| job(it.client) == Job::Finally && it.answered.is_some());
        let is_cut_off = |it: &Request| it.outcome == Outcome::Open && it.begun + PATIENCE > world.now();
        own.retain(|it| job(it.client) == Job::Test && !is_cut_off(it));
        unconnected.retain(|it| job(it.client) == Job::Test);
        Self { own, unconnected, has_final_answer }
    }

    fn count(&self, is_meant: impl Fn(&Request) -> bool) -> usize {
        self.own.iter().filter(|it| !it.is_preamble && is_meant(it)).count()
    }

    /// An answer that is not decoded counts, although it may be an error.
    pub(super) fn has_success(&self) -> bool {
        self.count(|it| it.outcome == Outcome::Answered) > 0
    }

    /// Whether the test has not even tried to ask a service.
    pub(super) fn is_empty(&self) -> bool {
        self.own.is_empty() && self.unconnected.is_empty()
    }

    /// When an instance of the test has last asked something, or got an answer.
    pub(super) fn last_of(&self, test: NodeId) -> Option<Time> {
        let requests = self.own.iter().filter(|it| it.client == test).map(|it| it.answered.unwrap_or(it.begun));
        requests.chain(self.unconnected.iter().filter(|it| it.client == test).map(|it| it.time)).max()
    }

    pub(super) fn remark(&self) -> Remark {
        let succeeded = self.count(|it| it.outcome == Outcome::Answered && it.is_decoded);
        let undecoded = self.count(|it| it.outcome == Outcome::Answered && !it.is_decoded);
        let errors = self.count(|it| matches!(it.outcome, Outcome::Refused | Outcome::Error));
        let unanswered = self.count(|it| matches!(it.outcome, Outcome::Unanswered | Outcome::Open));
        let unconnected = self.unconnected.len();
        let all = succeeded + undecoded + errors + unanswered;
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

    /// The requests to each service, and those of each method of HTTP. Those that rightly still wait are left out.
    fn parts(&self, session: &Session) -> Vec<Part<'_>> {
        let service = |node: NodeId| session.plan.machines.get(node).service.as_str();
        let own = || self.own.iter().filter(|it| !it.is_blocking || it.outcome != Outcome::Open);
        let asked = own().flat_map(|it| [None, it.method].map(|method| (service(it.server), method)));
        let keys: BTreeSet<_> = asked.chain(self.unconnected.iter().map(|it| (service(it.server), None))).collect();
        let part = |(name, method): (&str, Option<&str>)| {
            let is_meant = |it: &&Request| service(it.server) == name && (method.is_none() || it.method == method);
            let unconnected = self.unconnected.iter().filter(|it| service(it.server) == name && method.is_none());
            Part {
                name: method.map_or(format!("requests to {name}"), |method| format!("{method} requests to {name}")),
                requests: own().filter(is_meant).collect(),
                unconnected: unconnected.map(|it| it.time).collect(),
            }
        };
        keys.into_iter().map(part).collect()
    }

    /// The requests of which none has worked in the whole run.
    pub(super) fn never_worked(&self, session: &Session) -> Option<String> {
        let mut parts = self.parts(session).into_iter();
        parts
            .find(|part| part.last_success().is_none() && part.failing_since(Time::ZERO).is_some())
            .map(|part| part.name)
    }

    /// The requests that have not worked since the last fault, or no longer work at the end of the run or of a test that has `finished`.
    pub(super) fn in_vain(&self, world: &World<Msg>, session: &Session, finished: Option<Time>) -> Option<String> {
        let calm = world.fault_free_since().filter(|_| !session.plan.has_endless_fault)?;
        let (end, first_counted) = match finished {
            Some(time) if time < calm + PATIENCE => return None,
            Some(time) => (time, calm),
            None => (world.now(), Time::ZERO),
        };
        let until = Time::ZERO + session.plan.until;
        let is_stuck = |part: &Part, since: Time| {
            let has_recovered = part.last_success() >= Some(calm);
            part.failing_since(since).is_some_and(|time| !has_recovered || time + part.patience(calm) <= end)
        };
        // A test may have finished with one part of the application, so only its attempts after `until` count there.
        let part = self.parts(session).into_iter().find(|part| is_stuck(part, calm.max(until)));
        let all = Part {
            name: "requests".into(),
            requests: self.own.iter().collect(),
            unconnected: self.unconnected.iter().map(|it| it.time).collect(),
        };
        part.or(Some(all).filter(|all| is_stuck(all, first_counted))).map(|part| part.name)
    }
}

fn works(request: &Request) -> bool {
    matches!(request.outcome, Outcome::Answered | Outcome::Refused)
}

impl Part<'_> {
    fn last_success(&self) -> Option<Time> {
        self.requests.iter().filter(|it| !it.is_preamble && works(it)).filter_map(|it| it.answered).max()
    }

    /// For how long it may fail at the end. A slow service gets twice as long as it has ever needed since the faults.
    fn patience(&self, calm: Time) -> Span {
        let healthy = self.requests.iter().filter(|it| it.begun >= calm && works(it));
        healthy.filter_map(|it| Some(it.answered?.since(it.begun).times(2))).fold(PATIENCE, Span::max)
    }

    /// The first of the attempts that have failed after the last success. Those before `since` do not count, unless the test still waits.
    fn failing_since(&self, since: Time) -> Option<Time> {
        let success = self.last_success();
        let counts = |it: &Request| Some(it.begun) >= success && (it.begun >= since || it.outcome == Outcome::Open);
        let failures = || self.requests.iter().filter(|it| counts(it) && !works(it));
        let has_many = failures().count() >= MANY_ERRORS;
        let requests = failures().filter(|it| has_many || it.outcome != Outcome::Error).map(|it| it.begun);
        let unconnected = self.unconnected.iter().copied().filter(|time| Some(*time) >= success && *time >= since);
        requests.chain(unconnected).min()
    }
}
