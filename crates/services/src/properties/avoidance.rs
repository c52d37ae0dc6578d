//! A caller avoids what fails: it leaves out an instance that fails in a row, and throttles a service that accepts little.

use super::super::calls::Route;
use super::super::config::calls::Throttling;
use super::super::message::Msg;
use super::callers::{ASKS, ROUTED};
use super::{Event, Streak, demand};
use faultlab_check::Property;
use faultlab_core::engine::{LocalTime, Share, Span};

pub(super) const AVOIDS: Property = Property::always(
    "failures-are-avoided",
    "A caller ejects an instance after its failures in a row, and throttles its requests if the service accepts few",
    "Retries hide a caller that does neither, until the service is overloaded.",
);

/// The first ejection of a caller. Later ones depend on those before.
#[derive(Clone, Copy, PartialEq)]
enum Ejection {
    NotYet,
    Due(u32, LocalTime),
    Judged,
}

/// What a caller has seen on a route since it started.
pub(super) struct Avoidance {
    started: LocalTime,
    /// The instances that it was told to use, and the failures in a row of each place.
    listed: Vec<u32>,
    failures: Vec<u32>,
    ejection: Ejection,
    /// The requests that it has made or dropped, and those that succeeded.
    requests: u64,
    accepted: u64,
    admitted: Streak,
}

impl Avoidance {
    pub(super) fn new(route: &Route, started: LocalTime) -> Self {
        let (listed, failures) = (route.usable().to_vec(), vec![0; route.plan.to.len()]);
        Self {
            started,
            listed,
            failures,
            ejection: Ejection::NotYet,
            requests: 0,
            accepted: 0,
            admitted: Streak::default(),
        }
    }

    /// A controller has sent a message.
    pub(super) fn told(&mut self, message: &Msg, route: &Route) {
        let Msg::Endpoints { service, usable } = message else { return };
        if *service != route.plan.service || route.plan.settings.eject.is_none() || self.listed == **usable {
            return;
        }
        for place in (0..self.failures.len() as u32).filter(|it| self.listed.contains(it) != usable.contains(it)) {
            self.failures[place as usize] = 0;
        }
        if self.ejection != Ejection::NotYet {
            self.ejection = Ejection::Judged;
        }
        self.listed = usable.to_vec();
    }

    /// An attempt has ended.
    pub(super) fn hear(&mut self, instance: u32, ok: bool, now: LocalTime, route: &Route) {
        self.accepted += u64::from(ok);
        let Some(eject) = &route.plan.settings.eject else { return };
        let failures = &mut self.failures[instance as usize];
        *failures = if ok { 0 } else { *failures + 1 };
        if (1..=*failures).contains(&eject.0.failures)
            && self.ejection == Ejection::NotYet
            && self.listed.contains(&instance)
        {
            self.ejection = Ejection::Due(instance, now);
        }
    }

    /// The caller begins a call.
    pub(super) fn begins(&mut self, route: &Route, event: &mut Event) {
        let Some(eject) = route.plan.settings.eject.map(|eject| eject.0) else { return };
        let (usable, places) = (route.usable(), route.plan.to.len() as u64);
        demand!(event, ROUTED, usable.iter().all(|it| self.listed.contains(it)), "uses instances that are not listed");
        let Ejection::Due(instance, since) = self.ejection else { return };
        self.ejection = Ejection::Judged;
        // With several instances out, the caller may panic and ask all.
        let alone = eject.always_one && !eject.by_rate && places * u64::from(eject.most.as_ppm()) < 2_000_000;
        let due = alone && self.listed.len() > 1 && event.now.since(since) < eject.rest;
        let name = event.name(route.plan.to[instance as usize]);
        demand!(
            event,
            AVOIDS,
            !due || !usable.contains(&instance),
            "still uses {name} after {} failures",
            eject.failures
        );
    }

    /// The throttle, if it has forgotten nothing yet.
    fn throttle(&self, route: &Route, now: LocalTime) -> Option<Throttling> {
        let memory = |throttle: &Throttling| Span::from_secs(if *throttle == Throttling::Google { 100 } else { 9 });
        route.plan.settings.throttle.filter(|throttle| now.since(self.started) < memory(throttle))
    }

    /// The caller makes a request. Google's throttle lets it pass with a chance of (2 · accepted + 1) / (requests + 1).
    pub(super) fn asks(&mut self, route: &Route, event: &mut Event) {
        if self.throttle(route, event.now) == Some(Throttling::Google) {
            let chance = ((2 * self.accepted + 1) * 1_000_000).div_ceil(self.requests + 1).min(1_000_000);
            let plausible = self.admitted.follow(true, Share::from_ppm(chance as u32));
            demand!(event, AVOIDS, plausible, "drops no request, and {} of {} succeeded", self.accepted, self.requests);
        }
        self.requests += 1;
    }

    /// The caller holds back a request while its breaker is closed.
    pub(super) fn drops(&self, route: &Route, event: &mut Event) {
        let (requests, accepted) = (self.requests, self.accepted);
        let cause = match self.throttle(route, event.now) {
            Some(Throttling::Google) => requests > 2 * accepted,
            Some(Throttling::GoZero) => 10 * requests > 11 * accepted + 50,
            None => route.throttle.is_some(),
        };
        demand!(
            event,
            ASKS,
            cause,
            "holds back a request, although no breaker is open and {accepted} of {requests} succeeded"
        );
    }

    /// The caller has held back a request, for whichever reason.
    pub(super) fn withheld(&mut self) {
        (self.requests, self.admitted) = (self.requests + 1, Streak::default());
    }
}
