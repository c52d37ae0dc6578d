//! Which service limits how much load a system takes.

use super::{CallGraph, CallNumbers, Cause, Health, Kind, Numbers, Phase, Service, USERS, health};

impl CallGraph {
    /// The service whose saturation did most harm. A caller whose workers only wait for a service in trouble is not saturated.
    pub fn saturated(&self) -> Option<&Service> {
        self.all_saturated().find(|service| !self.is_given_up(*service)).map(|service| &self.nodes[service])
    }

    /// The places of the causes that saturated, the worst first.
    fn all_saturated(&self) -> impl Iterator<Item = usize> {
        let is_saturated = |cause: &&Cause| {
            cause.phases.iter().any(|phase| match phase.health {
                Health::Down => health::is_rest_saturated(&self.nodes[cause.service].slices[phase.slices.clone()]),
                other => other == Health::Saturated,
            })
        };
        self.causes.iter().filter(is_saturated).map(|cause| cause.service)
    }

    /// The worst cause in which a limit was reached: of a rate, of connections, of a pool or of memory.
    pub fn limited(&self) -> Option<&Cause> {
        let is_limit = |phase: &Phase| {
            matches!(phase.health, Health::Rejecting | Health::HeldBack | Health::PoolExhausted | Health::OutOfMemory)
        };
        // While an instance is down, that is the only trouble which its service shows.
        let has_limit = |cause: &&Cause| {
            let total = &self.nodes[cause.service].total;
            cause.phases.iter().any(is_limit) || health::lacks_connections(total) || health::mostly_rejects(total)
        };
        self.causes.iter().filter(has_limit).find(|cause| !self.is_given_up(cause.service))
    }

    /// The service that [saturated](Self::saturated) or was [limited](Self::limited), or one that was nearly always busy. Without any of
    /// these it is the deepest that [is full](Service::is_full), the one that turned most requests down, or the busiest by its own work.
    pub fn bottleneck(&self) -> Option<&Service> {
        self.bottleneck_among(&Vec::from_iter(USERS + 1..self.nodes.len()))
    }

    /// The same among the services for which users wait. Consumers and batch jobs delay nobody, unless a full queue turns users down.
    pub fn bottleneck_for_users(&self) -> Option<&Service> {
        let awaited = health::awaited(self, USERS);
        let is_failing_queue =
            |place: &usize| self.nodes[*place].kind == Kind::Queue && self.calls_to(*place).failed_calls > 0;
        if awaited.iter().any(is_failing_queue) { self.bottleneck() } else { self.bottleneck_among(&awaited) }
    }

    fn bottleneck_among(&self, places: &[usize]) -> Option<&Service> {
        let saturated = self.all_saturated().find(|place| places.contains(place) && !self.is_given_up(*place));
        // Near the limit of a system, a burst saturates any of its busy services for a while.
        let is_no_burst = |place: &usize| {
            let slices = &self.nodes[*place].slices;
            let is_slowed = slices.chunks(5).any(|slices| Numbers::over(slices).slowdown().is_some());
            is_slowed || health::mostly(slices, health::is_saturated) || slices.iter().any(|it| it.down + it.paused > 0)
        };
        let rank = |place| self.causes.iter().position(|cause| cause.service == place);
        let limited = self.limited().map(|cause| cause.service).filter(|place| places.contains(place));
        let limited = limited.filter(|place| saturated.is_none_or(|other| rank(*place) <= rank(other)));
        let strain = |place: &usize| {
            let service = &self.nodes[*place];
            let depth = service.is_full().then_some(*place);
            (!self.is_given_up(*place), depth, service.total.errors.overloaded, service.total.busy)
        };
        let busy = self.always_busy().filter(|busy| saturated.is_none_or(|full| !self.is_full_without(full, *busy)));
        let place = saturated.filter(is_no_burst).or(limited).or(busy).or(saturated);
        Some(&self.nodes[place.or_else(|| places.iter().copied().max_by_key(strain))?])
    }

    /// Whether a service lacks workers for a quarter of the run, and these mostly wait for others than the busy one.
    fn is_full_without(&self, service: usize, busy: usize) -> bool {
        let Service { total, health, .. } = &self.nodes[service];
        let is_long = health.iter().filter(|health| **health == Health::Saturated).count() * 4 > self.slices();
        let waited = |place: usize| u128::from(self.nodes[place].total.waited.as_nanos());
        let all: u128 = self.calls.iter().filter(|call| call.from == service).map(|call| waited(call.to)).sum();
        is_long && total.mostly_waits() && waited(busy) * 2 < all
    }

    /// The busiest service for which users wait, if it was nearly always busy. Callers that do without some answers bound their wait.
    fn always_busy(&self) -> Option<usize> {
        let is_needed = |place: &usize| {
            let calls = self.calls_to(*place);
            !self.is_given_up(*place)
                && (calls.failed_calls > 0 || calls.failed_requests <= calls.retries + calls.requests / 100)
        };
        let busy = |place: &usize| self.nodes[*place].total.busy;
        health::awaited(self, USERS)
            .into_iter()
            .filter(is_needed)
            .max_by_key(busy)
            .filter(|it| busy(it) >= health::PRESSED)
    }

    /// The service that limits a queue: its consumer, or a service at its limit for which that waits.
    pub fn bottleneck_of_queue(&self, queue: &str) -> Option<&Service> {
        let consumer = self.calls.iter().find(|call| self.nodes[call.from].name == queue)?.to;
        let awaited = health::awaited(self, consumer);
        let full = awaited.iter().copied().filter(|service| self.nodes[*service].is_full()).max();
        let mut strained = self.all_saturated().chain(self.limited().map(|cause| cause.service)).chain(full);
        Some(&self.nodes[strained.find(|service| awaited.contains(service)).unwrap_or(consumer)])
    }

    /// Whether many requests to a service fail, and its callers do without them. Then it limits nobody, however busy it is, and
    /// neither does what only it calls.
    fn is_given_up(&self, service: usize) -> bool {
        let calls = self.calls_to(service);
        let mut callers = self.calls.iter().filter(|call| call.to == service).map(|call| call.from);
        // Callers come first, except in a cycle.
        let is_behind = calls.calls > 0 && callers.all(|caller| caller < service && self.is_given_up(caller));
        is_behind || calls.failed_calls == 0 && calls.failed_requests > calls.retries + calls.calls / 2
    }

    pub(super) fn calls_to(&self, service: usize) -> CallNumbers {
        let calls = self.calls.iter().filter(|call| call.to == service).map(|call| CallNumbers::over(&call.slices));
        CallNumbers::over(&calls.collect::<Vec<_>>())
    }
}
