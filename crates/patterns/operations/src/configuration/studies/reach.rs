//! How much harm a bad value does before it is withdrawn.

use super::{millis, world};
use crate::configuration::config::{Config, Follow};
use crate::configuration::instance::Instance;
use crate::configuration::message::{Change, Msg};
use crate::configuration::release::Quality;
use crate::configuration::{RELEASED, WITHDRAWN};
use faultlab_core::engine::{Share, Span, Time};
use faultlab_core::sim::World;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values};

/// All at once, and in stages.
pub(super) const REACH: Model = Model::new(
    "configuration-reach",
    "How long instances are out of service because of a bad value, all instances together",
    |values| {
        let case = |case| {
            let config = config(case, values);
            let reached = config.members(0).count();
            let name = format!("{reached} of {} instances get it first", config.instances);
            Prediction::new(name, Measurement::Length).mean(reached as f64 * detected(values), 0.001, By::Formula)
        };
        vec![case(0), case(1)]
    },
    |values, case, seed| harm(&config(case, values), seed).into_iter().collect(),
)
.with_source(
    "The share of the instances that get the value first, times the time until it is detected. Instances are asked every c how they are. A \
     value that shows its harm after d is detected by the next question: c times (d/c rounded up), less d, and at least c if it harms at once",
    "Changes are watched, messages take 1 ms, and the settings before are restored at once",
)
.with_parameters(&[
    Parameter::count("instances", "How many instances there are", 100, 1, 1_000),
    Parameter::percent("stage", "The share of them that gets new values first", 5, 1, 100),
    Parameter::length(
        "check",
        "How often they are asked how they are",
        Span::from_secs(10),
        Span::from_millis(100),
        Span::from_secs(600),
    ),
    Parameter::length("shows", "How long the value takes to show its harm", Span::ZERO, Span::ZERO, Span::from_secs(600)),
])
.with_trials(10);

const WAY: Span = Span::from_millis(1);

/// All at once, or in a stage.
fn config(case: usize, values: &Values) -> Config {
    let (check, shows) = (values.length("check"), values.length("shows"));
    Config {
        servers: 1,
        instances: values.count("instances"),
        follow: Follow::Watch,
        startup: Span::ZERO.into(),
        stages: vec![if case == 0 { Share::ALWAYS } else { values.share("stage") }],
        stage_time: shows + check.times(3),
        check_every: check,
        shows_after: shows,
        ..Config::default()
    }
}

/// How long an instance is out of service, in milliseconds. The question and its answer add a message each.
fn detected(values: &Values) -> f64 {
    let (check, shows) = (values.length("check"), values.length("shows"));
    let questions = shows.as_nanos().div_ceil(check.as_nanos()).max(1);
    millis(check.times(questions) - shows) + 2.0 * millis(WAY)
}

/// The time that all instances together are out of service.
fn harm(config: &Config, seed: u64) -> Option<Span> {
    let publish = (Time::ZERO + Span::from_secs(1), Change::Publish(Quality::Harmful));
    let mut world = world(config, WAY, Some(publish), Vec::new(), seed);
    world.run_until(|world| world.stats().note(RELEASED.name) > 0);
    let is_stopped = |world: &World<Msg>| {
        let instances = config.all_instances().filter_map(|node| world.actor::<Instance>(node));
        instances.filter(|instance| !instance.serves()).count() as u64
    };
    let (mut total, mut stopped, mut since) = (Span::ZERO, 0, world.now());
    while world.step().is_some() {
        if world.changed().iter().any(|node| world.actor::<Instance>(*node).is_some()) {
            total = total + world.now().since(since).times(stopped);
            stopped = is_stopped(&world);
            since = world.now();
        }
        if stopped == 0 && world.stats().note(WITHDRAWN.name) > 0 {
            return Some(total);
        }
    }
    None
}
