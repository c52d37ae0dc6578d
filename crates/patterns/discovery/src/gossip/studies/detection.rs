//! SWIM: how soon it notices a crash, what that costs, and what a slow member does to it.

use super::{lan, members, shortest_suspicion, started};
use crate::gossip::{Config, DEATHS, Detector, ProbeOrder, Profile, SUSPICIONS, running};
use faultlab_core::engine::network::window::{Change, Release};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::fault::{Action, Links, Targets};
use faultlab_scenario::Counter;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

/// The time from a crash until a member counts this for the first time.
fn after_crash(config: &Config, counter: Counter, seed: u64) -> Option<Span> {
    let mut world = started(config, seed);
    world.crash(NodeId(0));
    world.run_until(|world| world.stats().note(counter.name) > 0).then(|| world.now().since(Time::ZERO))
}

pub(super) const FIRST_DETECTION: Model = Model::new(
    "gossip-first-detection",
    "In which protocol period after a crash SWIM first probes the crashed member",
    |values| {
        let others = values.float("members") - 1.0;
        let missed = |periods: u32| libm::pow(1.0 - f64::from(periods) / others, others);
        let case = |name, mean| Prediction::new(name, Measurement::Count).mean(mean, 0.0125, By::Formula);
        vec![case("random targets", 1.0 / (1.0 - missed(1))), case("round-robin", (0..others as u32).map(missed).sum())]
    },
    |values, case, seed| {
        let config = Config { probe_order: [ProbeOrder::Random, ProbeOrder::RoundRobin][case], ..lan(values) };
        // The suspicion follows one period after the probe.
        let period = |time: Span| ratio(time.as_nanos() / config.probe_interval.as_nanos(), 1);
        Vec::from_iter(after_crash(&config, SUSPICIONS, seed).map(period))
    },
)
.with_source(
    "Das, Gupta and Motivala, SWIM (2002). With m other members and random targets the mean is 1 / (1 - (1 - 1/m)^m). With shuffled \
     lists it is the sum of (1 - t/m)^m for t below m. Both approach e / (e - 1) = 1.58 in large clusters",
    "No message is lost. The member crashes when the others begin a pass through their lists",
)
.with_parameters(&[members(10, 3, 1_000)])
.with_trials(20_000);

pub(super) const CRASH: Model = Model::new(
    "gossip-crash-detection",
    "How long memberlist takes to suspect a crashed member, and to declare it dead",
    |values| {
        let members = values.float("members");
        let suspected = 1_000.0 * (2.0 - 1.0 / members);
        let case = |name, mean| Prediction::new(name, Measurement::Length).mean(mean, 0.05, By::Formula);
        vec![case("first suspicion", suspected), case("first declared dead", suspected + shortest_suspicion(members))]
    },
    |values, case, seed| Vec::from_iter(after_crash(&lan(values), [SUSPICIONS, DEATHS][case], seed)),
)
.with_source(
    "The defaults of memberlist for a local network. Among n members the first probe comes after (n - 1) / n seconds on average, and \
     fails a second later. A confirmed suspicion lasts 4 max(1, log10 n) seconds",
    "No message is lost. The formula assumes that two confirmations arrive within that time",
)
.with_parameters(&[members(32, 3, 1_000)])
.with_trials(500);

/// How many periods the load is measured for.
const PERIODS: u64 = 5;

pub(super) const LOAD: Model = Model::new(
    "gossip-load",
    "How many messages a member sends in a period to detect failures",
    |values| {
        let case = |name, mean| Prediction::new(name, Measurement::Count).mean(mean, 0.01, By::Formula);
        vec![case("SWIM", 2.0), case("heartbeats to all", values.float("members") - 1.0)]
    },
    |values, case, seed| {
        let config = Config { detector: [Detector::Swim, Detector::Heartbeat][case], ..lan(values) };
        let mut world = started(&config, seed);
        world.run_for(config.probe_interval * PERIODS);
        let kinds = world.stats().kinds();
        let sent = kinds.iter().filter(|(kind, _)| **kind != "sync").map(|(_, counts)| counts.sent).sum();
        vec![ratio(sent, PERIODS * u64::from(config.members))]
    },
)
.with_source(
    "Das, Gupta and Motivala, SWIM (2002): one ping and on average one ack, whatever the size of the cluster. Heartbeats need n - 1",
    "No faults. The exchanges of whole views are not counted",
)
.with_parameters(&[members(64, 2, 512)])
.with_trials(2);

pub(super) const LIFEGUARD: Model = Model::new(
    "gossip-lifeguard",
    "How many healthy members one stalled member declares dead, without and with Lifeguard",
    |values| {
        let expired = (values.float("stall") - shortest_suspicion(values.float("members"))) / 1_000.0 - 1.0;
        let case = |name, mean| Prediction::new(name, Measurement::Count).mean(mean, 0.1, By::Formula);
        vec![case("without Lifeguard", expired.max(0.0)), case("with Lifeguard", 0.0)]
    },
    wrongly_dead,
)
.with_source(
    "The rules of memberlist. A stalled member fails one probe a second. Without Lifeguard each ends in a death after 1 + 4 log10 n \
     seconds. With Lifeguard a suspicion that no other member confirms lasts six times as long",
    "All messages from and to one member are held up, and its timers keep running",
)
.with_parameters(&[
    members(32, 32, 1_000),
    Parameter::length("stall", "How long the member is stalled", Span::from_secs(20), Span::from_secs(1), Span::from_secs(35))
        .because("Lifeguard's longest suspicion among 32 members ends after 36 s"),
])
.with_trials(50);

fn wrongly_dead(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let config = Config { members: values.count("members"), ..Config::of([Some(Profile::Swim), None][case]) };
    let mut world = started(&config, seed);
    let links = Links { from: Targets::Named(vec!["n1".into()]), to: Targets::Rest, both_ways: true };
    world.inject(Action::Window(links, Change::Clog(Release::InOrder)));
    world.run_for(values.length("stall"));
    Vec::from_iter(running(&world, NodeId(0)).map(|member| ratio((config.members - member.view().live()).into(), 1)))
}
