//! How long a failover takes and how many writes it loses, against the formulas.

use super::map::Map;
use super::message::Msg;
use super::{Config, Profile, Shards};
use crate::keyspace::{Answer, Key, Load, Op, Value};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::workload::{self, Asking};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const NODE_TIMEOUT: Parameter =
    Parameter::length("node_timeout", "The node timeout", Span::from_secs(15), Span::from_secs(1), Span::from_secs(60));
const SHARDS: Parameter = Parameter::count("shards", "How many primaries there are, each with a replica", 5, 3, 15);

pub(super) const FAILOVER_TIME: Model = Model::new(
    "shards-failover-time",
    "How long it takes from the crash of a primary until its replica is promoted",
    |values| {
        let mean = suspects(values, config(values).majority() as f64) + 750.0 + 100.0;
        let case = format!("{} primaries, node timeout {}", values.count("shards"), values.length("node_timeout"));
        vec![Prediction::new(case, Measurement::Length).mean(mean, 0.02 + 50.0 / mean, By::Formula)]
    },
    |values, _, seed| failover_time(&config(values), seed).into_iter().collect(),
)
.with_source(
    "The timers of Redis Cluster (cluster_legacy.c). Each of the other M - 1 primaries pings within half a node timeout T, and suspects \
     the primary T later. FAIL needs a majority q, and the q-th ping leaves after q/M of T/2 on average. The replica then waits 0.5 to 1 s. \
     The mean is T + (q/M) T/2 + 0.75 s, and up to 0.1 s for the periodic work",
    "Messages take 0.1 ms. A server reports a suspicion at once, and sends no additional pings to random servers",
)
.with_parameters(&[NODE_TIMEOUT, SHARDS])
.with_trials(300);

pub(super) const LOST_WRITES: Model = Model::new(
    "shards-lost-writes",
    "How many acknowledged writes a failover loses",
    |values| {
        let (rate, timeout) = (values.float("rate") / 1e3, values.float("node_timeout"));
        let minority = suspects(values, values.float("shards") - config(values).majority() as f64 + 1.0);
        let lost = |case, millis: f64| Prediction::new(case, Measurement::Count).mean(rate * millis, 0.04 + 0.15 / (rate * millis).max(0.1), By::Formula);
        vec![
            lost("the primary crashes", values.float("lag")),
            lost("it is cut off with its client", minority).with_remark(format!("The upper bound is {:.0}.", 1.5 * rate * timeout)),
            lost("cut off, with controllers", timeout * (0.9 - 1.0 / 6.0)),
            Prediction::new("cut off, with wait = 1", Measurement::Count).mean(0.0, 0.0, By::Formula),
        ]
    },
    |values, case, seed| lost_writes(values, case, seed).into_iter().collect(),
)
.with_source(
    "A crash loses the writes that have not left the primary: rate times lag. A primary that is cut off serves until it suspects so many of \
     the M primaries that no majority q is left. That takes T + ((M - q + 1)/M) T/2 on average for a node timeout T, and at most 1.5 T. \
     With controllers it serves for the rest of its lease of 0.9 T, which it renews every T/3",
    "Each write has a new key of the failing shard. Messages take 0.1 ms. Before the crash, nothing leaves for the replica for the time `lag`",
)
.with_parameters(&[
    NODE_TIMEOUT,
    SHARDS,
    Parameter::rate("rate", "Writes to the failing primary", 50, 1, 2_000),
    Parameter::length("lag", "How far the replica is behind at the crash", Span::from_millis(200), Span::from_millis(10), Span::from_secs(1)),
])
.with_trials(100);

/// The primary that fails.
const PRIMARY: NodeId = NodeId(0);

/// The mean time in milliseconds until so many of the links between one primary and the others have timed out.
fn suspects(values: &Values, links: f64) -> f64 {
    values.float("node_timeout") * (1.0 + links / values.float("shards") / 2.0)
}

/// The defaults of Redis, with a client that sends each write once.
fn config(values: &Values) -> Config {
    let (shards, node_timeout) = (values.count("shards"), values.length("node_timeout"));
    let give_up = Span::from_millis(10);
    Config { shards, node_timeout, give_up, refresh_on_timeout: false, ..Config::of(Some(Profile::Redis)) }
}

/// A cluster with a fast network, and a random moment at which it has settled.
fn setup(config: &Config, seed: u64) -> (Setup<Msg>, Time) {
    let load = Load { clients: 1, ..Load::default() };
    let mut setup = Setup::new(Shards::cluster(config, &load), seed, config.node_timeout.times(20));
    setup.network.latency = Distribution::Constant(Span::from_micros(100));
    setup.sync = Distribution::Constant(Span::ZERO);
    let settled = SpanRange::new(config.node_timeout, config.node_timeout + config.renew_every());
    (setup, Time::ZERO + Stream::new(seed, Domain::Fault, u64::MAX).span(settled))
}

fn named(names: &[&str]) -> Targets {
    Targets::Named(names.iter().map(|name| (*name).to_owned()).collect())
}

fn failover_time(config: &Config, seed: u64) -> Option<Span> {
    let (mut setup, at) = setup(config, seed);
    setup.faults = vec![Fault { at, lasts: None, action: Action::Crash(named(&["n1"])) }];
    let mut world = World::new(setup);
    world.run_until(|world| world.node(NodeId(config.shards)).role() == "primary").then(|| world.now().since(at))
}

/// Writes of new keys to the first shard at regular intervals.
fn writes(config: &Config, gap: Span, from: Time, end: Time) -> Vec<Asking<Msg>> {
    let (map, client) = (Map::new(config.shards), NodeId(config.servers() + config.controllers));
    let keys = (0..).map(Key).filter(|key| map.server(*key) == PRIMARY);
    let times = (0..).map(|number| from + gap.times(number)).take_while(|at| *at < end);
    times.zip(keys).map(|(at, key)| Asking { at, client, op: Op::Put(key, Value(1)) }).collect()
}

/// How many more writes were acknowledged than the promoted replica holds.
fn lost_writes(values: &Values, case: usize, seed: u64) -> Option<Span> {
    let config = Config { controllers: if case == 2 { 3 } else { 0 }, wait: (case == 3).into(), ..config(values) };
    let (mut setup, begin) = setup(&config, seed);
    let gap = Span::from_nanos((1e9 / values.float("rate")) as u64);
    let (action, at, end) = match case {
        0 => (Action::Crash(named(&["n1"])), begin + values.length("lag"), begin + values.length("lag") + gap),
        _ => {
            (Action::Partition(vec![named(&["n1", "c1"]), Targets::Rest]), begin, begin + config.node_timeout.times(2))
        }
    };
    let first = begin + Stream::new(seed, Domain::Client, u64::MAX).span(SpanRange::new(Span::ZERO, gap));
    let (workload, pace) = Load::default().build();
    setup.load = Some(workload::Load { workload, pace, from: Time::ZERO, until: Time::MAX });
    setup.operations = writes(&config, gap, first, end);
    setup.faults = vec![Fault { at, lasts: None, action }];

    let (mut world, replica, mut acknowledged) = (World::new(setup), NodeId(config.shards), 0);
    world.run_for(begin.since(Time::ZERO));
    world.hold(PRIMARY, replica);
    let promoted = world.run_until(|world| {
        let done = |event: &&HistoryEvent<Msg>| matches!(event, HistoryEvent::Return { ret: Some(Answer::Done), .. });
        acknowledged += world.history().iter().filter(done).count();
        world.now() > end && world.node(replica).role() == "primary"
    });
    promoted.then(|| ratio(acknowledged.saturating_sub(world.confirmed(replica).log.contents.values.len()) as u64, 1))
}
