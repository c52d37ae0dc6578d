//! The way to one service: its instances, and the policies by which they are asked.

use super::super::bugs::Bug;
use super::super::config;
use super::super::context::Target;
use super::super::fixed::Fixed;
use super::super::limiter::Limiter;
use super::super::message::{Attempt, Cancelled, Failure, List, Msg};
use super::super::slab::SlabKey;
use super::pool::Reused;
use super::{Broken, Choice, Pool, SlowStart, Split};
use faultlab_core::actor::Choices;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_policy::calling::{
    Backoff, Balancer, Breaker, Budget, Deadlines, GoZeroBreaker, Outliers, RetriesAtOnce, State, Throttle, Zones,
};
use faultlab_policy::serving::TokenBucket;
use std::collections::BTreeMap;

/// What a route is, for the whole run.
#[derive(Clone, Debug)]
pub struct Plan {
    pub service: u32,
    /// The list of instances that it follows: that of the service, or that of its replicas.
    pub(crate) list: List,
    /// Whether that list is empty while no instance is ready.
    pub(crate) may_list_none: bool,
    /// Its instances, by their places.
    pub to: Vec<NodeId>,
    /// The names of its endpoints, and how a trace goes on there.
    pub targets: Vec<&'static Target>,
    /// How long the caller waits for each answer.
    pub timeout: Span,
    /// How long the whole call may take.
    pub total_timeout: Option<Span>,
    /// How often it asks.
    pub attempts: u32,
    /// After which failures it asks again.
    pub retry_on: Vec<Failure>,
    /// Whether it then avoids the instance that has failed.
    pub retry_elsewhere: bool,
    /// For which failures it leaves an instance out.
    pub(crate) eject_on: Vec<Failure>,
    /// Whether it may leave out all instances.
    pub may_eject_all: bool,
    /// How long it waits before it asks again.
    pub backoff: Option<Backoff>,
    /// After how long it asks a second instance as well.
    pub hedge: Option<Span>,
    /// How many calls it has open at once.
    pub at_once: u32,
    /// With how many open requests it passes over an instance.
    pub(crate) at_once_each: Option<u32>,
    /// Whether a call ends when what needs it has no time left.
    pub deadline: bool,
    /// Whether it says so when it no longer needs an answer.
    pub cancel: bool,
    /// Whether the service has calls of its own, to which it passes a cancellation on.
    pub(crate) has_calls: bool,
    /// How many retries it makes at most.
    pub budget: Option<config::calls::Budget>,
    /// When it stops asking.
    pub breaker: Option<config::calls::Breaker>,
    pub bug: Option<Bug>,
}

impl Plan {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// The message that cancels an attempt at an instance, and where it goes.
    pub(super) fn cancellation(&self, instance: u32, attempt: Attempt, why: Cancelled) -> (NodeId, Msg) {
        let why = if self.has_calls { why } else { Cancelled::TooLate };
        (self.to[instance as usize], Msg::Cancel { attempt, why })
    }
}

/// A rule that drops a share of the requests.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Dropping {
    Google(Throttle),
    GoZero(GoZeroBreaker),
}

impl Dropping {
    fn admits(&mut self, now: LocalTime, rng: &mut dyn Choices) -> bool {
        match self {
            Self::Google(throttle) => throttle.admits(now, rng),
            Self::GoZero(breaker) => breaker.admits(now, rng),
        }
    }

    /// Whether it lies outside the retries, and so sees whole calls and no single attempts.
    fn judges_calls(&self) -> bool {
        matches!(self, Self::GoZero(_))
    }

    fn record(&mut self, now: LocalTime, ok: bool) {
        match self {
            Self::Google(throttle) => throttle.record(now, ok),
            Self::GoZero(breaker) => breaker.record(now, ok),
        }
    }
}

/// A route with what its caller knows just now.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Route {
    pub plan: Fixed<Plan>,
    /// The instances that a controller lists.
    listed: Vec<u32>,
    /// Those of them that are asked.
    usable: Vec<u32>,
    /// Which instance is next.
    pub balancer: Balancer,
    /// Which instances are left out because they fail, and those that were not when it last looked.
    outliers: Option<(Outliers, Vec<u32>)>,
    /// Which instances lie in the caller's own zone.
    zones: Option<Zones>,
    /// The rule that chooses in place of the balancer, which then only counts.
    choice: Option<Box<Choice>>,
    /// Which instances are new, and get fewer requests.
    pub(crate) slow_start: Option<SlowStart>,
    /// Which instances are skipped until there is a connection again.
    pub(crate) broken: Option<Broken>,
    /// Whether all its requests to an instance share one connection, as in HTTP/2.
    pub(crate) is_multiplexed: bool,
    /// How often each instance was taken off its list, which closes that connection.
    pub(crate) removals: BTreeMap<NodeId, u32>,
    /// Its connections, if it keeps any.
    pub(crate) pool: Option<Box<Pool>>,
    /// Whether the balancer alone chooses among the usable instances.
    plain: bool,
    /// Which requests go to a new version.
    pub split: Split,
    pub breaker: Option<Breaker>,
    /// Which share of the requests it drops.
    pub throttle: Option<Dropping>,
    /// How many retries it may make.
    pub budget: Option<Budget>,
    /// How many retries it may have under way.
    pub retries_at_once: Option<RetriesAtOnce>,
    /// How often it may ask.
    pub limit: Option<TokenBucket>,
    /// The same by another kind of limit.
    pub(crate) other_limit: Option<Box<Limiter>>,
    /// How many calls have not ended.
    pub(super) open: u32,
    /// Until when each attempt may take, and after which time each call deserves a second one or is tried again.
    pub(super) timeouts: Deadlines<Attempt>,
    pub(super) hedges: Deadlines<SlabKey>,
    pub(super) retries: Deadlines<SlabKey>,
}

impl Route {
    /// A route with this balancer, whose first so many instances are there from the beginning.
    pub fn new(plan: Fixed<Plan>, balancer: Balancer, there: u32) -> Self {
        Self {
            plan,
            listed: (0..there).collect(),
            usable: (0..there).collect(),
            balancer,
            outliers: None,
            zones: None,
            choice: None,
            slow_start: None,
            broken: None,
            is_multiplexed: false,
            removals: BTreeMap::new(),
            pool: None,
            plain: true,
            split: Split::default(),
            breaker: None,
            throttle: None,
            budget: None,
            retries_at_once: None,
            limit: None,
            other_limit: None,
            open: 0,
            timeouts: Deadlines::default(),
            hedges: Deadlines::default(),
            retries: Deadlines::default(),
        }
    }

    /// The same route with rules by which it leaves out instances, prefers those of a zone, or chooses one.
    /// It comes last, when all other policies are set.
    pub(crate) fn with_rules(
        mut self,
        outliers: Option<Outliers>,
        zones: Option<Zones>,
        choice: Option<Choice>,
    ) -> Self {
        self.outliers = outliers.map(|mut outliers| {
            outliers.exist(&self.listed);
            (outliers, self.listed.clone())
        });
        self.zones = zones;
        self.plain = choice.is_none() && self.slow_start.is_none() && self.plan.at_once_each.is_none();
        self.choice = choice.map(Box::new);
        self.list_usable();
        self
    }

    /// A controller says which instances to use.
    pub fn list(&mut self, now: LocalTime, listed: &[u32]) {
        for removed in self.listed.iter().filter(|instance| self.is_multiplexed && !listed.contains(instance)) {
            *self.removals.entry(self.plan.to[*removed as usize]).or_default() += 1;
        }
        if let Some(slow_start) = &mut self.slow_start {
            let new = listed.iter().filter(|instance| !self.listed.contains(instance));
            new.for_each(|instance| slow_start.begin(now, *instance));
        }
        if let Some(broken) = &mut self.broken {
            broken.list(listed);
        }
        self.listed = listed.to_vec();
        if let Some((outliers, healthy)) = &mut self.outliers {
            outliers.exist(listed);
            *healthy = outliers.usable(now).to_vec();
        }
        self.list_usable();
    }

    /// The instances that are asked.
    pub fn usable(&self) -> &[u32] {
        &self.usable
    }

    /// Leaves out the instances that fail.
    fn list_usable(&mut self) {
        self.usable.clone_from(&self.listed);
        if let Some((outliers, healthy)) = &self.outliers {
            match self.plan.has(Bug::EmptiesTheList) {
                true => self.usable.retain(|place| !outliers.is_out(*place as usize)),
                false => self.usable.clone_from(healthy),
            }
        }
        if let Some(broken) = &self.broken {
            self.usable.retain(|place| !broken.contains(*place));
        }
        if let Some(zones) = &mut self.zones {
            zones.healthy(&self.usable);
        }
        if let Some(choice) = &mut self.choice {
            choice.list(&self.usable);
        }
    }

    /// Whether its settings say that it asks no instance just now.
    pub fn skips_all(&self) -> bool {
        match self.listed.is_empty() {
            true => self.plan.may_list_none,
            false => self.plan.may_eject_all || self.lacks_a_connection(),
        }
    }

    /// Whether it has no instance to ask, until a try to connect succeeds.
    pub(crate) fn waits_to_reconnect(&self) -> bool {
        self.usable.is_empty() && self.lacks_a_connection()
    }

    fn lacks_a_connection(&self) -> bool {
        self.broken.as_ref().is_some_and(|broken| self.listed.iter().any(|place| broken.contains(*place)))
    }

    /// For how long its breaker may hold calls back after the last failure.
    pub(crate) fn rest(&self) -> Span {
        // go-zero's breaker has no open state. It drops calls until its window of ten seconds has forgotten the failures.
        let window = matches!(self.throttle, Some(Dropping::GoZero(_))).then_some(Span::from_secs(10));
        self.plan.breaker.map(|breaker| breaker.rest).max(window).unwrap_or(Span::ZERO)
    }

    /// The connection to an instance was refused or reset. Returns whether the caller must try to connect again.
    pub(super) fn disconnected(&mut self, now: LocalTime, instance: u32) -> bool {
        if let Some(choice) = &mut self.choice {
            choice.disconnect(instance);
        }
        let Some(broken) = self.broken.as_mut().filter(|_| self.listed.contains(&instance)) else { return false };
        broken.add(now, instance);
        self.list_usable();
        true
    }

    /// There is a connection to an instance again.
    pub(super) fn connected(&mut self, now: LocalTime, instance: u32) {
        if self.broken.as_mut().is_some_and(|broken| broken.remove(instance)) {
            if let Some(slow_start) = &mut self.slow_start {
                slow_start.begin(now, instance);
            }
            self.list_usable();
        }
    }

    /// How long a new call must wait for its limits; `None` if they refuse it.
    #[inline]
    pub(super) fn delay(&mut self, now: LocalTime) -> Option<Span> {
        if self.open >= self.plan.at_once || self.limit.as_mut().is_some_and(|limit| !limit.take(now)) {
            return None;
        }
        self.other_limit.as_mut().map_or(Some(Span::ZERO), |limit| limit.take(now))
    }

    /// Looks whether other instances are left out than before.
    #[inline]
    pub(super) fn refresh(&mut self, now: LocalTime) {
        let Some((outliers, healthy)) = &mut self.outliers else { return };
        if outliers.usable(now) != &**healthy || self.plan.has(Bug::EmptiesTheList) {
            *healthy = outliers.usable(now).to_vec();
            self.list_usable();
        }
    }

    /// Whether requests of a user go to the new version, if each user stays with one.
    pub fn has_user(&self, user: u32) -> bool {
        self.split.has_user(user, self.plan.has(Bug::UsersMoveBack))
    }

    /// Whether a request may be made now.
    pub(super) fn admits(&mut self, now: LocalTime, is_first: bool, rng: &mut dyn Choices) -> bool {
        let throttle = self.throttle.as_mut().filter(|throttle| is_first || !throttle.judges_calls());
        if throttle.is_some_and(|throttle| !throttle.admits(now, rng)) {
            return false;
        }
        let lenient = |breaker: &Breaker| self.plan.has(Bug::HalfOpenLetsAll) && breaker.state() == State::HalfOpen;
        self.breaker.as_mut().is_none_or(|breaker| breaker.admits(now) || lenient(breaker))
    }

    /// Whether a call that has failed may be tried again now. Its place among the retries at once must be given back.
    pub(super) fn retries_again(&mut self, now: LocalTime) -> bool {
        let open = self.open;
        if !self.retries_at_once.as_mut().is_none_or(|retries| retries.begin(open)) {
            return false;
        }
        let paid = self.budget.as_mut().is_none_or(|budget| budget.withdraw(now));
        if !paid {
            self.end_retry();
        }
        paid
    }

    pub(super) fn end_retry(&mut self) {
        if let Some(retries) = &mut self.retries_at_once {
            retries.ended();
        }
    }

    /// Takes a connection of its pool, if possible not to `other` or to an ejected instance. `None` if it needs a new one.
    #[inline]
    pub(super) fn reuse(&mut self, now: LocalTime, other: Option<u32>) -> Option<Reused> {
        let pool = self.pool.as_mut()?;
        let other = other.filter(|_| self.usable.len() > 1);
        let is_ejected = |instance| !self.usable.contains(&instance) && self.listed.contains(&instance);
        let reused = pool.take(now, |instance| Some(instance) == other || is_ejected(instance))?;
        self.balancer.begin(reused.instance as usize);
        Some(reused)
    }

    /// The instance to ask for this key, if possible not `other`.
    #[inline]
    pub(super) fn pick(&mut self, now: LocalTime, key: u32, other: Option<u32>, rng: &mut dyn Choices) -> u32 {
        if self.split.takes(key, self.plan.has(Bug::UsersMoveBack), rng) {
            return self.balancer.pick(now, &self.split.new, rng) as u32;
        }
        let usable = self.zones.as_ref().map_or(&*self.usable, |zones| zones.choose(rng));
        if self.plain && other.is_none_or(|other| self.balancer.pass_over(usable, other)) {
            return self.balancer.pick(now, usable, rng) as u32;
        }
        let candidates = usable.to_vec();
        self.pick_among(now, key, candidates, other, rng)
    }

    #[inline(never)]
    fn pick_among(
        &mut self,
        now: LocalTime,
        key: u32,
        mut candidates: Vec<u32>,
        other: Option<u32>,
        rng: &mut dyn Choices,
    ) -> u32 {
        if candidates.len() > 1 {
            candidates.retain(|place| Some(*place) != other);
        }
        let has_room = |place: &u32| self.plan.at_once_each.is_none_or(|max| self.balancer.open(*place as usize) < max);
        if candidates.iter().any(has_room) {
            candidates.retain(has_room);
        }
        if let Some(slow_start) = &mut self.slow_start {
            slow_start.thin(now, &mut candidates, rng);
        }
        // One request that avoids an instance must not take all later ones with it.
        let choice = self.choice.as_mut().filter(|choice| other.is_none() || !choice.keeps_a_connection());
        let chosen = choice.and_then(|choice| choice.pick(now, key, &candidates, rng));
        match chosen.filter(|chosen| other != Some(*chosen)) {
            Some(chosen) => self.balancer.pick(now, &[chosen], rng) as u32,
            None => self.balancer.pick(now, &candidates, rng) as u32,
        }
    }

    /// An attempt at `instance` has ended.
    #[inline]
    pub(super) fn record(&mut self, now: LocalTime, instance: u32, took: Span, failure: Option<Failure>) {
        let ok = failure.is_none();
        self.balancer.ended(now, instance as usize, took, ok);
        if let Some(breaker) = &mut self.breaker {
            breaker.record_timed(now, took, ok);
        }
        if let Some(throttle) = self.throttle.as_mut().filter(|throttle| !throttle.judges_calls()) {
            throttle.record(now, ok);
        }
        if let Some((outliers, _)) = &mut self.outliers {
            outliers.record(now, instance as usize, failure.is_none_or(|kind| !self.plan.eject_on.contains(&kind)));
        }
        // Once `pick_first` has a connection, it stops trying the other instances. When that breaks, it tries each of them at once.
        let is_connected = ok && self.choice.as_ref().is_some_and(|choice| choice.has_picked_first(instance));
        if is_connected && self.broken.as_mut().is_some_and(Broken::clear) {
            self.list_usable();
        }
    }

    /// A call has ended that made at least one attempt.
    #[inline]
    pub(super) fn record_call(&mut self, now: LocalTime, ok: bool) {
        if let Some(throttle) = self.throttle.as_mut().filter(|throttle| throttle.judges_calls()) {
            throttle.record(now, ok);
        }
    }

    /// An attempt that was no longer needed has ended, which says nothing against the instance.
    pub(super) fn forget(&mut self, now: LocalTime, instance: u32, took: Span) {
        self.balancer.ended(now, instance as usize, took, true);
        if let Some(breaker) = &mut self.breaker {
            breaker.forget();
        }
        // A throttle takes each request that was not accepted for a failure.
        if let Some(throttle) = self.throttle.as_mut().filter(|throttle| !throttle.judges_calls()) {
            throttle.record(now, true);
        }
    }
}
