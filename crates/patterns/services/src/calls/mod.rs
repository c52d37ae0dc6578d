//! The outbound side of a node: for each service that it calls a [`Route`], and the calls and attempts under way.
//!
//! Clients and instances hold the same [`Calls`], so a retry behaves alike at the edge and deep in the graph. A *call* is what the node
//! needs; an *attempt* is one request for it. A call ends once, with its first success or when nothing more can be tried; an
//! attempt that was overtaken goes on at the instance that works on it, and counts as open there until it ends.

mod choice;
mod pool;
mod reconnect;
mod route;
mod split;
mod timers;

use super::bugs::Bug;
use super::client::Client;
use super::context::{Aside, Nth, Served, SpanContext, Spent};
use super::events::{Mishap, NodeEvent};
use super::instance::Instance;
use super::message::{Asked, Attempt, Cancelled, Failure, List, Msg, Status, Timer};
use super::slab::{Slab, SlabKey};
use super::{CALLS, CLOSED_IDLE, HELD_BACK, RETRIES};
use faultlab_core::actor::{Context, Counter, Node};
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::collections::VecDeque;

pub(crate) use choice::{Choice, SlowStart};
pub(crate) use pool::Pool;
pub(crate) use reconnect::Broken;
pub use route::{Dropping, Plan, Route};
pub use split::Split;

/// The routes of a client or an instance. Other nodes have none.
pub(crate) fn routes_of(node: &Node<Msg>) -> &[Route] {
    match (node.actor_as::<Instance>(), node.actor_as::<Client>()) {
        (Some(instance), _) => &instance.calls.routes,
        (_, Some(client)) => &client.calls.routes,
        _ => &[],
    }
}

/// A call to be made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Need {
    /// The way to the service.
    pub route: u32,
    pub asked: Asked,
    /// When what needs the call has no time left, by this node's steady clock.
    pub until: LocalTime,
}

/// A call that has not ended. `T` is how the node knows what it was for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Call<T> {
    what_for: T,
    need: Need,
    began: LocalTime,
    /// How many attempts were made, and how many of them have not ended.
    made: u32,
    open: u32,
    /// The instance that was asked last.
    asked: u32,
    /// Whether it is being retried, and so has a place among the retries that the route allows at once.
    retried: bool,
    /// Whether it waits for a connection of the pool.
    needs_connection: bool,
    /// The request that needs it.
    part_of: Aside<Option<Served>>,
}

impl<T> Call<T> {
    /// How much is left of the time for the whole call.
    #[inline]
    fn left(&self, plan: &Plan, now: LocalTime) -> Span {
        plan.total_timeout.map_or(Span::MAX, |total| total - now.since(self.began))
    }
}

/// An attempt that has not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Open {
    call: SlabKey,
    route: u32,
    instance: u32,
    began: LocalTime,
    /// When its connection was opened, if that comes from a pool and has been used before.
    reused: Option<LocalTime>,
    cancelled: Option<Cancelled>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Calls<T> {
    pub routes: Vec<Route>,
    calls: Slab<Call<T>>,
    attempts: Slab<Open>,
    ended: VecDeque<(T, Status)>,
    /// The request that needs the calls that begin now, for the spans of a trace.
    pub(super) serving: Aside<Option<Served>>,
    /// What the node decided during its last step.
    pub deeds: Vec<NodeEvent>,
    failures: Vec<(Attempt, Failure)>,
    pub(crate) mishaps: Vec<Mishap>,
    /// The attempts that were cancelled as needless, and have ended in that step. They have not failed.
    pub(crate) needless: Vec<Attempt>,
}

impl<T: Copy> Calls<T> {
    /// No calls yet, on these routes.
    pub fn new(routes: Vec<Route>) -> Self {
        Self {
            routes,
            calls: Slab::default(),
            attempts: Slab::default(),
            ended: VecDeque::new(),
            serving: Aside(None),
            deeds: Vec::new(),
            failures: Vec::new(),
            mishaps: Vec::new(),
            needless: Vec::new(),
        }
    }

    /// The node starts, perhaps again: its attempts get other numbers than those of its former self, whose answers may still come.
    pub fn start(&mut self, ctx: &mut Context<Msg>) {
        let number = ctx.choose(1 << 32) as u32;
        self.attempts.count_from(number);
    }

    /// A step of the node begins, with this message if one caused it.
    #[inline]
    pub(super) fn begin_step(&mut self, message: Option<&Msg>) {
        assert!(self.ended.is_empty(), "a node acts on each call in the step in which it ends");
        self.deeds.clear();
        self.failures.clear();
        self.mishaps.clear();
        self.needless.clear();
        if let Some(Msg::Reply { attempt, .. }) = message {
            self.deeds.push(NodeEvent::Answered { attempt: *attempt });
        }
    }

    /// The attempts that have failed in the node's last step, and why. Each has a [`NodeEvent::Ended`] too.
    pub fn failures(&self) -> &[(Attempt, Failure)] {
        &self.failures
    }

    /// How many attempts have not ended.
    pub fn open_attempts(&self) -> usize {
        self.attempts.len()
    }

    /// A controller says which instances of a service to use.
    pub fn list(&mut self, now: LocalTime, list: List, usable: &[u32]) {
        for route in self.routes.iter_mut().filter(|route| route.plan.list == list) {
            route.list(now, usable);
        }
    }

    /// A controller says which share of the requests a new version gets.
    pub fn split(&mut self, service: u32, split: &Split) {
        for route in self.routes.iter_mut().filter(|route| route.plan.service == service) {
            route.split = split.clone();
        }
    }

    /// The next call that has ended, and how.
    pub fn next_ended(&mut self) -> Option<(T, Status)> {
        self.ended.pop_front()
    }

    /// Begins a call. It may end at once, if the service must not be asked.
    pub fn begin(&mut self, need: Need, what_for: T, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let route = &mut self.routes[need.route as usize];
        route.refresh(now);
        // Only calls pay into the budget. If retries did, they would pay for each other.
        if let Some(budget) = &mut route.budget {
            budget.deposit(now);
        }
        let Some(delay) = route.delay(now) else {
            ctx.count(HELD_BACK, 1);
            self.deeds.push(NodeEvent::Called { route: need.route, call: None });
            return self.ended.push_back((what_for, Status::Refused));
        };
        route.open += 1;
        let call = self.calls.add(Call {
            what_for,
            need,
            began: now,
            made: 0,
            open: 0,
            asked: u32::MAX,
            retried: false,
            needs_connection: false,
            part_of: self.serving,
        });
        if let Some(hedge) = route.plan.hedge
            && let Some(after) = route.hedges.begin(now, hedge, call)
        {
            ctx.arm(Timer::Hedge(need.route), after);
        }
        ctx.count(CALLS, 1);
        self.deeds.push(NodeEvent::Called { route: need.route, call: Some(call) });
        match delay.is_zero() {
            true => self.attempt(call, None, ctx),
            false => self.postpone(call, delay, ctx),
        }
    }

    /// Asks an instance, or ends the call if nothing can be asked and nothing is awaited. `counter` counts the request if it is sent.
    fn attempt(&mut self, id: SlabKey, counter: Option<Counter>, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let call = self.calls.get_mut(id).expect("a call that goes on has not ended");
        let route = &mut self.routes[call.need.route as usize];
        let needed_within = match route.plan.deadline && !route.plan.has(Bug::DeadlineStartsAnew) {
            true => call.need.until.since(now),
            false => Span::MAX,
        };
        let left_for_call = needed_within.min(call.left(&route.plan, now));
        let left = route.plan.timeout.min(left_for_call);
        if !left.is_zero() && route.pool.as_ref().is_some_and(|pool| pool.is_exhausted()) {
            return self.wait_for_connection(id, left_for_call, ctx);
        }
        let refused = if left.is_zero() {
            Some(Status::TimedOut)
        } else if route.usable().is_empty() || !route.admits(now, call.made == 0, ctx) {
            ctx.count(HELD_BACK, 1);
            Some(Status::Refused)
        } else {
            None
        };
        if let Some(status) = refused {
            self.deeds.push(NodeEvent::Withheld { call: id, status });
            if call.open > 0 {
                return;
            }
            // For a caller that keeps connections, having none is a refused attempt, which it may retry.
            // Without a wait, all retries would meet the same in this very step.
            let has_no_connection = route.broken.is_some() && route.usable().is_empty();
            if status == Status::Refused && has_no_connection {
                call.made += 1;
                if route.plan.backoff.is_some() {
                    return self.retry_or_finish(id, Failure::Refused, ctx);
                }
            }
            return self.finish(id, status, ctx);
        }
        if let Some(counter) = counter {
            ctx.count(counter, 1);
        }
        // A second request beside the first goes to another instance.
        let avoids = call.open > 0 || call.made > 0 && route.plan.retry_elsewhere;
        let avoided = avoids.then_some(call.asked);
        let reused = route.reuse(now, avoided);
        let instance = match reused {
            Some(reused) => reused.instance,
            None => route.pick(now, call.need.asked.key, avoided, ctx),
        };
        let opened = reused.map(|reused| reused.opened);
        let open = Open { call: id, route: call.need.route, instance, began: now, reused: opened, cancelled: None };
        let attempt = self.attempts.add(open);
        let nth = match (call.made, call.open) {
            (0, _) => Nth::First,
            (_, 0) => Nth::Retry,
            _ => Nth::Hedge,
        };
        call.made += 1;
        call.open += 1;
        call.asked = instance;
        let most = route.plan.attempts.saturating_add(route.plan.hedge.is_some().into());
        assert!(call.made <= most, "a call makes no more attempts than its settings allow");
        let need = call.need;
        let target = route.plan.targets[need.asked.endpoint as usize];
        let context = SpanContext { target, part_of: call.part_of.0, call: id.number, attempt: nth };
        self.deeds.push(NodeEvent::Asked {
            call: id,
            key: need.asked.key,
            route: need.route,
            instance,
            attempt,
            number: call.made,
            left,
            until: need.until,
            visit: need.asked.operation(),
            context: Aside(context),
        });
        if reused.is_some_and(|reused| reused.is_closed) {
            ctx.count(CLOSED_IDLE, 1);
            self.mishaps.push(Mishap::ClosedIdle(need.route));
            return self.end(attempt, Some(Failure::Reset), ctx);
        }
        let request = Msg::Request { attempt, asked: need.asked, left, context: Aside(context) };
        ctx.send(route.plan.to[instance as usize], request);
        // One timer serves all attempts of a route, so it is only set if this one ends first.
        if let Some(after) = route.timeouts.begin(now, left, attempt) {
            ctx.arm(Timer::Late(need.route), after);
        }
    }

    /// A [`Msg::Reply`] has come: an answer, or the news that the connection has failed.
    #[inline]
    pub fn replied(&mut self, attempt: Attempt, status: Status, spent: Spent, ctx: &mut Context<Msg>) {
        let attempt = match self.routes.first().is_some_and(|route| route.plan.has(Bug::LateReplyCounts)) {
            true => self.attempts.key_at(attempt.place).unwrap_or(attempt),
            false => attempt,
        };
        self.end(attempt, status.failure(spent), ctx);
    }

    /// An attempt has ended: its call ends with it, goes on with another, or waits for one that is under way.
    fn end(&mut self, attempt: Attempt, failure: Option<Failure>, ctx: &mut Context<Msg>) {
        // An answer that comes after the timeout, or twice, finds no attempt.
        let Some(open) = self.attempts.take(attempt) else { return };
        let Open { call: id, route: at, instance, began, reused, cancelled } = open;
        // An instance confirms a cancellation with the status of an overload. One that hangs or is cut off does not confirm it.
        let cancelled = cancelled.filter(|_| matches!(failure, Some(Failure::Overloaded | Failure::Timeout)));
        let is_needless = cancelled == Some(Cancelled::Needless);
        let now = ctx.steady();
        let route = &mut self.routes[at as usize];
        let status = failure.map_or(Status::Ok, Status::of);
        let forgotten = status == Status::TimedOut && route.plan.has(Bug::TimeoutStaysOpen);
        if is_needless {
            self.needless.push(attempt);
            route.forget(now, instance, now.since(began));
        } else if !forgotten {
            route.record(now, instance, now.since(began), failure);
        }
        self.deeds.push(NodeEvent::Ended { route: at, instance, attempt, status });
        if status == Status::TimedOut && route.plan.cancel {
            ctx.send(route.plan.to[instance as usize], Msg::Cancel { attempt, why: Cancelled::TooLate });
        }
        let mut reconnects = false;
        if let Some(failure) = failure.filter(|_| !is_needless) {
            self.failures.push((attempt, if cancelled.is_some() { Failure::Timeout } else { failure }));
            reconnects = matches!(failure, Failure::Refused | Failure::Reset) && route.disconnected(now, instance);
        }
        if let Some(pool) = &mut route.pool {
            pool.give_back(now, instance, reused.unwrap_or(began), failure);
            self.hand_out_connections(at, ctx);
        }
        if reconnects {
            self.reconnect(ctx);
        }
        // A faster attempt may have ended the call already.
        let Some(call) = self.calls.get_mut(id) else { return };
        let route = &mut self.routes[at as usize];
        call.open -= 1;
        let Some(failure) = failure else { return self.finish(id, status, ctx) };
        // A caller with connections sends no request without one. So this was no attempt, and another instance is asked for free.
        if (reconnects || reused.is_some()) && failure == Failure::Refused && !route.usable().is_empty() {
            call.made -= 1;
            return self.attempt(id, None, ctx);
        }
        self.retry_or_finish(id, failure, ctx);
    }

    /// An attempt of a call has failed.
    fn retry_or_finish(&mut self, id: SlabKey, failure: Failure, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let call = self.calls.get_mut(id).expect("a call that goes on has not ended");
        let route = &mut self.routes[call.need.route as usize];
        if std::mem::take(&mut call.retried) {
            route.end_retry();
        }
        let plan = &route.plan;
        let may_retry =
            call.made < plan.attempts && plan.retry_on.contains(&failure) && !call.left(plan, now).is_zero();
        if may_retry && route.retries_again(now) {
            call.retried = true;
            return self.retry(id, ctx);
        }
        // A hedge that is still under way may yet succeed.
        if call.open == 0 {
            self.finish(id, Status::of(failure), ctx);
        }
    }

    fn retry(&mut self, id: SlabKey, ctx: &mut Context<Msg>) {
        let Call { need, made, .. } = *self.calls.get(id).expect("a call that goes on has not ended");
        self.deeds.push(NodeEvent::Repeats { route: need.route, call: id, hedge: false });
        let route = &mut self.routes[need.route as usize];
        if let Some(budget) = route.budget.as_mut().filter(|_| route.plan.has(Bug::RetriesPayIn)) {
            budget.deposit(ctx.steady());
        }
        let Some(wait) = route.plan.backoff.as_ref().map(|backoff| backoff.after(made, ctx)) else {
            route.refresh(ctx.steady());
            return self.attempt(id, Some(RETRIES), ctx);
        };
        self.postpone(id, wait, ctx);
    }

    /// Makes the next attempt after a wait. If the time for the whole call is over before that, the call ends then.
    fn postpone(&mut self, id: SlabKey, wait: Span, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let call = self.calls.get(id).expect("a call that goes on has not ended");
        let route = &mut self.routes[call.need.route as usize];
        let wait = wait.min(call.left(&route.plan, now));
        if let Some(after) = route.retries.begin(now, wait, id) {
            ctx.arm(Timer::Again(call.need.route), after);
        }
    }

    fn finish(&mut self, id: SlabKey, status: Status, ctx: &mut Context<Msg>) {
        let why = if status == Status::Ok { Cancelled::Needless } else { Cancelled::TooLate };
        let what_for = self.close(id, Some(status), why, ctx);
        self.ended.push_back((what_for, status));
    }

    /// Takes a call off the list, and cancels its attempts. Returns what it was for. They are needless unless this call has failed.
    fn close(&mut self, id: SlabKey, status: Option<Status>, why: Cancelled, ctx: &mut Context<Msg>) -> T {
        let call = self.calls.take(id).expect("a call ends once");
        self.deeds.push(NodeEvent::Closed { call: id, status });
        let route = &mut self.routes[call.need.route as usize];
        route.open -= 1;
        if call.made > 0 {
            route.record_call(ctx.steady(), why == Cancelled::Needless);
        }
        if call.retried {
            route.end_retry();
        }
        if call.open > 0 && route.plan.cancel {
            for (attempt, open) in self.attempts.iter_mut().filter(|(_, open)| open.call == id) {
                open.cancelled = Some(why);
                let (to, cancellation) = route.plan.cancellation(open.instance, attempt, why);
                ctx.send(to, cancellation);
            }
        }
        call.what_for
    }

    /// What the calls that have not ended are for.
    pub(crate) fn purposes(&self) -> impl Iterator<Item = T> {
        self.calls.iter().map(|(_, call)| call.what_for)
    }

    /// What a crash of this node tells the instances that it was waiting for, where cancellation travels.
    pub(crate) fn cancellations(&self) -> impl Iterator<Item = (NodeId, Msg)> {
        self.attempts.iter().filter_map(|(attempt, open)| {
            let plan = &self.routes[open.route as usize].plan;
            plan.cancel.then(|| plan.cancellation(open.instance, attempt, Cancelled::Needless))
        })
    }

    /// What a call was for is gone: its answer is not needed any more.
    pub fn abandon(&mut self, is: impl Fn(T) -> bool, ctx: &mut Context<Msg>) {
        self.abandon_as(Cancelled::TooLate, is, ctx);
    }

    pub(crate) fn abandon_as(&mut self, why: Cancelled, is: impl Fn(T) -> bool, ctx: &mut Context<Msg>) {
        let gone: Vec<SlabKey> = self.calls.iter().filter(|(_, call)| is(call.what_for)).map(|(id, _)| id).collect();
        for id in gone {
            self.close(id, None, why, ctx);
        }
    }
}
