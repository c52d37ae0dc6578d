//! Other settings for drawn plans: other ways to call services, and another small graph if the file has none of its own.

use super::super::healing::settings::{Action, ActionLimit, Breaks, Gauge, Healing, Rule, Runbook, When};
use super::super::mesh::settings::Mesh;
use super::brief::Brief;
use super::calls::{
    Backoff, Balancing, Breaker, Budget, Call, CallSettings, Ejection, Limit, RetriesAtOnce, Stage, Throttling,
};
use super::operations::{Probe, Release, Scale};
use super::{Cache, Config, Connections, Order, ScaleProfile, Service, Shedding};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Rate, Share, Span, SpanRange};
use faultlab_scenario::Class;
use std::collections::BTreeMap;

/// True once in so many times.
fn once_in(times: u64, chance: &mut Stream) -> bool {
    chance.below(times) == 0
}

/// A table of settings, once in so many times.
fn perhaps<T>(table: T, times: u64, chance: &mut Stream) -> Option<Brief<T>> {
    once_in(times, chance).then_some(Brief(table))
}

fn millis(values: &[u64], chance: &mut Stream) -> Span {
    Span::from_millis(chance.one_of(values))
}

fn percent(values: &[u32], chance: &mut Stream) -> Share {
    Share::from_ppm(chance.one_of(values) * 10_000)
}

fn between(least: u64, most: u64) -> SpanRange {
    SpanRange::new(Span::from_millis(least), Span::from_millis(most))
}

const LIMIT: Limit = Limit { rate: Rate::per_second(20), burst: 3 };

impl Config {
    /// Draws how services call each other, and which ones there are. What the file says outlives it.
    pub(in super::super) fn vary(&mut self, class: Class, chance: &mut Stream) {
        if class < Class::Swarm {
            return;
        }
        self.calls = calls(chance);
        if self.services != Self::default().services {
            return;
        }
        let (share, times) = (percent(&[30, 100], chance), chance.one_of(&[1, 2]));
        let second = Call { share, times, optional: once_in(2, chance), ..Call::to("back") };
        let stages = [Some(Brief(Call::to("back"))), perhaps(second, 3, chance)];
        let (ttl, stale) = (millis(&[100, 1_000], chance), millis(&[0, 500], chance));
        let front = Service {
            calls: stages.into_iter().flatten().map(|call| Stage(vec![call])).collect(),
            cache: perhaps(Cache { ttl, stale, one_flight: !once_in(4, chance), ..Cache::default() }, 3, chance),
            ..service(chance)
        };
        self.services = BTreeMap::from([("back".to_owned(), service(chance)), ("front".to_owned(), front)]);
        self.zones = 2;
        self.mesh = perhaps(Mesh { startup: between(100, 500), ..Mesh::default() }, 12, chance);
    }
}

fn calls(chance: &mut Stream) -> CallSettings {
    use Balancing::{Least, LeastOfTwo, Random, RingHash, RoundRobin};
    let (retries, rest) = (chance.one_of(&[None, None, Some(1), Some(2), Some(4)]), Span::from_millis(500));
    let most = percent(&[10, 100], chance);
    CallSettings {
        timeout: Some(millis(&[50, 200, 1_000], chance)),
        retries,
        backoff: retries.and(perhaps(Backoff::default(), 3, chance)),
        budget: retries.and(perhaps(Budget::default(), 2, chance)),
        retries_at_once: retries.and(perhaps(RetriesAtOnce::default(), 3, chance)),
        hedge: once_in(4, chance).then_some(Span::from_millis(30)),
        balancer: Some(chance.one_of(&[Random, RoundRobin, LeastOfTwo, Least, RingHash])),
        breaker: perhaps(Breaker { failures: 3, rest }, 3, chance),
        throttle: once_in(8, chance).then(|| chance.one_of(&[Throttling::Google, Throttling::GoZero])),
        eject: perhaps(Ejection { failures: 3, rest, most, ..Ejection::default() }, 3, chance),
        at_once: once_in(6, chance).then_some(4),
        limit: perhaps(LIMIT, 8, chance),
        cancel: once_in(2, chance).then_some(true),
        deadline: once_in(2, chance).then_some(true),
        own_zone: once_in(6, chance).then_some(true),
        ..CallSettings::default()
    }
}

/// A service that is small enough to be overloaded, and is operated in a hurry.
fn service(chance: &mut Stream) -> Service {
    use Shedding::{Aimd, Codel, GoZero, Gradient, Vegas};
    let (instances, every) = (chance.one_of(&[1, 2, 4]), Span::from_millis(500));
    let (timeout, restart, deep) = (millis(&[200, 500], chance), once_in(2, chance), once_in(3, chance));
    let probe = Probe { every, timeout, restart, deep, successes: chance.one_of(&[1, 2]), ..Probe::default() };
    let sleeps = once_in(8, chance);
    let scale = Scale {
        min: chance.one_of(&[None, Some(1)]),
        max: 2 * instances,
        every,
        lag: millis(&[0, 0, 1_000], chance),
        window: millis(&[2_000, 60_000], chance),
        ..Scale::of(sleeps.then_some(ScaleProfile::Knative))
    };
    let mut service = Service {
        instances: if sleeps { 0 } else { instances },
        workers: chance.one_of(&[1, 4]),
        queue: chance.one_of(&[5, 100]),
        order: chance.one_of(&[Order::First, Order::Last]),
        drop_late: once_in(2, chance),
        time: chance.one_of(&[between(1, 5), between(10, 60)]).into(),
        errors: percent(&[0, 5], chance),
        blocking: !once_in(4, chance),
        limit: perhaps(LIMIT, 4, chance),
        limit_per_caller: perhaps(LIMIT, 8, chance),
        connections: perhaps(Connections { most: 20, each: 10 }, 8, chance),
        shed: once_in(6, chance).then(|| chance.one_of(&[Aimd, Codel, GoZero, Gradient, Vegas])),
        startup: between(100, 500),
        probe: perhaps(probe, 2, chance),
        scale: if sleeps { Some(Brief(Scale { min: Some(0), ..scale })) } else { perhaps(scale, 3, chance) },
        release: perhaps(release(chance), 2, chance),
        breaks: once_in(8, chance)
            .then(|| Breaks { after: between(1_000, 5_000).into(), helps: percent(&[100, 100, 50], chance) }),
        ..Service::default()
    };
    service.healing = once_in(4, chance).then(|| healing(&service, chance));
    if service.is_operated() {
        service.known_after = millis(&[0, 0, 300], chance);
    }
    service
}

/// A rolling release, one with a canary, or one that gives the new version a growing share of the requests.
fn release(chance: &mut Stream) -> Release {
    let mut release = Release {
        at: millis(&[500, 2_000], chance),
        drain: millis(&[0, 500], chance),
        finish: millis(&[0, 100], chance),
        errors: percent(&[0, 0, 50, 100], chance),
        converts: once_in(6, chance),
        ..Release::default()
    };
    if release.errors > Share::NEVER {
        (release.errors_after, release.errors_above) = (millis(&[0, 1_000], chance), percent(&[0, 50], chance));
    }
    if !once_in(4, chance) {
        release.canary = Some(millis(&[1, 200], chance));
        (release.tolerates, release.requests) = (percent(&[1, 40], chance), chance.one_of(&[1, 5]));
        if once_in(2, chance) {
            (release.canary, release.step) = (Some(Span::from_millis(500)), Some(percent(&[20, 20, 100], chance)));
            (release.sticky, release.failures) = (once_in(2, chance), chance.one_of(&[1, 2]));
        }
    }
    release
}

/// Runbooks in a hurry: one acts on errors, and two disagree about how many instances there should be.
fn healing(service: &Service, chance: &mut Stream) -> Healing {
    let every = Span::from_millis(300);
    let runbook = |gauge, rule, action| Runbook { when: When { gauge, rule }, action, every, ..Runbook::default() };
    let limit = perhaps(ActionLimit { most: chance.one_of(&[1, 3]), per: Span::from_secs(2) }, 2, chance);
    let cure = match chance.below(4) {
        0 if service.release.is_some() => Action::RollBack,
        1 if service.instances > 1 => Action::FailOver,
        2 if service.instances > 1 && limit.is_none() => Action::LeaveZone,
        _ => Action::Restart,
    };
    let runbooks = BTreeMap::from([
        ("ill".to_owned(), runbook(Gauge::Errors, Rule::Above(100_000), cure)),
        ("slow".to_owned(), runbook(Gauge::Latency, Rule::Above(15_000), Action::ScaleUp)),
        ("idle".to_owned(), runbook(Gauge::Load, Rule::Below(900_000), Action::ScaleDown)),
    ]);
    let (pause, drain) = (millis(&[0, 1_000], chance), millis(&[0, 200], chance));
    Healing { runbooks, limit, pause, drain, away: Span::from_secs(1), max: 6, ..Healing::default() }
}
