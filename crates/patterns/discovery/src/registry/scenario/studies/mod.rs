//! What is known about registries in numbers, measured on this implementation.

mod availability;
mod crash_known;
mod models;

use crate::registry::Profile;
use crate::registry::checker::Checker;
use crate::registry::client::Client;
use crate::registry::config::{Checks, Config, Discovery, Kind};
use crate::registry::instance::Instance;
use crate::registry::layout::{self, Layout};
use crate::registry::message::Msg;
use crate::registry::name::{Occupant, Service};
use crate::registry::server::Server;
use crate::registry::workload::Load;
use availability::AVAILABILITY;
use crash_known::CRASH_KNOWN;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::study::{By, Case, Figure, Measurement, Published, Statistic, Study};
use models::{propagates, unnoticed};

pub(super) use models::ALL as MODELS;

pub(super) const ALL: &[Study] = &[LEASE_DETECTION, PROPAGATION, CRASH_KNOWN, AVAILABILITY, PROBE_DETECTION];

/// Longer than anything here should take: what lasts longer counts as what never ends.
const PATIENCE: Span = Span::from_secs(20_000);

const fn secs(min: u64, max: u64) -> SpanRange {
    SpanRange { min: Span::from_secs(min), max: Span::from_secs(max) }
}

fn number(statistic: Statistic, value: f64, within: f64, by: By) -> Published {
    Published { statistic, value, within, by }
}

/// A world of this configuration whose disks cost nothing, with one client that is asked nothing.
fn world(config: &Config, clients: u32, latency: Span, seed: u64, faults: Vec<Fault>) -> World<Msg> {
    let load = Load { clients, ..Load::default() };
    let mut setup = Setup::new(layout::cluster(config, &load), seed, PATIENCE);
    setup.network.latency = Distribution::Constant(latency);
    setup.sync = Distribution::Constant(Span::ZERO);
    setup.faults = faults;
    World::new(setup)
}

/// A moment drawn from the seed.
fn moment(range: SpanRange, seed: u64) -> Time {
    Time::ZERO + Stream::new(seed, Domain::Fault, u64::MAX).span(range)
}

fn instance_of(config: &Config) -> NodeId {
    Layout::of(config, &Load::default()).instances().next().expect("there is an instance")
}

/// Runs until `done` says so; when that was.
fn until(world: &mut World<Msg>, mut done: impl FnMut(&World<Msg>) -> bool) -> Option<Time> {
    while let Some(step) = world.step() {
        if done(world) {
            return Some(step.time);
        }
    }
    None
}

/// How long a crash goes unnoticed.
const LEASE_DETECTION: Study = Study {
    name: "registry-lease-detection",
    about: "Time until a registry removes an instance that crashed without deregistering",
    source: "An instance that renews every h and crashes at a random moment leaves a lease of T - U(0, h); a registry that looks every s \
             adds U(0, s): T - h/2 + s/2 on average, from T - h to T + s, of which all but one in a thousand stay away by the same \
             length. If n registries share a log with a heartbeat every b, all but the leader learn of the expiry from the next one: \
             (n - 1) b/2n more on average. For etcd's lease of 10 s an independent simulation gave 8.59 s",
    assumes: "Messages take 0.1 ms, disks take no time. With three registries, any of them is watched",
    measures: Measurement::Length,
    trials: 2_000,
    cases: lease_cases,
    figures: &[Figure {
        name: "",
        title: "Time until a registry removes an instance that crashed without deregistering",
        cases: &[],
    }],
    law: None,
    trial: lease_detection,
};

/// Nacos with clients of version 1, which send heartbeats: DEFAULT_HEART_BEAT_TIMEOUT, and the period of HealthCheckReactor.
fn with_heartbeats(nacos: Config) -> Config {
    let request_timeout = Config::default().request_timeout;
    Config { profile: None, lease: Span::from_secs(15), sweep: Span::from_secs(5), request_timeout, ..nacos }
}

fn lease_configs() -> Vec<(&'static str, Config)> {
    let startup = SpanRange::new(Span::ZERO, Span::from_millis(500));
    let of = |profile| Config { startup, instances: 1, self_preservation: None, ..Config::of(profile) };
    let alone = Config { registry: Kind::Single, registries: 1, sweep: Span::from_millis(1), ..of(None) };
    vec![
        ("lease 10 s, one registry that looks every millisecond", alone),
        ("etcd: lease 10 s, looks every 500 ms, three registries", of(Some(Profile::Etcd))),
        (
            "Nacos 1: lease 15 s, renewed every 5 s, looks every 5 s",
            Config { startup: secs(0, 5), ..with_heartbeats(of(Some(Profile::Nacos))) },
        ),
        (
            "Eureka: lease 180 s (90 s configured), renewed every 30 s, looks every 60 s",
            Config { startup: secs(0, 60), ..of(Some(Profile::Eureka)) },
        ),
    ]
}

fn lease_cases() -> Vec<Case> {
    let case = |(name, config): (&str, Config)| {
        let millis = |span: Span| span.as_nanos() as f64 / 1e6;
        let (lease, renew, sweep) = (millis(config.lease), millis(config.renew_every()), millis(config.sweep));
        let away = least_of_a_thousand(renew, sweep);
        let mut published = vec![
            number(Statistic::Mean, unnoticed(&config), 0.02, By::Formula),
            number(Statistic::Quantile(1), lease - renew + away, 0.03, By::Formula),
            number(Statistic::Quantile(999), lease + sweep - away, 0.03, By::Formula),
        ];
        if config.profile == Some(Profile::Etcd) {
            published.push(number(Statistic::Mean, 8_590.0, 0.02, By::Simulation));
        }
        Case { name: name.to_owned(), published, remark: "" }
    };
    lease_configs().into_iter().map(case).collect()
}

/// What one in a thousand sums of U(0, a) and U(0, b) falls short of: their density rises evenly up to the shorter one, and stands
/// still up to the longer one.
fn least_of_a_thousand(a: f64, b: f64) -> f64 {
    let (short, long) = (a.min(b), a.max(b));
    let rising = libm::sqrt(0.002 * short * long);
    if rising <= short { rising } else { 0.001 * long + short / 2.0 }
}

fn lease_detection(case: usize, seed: u64) -> Option<Span> {
    until_expired(&lease_configs().swap_remove(case).1, seed)
}

/// How long the first registry lists an instance that crashed.
fn until_expired(config: &Config, seed: u64) -> Option<Span> {
    // After the first election, and over several renewals, so that it meets every moment between two looks as well.
    let elected = if config.registries > 1 { config.heartbeat.times(60) } else { Span::ZERO };
    let first = config.lease.times(2).max(elected);
    let crash = moment(SpanRange::new(first, first + config.renew_every().times(6)), seed);
    let fault = Fault { at: crash, lasts: None, action: Action::Crash(Targets::Named(vec!["i1".into()])) };
    let mut world = world(config, 0, Span::from_micros(100), seed, vec![fault]);
    let gone = until(&mut world, |world| {
        let server = world.actor::<Server>(NodeId(0));
        world.now() > crash && server.is_some_and(|server| server.catalog().is_empty())
    })?;
    Some(gone.since(crash))
}

/// How soon clients learn.
const PROPAGATION: Study = Study {
    name: "registry-propagation",
    about: "Time from the registration of an instance until a client knows it",
    source: "A client that polls waits for P after each answer, so with messages that take w one way the registry answers every P + 2w: half of that on \
             average, and the way back: P/2 + 2w. A watch or a blocking query: one way. A long poll that says only that there is news: \
             that, and a round trip to fetch it",
    assumes: "One registry; messages take 5 ms one way and none is lost; the first way is timed from the listing",
    measures: Measurement::Length,
    trials: 2_000,
    cases: propagation_cases,
    figures: &[Figure {
        name: "",
        title: "Time from the registration of an instance until a client knows it",
        cases: &[],
    }],
    law: None,
    trial: propagation,
};

const POLLS: Span = Span::from_secs(5);
const WAY: Span = Span::from_millis(5);
const WAYS: [(Discovery, &str); 4] = [
    (Discovery::Poll, "polling every 5 s"),
    (Discovery::LongPoll, "long polling"),
    (Discovery::Blocking, "blocking queries"),
    (Discovery::Watch, "watching"),
];

fn propagation_cases() -> Vec<Case> {
    let case = |(way, name): &(Discovery, &str)| {
        let mean = propagates(*way, POLLS, WAY);
        let published = match way {
            Discovery::Poll => vec![
                number(Statistic::Mean, mean, 0.04, By::Formula),
                number(Statistic::Quantile(500), mean, 0.08, By::Formula),
                number(Statistic::Quantile(999), 5_010.0, 0.03, By::Formula),
            ],
            _ => vec![number(Statistic::Mean, mean, 0.02, By::Formula)],
        };
        Case { name: (*name).to_owned(), published, remark: "" }
    };
    WAYS.iter().map(case).collect()
}

fn propagation(case: usize, seed: u64) -> Option<Span> {
    until_propagated(WAYS[case].0, POLLS, WAY, secs(20, 30), seed)
}

/// How long after its listing a client learns of an instance.
fn until_propagated(discovery: Discovery, polls: Span, way: Span, startup: SpanRange, seed: u64) -> Option<Span> {
    let config = Config {
        registry: Kind::Single,
        registries: 1,
        instances: 1,
        startup,
        discovery,
        poll_every: polls,
        ..Config::default()
    };
    let instance = Occupant { address: instance_of(&config), boot: 1 };
    let mut world = world(&config, 1, way, seed, Vec::new());
    let listed = until(&mut world, |world| {
        world.actor::<Server>(NodeId(0)).is_some_and(|server| server.catalog().holds(Service(0), instance))
    })?;
    let client = NodeId(world.len() as u32 - 1);
    let known =
        until(&mut world, |world| world.actor::<Client>(client).is_some_and(|client| client.cache().names(instance)))?;
    Some(known.since(listed))
}

/// How soon a probe finds an instance that hangs.
const PROBE_DETECTION: Study = Study {
    name: "registry-probe-detection",
    about: "Time until health checks detect that an instance hangs",
    source: "With a probe every p that may take t, and f failures in a row that count, an instance that hangs at a random moment is found \
             after (f - 1/2) p + t on average, between (f - 1) p + t and f p + t: 26 s, from 21 to 31 s, with the defaults of Kubernetes",
    assumes: "One checker; messages take 0.1 ms and none is lost; from some moment on the instance does not answer",
    measures: Measurement::Length,
    trials: 2_000,
    cases: probe_cases,
    figures: &[Figure { name: "", title: "Time until health checks detect that an instance hangs", cases: &[] }],
    law: None,
    trial: probe_detection,
};

/// A name, the period and the timeout in seconds, and how many failures count.
const PROBES: [(&str, u64, u64, u32); 3] = [
    ("Kubernetes: every 10 s, 1 s, 3 failures", 10, 1, 3),
    ("every 5 s, 2 s, 2 failures", 5, 2, 2),
    ("every 2 s, 1 s, 1 failure", 2, 1, 1),
];

fn probe_cases() -> Vec<Case> {
    let case = |(name, period, timeout, fall): &(&str, u64, u64, u32)| {
        let (period, timeout, fall) = (*period as f64 * 1e3, *timeout as f64 * 1e3, f64::from(*fall));
        let published = vec![
            number(Statistic::Mean, (fall - 0.5) * period + timeout, 0.03, By::Formula),
            number(Statistic::Quantile(1), (fall - 1.0) * period + timeout, 0.03, By::Formula),
            number(Statistic::Quantile(999), fall * period + timeout, 0.03, By::Formula),
        ];
        Case { name: (*name).to_owned(), published, remark: "" }
    };
    PROBES.iter().map(case).collect()
}

fn probe_detection(case: usize, seed: u64) -> Option<Span> {
    let (_, period, timeout, fall) = PROBES[case];
    probe_detected(Span::from_secs(period), Span::from_secs(timeout), fall, seed)
}

/// How long after an instance began to hang its checks say so.
fn probe_detected(every: Span, timeout: Span, fall: u32, seed: u64) -> Option<Span> {
    let config = Config {
        registry: Kind::Single,
        registries: 1,
        instances: 1,
        hang: Some(SpanRange::new(every.times(4), every.times(5))),
        checks: Some(Checks { every, timeout, fall, ..Checks::default() }),
        ..Config::default()
    };
    let address = instance_of(&config);
    let occupant = Occupant { address, boot: 1 };
    let mut world = world(&config, 0, Span::from_micros(100), seed, Vec::new());
    let hung = until(&mut world, |world| world.actor::<Instance>(address).is_some_and(Instance::hangs))?;
    let checker = NodeId(world.len() as u32 - 1);
    let found = until(&mut world, |world| {
        world.actor::<Checker>(checker).is_some_and(|checker| checker.says(occupant) == Some(false))
    })?;
    Some(found.since(hung))
}
