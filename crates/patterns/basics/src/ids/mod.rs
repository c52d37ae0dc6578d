#![doc = include_str!("README.md")]
//!
//! Reading order: `snowflake`, `message`, `generator`, `properties`.

mod config;
mod generator;
mod message;
mod narrator;
mod properties;
mod snowflake;
pub mod testing;
mod tradeoffs;

pub use config::{Bug, Config, Load, OnStepBack};

use faultlab_check::{Monitor, Service};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::client::{Client, GIVEN_UP, Policy, RETRIES};
use faultlab_scenario::{
    Class, Counter, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tradeoff, read_debug,
};
use message::{Answer, Msg, Next};

const REFUSALS: Counter = Counter::new("refusals", "Requests that a generator refused, because its clock was behind");

/// How many delays of messages and disks a request takes with a sync of the high-water mark.
const STEPS: u64 = 6;

impl workload::Workload<Msg> for Load {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<Next> {
        Some(Next)
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Id(_) => Outcome::Ok,
            Answer::Refused => Outcome::Failed,
            Answer::TimedOut => Outcome::Unknown,
        }
    }
}

/// The pattern.
pub struct Ids;

impl Pattern for Ids {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "ids";
    const SUMMARY: &'static str = "generators of unique IDs, under clocks that step back";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "1020-7-0 is the ID of millisecond 1020, worker 7 and sequence number 0";
    const ROLES: &'static [&'static str] = &["generator"];
    const CLOCKS_STEP: bool = true;
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("duplicates", "IDs", "duplicates").out_of("issued"),
        Headline::counter("refusals", "refusals"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["retry"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let others = load.pace.problem().into_iter().chain(config.workers_problem());
        config.problems().into_iter().chain(load.problems()).chain(others).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let mut generators: Vec<NodeId> = Vec::new();
        for (number, worker) in (1..).zip(&config.workers) {
            generators.push(cluster.server(format!("g{number}"), generator::Generator::new(config, *worker)));
        }
        for number in 1..=load.clients {
            cluster.client(
                format!("c{number}"),
                Client::new(generators.clone(), Policy::every(config.retry).in_flight(1_000)),
            );
            // Each client begins with another generator.
            generators.rotate_left(1);
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(load.clone()), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Next, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let service = Service::new(config.retry.times(4) + Span::from_millis(100), STEPS)
            .giving_up_after(config.retry.times(10))
            .under(properties::can_serve);
        vec![Box::new(properties::Uniqueness::default()), Box::new(service)]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.need_operations_except(&[]);
        run.need(&[properties::UNIQUE.name], run.stats.ok > 1, "fewer than two IDs were issued");
    }

    fn drawing(_: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Issues::default().alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn counters() -> &'static [Counter] {
        &[REFUSALS, RETRIES, GIVEN_UP]
    }
}
