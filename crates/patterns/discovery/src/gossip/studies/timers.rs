//! The timers of real systems. Most studies here give one member its messages by hand, and read what it does.

use super::{idle, lan, members, shortest_suspicion, started};
use crate::gossip::member::{self, Member};
use crate::gossip::message::{Msg, Rumour, Timer};
use crate::gossip::view::{Record, View};
use crate::gossip::{Config, Detector, running};
use faultlab_core::actor::{Effect, FirstChoice, Input, Node};
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};
use std::sync::Arc;

/// The member that the one on the bench watches.
const PEER: NodeId = NodeId(1);

/// One member without a network, and all that it has done.
struct Bench {
    node: Node<Msg>,
    clock: LocalTime,
    effects: Vec<Effect<Msg>>,
}

impl Bench {
    fn new(config: Config) -> Self {
        let view = View::new(config.members, config.members);
        let node = Node::new(NodeId(0), Member::new(NodeId(0), Arc::new(config), view));
        let mut bench = Self { node, clock: LocalTime::default(), effects: Vec::new() };
        bench.handle(Input::Start);
        bench
    }

    fn handle(&mut self, input: Input<Msg>) {
        self.node.handle(self.clock, input, &mut FirstChoice, &mut self.effects);
    }

    fn hear_accusation(&mut self, from: NodeId) {
        self.handle(Input::Message { from, message: Msg::Push(vec![Rumour::accusation(PEER, Record::FIRST, from)]) });
    }

    /// The length to which the member has last set this timer.
    fn armed(&self, wanted: Timer) -> Vec<Span> {
        Vec::from_iter(self.effects.iter().rev().find_map(|effect| match effect {
            Effect::Arm { timer, after } if *timer == wanted => Some(after.max),
            _ => None,
        }))
    }
}

fn exactly(case: impl Into<String>, measures: Measurement, value: f64) -> Prediction {
    Prediction::new(case, measures).mean(value, 0.001, By::Formula)
}

/// 1 for up to 2^`power` members, and one more for each doubling.
fn stretch(values: &Values, power: f64) -> f64 {
    libm::ceil(libm::log2(values.float("members")) - power).max(0.0) + 1.0
}

pub(super) const MEMBERLIST: Model = Model::new(
    "gossip-timers",
    "How the timers of memberlist grow with the cluster",
    |values| {
        let members = values.float("members");
        let suspicion = |confirmed: f64| shortest_suspicion(members) * (6.0 - 5.0 * libm::log(confirmed + 1.0) / libm::log(3.0));
        vec![
            exactly("a suspicion without confirmation", Measurement::Length, suspicion(0.0)),
            exactly("with one confirmation", Measurement::Length, suspicion(1.0)),
            exactly("with two confirmations", Measurement::Length, suspicion(2.0)),
            exactly("between exchanges of the whole view", Measurement::Length, 30_000.0 * stretch(values, 5.0)),
            exactly("transmissions of a rumour", Measurement::Count, 4.0 * libm::ceil(libm::log10(members + 1.0))),
        ]
    },
    memberlist_timer,
)
.with_source(
    "suspicion.go and util.go of memberlist. A suspicion lasts between 4 max(1, log10 n) seconds and six times as long. c confirmations \
     take ln(c + 1) / ln 3 of the difference away. Views are exchanged every 30 s, and 30 s later for each doubling above 32 members. \
     A rumour is sent 4 ceil(log10(n + 1)) times",
    "The defaults for a local network",
)
.with_parameters(&[members(100, 5, 10_000)]);

fn memberlist_timer(values: &Values, case: usize, _: u64) -> Vec<Span> {
    let mut bench = Bench::new(lan(values));
    bench.hear_accusation(NodeId(2));
    match case {
        0..=2 => {
            (0..case as u32).for_each(|confirmation| bench.hear_accusation(NodeId(3 + confirmation)));
            bench.armed(Timer::Suspicion(PEER))
        }
        3 => {
            bench.handle(Input::Timer(Timer::Sync));
            bench.armed(Timer::Sync)
        }
        _ => {
            (0..100).for_each(|_| bench.handle(Input::Timer(Timer::Gossip)));
            let sent = bench.effects.iter().filter(|effect| matches!(effect, Effect::Send { .. }));
            vec![ratio(sent.count() as u64, 1)]
        }
    }
}

pub(super) const PHI: Model = Model::new(
    "gossip-phi",
    "After which silence a phi accrual detector suspects a member",
    |values| {
        let (threshold, mean) = (values.float("threshold"), values.float("interval"));
        let phi = |y: f64| libm::log10(1.0 + libm::exp(y * (1.5976 + 0.070_566 * y * y)));
        let steps = (0..40).map(|halvings| libm::ldexp(8.0, -halvings));
        let deviations = steps.fold(0.0, |y, step| if phi(y + step) < threshold { y + step } else { y });
        let normal = mean + values.float("pause") + deviations * values.float("deviation");
        vec![
            exactly("normal distribution, as in Akka", Measurement::Length, normal),
            exactly("exponential distribution, as in Cassandra", Measurement::Length, threshold * std::f64::consts::LN_10 * mean),
        ]
    },
    phi_timeout,
)
.with_source(
    "Phi is -log10 of the chance that a heartbeat is still to come. For a silence of y deviations above the mean and the pause, Akka \
     takes the odds exp(-y (1.5976 + 0.070566 y^2)). Cassandra's phi reaches the threshold after threshold times ln 10 mean gaps",
    "The detector has seen 2,000 gaps, which are one deviation longer and shorter than the interval in turn",
)
.with_parameters(&[
    Parameter::count("threshold", "The phi at which it suspects", 8, 1, 16),
    Parameter::length("interval", "The mean gap between heartbeats", Span::from_secs(1), Span::from_millis(10), Span::from_secs(60)),
    Parameter::length("deviation", "The deviation of the gaps", Span::from_millis(100), Span::from_millis(1), Span::from_secs(60)),
    Parameter::length("pause", "Akka's acceptable pause", Span::ZERO, Span::ZERO, Span::from_secs(60)),
])
.with_problem(|values| {
    (values.length("deviation") > values.length("interval"))
        .then(|| ("the deviation is longer than the interval".into(), "choose a shorter `deviation`".into()))
});

fn phi_timeout(values: &Values, case: usize, _: u64) -> Vec<Span> {
    let (interval, deviation) = (values.length("interval"), values.length("deviation"));
    let mut bench = Bench::new(Config {
        detector: [Detector::Phi, Detector::PhiExponential][case],
        probe_interval: interval,
        phi_threshold: values.count("threshold"),
        min_deviation: Span::from_millis(1),
        acceptable_pause: values.length("pause"),
        ..Config::default()
    });
    for gap in [interval + deviation, interval - deviation].into_iter().cycle().take(2_000) {
        bench.clock = bench.clock + gap;
        bench.handle(Input::Message { from: PEER, message: Msg::Heartbeat(Vec::new()) });
    }
    bench.armed(Timer::Silence(PEER))
}

pub(super) const CATALOG: Model = Model::new(
    "gossip-catalog",
    "How long a catalog that has lost all entries waits for the next report of a member",
    |values| {
        let mean = 60_000.0 + 30_000.0 * stretch(values, 7.0);
        vec![Prediction::new("until the entry is back", Measurement::Length).mean(mean, 0.02, By::Formula)]
    },
    catalog_repairs,
)
.with_source(
    "agent/ae/ae.go of Consul. An agent reports again after 60 s and a random time of up to f times 60 s. f is 1 for up to 128 members, \
     and grows by 1 with each doubling",
    "The catalog restarts right after all members have reported",
)
.with_parameters(&[members(200, 2, 10_000)])
.with_trials(10);

fn catalog_repairs(values: &Values, _: usize, seed: u64) -> Vec<Span> {
    let config = Config { catalog_interval: Some(Span::from_secs(60)), seeds: 1, ..idle(values) };
    let mut world = started(&config, seed);
    world.run_for(Span::from_millis(1));
    world.crash(member::CATALOG);
    world.restart(member::CATALOG);
    let entries = |world: &World<Msg>| running(world, member::CATALOG).map_or(0, |member| member.catalog().len());
    // The first entry is that of the member with the catalog.
    let repaired = |count| world.run_until(|world| entries(world) >= count).then(|| world.now().since(Time::ZERO));
    (2..=config.members as usize).filter_map(repaired).collect()
}
