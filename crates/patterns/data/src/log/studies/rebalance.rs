//! What a new consumer costs its group, and how long a dead one goes unnoticed.

use super::setup;
use crate::log::consumer::Consumer;
use crate::log::protocol::Msg;
use crate::log::{Config, EXPIRED, REBALANCES, REVOKED, Rebalance};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_core::sim::World;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const DELAY_MILLIS: u32 = 1;
const HEARTBEAT: Parameter = Parameter::length(
    "heartbeat",
    "How often a consumer sends a heartbeat",
    Span::from_secs(3),
    Span::from_millis(100),
    Span::from_secs(60),
);

pub(super) const REBALANCE: Model = Model::new("log-rebalance", "What stops when a consumer joins a group", predictions, |values, case, seed| {
    let rebalance = [Rebalance::Eager, Rebalance::Cooperative][case % 2];
    vec![join(values, rebalance, seed)[case / 2]]
})
.with_source(
    "An eager rebalance stops all P partitions until the last of the C consumers has joined again. Each learns of it with its next \
     heartbeat, so a partition stops for h (C / (C + 1) - 1/2), the time to revoke it and a round trip. A cooperative rebalance takes two \
     rounds and stops only the P / (C + 1) partitions, rounded down, that the new consumer needs",
    "Messages take 1 ms, and the consumers have started at independent moments",
)
.with_parameters(&[
    Parameter::count("partitions", "How many partitions the topic has", 12, 2, 64),
    Parameter::count("consumers", "How many consumers the group has before", 3, 1, 63),
    HEARTBEAT,
    Parameter::length("revoke", "How long a consumer needs to give partitions up", Span::from_millis(500), Span::ZERO, Span::from_secs(60)),
])
.with_problem(|values| {
    let idle = values.count("partitions") <= values.count("consumers");
    idle.then(|| ("the new consumer would get no partition".into(), "choose more `partitions` than `consumers`".into()))
})
.with_trials(400);

pub(super) const DETECTION: Model = Model::new(
    "log-consumer-crash",
    "How long it takes until the coordinator notices that a consumer has crashed",
    |values| {
        let mean = values.float("session") - values.float("heartbeat") / 2.0 + f64::from(DELAY_MILLIS);
        vec![Prediction::new("until its session expires", Measurement::Length).mean(mean, 0.01, By::Formula)]
    },
    detection,
)
.with_source(
    "The session timeout counts from the last heartbeat, which was sent half a period before the crash on average",
    "Messages take 1 ms. The defaults are those of Kafka",
)
.with_parameters(&[
    Parameter::length(
        "session",
        "The session timeout",
        Span::from_secs(45),
        Span::from_millis(200),
        Span::from_secs(600),
    ),
    HEARTBEAT,
])
.with_problem(|values| {
    let short = values.length("session") <= values.length("heartbeat");
    short.then(|| ("the session would expire between two heartbeats".into(), "choose a longer `session`".into()))
})
.with_trials(1_000);

fn predictions(values: &Values) -> Vec<Prediction> {
    let (partitions, consumers) = (values.count("partitions"), values.count("consumers"));
    let count = |name, count: u32| Prediction::new(name, Measurement::Count).mean(count.into(), 0.0, By::Formula);
    let waiting = values.float("heartbeat") * (f64::from(consumers) / f64::from(consumers + 1) - 0.5);
    let pause = waiting + values.float("revoke") + f64::from(2 * DELAY_MILLIS);
    vec![
        count("eager: partitions that stop", partitions),
        count("cooperative: partitions that stop", partitions / (consumers + 1)),
        count("eager: rounds", 1),
        count("cooperative: rounds", 2),
        Prediction::new("eager: how long each stops", Measurement::Length).mean(pause, 0.06, By::Formula),
        Prediction::new("cooperative: how long each stops", Measurement::Length)
            .with_remark("The second round also waits for the next heartbeat of each consumer that gives nothing up"),
    ]
}

/// A group whose broker has nothing to do, and a source of moments within one period of heartbeats.
fn group(config: &Config, seed: u64) -> (World<Msg>, impl FnMut() -> Span + use<>) {
    let hour = Span::from_secs(3_600);
    let idle = Config {
        heartbeat: hour,
        session_timeout: hour.times(2),
        fetch_wait: hour,
        rebalance_timeout: hour,
        ..config.clone()
    };
    let (mut rng, period) =
        (Stream::new(seed, Domain::Fault, u64::MAX), SpanRange::new(Span::ZERO, config.group_heartbeat));
    let mut world = World::new(setup(&idle, Span::from_millis(DELAY_MILLIS.into()), seed));
    world.run_for(config.group_heartbeat);
    (world, move || rng.span(period))
}

/// How many partitions stop, how many rounds it takes, and how long a partition stops on average.
fn join(values: &Values, rebalance: Rebalance, seed: u64) -> [Span; 3] {
    let (before, heartbeat, revoke) = (values.count("consumers"), values.length("heartbeat"), values.length("revoke"));
    let config = Config {
        brokers: 1,
        partitions: values.count("partitions"),
        consumers: before + 1,
        rebalance,
        revoke_time: revoke.into(),
        group_heartbeat: heartbeat,
        group_session_timeout: heartbeat.times(2),
        ..Config::default()
    };
    let ((mut world, mut moment), settled) = (group(&config, seed), (heartbeat + revoke).times(6));
    for place in 0..=before {
        world.crash(config.consumer(place));
    }
    for place in 0..before {
        world.run_for(moment());
        world.restart(config.consumer(place));
    }
    world.run_for(settled + moment());
    let counts = |world: &World<Msg>| [REVOKED, REBALANCES].map(|counter| world.stats().note(counter.name));
    let [revoked_before, rounds_before] = counts(&world);
    world.restart(config.consumer(before));
    let stopped = unread(&mut world, &config, settled);
    let [revoked, rounds] = counts(&world);
    [ratio(revoked - revoked_before, 1), ratio(rounds - rounds_before, 1), stopped / (revoked - revoked_before).max(1)]
}

/// Runs for a while, and adds up the times for which partitions have no consumer.
fn unread(world: &mut World<Msg>, config: &Config, span: Span) -> Span {
    let (until, mut total) = (world.now() + span, Span::ZERO);
    loop {
        let consumers = world.ids().filter_map(|node| world.actor::<Consumer>(node));
        let (read, since) = (consumers.map(|consumer| consumer.owned.len()).sum(), world.now());
        if since >= until || world.step().is_none() {
            return total;
        }
        total = total + world.now().since(since).times(config.partitions.saturating_sub(read).into());
    }
}

fn detection(values: &Values, _: usize, seed: u64) -> Vec<Span> {
    let (group_heartbeat, group_session_timeout) = (values.length("heartbeat"), values.length("session"));
    let config = Config { brokers: 1, consumers: 1, group_heartbeat, group_session_timeout, ..Config::default() };
    let (mut world, mut moment) = group(&config, seed);
    world.run_for(moment());
    world.crash(config.consumer(0));
    let crashed = world.now();
    let noticed = world.run_until(|world| world.stats().note(EXPIRED.name) > 0);
    noticed.then(|| world.now().since(crashed)).into_iter().collect()
}
