//! How long clients keep calling a crashed instance: a study of delays that add up.
//!
//! Several delays lie between a crash and the moment when a client knows of it. The lease must end, the registry must check its leases,
//! its answers may be kept for a while, and the client may ask only now and then. Each delay is reasonable by itself.

use super::models::{learns, unnoticed};
use super::with_heartbeats;
use super::{number, secs, until, world};
use crate::registry::Profile;
use crate::registry::client::Client;
use crate::registry::config::{Config, Discovery, Kind};
use crate::registry::layout::Layout;
use crate::registry::name::Occupant;
use crate::registry::workload::Load;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_scenario::study::{By, Case, Figure, Measurement, Statistic, Study};

/// How long a crash goes unnoticed by a client.
pub(super) const CRASH_KNOWN: Study = Study {
    name: "registry-crash-known",
    about: "Time until a client stops calling an instance that crashed without deregistering",
    source: "A lease T renewed every h, a look every s, answers kept for c and clients that ask every p add up: T - h/2 + s/2 + c/2 + p/2 on \
             average if c is a multiple of p, and T + s + c + p at most. Of two clients that ask more rarely, each often gets a new answer: \
             c²/2p in place of c/2. Eureka's lease of 90 s lasts 180 s, because a renewal adds the 90 s twice \
             (a comment in Lease.java says so): 225 s and 300 s, not 135 s and 210 s",
    assumes: "One registry in place of peers, no self-preservation, messages take 0.1 ms. A second client asks at other times, so that \
              answers are cached. With a log, a registry learns from its leader's next heartbeat what is committed: half of one on \
              average, and none at the leader",
    measures: Measurement::Length,
    trials: 2_000,
    cases,
    figures: &[Figure {
        name: "",
        title: "Time until a client stops calling an instance that crashed without deregistering",
        cases: &[],
    }],
    law: None,
    trial,
};

fn configs() -> Vec<(&'static str, Config)> {
    // Instances start at any moment between two looks.
    let of = |profile, looks| {
        let config = Config::of(Some(profile));
        let alone = config.registry == Kind::Peers;
        let (registry, registries) = if alone { (Kind::Single, 1) } else { (config.registry, config.registries) };
        let startup = SpanRange::new(Span::ZERO, looks);
        Config { registry, registries, startup, instances: 2, self_preservation: None, ..config }
    };
    let eureka = of(Profile::Eureka, Span::from_secs(60));
    vec![
        ("etcd: lease 10 s, watched", of(Profile::Etcd, Span::from_millis(500))),
        ("Nacos 1: lease 15 s, changes are pushed", with_heartbeats(of(Profile::Nacos, Span::from_secs(5)))),
        ("Consul: lease 20 s, blocking queries", of(Profile::Consul, Span::from_secs(1))),
        (
            "Eureka as documented: lease 90 s, polled every 30 s",
            Config { lease: Span::from_secs(90), ..eureka.clone() },
        ),
        ("Eureka as it behaves: the lease of 90 s lasts 180 s", eureka),
    ]
}

fn cases() -> Vec<Case> {
    let case = |(name, config): (&str, Config)| {
        let polls = if config.discovery == Discovery::Poll { config.poll_every } else { Span::ZERO };
        let hears = if config.registry == Kind::Raft { config.heartbeat } else { Span::ZERO };
        let most = config.lease + config.sweep + config.response_cache + polls + hears;
        let mean = unnoticed(&config) + if polls.is_zero() { 0.0 } else { learns(config.response_cache, polls) };
        let published = vec![
            number(Statistic::Mean, mean, 0.02, By::Formula),
            number(Statistic::Longer(most), 0.0, 0.0, By::Formula),
        ];
        Case { name: name.to_owned(), published, remark: "" }
    };
    configs().into_iter().map(case).collect()
}

pub(super) struct Times {
    /// When the client comes that asks beside the one that is watched.
    pub(super) other: SpanRange,
    /// When that one comes.
    pub(super) first: SpanRange,
    pub(super) crash: SpanRange,
}

fn trial(case: usize, seed: u64) -> Option<Span> {
    let times = Times { other: secs(1, 31), first: secs(61, 91), crash: secs(100, 280) };
    until_known(&configs().swap_remove(case).1, &times, seed)
}

/// How long a client goes on to know an instance that crashed.
pub(super) fn until_known(config: &Config, times: &Times, seed: u64) -> Option<Span> {
    let mut rng = Stream::new(seed, Domain::Fault, u64::MAX);
    let mut moment = |range| Time::ZERO + rng.span(range);
    let start = Time::ZERO + Span::from_millis(1);
    let away = |who: &str, back: Time| Fault {
        at: start,
        lasts: Some(back.since(start)),
        action: Action::Crash(Targets::Named(vec![who.into()])),
    };
    // c2 is back first, so it is for c2 that the registry looks again, and c1 gets what it has kept.
    let clients = [away("c2", moment(times.other)), away("c1", moment(times.first))];
    let crash = moment(times.crash);
    let gone = Fault { at: crash, lasts: None, action: Action::Crash(Targets::Named(vec!["i1".into()])) };
    let layout = Layout::of(config, &Load { clients: 2, ..Load::default() });
    let (instance, client) = (layout.instances().next()?, layout.clients().next()?);
    let mut world = world(config, 2, Span::from_micros(100), seed, clients.into_iter().chain([gone]).collect());
    let known = until(&mut world, |world| {
        let names = |client: &Client| client.cache().names(Occupant { address: instance, boot: 1 });
        world.now() > crash && world.actor::<Client>(client).is_some_and(|client| !names(client))
    })?;
    Some(known.since(crash))
}
