//! A caller keeps deadlines, retry budgets and circuit breakers, and does not confuse its requests.

use super::Step;
use crate::calls::{Calls, Route};
use crate::events::NodeEvent;
use crate::message::{Attempt, Msg, Status};
use faultlab_check::Property;
use faultlab_core::engine::LocalTime;
use faultlab_core::text;
use faultlab_policy::calling::State;

const REAL: Property = Property::always(
    "an-answer-belongs-to-its-request",
    "A call succeeds only if an instance has reported success for this very request",
    "An answer that is taken for another tells a client that something was done which was not.",
);
const DEADLINE: Property = Property::always(
    "a-deadline-is-kept",
    "Where deadlines are passed on, no request is given more time than the one that needs it has left",
    "Otherwise services behind go on working for callers that have given up.",
);
const BUDGET: Property = Property::always(
    "retries-stay-within-the-budget",
    "Retries never exceed their share of the requests, plus what was saved up",
    "The budget is what keeps an overloaded service from being asked more often than a healthy one.",
);
const BREAKER: Property = Property::always(
    "an-open-breaker-lets-one-request-try",
    "After too many failures in a row a caller makes no request until the breaker has rested, and then one at a time until one succeeds",
    "If all callers return at once, the service that has just come back fails again.",
);
const OPEN: Property = Property::always(
    "open-counts-are-true",
    "A balancer counts a request as open exactly until it has ended",
    "An instance that was slow once would be avoided for ever, or one that hangs would look idle.",
);
const ASKS: Property = Property::always(
    "some-instance-is-asked",
    "A caller whose service has instances asks one of them, unless its settings let it skip all",
    "A list that has become empty by mistake is an outage of its own.",
);
pub(super) const PROPERTIES: &[Property] = &[REAL, DEADLINE, BUDGET, BREAKER, OPEN, ASKS];

/// One retry, in the units of a budget.
const RETRY: u64 = 1_000_000;

/// What a node has done on each of its routes.
#[derive(Default)]
pub(super) struct Caller(Vec<Traffic>);

impl Caller {
    pub(super) fn check<T>(&mut self, calls: &Calls<T>, step: &mut Step) {
        self.check_events(&calls.routes, &calls.deeds, &calls.needless, step);
    }

    fn check_events(&mut self, routes: &[Route], events: &[NodeEvent], needless: &[Attempt], step: &mut Step) {
        if self.0.len() < routes.len() {
            self.0.extend(routes[self.0.len()..].iter().map(|route| Traffic::new(route, step.now)));
        }
        for event in events {
            let (NodeEvent::Called { route, .. }
            | NodeEvent::Repeats { route, hedge: false, .. }
            | NodeEvent::Asked { route, .. }
            | NodeEvent::Ended { route, .. }) = *event
            else {
                continue;
            };
            self.0[route as usize].follow(event, &routes[route as usize], needless, step);
        }
        // Several attempts may begin and end in one step, so the counts are compared after all of them.
        for event in events {
            let NodeEvent::Ended { route, instance, .. } = *event else { continue };
            let traffic = &mut self.0[route as usize];
            let open = traffic.open[instance as usize];
            let route = &routes[route as usize];
            traffic.follow_rates(route, step.now);
            step.subjects.open_breaker |= traffic.tripped.is_some();
            let counted = route.balancer.open(instance as usize);
            if counted != open {
                let name = step.name(route.plan.to[instance as usize]);
                step.violated(
                    &OPEN,
                    text!("counts the open requests at {name} as {counted}, and the true number is {open}"),
                );
            }
        }
        if routes.iter().any(|route| route.usable().is_empty() && !route.skips_all()) {
            step.violated(&ASKS, "knows no instance of a service that has some");
        }
    }
}

/// What a caller has done on a route.
#[derive(Default)]
struct Traffic {
    /// Open attempts by instance.
    open: Vec<u32>,
    /// Failures in a row.
    failures: u32,
    /// Since when the breaker must be open, and whether a trial request is under way.
    tripped: Option<LocalTime>,
    trying: bool,
    /// The most retries that the budget can cover, and up to when that counts its floor.
    covered: u64,
    counted_until: LocalTime,
}

impl Traffic {
    fn new(route: &Route, now: LocalTime) -> Self {
        let covered = route.plan.budget.map_or(0, |budget| u64::from(budget.burst) * RETRY);
        Self { open: vec![0; route.plan.to.len()], covered, counted_until: now, ..Self::default() }
    }

    fn follow(&mut self, event: &NodeEvent, route: &Route, needless: &[Attempt], step: &mut Step) {
        match *event {
            NodeEvent::Called { .. } => self.earn(route, step.now, true),
            // A retry is paid for when the caller decides on it: after their backoffs, several may be sent at once.
            NodeEvent::Repeats { .. } if route.plan.budget.is_some() => {
                step.subjects.budget = true;
                self.earn(route, step.now, false);
                if self.covered < RETRY {
                    step.violated(&BUDGET, "retries, although its requests cover no further retry");
                }
                self.covered = self.covered.saturating_sub(RETRY);
            }
            NodeEvent::Asked { instance, left, until, .. } => {
                self.open[instance as usize] += 1;
                let needed = until.since(step.now);
                step.subjects.deadline |= route.plan.deadline;
                if route.plan.deadline && left > needed {
                    step.violated(&DEADLINE, text!("waits {left} for an answer that is needed within {needed}"));
                }
                self.check_breaker(route, step);
            }
            NodeEvent::Ended { instance, attempt, .. } if needless.contains(&attempt) => {
                self.open[instance as usize] -= 1;
                self.trying = false;
            }
            NodeEvent::Ended { instance, attempt, status, .. } => {
                self.open[instance as usize] -= 1;
                if status == Status::Ok && !reports_success(step, attempt) {
                    step.violated(&REAL, "reports success for a request that no instance has answered");
                }
                self.count_outcome(status == Status::Ok, route, step.now);
            }
            _ => {}
        }
    }

    /// Requests and time earn retries, of which only the burst can be saved up.
    fn earn(&mut self, route: &Route, now: LocalTime, request: bool) {
        let Some(budget) = route.plan.budget else { return };
        let interval = u128::from(budget.least.interval().as_nanos()).max(1);
        // Rounded up, so that this never finds less than the caller had.
        let floor = (u128::from(now.since(self.counted_until).as_nanos()) * u128::from(RETRY)).div_ceil(interval);
        let share = if request { u64::from(budget.share.as_ppm()) } else { 0 };
        let earned = self.covered.saturating_add(floor as u64).saturating_add(share);
        self.covered = earned.min(u64::from(budget.burst) * RETRY);
        self.counted_until = now;
    }

    /// The caller makes a request.
    fn check_breaker(&mut self, route: &Route, step: &mut Step) {
        let Some((since, breaker)) = self.tripped.zip(route.plan.breaker) else { return };
        let rested = step.now.since(since);
        if rested < breaker.rest {
            step.violated(
                &BREAKER,
                text!("asks {rested} after its breaker has opened, and it rests for {}", breaker.rest),
            );
        } else if self.trying {
            step.violated(&BREAKER, "makes a second request before the first has shown whether the service works");
        }
        self.trying = !breaker.counts_rates();
        self.tripped = self.tripped.filter(|_| self.trying);
    }

    /// A breaker that counts rates is believed when it says that it has opened. It must then rest like any other.
    #[inline]
    fn follow_rates(&mut self, route: &Route, now: LocalTime) {
        let is_open = route.breaker.as_ref().is_some_and(|breaker| breaker.state() == State::Open);
        if is_open && route.plan.breaker.is_some_and(|breaker| breaker.counts_rates()) {
            self.tripped.get_or_insert(now);
        }
    }

    fn count_outcome(&mut self, ok: bool, route: &Route, now: LocalTime) {
        let Some(breaker) = route.plan.breaker.as_ref().filter(|breaker| !breaker.counts_rates()) else { return };
        // Answers to requests from before the breaker opened change nothing.
        if self.tripped.is_some() && !self.trying {
            return;
        }
        self.failures = if ok { 0 } else { self.failures.saturating_add(1) };
        self.tripped = (!ok && self.failures >= breaker.failures).then_some(now);
        self.trying = false;
    }
}

/// Whether the step began with a successful reply to this attempt.
fn reports_success(step: &Step, id: Attempt) -> bool {
    matches!(step.received(), Some((_, Msg::Reply { attempt, status: Status::Ok, .. })) if *attempt == id)
}
