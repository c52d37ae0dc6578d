#![doc = include_str!("README.md")]
//!
//! # The code
//!
//! | file | what it contains |
//! |---|---|
//! | `map` | slots, their owners, and the primary of each shard |
//! | `message`, `disk` | what nodes send and keep |
//! | `server/` | a server: routing, gossip, elections, migration |
//! | `controller` | the replicated owner of the map, in place of gossip and elections |
//! | `client`, `admin` | the cached map, and the tool that moves slots |
//! | `properties/`, `studies` | what must hold, and formulas to compare with |
//!
//! The logs and their replication are in [`replication`](crate::replication).

mod admin;
mod bugs;
mod client;
mod config;
mod controller;
mod disk;
mod map;
mod message;
mod narrator;
mod products;
mod properties;
mod server;
mod studies;
pub mod testing;
mod tradeoffs;

pub use bugs::Bug;
pub use config::{Config, Profile, Reshard};
pub use map::slot;

use crate::keyspace::{Load, Op};
use crate::replication::{FAILOVERS, FULL_SYNCS, REFUSALS};
use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Text};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::client::{GIVEN_UP, RETRIES};
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
};
use message::Msg;
use server::Server;

const MOVED: Counter = Counter::new("moved", "Requests that were redirected to the owner of their slot");
const ASKED: Counter = Counter::new("asked", "Requests that were redirected to the target of a migration");
const KEYS_MIGRATED: Counter = Counter::new("keys_migrated", "Keys that another shard has taken over");
const SUSPICIONS: Counter = Counter::new("suspicions", "Times a server marked another one as PFAIL");
const VOTE_REQUESTS: Counter = Counter::new("vote_requests", "Times a replica asked the primaries for their votes");

/// The pattern.
pub struct Shards;

impl Pattern for Shards {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "shards";
    const SUMMARY: &'static str = "keys in hash slots, with failover and resharding, after Redis Cluster";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "7@2 is entry 7 of a log, written by the primary of epoch 2; PFAIL is the suspicion of one server, FAIL that of a majority";
    const WRITES_NODE_IDS: bool = true;
    const ROLES: &'static [&'static str] = &["primary", "replica", "controller", "leader"];
    const AIMS: &'static [&'static str] = &["primary", "primary", "primary", "replica"];
    const STAY_DOWN: &'static [&'static str] = &["primary", "primary", "primary", "replica", "leader", "leader"];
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
        "maps-only-advance",
        "clients-learn-the-map",
        "changes-are-announced",
        "gossip-is-bounded",
        "marks-become-true",
        "epochs-spread",
        "failed-elections-are-repeated",
        "fail-needs-a-majority",
        "votes-need-a-failure",
        "restarted-primaries-wait",
        "replicas-take-turns",
        "suspicions-are-reported",
        "new-leaders-respect-leases",
        "controllers-keep-the-layout",
        "maps-are-committed",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("lost writes", "Data", "lost").out_of("acknowledged"),
        Headline::remark("stale reads", "Data", "stale").out_of("reads"),
        Headline::counter("failovers", "failovers"),
        Headline::counter("retries", "retries"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["node_timeout", "election_delay", "max_lag", "retry", "give_up"];
    const DEPLOYMENT: &'static [&'static str] = &["batch", "reshard"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.all_problems()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for id in config.server_ids() {
            cluster.server(format!("n{}", id.0 + 1), Server::new(config, id));
        }
        for number in 1..=config.controllers {
            cluster.server(format!("m{number}"), controller::Controller::new(config));
        }
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), client::Client::new(config));
        }
        if !config.reshard.is_empty() {
            cluster.bystander("admin", admin::Admin::new(config));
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
        Tolerance { patience: config.node_timeout, drift: Share::from_ppm(50_000), any_write_lost: false }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let Some(server) = world.actor::<Server>(NodeId(0)) else { return Vec::new() };
        let tasks = properties::unfinished(&server.config, world).into_iter().filter(|task| core.contains(&task.node));
        tasks.map(|task| (task.node, task.name)).collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        properties::monitors(config, load)
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_operations_except(&["failed-primaries-are-replaced", "one-owner-per-slot", "work-ends-when-healthy"]);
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
                    world.actor::<Server>(node).map(|_| world.node(node).disk().log.contents.values.len() as u64)
                },
            },
            Gauge {
                name: "epoch",
                about: "the epoch of the latest failover that the server knows",
                read: |world, node| world.actor::<Server>(node).map(|_| world.node(node).disk().map.epoch()),
            },
        ]
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        products::all()
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Slots::new(config).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        &[studies::FAILOVER_TIME, studies::LOST_WRITES]
    }

    fn counters() -> &'static [Counter] {
        &[FAILOVERS, SUSPICIONS, VOTE_REQUESTS, FULL_SYNCS, MOVED, ASKED, KEYS_MIGRATED, REFUSALS, RETRIES, GIVEN_UP]
    }
}
