//! How often clients find a registry that answers, when each one is down with some probability.

use super::number;
use crate::registry::config::{Config, Discovery, Kind};
use crate::registry::layout::{self, Layout};
use crate::registry::message::{Answer, Call};
use crate::registry::workload::{Calls, Load};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::workload::{Asking, Load as Driven};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pace;
use faultlab_scenario::study::{By, Case, Law as Shares, Line, Measurement, Statistic, Study};

/// How often a registry can be asked.
pub(super) const AVAILABILITY: Study = Study {
    name: "registry-availability",
    about: "Probability that a call succeeds when each registry is down with probability p and all instances are healthy",
    source: "Registries that share a log answer while a majority is up: the sum over k from n/2 + 1 to n of binomial(n, k) (1 - p)^k p^(n - k). \
             A single one: 1 - p. Clients with a list from before do not need one: 1",
    assumes: "Registries fail independently and permanently, two seconds before the call; clients ask before each call, or have a cached list",
    measures: Measurement::Happens,
    trials: 5_000,
    cases: availability_cases,
    figures: &[],
    law: Some(Shares {
        title: "Probability that a call succeeds when registries are down and instances are healthy",
        across: "probability that a registry is down",
        upto: 0.5,
        lines: &[
            Line {
                name: "one registry",
                formula: |down| up(1, down),
                cases: &[(0, 0.05), (1, 0.1), (2, 0.2), (3, 0.4)],
            },
            Line { name: "three", formula: |down| up(3, down), cases: &[(4, 0.05), (5, 0.1), (6, 0.2), (7, 0.4)] },
            Line { name: "five", formula: |down| up(5, down), cases: &[(8, 0.05), (9, 0.1), (10, 0.2), (11, 0.4)] },
            Line { name: "one, and clients have a list", formula: |_| 1.0, cases: &[(13, 0.4)] },
        ],
    }),
    trial: availability,
};

/// Registries, the probability in percent that each is down, and whether clients have a list.
const DOWN: [(u32, u64, bool); 14] = [
    (1, 5, false),
    (1, 10, false),
    (1, 20, false),
    (1, 40, false),
    (3, 5, false),
    (3, 10, false),
    (3, 20, false),
    (3, 40, false),
    (5, 5, false),
    (5, 10, false),
    (5, 20, false),
    (5, 40, false),
    (4, 10, false),
    (1, 40, true),
];

/// How likely a majority of so many registries is up when each is down with this probability.
pub(super) fn up(registries: u32, down: f64) -> f64 {
    let binomial = |k: u32| (0..k).fold(1.0, |product, i| product * f64::from(registries - i) / f64::from(i + 1));
    let term = |k: u32| binomial(k) * libm::pow(1.0 - down, k.into()) * libm::pow(down, (registries - k).into());
    (registries / 2 + 1..=registries).map(term).sum()
}

fn availability_cases() -> Vec<Case> {
    let case = |(registries, percent, list): &(u32, u64, bool)| {
        let share = if *list { 1.0 } else { up(*registries, *percent as f64 / 100.0) };
        let way = if *list { "clients have a list" } else { "clients ask" };
        let name = format!("{registries} registries, each down with {percent} %, {way}");
        Case { name, published: vec![number(Statistic::Share, share, 0.0, By::Formula)], remark: "" }
    };
    DOWN.iter().map(case).collect()
}

fn availability(case: usize, seed: u64) -> Option<Span> {
    let (registries, percent, list) = DOWN[case];
    Some(Span::from_nanos(u64::from(available(registries, (100, percent), list, seed))))
}

/// Whether a call succeeds if each registry is down in `down.1` of `down.0` cases.
pub(super) fn available(registries: u32, down: (u64, u64), list: bool, seed: u64) -> bool {
    let registry = if registries == 1 { Kind::Single } else { Kind::Raft };
    let millis = Span::from_millis;
    let config = Config {
        registry,
        registries,
        instances: 2,
        discovery: if list { Discovery::Poll } else { Discovery::PerCall },
        poll_every: Span::from_secs(1),
        // Elections are over before the call.
        election_timeout: SpanRange::new(millis(150), millis(300)),
        heartbeat: millis(50),
        ..Config::default()
    };
    let mut rng = Stream::new(seed, Domain::Fault, u64::MAX);
    let down: Vec<String> =
        (1..=registries).filter(|_| rng.below(down.0) < down.1).map(|number| format!("r{number}")).collect();
    let load = Load { clients: 1, pace: Pace::closed(Span::from_secs(1)) };
    let mut setup = Setup::new(layout::cluster(&config, &load), seed, Span::from_secs(12));
    setup.network.latency = Distribution::Constant(millis(1));
    setup.sync = Distribution::Constant(Span::ZERO);
    if !down.is_empty() {
        setup.faults.push(Fault {
            at: Time::ZERO + Span::from_secs(4),
            lasts: None,
            action: Action::Crash(Targets::Named(down)),
        });
    }
    let client = Layout::of(&config, &load).clients().next().expect("there is a client");
    // A client that asks may meet some that are down before one that is up, so it is asked several times.
    setup.operations =
        (0..5).map(|nth| Asking { at: Time::ZERO + Span::from_secs(6 + nth), client, op: Call }).collect();
    let (from, until) = (Time::ZERO, Time::MAX);
    setup.load = Some(Driven { workload: Box::new(Calls), pace: load.pace.build(), from, until });
    let mut world = World::new(setup);
    let mut served = false;
    while world.step().is_some() {
        served |= world
            .history()
            .iter()
            .any(|event| matches!(event, HistoryEvent::Return { ret: Some(Answer::Served { .. }), .. }));
    }
    served
}
