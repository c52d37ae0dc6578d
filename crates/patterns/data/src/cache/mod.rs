#![doc = include_str!("README.md")]
//!
//! Reading order: `message`, `app` (an instance of the application), `store` (the cache), `database`, `capture`, `properties`.

mod app;
mod capture;
mod config;
mod database;
mod message;
mod narrator;
mod properties;
mod store;
pub mod testing;
mod tradeoffs;

pub use config::{Bug, Config, Load, OnWrite};

use faultlab_check::{Monitor, Service};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::{
    Class, Counter, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff, read_debug,
};
use message::{Answer, Msg, Op};

faultlab_scenario::counters! {
    /// Lookups that the cache answered with an entry
    HITS = "hits";
    /// Reads that reached the database
    DATABASE_READS = "database_reads";
    /// Values that the cache rejected, because their lease was no longer valid
    REJECTED_FILLS = "rejected_fills";
}

/// How many delays of messages and disks a read may take: each lookup and the query, there and back, and the syncs before them.
const STEPS: u64 = 2 * (app::MAX_WAITS + 2) + 2;

impl workload::Workload<Msg> for Load {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Op> {
        let key = 1 + rng.below(self.keys.into()) as u32;
        Some(if rng.happens(self.writes) { Op::Write(key) } else { Op::Read(key) })
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        if *answer == Answer::TimedOut { Outcome::Unknown } else { Outcome::Ok }
    }
}

/// The pattern.
pub struct Cache;

impl Pattern for Cache {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "cache";
    const SUMMARY: &'static str = "a cache beside a database, and the races that leave an old value in it";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "a value is the version of its row; version 0 means that the row does not exist";
    const ROLES: &'static [&'static str] = &["database", "cache"];
    const CLIENTS_FAIL: bool = true;
    const CLOCKS_STEP: bool = true;
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("stale reads", "Cache", "stale").out_of("reads"),
        Headline::counter("database reads", "database_reads"),
        Headline::remark("busiest second", "Cache", "peak"),
        Headline::remark("longest stale", "Old values", "longest_ns").in_units_of(Span::from_nanos(1)),
    ];
    const TIMEOUTS: &'static [&'static str] = &["retry", "timeout", "max_stale"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let others = load.pace.problem().into_iter().chain(config.timeout_problem());
        config.problems().into_iter().chain(load.problems()).chain(others).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.server("database", database::Database::new(config));
        cluster.server("cache", store::Store::new(config));
        if config.capture {
            cluster.server("capture", capture::Capture { config: config.clone() });
        }
        for number in 1..=load.clients {
            cluster.client(format!("app{number}"), app::App::new(config));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(load.clone()), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Op, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.timeout / 4, drift: Share::from_ppm(50_000), any_write_lost: false }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let service = Service::new(config.timeout.times(2), STEPS)
            .giving_up_after(config.timeout)
            .taking(config.retry.times(app::MAX_WAITS));
        vec![Box::new(properties::Staleness::new(config)), Box::new(properties::Reads::default()), Box::new(service)]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.need_operations_except(&[]);
        run.need_all_servers(&[properties::LEAVES.name]);
        run.need_sound_disks_except(&[]);
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Copies { rows: config.rows }.alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
