//! The policies of a caller: budgets and breakers keep their bounds, and requests go to the right instances.

use super::super::calls::Route;
use super::super::config::calls::Balancing;
use super::super::message::Msg;
use super::{Event, demand};
use faultlab_check::Property;
use faultlab_core::engine::LocalTime;
use faultlab_core::engine::ordered::OrderedMap;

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
pub(super) const ASKS: Property = Property::always(
    "some-instance-is-asked",
    "A caller whose service has instances asks one of them",
    "A list that has become empty by mistake is an outage of its own.",
);
pub(super) const ROUTED: Property = Property::always(
    "requests-follow-the-list",
    "A caller asks the instances that it was told to use: by version and key, and another one for a hedge",
    "Otherwise requests go to instances that have stopped, or to a version that is not meant to get them.",
);
pub(super) const CLAIMS: &[Property] = &[BUDGET, BREAKER, OPEN, ASKS, ROUTED];

/// One retry, in the units of a budget.
const RETRY: u64 = 1_000_000;

/// What a caller has done on a route.
#[derive(Default)]
pub(super) struct Policies {
    /// Open attempts by instance.
    open: Vec<u32>,
    /// Failures in a row; since when the breaker is open; whether a request tries.
    failures: u32,
    tripped: Option<LocalTime>,
    trying: bool,
    /// Whether any attempt has failed.
    troubled: bool,
    /// Retries that are covered, and when the floor of the budget was paid last.
    covered: u64,
    paid: LocalTime,
    /// Which instance got each key, while these instances were usable.
    owners: OrderedMap<u32, u32>,
    ring: Vec<u32>,
}

impl Policies {
    pub(super) fn new(route: &Route, now: LocalTime) -> Self {
        let covered = route.plan.budget.map_or(0, |budget| u64::from(budget.burst) * RETRY);
        Self { open: vec![0; route.plan.to.len()], covered, paid: now, ..Self::default() }
    }

    /// A request pays into the budget, and so does time.
    pub(super) fn pay(&mut self, now: LocalTime, route: &Route, request: bool) {
        let Some(budget) = route.plan.budget else { return };
        let interval = u128::from(budget.least.interval().as_nanos()).max(1);
        // Rounded up, so that this never finds less than the caller had.
        let floor = (u128::from(now.since(self.paid).as_nanos()) * 1_000_000).div_ceil(interval) as u64;
        let share = if request { u64::from(budget.share.as_ppm()) } else { 0 };
        let brim = u64::from(budget.burst) * 1_000_000;
        (self.covered, self.paid) = (self.covered.saturating_add(floor).saturating_add(share).min(brim), now);
    }

    /// Whether the budget surely covers another attempt.
    pub(super) fn covers(&self, route: &Route) -> bool {
        route.plan.budget.is_none() || self.covered >= 2 * RETRY
    }

    /// A retry is paid for when the caller decides on it: after their backoffs, several may be sent at once.
    pub(super) fn repeat(&mut self, route: &Route, event: &mut Event) {
        if route.plan.budget.is_some() {
            self.pay(event.now, route, false);
            demand!(event, BUDGET, self.covered >= RETRY, "retries, although its requests cover no further retry");
            self.covered = self.covered.saturating_sub(RETRY);
        }
    }

    /// Whether the breaker holds back attempts.
    pub(super) fn is_open(&self, route: &Route, now: LocalTime) -> bool {
        self.tripped
            .zip(route.plan.breaker)
            .is_some_and(|(since, breaker)| self.trying || now.since(since) < breaker.rest)
    }

    /// The caller asks an instance about a key, perhaps `beside` another one.
    pub(super) fn ask(&mut self, instance: u32, key: u32, beside: Option<u32>, route: &Route, event: &mut Event) {
        self.open[instance as usize] += 1;
        if let Some((since, breaker)) = self.tripped.zip(route.plan.breaker) {
            let (rested, rest) = (event.now.since(since), breaker.rest);
            demand!(
                event,
                BREAKER,
                rested >= rest,
                "asks {rested} after its breaker has opened, and it rests for {rest}"
            );
            demand!(
                event,
                BREAKER,
                !self.trying,
                "makes a second request before the first has shown whether the service works"
            );
            self.trying = true;
        }
        let (split, usable, settings, world) = (&route.split, route.usable(), &route.plan.settings, event.world);
        let name = |place: u32| &world.info(route.plan.to[place as usize]).name;
        let new = match split.share.as_ppm() {
            _ if split.new.is_empty() => false,
            _ if split.sticky => route.has_user(key),
            0 => false,
            1_000_000 => true,
            _ => split.new.contains(&instance),
        };
        if new {
            return demand!(
                event,
                ROUTED,
                split.new.contains(&instance),
                "asks {} in place of the new version",
                name(instance)
            );
        }
        // Ejection may have changed the list later in this event.
        if settings.eject.is_some() && self.troubled {
            return;
        }
        let listed = usable.len() == self.open.len() || usable.contains(&instance);
        demand!(event, ROUTED, listed, "asks {}, which is not in its list", name(instance));
        if let Some(other) = beside {
            let alone = usable.len() == 1 || settings.own_zone == Some(true);
            demand!(event, ROUTED, alone || other != instance, "asks {} twice at once for one call", name(instance));
        } else if settings.balancer == Some(Balancing::Least) && settings.own_zone != Some(true) {
            let open = |place: u32| route.balancer.open(place as usize).max(self.open[place as usize]);
            let idler = usable.iter().find(|other| open(**other) + 1 < self.open[instance as usize]);
            demand!(
                event,
                ROUTED,
                idler.is_none(),
                "asks {}, although another instance has fewer requests",
                name(instance)
            );
        } else if settings.balancer == Some(Balancing::RingHash) {
            if self.ring != usable {
                (self.ring, self.owners) = (usable.to_vec(), OrderedMap::new());
            }
            let owner = *self.owners.entry(key).or_insert(instance);
            demand!(event, ROUTED, owner == instance, "sends key {key} to {} and to {}", name(owner), name(instance));
        }
    }

    /// A controller has sent a message.
    pub(super) fn told(&self, message: &Msg, route: &Route, event: &mut Event) {
        match message {
            Msg::Endpoints { service, usable } if *service == route.plan.service => {
                let (used, ejects) = (route.usable(), route.plan.settings.eject.is_some() && self.troubled);
                let follows = used.iter().all(|place| usable.contains(place)) && (ejects || used.len() == usable.len());
                demand!(event, ROUTED, follows, "is told to use the instances {usable:?}, and uses {used:?}");
            }
            Msg::Split { service, new, share, .. } if *service == route.plan.service => {
                demand!(
                    event,
                    ROUTED,
                    route.split.share == *share && route.split.new == **new,
                    "ignores that the instances {new:?} get {share} of the requests"
                );
            }
            _ => {}
        }
    }

    /// Compares the balancer's count for an instance with the true one.
    pub(super) fn count(&self, instance: usize, route: &Route, event: &mut Event) {
        let (open, counted) = (self.open[instance], route.balancer.open(instance));
        demand!(
            event,
            OPEN,
            open == counted,
            "counts {counted} open requests at {}, and {open} are",
            event.name(route.plan.to[instance])
        );
    }

    pub(super) fn knows_some(route: &Route, event: &mut Event) {
        demand!(event, ASKS, !route.usable().is_empty(), "knows no instance of a service that has some");
    }

    /// An attempt has ended.
    pub(super) fn hear(&mut self, instance: u32, ok: bool, now: LocalTime, route: &Route) {
        self.open[instance as usize] -= 1;
        self.troubled |= !ok;
        let Some(failures) = route.plan.breaker.map(|breaker| breaker.failures) else { return };
        match (self.tripped, ok) {
            // News of requests from before it opened change nothing.
            (Some(_), _) if !self.trying => {}
            (Some(_), true) => (self.tripped, self.trying, self.failures) = (None, false, 0),
            (Some(_), false) => (self.tripped, self.trying) = (Some(now), false),
            (None, true) => self.failures = 0,
            (None, false) => {
                self.failures += 1;
                self.tripped = (self.failures >= failures).then_some(now);
            }
        }
    }
}
