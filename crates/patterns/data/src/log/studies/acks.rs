//! What a producer risks if it waits for the leader alone, and what it pays for the followers.

use super::{acknowledged, lost, one_partition, setup};
use crate::log::{Acks, Config, Load};
use faultlab_core::engine::{Rate, Span, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::{World, workload};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};
use workload::Pace;

const CASES: [Acks; 2] = [Acks::Leader, Acks::All];
const DELAY: Parameter = Parameter::length(
    "latency",
    "How long a message takes",
    Span::from_millis(5),
    Span::from_micros(100),
    Span::from_millis(100),
);

pub(super) const LOSS: Model = Model::new(
    "log-acks-loss",
    "How many acknowledged records the crash of a leader loses",
    |values| {
        let per_fetch = values.float("rate") * 2.0 * values.float("latency") / 1_000.0;
        let busy = per_fetch / (per_fetch + libm::exp(-per_fetch));
        vec![
            Prediction::new("acks = 1", Measurement::Count).mean(busy * per_fetch / 2.0, 0.08, By::Formula),
            Prediction::new("acks = all", Measurement::Count).mean(0.0, 0.0, By::Formula),
        ]
    },
    loss,
)
.with_source(
    "With acks = 1 the loss is the rate r times the replication lag. A follower fetches every 2d if a message takes d, so the lag is d \
     on average. At low rates a fetch often waits at the leader, which lowers the loss by the factor x / (x + exp(-x)) with x = 2rd",
    "Two replicas; records arrive as a Poisson process; messages that have left the leader still arrive",
)
.with_parameters(&[Parameter::rate("rate", "How many records are written", 1_000, 10, 100_000), DELAY])
.with_problem(|values| {
    let crowded = values.float("rate") * values.float("latency") > 400_000.0;
    crowded.then(|| ("more than 800 batches would be in flight".into(), "lower `rate` or `latency`".into()))
})
.with_trials(1_000);

pub(super) const LATENCY: Model = Model::new(
    "log-acks-latency",
    "How long a producer waits for an acknowledgement",
    |values| {
        let case = |name, messages: f64| {
            Prediction::new(name, Measurement::Length).mean(messages * values.float("latency"), 0.001, By::Formula)
        };
        vec![case("acks = 1", 2.0), case("acks = all", 4.0)]
    },
    latency,
)
.with_source(
    "acks = all adds one round trip between the leader and its followers",
    "One record at a time, and disks that take no time",
)
.with_parameters(&[DELAY]);

/// Timeouts in proportion to the delay of messages, and no limit on batches in flight.
fn config(case: usize, delay: Span) -> Config {
    let (period, timeout) = (delay.times(20), delay.times(50));
    Config {
        brokers: 2,
        acks: CASES[case],
        idempotence: Some(false),
        max_in_flight: 1_000,
        heartbeat: period,
        fetch_wait: timeout.times(10),
        fetch_size: 10_000,
        session_timeout: timeout,
        replica_lag: timeout.times(20),
        request_timeout: timeout.times(10),
        ..one_partition()
    }
}

fn loss(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let delay = values.length("latency");
    let config = config(case, delay);
    // The seeds spread the crash evenly over the time between two fetches.
    let crash = Time::ZERO + delay.times(24) + delay.times(2 * (seed * 37 % 100) + 1) / 100;
    let pace = Pace::Poisson { rate: Rate::per_second(values.float("rate") as u64) };
    let mut setup = setup(&config, delay, seed);
    setup.load = Some(workload::Load {
        workload: Box::new(Load::default()),
        pace,
        from: Time::ZERO + delay.times(4),
        until: crash,
    });
    setup.faults = vec![Fault { at: crash, lasts: None, action: Action::Crash(Targets::Named(vec!["b1".into()])) }];
    let mut world = World::new(setup);
    let written = acknowledged(&mut world, crash + config.session_timeout.times(2));
    lost(&world, &config, &written).map(|lost| ratio(lost, 1)).into_iter().collect()
}

fn latency(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let delay = values.length("latency");
    let (from, until) = (Time::ZERO + delay.times(4), Time::ZERO + delay.times(200));
    let mut setup = setup(&config(case, delay), delay, seed);
    setup.load = Some(workload::Load {
        workload: Box::new(Load::default()),
        pace: Pace::Closed { think: delay.into() },
        from,
        until,
    });
    acknowledged(&mut World::new(setup), until).into_iter().map(|(_, latency)| latency).collect()
}
