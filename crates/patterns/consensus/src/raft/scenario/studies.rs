//! What the paper and Ongaro's dissertation say about elections, measured on this implementation.

use super::Raft;
use super::figure_16::FIGURE_16;
use super::workload::Load;
use crate::raft::{Config, Core, Msg, Server};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Case, Figure, Measurement, Published, Statistic, Study};

pub(super) const ALL: &[Study] = &[SPLIT_VOTES, ELECTION_TIME, FIGURE_16];

/// How often the first term has no winner.
pub(super) const SPLIT_VOTES: Study = Study {
    name: "raft-split-votes",
    about: "Probability that the first term of an election has no winner, when all timers start together",
    source: "Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 9: with n servers of which s are alive, and a \
             one-way latency of l as a share of the range of timeouts, the sum over k from c - 1 to s of \
             binomial(s, k) l^k (1 - l)^(s - k), where c = s - floor(n / 2) + 1",
    assumes: "Fixed latency, votes decided on arrival, no disk latency, no pre-votes",
    measures: Measurement::Happens,
    trials: 20_000,
    figures: &[],
    cases: || SPLITS.iter().map(|(servers, alive, latency, share)| split(*servers, *alive, *latency, *share)).collect(),
    law: None,
    trial: split_vote,
};

/// Servers, those alive, the latency in hundredths of the range of timeouts, and what the formula gives.
const SPLITS: [(u32, u32, u64, f64); 9] = [
    (3, 3, 5, 0.0073),
    (3, 2, 5, 0.0975),
    (5, 5, 10, 0.0086),
    (5, 4, 1, 0.0006),
    (5, 4, 10, 0.0523),
    (5, 4, 20, 0.1808),
    (5, 3, 10, 0.2710),
    (9, 7, 10, 0.0257),
    (9, 5, 10, 0.4095),
];

fn split(servers: u32, alive: u32, latency: u64, share: f64) -> Case {
    let name = format!("{alive} of {servers} servers alive, latency {:.2} of the range", latency as f64 / 100.0);
    let published = vec![Published { statistic: Statistic::Share, value: share, within: 0.0, by: By::Formula }];
    Case { name, published, remark: "" }
}

fn split_vote(case: usize, seed: u64) -> Option<Span> {
    let (servers, alive, latency, _) = SPLITS[case];
    // The range is a second wide, so that a hundredth of it is ten milliseconds.
    let timeouts = SpanRange::new(Span::from_secs(1), Span::from_secs(2));
    let latency = Distribution::Constant(Span::from_millis(10 * latency));
    let mut world = World::new(election(servers, alive, timeouts, latency, seed));
    let (_, term) = elected(&mut world)?;
    Some(Span::from_nanos(u64::from(term > 1)))
}

/// How long an election takes over a wide-area network.
pub(super) const ELECTION_TIME: Study = Study {
    name: "raft-election-time",
    about: "Time to elect a leader among five servers over a wide-area network, from the start of all timers",
    source: "Ongaro (2014), chapter 9, the AvailSim experiment: timeouts of 300 to 600 ms, one-way latency of 30 to 40 ms; with one \
             server down about 475 ms on average and 1.5 s at the 99.9th percentile, with two down about 650 ms and 3 s. Beside it \
             the values of an independent event simulation of the same model",
    assumes: "The dissertation's numbers are read off a plot. Time ends when a candidate holds a majority; disks cost nothing, and \
              there are no pre-votes",
    measures: Measurement::Length,
    trials: 20_000,
    figures: &[Figure {
        name: "",
        title: "Time to elect a leader among five servers over a wide-area network",
        cases: &[],
    }],
    cases: availability,
    law: None,
    trial: election_time,
};

fn availability() -> Vec<Case> {
    let number = |statistic, value, within, by| Published { statistic, value, within, by };
    let thesis = By::Print("dissertation, read off a plot");
    let simulated = By::Simulation;
    let case = |down: u32, published| Case { name: format!("5 servers, {down} down"), published, remark: "" };
    vec![
        case(0, vec![number(Statistic::Mean, 428.6, 0.03, simulated)]),
        case(
            1,
            vec![
                number(Statistic::Mean, 475.0, 0.08, thesis),
                number(Statistic::Mean, 467.8, 0.03, simulated),
                number(Statistic::Quantile(500), 422.8, 0.03, simulated),
                number(Statistic::Quantile(999), 1_402.0, 0.10, simulated),
            ],
        ),
        case(
            2,
            vec![
                number(Statistic::Mean, 650.0, 0.08, thesis),
                number(Statistic::Mean, 619.9, 0.03, simulated),
                number(Statistic::Quantile(500), 464.6, 0.03, simulated),
                number(Statistic::Quantile(999), 2_651.0, 0.10, simulated),
            ],
        ),
    ]
}

fn election_time(case: usize, seed: u64) -> Option<Span> {
    let range = |min, max| SpanRange::new(Span::from_millis(min), Span::from_millis(max));
    let mut world =
        World::new(election(5, 5 - case as u32, range(300, 600), Distribution::Uniform(range(30, 40)), seed));
    elected(&mut world).map(|(at, _)| at.since(Time::ZERO))
}

/// Longer than any election should take: a trial that lasts longer counts as one that never ends.
const PATIENCE: Span = Span::from_secs(120);

/// Servers whose timers start together, `alive` of them; the others are down from the beginning.
pub(super) fn election(
    servers: u32,
    alive: u32,
    election_timeout: SpanRange,
    latency: Distribution,
    seed: u64,
) -> Setup<Msg> {
    let config = Config { nodes: servers, election_timeout, pre_vote: false, check_quorum: false, ..Config::default() };
    let cluster = Raft::cluster(&config, &Load { clients: 0, ..Load::default() });
    let mut setup = Setup::new(cluster, seed, PATIENCE);
    setup.network.latency = latency;
    setup.sync = Distribution::Constant(Span::ZERO);
    let down = (alive..servers).map(|id| format!("n{}", id + 1)).collect::<Vec<_>>();
    if !down.is_empty() {
        setup.faults.push(Fault { at: Time::ZERO, lasts: None, action: Action::Crash(Targets::Named(down)) });
    }
    setup
}

/// When the first leader was elected, and in which term.
pub(super) fn elected(world: &mut World<Msg>) -> Option<(Time, u64)> {
    while let Some(step) = world.step() {
        for node in world.changed() {
            if world.actor::<Server>(*node).map(Server::core).is_some_and(Core::leads) {
                return Some((step.time, world.node(*node).disk().raft.term));
            }
        }
    }
    None
}
