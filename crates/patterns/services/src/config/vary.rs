//! Other settings for drawn plans: other ways to call services, and another small graph if the file has none of its own.

use super::super::message::Failure;
use super::brief::Brief;
use super::calls::{
    Backoff, Balancing, Breaker, BreakerWindow, Budget, Call, CallSettings, Ejection, Limit, LimitKind, RetriesAtOnce,
    Stage, Throttling,
};
use super::operations::{Probe, Release, Scale};
use super::{Cache, Config, Connections, Cores, Order, ScaleProfile, Service, Shedding, Warmup};
use crate::config::healing::{Action, ActionLimit, Breaks, Gauge, Healing, Rule, Runbook, When};
use crate::config::mesh::Mesh;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Rate, Share, Span, SpanRange};
use faultlab_scenario::Class;
use std::collections::BTreeMap;

/// True once in so many times.
fn once_in(times: u64, rng: &mut Stream) -> bool {
    rng.below(times) == 0
}

/// A table of settings, once in so many times.
fn perhaps<T>(table: T, times: u64, rng: &mut Stream) -> Option<Brief<T>> {
    once_in(times, rng).then_some(Brief(table))
}

fn millis(values: &[u64], rng: &mut Stream) -> Span {
    Span::from_millis(rng.one_of(values))
}

fn percent(values: &[u32], rng: &mut Stream) -> Share {
    Share::from_ppm(rng.one_of(values) * 10_000)
}

fn between(least: u64, most: u64) -> SpanRange {
    SpanRange::new(Span::from_millis(least), Span::from_millis(most))
}

const LIMIT: Limit = Limit { rate: Rate::per_second(20), burst: 3, kind: LimitKind::TokenBucket };

/// Draws how services call each other, and which ones there are. What the file says outlives it.
pub(crate) fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    config.calls = calls(rng);
    if config.services != Config::default().services {
        return;
    }
    let share = percent(&[30, 100], rng);
    let times = rng.one_of(&[1, 2]);
    let second = Call { share, times, optional: once_in(2, rng), ..Call::to("back") };
    let stages = [Some(Brief(Call::to("back"))), perhaps(second, 3, rng)];
    let ttl = millis(&[100, 1_000], rng);
    let stale = millis(&[0, 500], rng);
    let front = Service {
        calls: stages.into_iter().flatten().map(|call| Stage(vec![call])).collect(),
        cache: perhaps(Cache { ttl, stale, one_flight: !once_in(4, rng), ..Cache::default() }, 3, rng),
        ..service(rng)
    };
    config.services = BTreeMap::from([("back".to_owned(), service(rng)), ("front".to_owned(), front)]);
    config.zones = 2;
    config.mesh = perhaps(Mesh { startup: between(100, 500), ..Mesh::default() }, 12, rng);
    if once_in(3, rng) {
        vary_further(config, rng);
    }
}

/// Adds kinds of failure, cores and other limits to a graph that was drawn.
fn vary_further(config: &mut Config, rng: &mut Stream) {
    let calls = &mut config.calls;
    if calls.retries.is_some() {
        calls.retry_on = once_in(2, rng).then(|| vec![Failure::Refused, Failure::Reset, Failure::Timeout].into());
        calls.retry_elsewhere = once_in(2, rng).then_some(true);
        calls.total_timeout = once_in(2, rng).then_some(Span::from_secs(1));
    }
    calls.reconnect = perhaps(Backoff { most: Span::from_millis(200), ..Backoff::default() }, 3, rng);
    if let Some(Brief(breaker)) = &mut calls.breaker {
        *breaker = Breaker {
            rest: breaker.rest,
            slow_call: Some(Span::from_millis(100)),
            window: Some(BreakerWindow::Calls(10)),
            probes: Some(2),
            ..Breaker::default()
        };
    }
    for service in config.services.values_mut() {
        service.cores = once_in(2, rng).then_some(Cores::TWO);
        service.wait = once_in(3, rng).then(|| between(1, 10).into());
        service.warmup = perhaps(Warmup { lasts: Span::from_secs(1), slow: 3 }, 3, rng);
        if let Some(Brief(limit)) = &mut service.limit {
            limit.kind = rng.one_of(&[LimitKind::LeakyBucket, LimitKind::CoarseBucket]);
        }
    }
}

fn calls(rng: &mut Stream) -> CallSettings {
    use Balancing::{Least, LeastOfTwo, Random, RingHash, RoundRobin};
    let retries = rng.one_of(&[None, None, Some(1), Some(2), Some(4)]);
    let rest = Span::from_millis(500);
    let most = percent(&[10, 100], rng);
    CallSettings {
        timeout: Some(millis(&[50, 200, 1_000], rng)),
        retries,
        backoff: retries.and(perhaps(Backoff::default(), 3, rng)),
        budget: retries.and(perhaps(Budget::default(), 2, rng)),
        retries_at_once: retries.and(perhaps(RetriesAtOnce::default(), 3, rng)),
        hedge: once_in(4, rng).then_some(Span::from_millis(30)),
        balancer: Some(rng.one_of(&[Random, RoundRobin, LeastOfTwo, Least, RingHash])),
        breaker: perhaps(Breaker { failures: 3, rest, ..Breaker::default() }, 3, rng),
        throttle: once_in(8, rng).then(|| rng.one_of(&[Throttling::Google, Throttling::GoZero])),
        eject: perhaps(
            Ejection { failures: Some(3), rest: Some(rest), most: Some(most), ..Ejection::default() },
            3,
            rng,
        ),
        at_once: once_in(6, rng).then_some(4),
        limit: perhaps(LIMIT, 8, rng),
        cancel: once_in(2, rng).then_some(true),
        deadline: once_in(2, rng).then_some(true),
        own_zone: once_in(6, rng).then_some(true),
        ..CallSettings::default()
    }
}

/// A service that is small enough to be overloaded, and is operated in a hurry.
fn service(rng: &mut Stream) -> Service {
    use Shedding::{Aimd, Codel, GoZero, Gradient, Vegas};
    let instances = rng.one_of(&[1, 2, 4]);
    let every = Span::from_millis(500);
    let timeout = millis(&[200, 500], rng);
    let restart = once_in(2, rng);
    let deep = once_in(3, rng);
    let probe = Probe { every, timeout, restart, deep, successes: rng.one_of(&[1, 2]), ..Probe::default() };
    let sleeps = once_in(8, rng);
    let scale = Scale {
        min: rng.one_of(&[None, Some(1)]),
        max: 2 * instances,
        every,
        lag: millis(&[0, 0, 1_000], rng),
        window: millis(&[2_000, 60_000], rng),
        ..Scale::of(sleeps.then_some(ScaleProfile::Knative))
    };
    let mut service = Service {
        instances: if sleeps { 0 } else { instances },
        workers: rng.one_of(&[1, 4]),
        queue: rng.one_of(&[5, 100]),
        order: rng.one_of(&[Order::First, Order::Last]),
        drop_late: once_in(2, rng),
        time: rng.one_of(&[between(1, 5), between(10, 60)]).into(),
        errors: percent(&[0, 5], rng),
        blocking: !once_in(4, rng),
        limit: perhaps(LIMIT, 4, rng),
        limit_per_caller: perhaps(LIMIT, 8, rng),
        connections: perhaps(Connections { most: 20, each: 10 }, 8, rng),
        shed: once_in(6, rng).then(|| rng.one_of(&[Aimd, Codel, GoZero, Gradient, Vegas])),
        startup: between(100, 500),
        probe: perhaps(probe, 2, rng),
        scale: if sleeps { Some(Brief(Scale { min: Some(0), ..scale })) } else { perhaps(scale, 3, rng) },
        release: perhaps(release(rng), 2, rng),
        breaks: once_in(8, rng)
            .then(|| Breaks { after: between(1_000, 5_000).into(), helps: percent(&[100, 100, 50], rng) }),
        ..Service::default()
    };
    service.healing = once_in(4, rng).then(|| healing(&service, rng));
    if service.is_operated() {
        service.known_after = millis(&[0, 0, 300], rng);
    }
    service
}

/// A rolling release, one with a canary, or one that gives the new version a growing share of the requests.
fn release(rng: &mut Stream) -> Release {
    let mut release = Release {
        at: millis(&[500, 2_000], rng),
        drain: millis(&[0, 500], rng),
        finish: millis(&[0, 100], rng),
        errors: percent(&[0, 0, 50, 100], rng),
        converts: once_in(6, rng),
        ..Release::default()
    };
    if release.errors > Share::NEVER {
        release.errors_after = millis(&[0, 1_000], rng);
        release.errors_above = percent(&[0, 50], rng);
    }
    if !once_in(4, rng) {
        release.canary = Some(millis(&[1, 200], rng));
        release.tolerates = percent(&[1, 40], rng);
        release.requests = rng.one_of(&[1, 5]);
        if once_in(2, rng) {
            release.canary = Some(Span::from_millis(500));
            release.step = Some(percent(&[20, 20, 100], rng));
            release.sticky = once_in(2, rng);
            release.failures = rng.one_of(&[1, 2]);
        }
    }
    release
}

/// Runbooks in a hurry: one acts on errors, and two disagree about how many instances there should be.
fn healing(service: &Service, rng: &mut Stream) -> Healing {
    let every = Span::from_millis(300);
    let runbook = |gauge, rule, action| Runbook { when: When { gauge, rule }, action, every, ..Runbook::default() };
    let limit = perhaps(ActionLimit { most: rng.one_of(&[1, 3]), per: Span::from_secs(2) }, 2, rng);
    let cure = match rng.below(4) {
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
    let pause = millis(&[0, 1_000], rng);
    let drain = millis(&[0, 200], rng);
    Healing { runbooks, limit, pause, drain, away: Span::from_secs(1), max: 6, ..Healing::default() }
}
