//! Counts calls and requests from the events of their callers, and work from those of instances.

use super::{Observer, Watched};
use crate::calls::Calls;
use crate::context::Nth;
use crate::events::{Mishap, NodeEvent};
use crate::message::{Attempt, Failure, Msg, Status};
use crate::{LIMITED, NO_CONNECTION, THROTTLED};
use faultlab_core::actor::Effect;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_report::graph::{CallNumbers, Numbers, USERS};

/// The open calls and attempts of a node, by their places in its slabs.
#[derive(Default)]
pub(super) struct Caller {
    calls: Vec<OpenCall>,
    attempts: Vec<OpenAttempt>,
}

#[derive(Clone, Copy, Default)]
struct OpenCall {
    began: Time,
    route: u32,
    is_optional: bool,
    last_failure: Option<Failure>,
    /// When an attempt failed or was held back, if no other has begun since.
    failed_at: Option<Time>,
    /// How long it has waited between its attempts.
    backoff: Span,
}

impl OpenCall {
    fn end_backoff(&mut self, now: Time) {
        self.backoff = self.backoff + now.since(self.failed_at.take().unwrap_or(now));
    }
}

#[derive(Clone, Copy, Default)]
struct OpenAttempt {
    number: u32,
    call: u32,
    sent: Time,
    /// Whether a partition lay in its way when it was sent.
    is_cut: bool,
    /// When the instance got the request, and when it answered.
    arrived: Option<Time>,
    answered: Option<Time>,
}

/// An entry of a list that grows as needed.
pub(super) fn entry<T: Clone + Default>(list: &mut Vec<T>, place: u32) -> &mut T {
    let place = place as usize;
    if place >= list.len() {
        return grow(list, place);
    }
    &mut list[place]
}

#[cold]
fn grow<T: Clone + Default>(list: &mut Vec<T>, place: usize) -> &mut T {
    list.resize(place + 1, T::default());
    &mut list[place]
}

impl Caller {
    /// An attempt, unless a later one has taken its place.
    fn attempt(&mut self, attempt: Attempt) -> Option<&mut OpenAttempt> {
        self.attempts.get_mut(attempt.place as usize).filter(|open| open.number == attempt.number)
    }

    /// One of its requests has reached an instance.
    pub(super) fn arrived(&mut self, attempt: Attempt, now: Time) {
        if let Some(open) = self.attempt(attempt) {
            open.arrived = Some(now);
        }
    }
}

impl Watched {
    /// Which of its fixed limits an instance reached in its last step.
    pub(super) fn count_limits(&mut self, effects: &[Effect<Msg>]) {
        for effect in effects {
            let Effect::Note { name, amount } = *effect else { continue };
            if name == LIMITED.name || name == NO_CONNECTION.name {
                self.now.limited += amount;
            } else if name == THROTTLED.name {
                self.now.throttled += amount;
            }
        }
    }

    /// Work that was cut short has used workers too. If that explains the time, there is no sign of a slowdown.
    pub(super) fn allow_for_cut_work(&self, numbers: &mut Numbers) {
        let cut_short = numbers.cut_short;
        let longest = self.usual_work.iter().copied().max().unwrap_or(Span::ZERO);
        if cut_short > 0 && numbers.work < (numbers.usual_work + longest.times(cut_short)).times(2) {
            numbers.work = numbers.work.min(numbers.usual_work);
        }
    }

    fn ended(&mut self, took: Span, failure: Option<Failure>) {
        self.latency.record(took);
        self.now.waited = self.now.waited + took;
        let errors = &mut self.now.errors;
        match failure {
            None => self.now.ok += 1,
            Some(Failure::Refused) => errors.refused += 1,
            Some(Failure::Reset) => errors.reset += 1,
            Some(Failure::Timeout) => errors.timeout += 1,
            Some(Failure::Overloaded) => errors.overloaded += 1,
            Some(Failure::Error) => errors.error += 1,
        }
    }
}

impl Observer {
    /// What an instance did with requests in its last step.
    pub(super) fn count_work(&mut self, world: &World<Msg>, node: NodeId, service: usize, events: &[NodeEvent]) {
        let now = world.now();
        let watched = &mut self.services[service];
        let meter = &mut self.meters[node.index()];
        let mut before = None;
        for event in events {
            match *event {
                NodeEvent::Worked { job, asked } => {
                    meter.set_worked(job.place, true);
                    watched.now.worked += 1;
                    watched.add_usual_work(asked.endpoint, self.slice, now.since(self.began));
                }
                NodeEvent::Left { job, status, .. } => {
                    watched.now.cut_short += u64::from(!meter.set_worked(job.place, false));
                    // No call lies between its work and its failure.
                    let is_own = matches!(before, Some(&NodeEvent::Worked { job: worked, .. }) if worked == job);
                    watched.now.own_errors += u64::from(is_own && status == Status::Failed);
                }
                NodeEvent::Replied { to, attempt, status } => {
                    let is_own = matches!(before, Some(NodeEvent::Rejected { .. }));
                    watched.now.own_errors += u64::from(is_own && status == Status::Failed);
                    if let Some(open) = self.callers[to.index()].attempt(attempt) {
                        open.answered = Some(now);
                        watched.now.cut += u64::from(!open.is_cut && world.is_cut(node, to));
                    }
                }
                _ => {}
            }
            before = Some(event);
        }
    }

    /// The present slice of the calls from one service to another.
    #[inline(always)]
    fn between(&mut self, from: usize, to: usize) -> &mut CallNumbers {
        let call = self.calls[self.first_calls[from]..].iter_mut().find(|call| call.to == to);
        let call = call.filter(|call| call.from == from).expect("a node calls only what its settings name");
        call.slices.last_mut().expect("a slice is being filled")
    }

    /// What a client or an instance did with calls in its last step.
    #[inline(never)]
    pub(super) fn count_calls<T: Copy>(&mut self, world: &World<Msg>, node: NodeId, from: usize, calls: &Calls<T>) {
        let now = world.now();
        let callee = |route: u32| calls.routes[route as usize].plan.service as usize + 1;
        let target = |route: u32, instance: u32| calls.routes[route as usize].plan.to[instance as usize];
        let is_parted = |to: NodeId| world.is_cut(node, to) || world.is_cut(to, node);
        let mut failures = calls.failures().iter().map(|(_, failure)| *failure);
        for mishap in &calls.mishaps {
            match *mishap {
                Mishap::PoolExhausted(route) => self.services[callee(route)].now.pool_waits += 1,
                Mishap::ClosedIdle(route) => self.services[callee(route)].now.closed_idle += 1,
                Mishap::ReadOnly => self.services[from].now.read_only += 1,
                Mishap::OutOfMemory => self.services[from].now.oom_kills += 1,
                Mishap::FailedAfterWait => self.services[from].now.own_errors += 1,
            }
        }
        let mut is_optional = false;
        for event in &calls.deeds {
            let caller = &mut self.callers[node.index()];
            match *event {
                NodeEvent::Needs { optional, .. } => is_optional = optional,
                NodeEvent::Called { route, call } => {
                    let open = OpenCall { began: now, route, is_optional, ..Default::default() };
                    match call {
                        Some(call) => *entry(&mut caller.calls, call.place) = open,
                        None => {
                            self.services[callee(route)].now.held_back += 1;
                            self.call_ended(from, callee(route), open, Status::Refused, now);
                        }
                    }
                    self.between(from, callee(route)).calls += 1;
                    self.services[USERS].now.requests += u64::from(from == USERS);
                }
                NodeEvent::Withheld { call, status: Status::Refused } => {
                    let call = entry(&mut caller.calls, call.place);
                    call.failed_at.get_or_insert(now);
                    let route = call.route;
                    let numbers = &mut self.services[callee(route)].now;
                    numbers.held_back += 1;
                    let route = &calls.routes[route as usize];
                    if route.waits_to_reconnect() {
                        numbers.unconnected += 1;
                        // Only its tries to connect can meet a partition.
                        numbers.cut += u64::from(route.plan.to.iter().any(|to| is_parted(*to)));
                    }
                }
                NodeEvent::Asked { call, route, instance, attempt, context, .. } => {
                    let (number, is_cut) = (attempt.number, is_parted(target(route, instance)));
                    let open = OpenAttempt { number, call: call.place, sent: now, is_cut, ..Default::default() };
                    *entry(&mut caller.attempts, attempt.place) = open;
                    entry(&mut caller.calls, call.place).end_backoff(now);
                    let retries = u64::from(context.0.attempt == Nth::Retry);
                    let numbers = &mut self.services[callee(route)].now;
                    numbers.requests += 1;
                    numbers.retries += retries;
                    numbers.hedges += u64::from(context.0.attempt == Nth::Hedge);
                    numbers.cut += u64::from(is_cut);
                    let numbers = self.between(from, callee(route));
                    numbers.requests += 1;
                    numbers.retries += retries;
                }
                NodeEvent::Ended { route, attempt, .. } if calls.needless.contains(&attempt) => {
                    self.services[callee(route)].now.needless += 1
                }
                NodeEvent::Ended { route, instance, attempt, status } => {
                    let failure = if status == Status::Ok { None } else { failures.next() };
                    let open = *entry(&mut caller.attempts, attempt.place);
                    let call = entry(&mut caller.calls, open.call);
                    // Its call may have ended, and a later one may have taken the place.
                    if call.began <= open.sent {
                        call.last_failure = failure;
                        call.failed_at = failure.map(|_| now);
                    }
                    self.attempt_ended(world, target(route, instance), callee(route), open, failure);
                    if failure == Some(Failure::Timeout) {
                        let is_early = now.since(open.sent) < calls.routes[route as usize].plan.timeout;
                        self.services[callee(route)].now.out_of_time += u64::from(is_early);
                    }
                    if failure.is_some() {
                        self.between(from, callee(route)).failed_requests += 1;
                    }
                }
                NodeEvent::Closed { call, status } => {
                    let open = *entry(&mut caller.calls, call.place);
                    // A call that is abandoned while it waits to try again has only failed.
                    if let Some(status) = status.or(open.failed_at.map(|_| Status::Failed)) {
                        self.call_ended(from, callee(open.route), open, status, now);
                    }
                }
                _ => {}
            }
        }
    }

    fn attempt_ended(
        &mut self,
        world: &World<Msg>,
        to: NodeId,
        service: usize,
        open: OpenAttempt,
        failure: Option<Failure>,
    ) {
        let took = world.now().since(open.sent);
        let watched = &mut self.services[service];
        watched.ended(took, failure);
        // What an activator holds is not in the network.
        if self.service_of[to.index()].is_none() {
            return;
        }
        let stayed = open.arrived.map(|arrived| open.answered.unwrap_or(world.now()).since(arrived));
        if failure == Some(Failure::Timeout) {
            let is_in_inbox = stayed.is_none() && world.waiting(to) > 0;
            watched.now.lost += u64::from(!is_in_inbox && stayed.unwrap_or(Span::ZERO).times(2) < took);
            if !is_in_inbox {
                watched.now.lost_in_network = watched.now.lost_in_network + (took - stayed.unwrap_or(Span::ZERO));
            }
        } else if let Some(stayed) = stayed {
            watched.now.in_network = watched.now.in_network + (took - stayed);
        }
    }

    fn call_ended(&mut self, from: usize, to: usize, mut call: OpenCall, status: Status, now: Time) {
        call.end_backoff(now);
        self.services[to].now.backoff = self.services[to].now.backoff.max(call.backoff);
        let has_failed = status != Status::Ok && !call.is_optional && !self.optional.contains(&(from, to));
        let numbers = self.between(from, to);
        numbers.failed_calls += u64::from(has_failed);
        numbers.waited = numbers.waited + now.since(call.began);
        if from == USERS {
            let failure = match status {
                Status::Ok => None,
                Status::TimedOut => Some(Failure::Timeout),
                // Without any attempt, a breaker or a limit has turned it down.
                Status::Refused | Status::Failed => call.last_failure.or(Some(Failure::Overloaded)),
            };
            self.services[USERS].ended(now.since(call.began), failure);
        }
    }
}
