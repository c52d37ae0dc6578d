#![doc = include_str!("README.md")]
//!
//! Reading order: `message`, `server`, `sentinel` (a monitor), `client`, `properties`. The logs and their replication are in
//! [`replication`](crate::replication).

mod bugs;
mod client;
mod config;
mod message;
mod narrator;
mod products;
mod properties;
mod sentinel;
mod server;
pub mod testing;
mod tradeoffs;

pub use bugs::Bug;
pub use config::{Config, Profile, Reads};

use crate::keyspace::{Load, Op};
use crate::replication::properties::lagging;
use crate::replication::{FAILOVERS, FULL_SYNCS, REFUSALS};
use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Text};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::client::{GIVEN_UP, RETRIES};
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
};
use message::Msg;
use server::Server;

const CANDIDACIES: Counter = Counter::new("candidacies", "Times a monitor asked the others to let it lead a failover");
const FALLBACKS: Counter = Counter::new("fallbacks", "Reads that went to the primary, because a replica was behind");

/// The pattern.
pub struct Failover;

impl Pattern for Failover {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "failover";
    const SUMMARY: &'static str = "a primary with replicas, and monitors that replace it when it fails";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str =
        "7@2 is entry 7 of a log, written by the primary of epoch 2; a marker is an entry without a write";
    const ROLES: &'static [&'static str] = &["primary", "replica", "monitor"];
    const AIMS: &'static [&'static str] = &["primary", "primary", "primary", "replica", "monitor"];
    const STAY_DOWN: &'static [&'static str] = &["primary", "primary", "replica", "monitor", "monitor"];
    const CLIENTS_FAIL: bool = true;
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] =
        &[("operations-succeed-in-the-calm", "operations-succeed-when-healthy")];
    const SELF_CHECKS: &'static [&'static str] = &[
        "no-retry-without-a-fault",
        "clients-give-up-in-time",
        "one-vote-per-epoch",
        "promotions-have-a-quorum",
        "reads-are-not-recorded",
        "replicas-match",
        "clients-keep-trying",
        "servers-refuse-explicitly",
        "operations-wait-for-no-timer",
        "healthy-primaries-stay",
        "fences-hold",
        "monitors-wait-before-voting",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("lost writes", "Data", "lost").out_of("acknowledged"),
        Headline::remark("stale reads", "Data", "stale").out_of("reads"),
        Headline::counter("failovers", "failovers"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["down_after", "max_lag", "retry", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.all_problems()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for number in 1..=config.servers {
            cluster.server(format!("n{number}"), Server::new(config));
        }
        for number in 1..=config.monitors {
            cluster.server(format!("s{number}"), sentinel::Sentinel::new(config));
        }
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), client::Client::new(config));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        load.build()
    }

    fn read_op(text: &str) -> Result<Op, String> {
        text.parse()
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.down_after, drift: Share::from_ppm(50_000), any_write_lost: false }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let Some(server) = world.actor::<Server>(NodeId(0)) else { return Vec::new() };
        let tasks = lagging(world, server.config.server_ids()).into_iter().filter(|task| core.contains(&task.node));
        tasks.map(|task| (task.node, task.name)).collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        properties::monitors(config, load)
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_operations_except(&["failed-primaries-are-replaced", "work-ends-when-healthy"]);
        run.need(&["new-primaries-are-complete"], run.has_counted("failovers"), "there was no failover");
        run.need(&["writes-are-replicated"], config.wait > 0, "with `wait = 0`, no write waits for a replica");
        // A timeout counts as an answer here.
        run.need_success(&["served-when-healthy"]);
        run.need_sound_disks_except(crate::keyspace::SEEN_BY_CLIENTS);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        &[
            Gauge {
                name: "keys",
                about: "how many keys the server holds",
                read: |world, node| {
                    world.actor::<Server>(node).map(|_| world.node(node).disk().log.contents.len() as u64)
                },
            },
            Gauge {
                name: "epoch",
                about: "the epoch of the latest primary that the server knows",
                read: |world, node| world.actor::<Server>(node).map(|_| world.node(node).disk().term.epoch),
            },
        ]
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        products::all()
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Failovers::new(config).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn counters() -> &'static [Counter] {
        &[FAILOVERS, CANDIDACIES, FULL_SYNCS, REFUSALS, FALLBACKS, RETRIES, GIVEN_UP]
    }
}
