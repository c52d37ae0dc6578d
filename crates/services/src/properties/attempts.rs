//! A call from its first attempt to its end: it is retried, hedged, timed out and cancelled as its settings say.

use super::super::calls::Route;
use super::super::deeds::{Deed, Transcript};
use super::super::message::{Alarm, Attempt, Msg, Status};
use super::super::places::Ticket;
use super::avoidance::Avoidance;
use super::callers::Policies;
use super::requests::Meter;
use super::{Event, Ledger, demand};
use faultlab_check::Property;
use faultlab_core::engine::{LocalTime, NodeId};

const REAL: Property = Property::always(
    "an-answer-belongs-to-its-request",
    "A call succeeds only if an instance has answered this very request well",
    "An answer that is taken for another tells a client that something was done which was not.",
);
const ATTEMPTS: Property = Property::always(
    "attempts-are-bounded",
    "A call makes no more attempts than its settings allow",
    "In a graph attempts multiply from layer to layer.",
);
const DEADLINE: Property = Property::always(
    "a-deadline-is-kept",
    "Where deadlines are passed on, no request is given more time than the one that needs it has left",
    "Otherwise services behind go on working for callers that have given up.",
);
pub(super) const ENDS: Property = Property::always(
    "a-call-runs-its-course",
    "A call ends with its first good answer, and fails only when its settings allow no further attempt",
    "A call that ends early wastes the retries and hedges that were meant to save it. One that never ends keeps its worker.",
);
pub(super) const CANCELS: Property = Property::always(
    "cancelled-work-stops",
    "Where calls are cancelled, a caller cancels exactly the attempts that it gives up, and the instance ends them",
    "Otherwise an overloaded service works on answers that no caller reads.",
);
pub(super) const CLAIMS: &[Property] = &[REAL, ATTEMPTS, DEADLINE, ENDS, CANCELS];

#[derive(Default)]
struct Call {
    route: u32,
    began: LocalTime,
    /// Attempts that were made, that are open, and that were decided on and not made yet.
    made: u32,
    open: u32,
    due: u32,
    last: u32,
    retried: bool,
    hedged: bool,
    succeeded: bool,
}

struct Open {
    call: Ticket,
    route: u32,
    to: NodeId,
    until: LocalTime,
    /// Whether an instance has answered it well.
    served: bool,
}

/// What is under way on a route.
struct Traffic {
    policies: Policies,
    avoidance: Avoidance,
    calls: u32,
    retries: u32,
    meter: Meter,
}

/// The calls of a client or an instance.
#[derive(Default)]
pub(super) struct Attempts {
    routes: Vec<Traffic>,
    calls: Ledger<Call>,
    open: Ledger<Open>,
    /// How many attempts must be cancelled in this event.
    given_up: u32,
    /// The number of the first attempt since the node started, and that of its former self.
    first: Option<u32>,
    former: Option<u32>,
}

impl Attempts {
    /// The judge of the same node after a restart.
    pub(super) fn restarted(&self) -> Self {
        Self { former: self.first, ..Self::default() }
    }

    /// An instance has answered an attempt of this caller well.
    pub(super) fn served(&mut self, attempt: Attempt) {
        if let Some(open) = self.open.get(attempt) {
            open.served = true;
        }
    }

    /// An instance has stopped. If its own write stopped it, it may have answered in the same event, and no record of that is left.
    pub(super) fn may_have_served(&mut self, instance: NodeId) {
        self.open.0.iter_mut().flatten().for_each(|(_, open)| open.served |= open.to == instance);
    }

    pub(super) fn look(&mut self, routes: &[Route], deeds: &[Deed], transcript: &Transcript, event: &mut Event) {
        if self.routes.is_empty() {
            let new = |route| Traffic {
                policies: Policies::new(route, event.now),
                avoidance: Avoidance::new(route, event.now),
                calls: 0,
                retries: 0,
                meter: Meter::default(),
            };
            self.routes = routes.iter().map(new).collect();
        }
        for (index, deed) in deeds.iter().enumerate() {
            let known = self.follow(deed, deeds.get(index + 1), routes, transcript, event).is_some();
            demand!(event, ENDS, known, "goes on with a call that has ended");
        }
        // Several attempts may begin and end in one event: what counts is where the node stands after it.
        for deed in deeds {
            match *deed {
                Deed::Answered { attempt } => {
                    demand!(event, ENDS, self.open.get(attempt).is_none(), "ignores the answer to {attempt:?}")
                }
                Deed::Ended { route, instance, .. } => {
                    self.routes[route as usize].policies.count(instance as usize, &routes[route as usize], event)
                }
                _ => {}
            }
        }
        let cancelled = transcript.sent.iter().filter(|(_, message)| matches!(message, Msg::Cancel { .. })).count();
        let given_up = std::mem::take(&mut self.given_up) as usize;
        demand!(event, CANCELS, cancelled == given_up, "cancels {cancelled} attempts, and must cancel {given_up}");
        for (route, traffic) in routes.iter().zip(&mut self.routes) {
            Policies::knows_some(route, event);
            if let Some((_, message)) = &transcript.heard {
                traffic.policies.told(message, route, event);
                traffic.avoidance.told(message, route);
            }
        }
        if let Some(Alarm::Hedge(at)) = transcript.rang {
            self.hedges(at, &routes[at as usize], event);
        }
    }

    /// Each first attempt that is slow has a second one now, unless a budget forbids that.
    fn hedges(&self, at: u32, route: &Route, event: &mut Event) {
        let Some(after) = route.plan.hedge.filter(|_| route.plan.budget.is_none()) else { return };
        for call in self.calls.values().filter(|call| call.route == at && (call.made, call.open) == (1, 1)) {
            let waited = event.now.since(call.began);
            demand!(event, ENDS, call.hedged || waited < after, "does not hedge a call that has waited for {waited}");
        }
    }

    /// Judges a deed. Returns `None` if it is about a call or an attempt that is not open.
    fn follow(
        &mut self,
        deed: &Deed,
        next: Option<&Deed>,
        routes: &[Route],
        transcript: &Transcript,
        event: &mut Event,
    ) -> Option<()> {
        let now = event.now;
        match *deed {
            Deed::Called { route, call } => {
                self.routes[route as usize].begin(call.is_some(), &routes[route as usize], event);
                if let Some(call) = call {
                    self.calls.put(call, Call { route, began: now, due: 1, ..Call::default() });
                }
            }
            Deed::Repeats { route, call, hedge } => {
                self.routes[route as usize].repeat(self.calls.get(call)?, hedge, &routes[route as usize], event);
            }
            Deed::Withheld { call, status } => {
                let call = self.calls.get(call)?;
                let route = &routes[call.route as usize];
                call.due = call.due.checked_sub(1)?;
                if status != Status::TimedOut || !route.plan.deadline && !route.plan.timeout.is_zero() {
                    let traffic = &mut self.routes[call.route as usize];
                    if !traffic.policies.is_open(route, event.now) {
                        traffic.avoidance.drops(route, event);
                    }
                    traffic.avoidance.withheld();
                }
            }
            Deed::Asked { call: id, route: at, instance, attempt, key, left, until, .. } => {
                let (call, route) = (self.calls.get(id)?, &routes[at as usize]);
                let time =
                    if route.plan.deadline { until.since(now).min(route.plan.timeout) } else { route.plan.timeout };
                demand!(
                    event,
                    DEADLINE,
                    left == time && !left.is_zero(),
                    "waits {left} for an answer that is needed within {time}"
                );
                self.routes[at as usize].policies.ask(
                    instance,
                    key,
                    (call.open > 0).then_some(call.last),
                    route,
                    event,
                );
                (call.made, call.open, call.due, call.last) =
                    (call.made + 1, call.open + 1, call.due.checked_sub(1)?, instance);
                let most = route.plan.attempts.saturating_add(route.plan.hedge.is_some().into());
                demand!(
                    event,
                    ATTEMPTS,
                    call.made <= most,
                    "makes attempt {} of at most {most} for one call",
                    call.made
                );
                self.routes[at as usize].avoidance.asks(route, event);
                let is_new = self.former != Some(*self.first.get_or_insert(attempt.number));
                demand!(
                    event,
                    REAL,
                    is_new,
                    "numbers its attempts as before its restart, and their answers may still come"
                );
                let to = route.plan.to[instance as usize];
                self.open.put(attempt, Open { call: id, route: at, to, until: now + left, served: false });
            }
            Deed::Ended { route, instance, attempt, status } => {
                let (open, ok) = (self.open.take(attempt)?, status == Status::Ok);
                let (traffic, route) = (&mut self.routes[route as usize], &routes[route as usize]);
                demand!(event, REAL, !ok || open.served, "takes an answer for that to {attempt:?}, which has none");
                demand!(
                    event,
                    ENDS,
                    transcript.rang.is_none() || now >= open.until,
                    "gives up {attempt:?} {} early",
                    open.until.since(now)
                );
                traffic.policies.hear(instance, ok, now, route);
                traffic.avoidance.hear(instance, ok, now, route);
                self.given_up += u32::from(status == Status::TimedOut && route.plan.cancel);
                if let Some(call) = self.calls.get(open.call) {
                    traffic.end(call, ok, next, route, event);
                }
            }
            Deed::Closed { call, status } => {
                let call = self.calls.take(call)?;
                let traffic = &mut self.routes[call.route as usize];
                (traffic.calls, traffic.retries) = (traffic.calls - 1, traffic.retries - u32::from(call.retried));
                self.given_up += if routes[call.route as usize].plan.cancel { call.open } else { 0 };
                demand!(
                    event,
                    REAL,
                    (status == Some(Status::Ok)) == call.succeeded,
                    "ends a call otherwise than its last attempt"
                );
                demand!(
                    event,
                    ENDS,
                    call.succeeded || status.is_none() || call.open == 0,
                    "fails a call with {} open attempts",
                    call.open
                );
            }
            _ => {}
        }
        Some(())
    }

    /// Demands a timer for all that waits. Returns how many calls it has looked at.
    pub(super) fn audit(&self, routes: &[Route], event: &mut Event) -> usize {
        let timers: Vec<Alarm> = event.timers().filter(|timer| !matches!(timer, Alarm::Work(_))).collect();
        for open in self.open.values() {
            demand!(event, ENDS, timers.contains(&Alarm::Late(open.route)), "waits for an answer without a timeout");
        }
        for call in self.calls.values() {
            let goes_on = if call.due > 0 { timers.contains(&Alarm::Again(call.route)) } else { call.open > 0 };
            demand!(event, ENDS, goes_on, "neither ends nor continues a call after {} attempts", call.made);
            let young = routes[call.route as usize].plan.hedge.is_some_and(|after| event.now.since(call.began) < after);
            demand!(
                event,
                ENDS,
                !young || call.made > 1 || call.open == 0 || timers.contains(&Alarm::Hedge(call.route)),
                "has a call that it will never hedge"
            );
        }
        self.open.0.len()
    }
}

impl Traffic {
    fn begin(&mut self, begun: bool, route: &Route, event: &mut Event) {
        let (now, open, limit) = (event.now, self.calls, route.plan.settings.limit);
        self.policies.pay(now, route, true);
        self.avoidance.begins(route, event);
        if begun {
            self.calls += 1;
            let allowed = open < route.plan.at_once && limit.is_none_or(|limit| self.meter.allows(limit.0, now));
            demand!(event, ATTEMPTS, allowed, "begins a call beyond `at_once` or `limit`, with {open} open");
        } else {
            let full = open >= route.plan.at_once || limit.is_some_and(|limit| !self.meter.is_idle(limit.0, now));
            demand!(event, ENDS, full, "refuses a call with {open} open, although no limit is reached");
        }
    }

    fn repeat(&mut self, call: &mut Call, hedge: bool, route: &Route, event: &mut Event) {
        self.policies.repeat(route, event);
        call.due += 1;
        if hedge {
            call.hedged = true;
            let waited = event.now.since(call.began);
            let slow = call.open > 0 && route.plan.hedge.is_some_and(|after| waited >= after);
            return demand!(event, ATTEMPTS, slow, "hedges a call after {waited}, with {} open attempts", call.open);
        }
        (call.retried, self.retries) = (true, self.retries + 1);
        if let Some(bound) = route.plan.settings.retries_at_once {
            let most = super::super::config::part(self.calls, bound.0.share).max(bound.0.least);
            demand!(
                event,
                ATTEMPTS,
                self.retries <= most,
                "has {} retries under way, and {most} are allowed",
                self.retries
            );
        }
    }

    /// An attempt of a call has ended, and the caller does `next`.
    fn end(&mut self, call: &mut Call, ok: bool, next: Option<&Deed>, route: &Route, event: &mut Event) {
        (call.open, call.succeeded) = (call.open - 1, ok);
        self.retries -= u32::from(std::mem::take(&mut call.retried));
        let room = route.plan.settings.retries_at_once.is_none_or(|bound| self.retries < bound.0.least);
        if ok {
            demand!(event, ENDS, matches!(next, Some(Deed::Closed { .. })), "goes on with a call after a good answer");
        } else if call.made < route.plan.attempts && room && self.policies.covers(route) {
            demand!(
                event,
                ENDS,
                matches!(next, Some(Deed::Repeats { .. })),
                "does not retry after {} of {} attempts",
                call.made,
                route.plan.attempts
            );
        }
    }
}
