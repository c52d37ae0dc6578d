//! The pattern as scenario files use it: settings, nodes, load and gauges.

pub(super) mod bugs;
pub(super) mod config;
pub(super) mod load;
mod problems;
mod products;
pub(super) mod profile;
mod tradeoffs;
mod vary;

use super::broker::{Broker, Replica};
use super::consumer::Consumer;
use super::controller::Controller;
use super::coordinator::Coordinator;
use super::narrator::Topic;
use super::producer::Producer;
use super::protocol::{Msg, words};
use super::{Bug, COUNTERS, Config, Load, Op, properties, studies};
use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Text};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
    read_debug,
};
use std::sync::Arc;

/// A replicated log with its producers and consumers.
#[derive(Clone, Copy, Debug)]
pub struct Log;

const GAUGES: &[Gauge<Msg>] = &[
    Gauge {
        name: "log end",
        about: "the offsets in all logs of a broker",
        read: |world, node| {
            let end = |replica: &Replica| world.node(node).disk().log(replica.partition).end().offset;
            Some(world.actor::<Broker>(node)?.replicas().map(end).sum())
        },
    },
    Gauge {
        name: "high watermark",
        about: "the offsets that a broker knows to be committed",
        read: |world, node| Some(world.actor::<Broker>(node)?.replicas().map(|replica| replica.watermark).sum()),
    },
    Gauge {
        name: "in sync",
        about: "the smallest number of in-sync replicas of any partition",
        read: |world, node| {
            world.node(node).disk().metadata.as_ref()?.partitions.iter().map(|state| state.isr.len().into()).min()
        },
    },
    Gauge {
        name: "partitions",
        about: "the partitions that a consumer reads",
        read: |world, node| Some(world.actor::<Consumer>(node)?.owned.len().into()),
    },
];

impl Pattern for Log {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "log";
    const SUMMARY: &'static str = "a log after Kafka: in-sync replicas, transactions, consumer groups";
    const ESSAY: &'static str = include_str!("../README.md");
    const NOTATION: &'static str = words::NOTATION;
    const ROLES: &'static [&'static str] =
        &["leader", "follower", "controller", "coordinator", "consumer", "rebalancing"];
    const AIMS: &'static [&'static str] = &["leader", "follower"];
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] = &[("stable-in-the-calm", "stable-when-healthy")];
    const SELF_CHECKS: &'static [&'static str] = &[
        "elections-follow-the-rules",
        "offsets-are-consecutive",
        "assignments-are-balanced",
        "waits-have-timeouts",
        "producers-keep-their-limits",
        "stable-when-healthy",
        "no-step-waits-for-a-timer",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("lost records", "Log", "lost").out_of("reported"),
        Headline::remark("duplicates", "Log", "duplicated"),
        Headline::counter("revoked", "partitions_revoked"),
        Headline::counter("consumed", "records_consumed"),
        Headline::remark("consumer lag", "Group", "lag"),
    ];
    const TIMEOUTS: &'static [&'static str] = &[
        "heartbeat",
        "session_timeout",
        "replica_lag",
        "fetch_wait",
        "request_timeout",
        "delivery_timeout",
        "transaction_timeout",
        "group_heartbeat",
        "group_session_timeout",
        "rebalance_timeout",
    ];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        problems::of(config, load)
    }

    /// Consumers count as servers, so that random faults target them too.
    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let config = Arc::new(config.clone());
        let mut cluster = Cluster::new();
        for number in 1..=config.brokers {
            cluster.server(format!("b{number}"), Broker::new(&config));
        }
        cluster.server("controller", Controller::new(&config));
        if config.has_coordinator() {
            cluster.server("coordinator", Coordinator::new(&config));
        }
        for number in 1..=config.consumers {
            cluster.server(format!("c{number}"), Consumer::new(&config));
        }
        for place in 0..load.clients {
            cluster.client(format!("p{}", place + 1), Producer::new(&config, config.producer(place)));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(load.clone()), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Op, String> {
        read_debug(text)
    }

    fn check_op(config: &Config, op: &Op) -> Result<(), String> {
        problems::of_op(config, *op)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::settings(config, class, rng);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        vary::load(config, load, class, rng);
    }

    /// Safety needs no clocks. The bounds of liveness allow for clocks that are wrong by 5 %.
    fn tolerance(config: &Config) -> Tolerance {
        let patience = config.request_timeout.min(config.session_timeout);
        Tolerance { patience, drift: Share::from_ppm(50_000), any_write_lost: false }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let tasks = properties::unfinished(world).into_iter().filter(|task| core.contains(&task.node));
        tasks.map(|task| (task.node, task.name)).collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        properties::monitors(config, load)
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_operations_except(&["one-consumer-per-partition", "work-ends-when-healthy"]);
        run.need(
            &["transactions-are-atomic", "zombies-are-fenced", "aborts-have-a-reason"],
            config.transactions,
            "transactions are off",
        );
        run.need(&["records-are-written-once", "keys-keep-their-order"], config.is_idempotent(), "idempotence is off");
        run.need(
            &["consumers-read-the-log", "handovers-repeat-nothing"],
            run.has_counted("records_consumed"),
            "no record was consumed",
        );
        run.need_success(&["transactions-are-atomic"]);
        run.need(&["one-consumer-per-partition"], config.consumers > 1, "there are fewer than two consumers");
        run.need(
            &["no-acknowledged-record-is-lost", "answers-are-true"],
            config.acks != super::Acks::None,
            "producers ask for no acknowledgement",
        );
        run.need(
            &["no-acknowledged-record-is-lost"],
            run.has_remarked("Log", "reported"),
            "no write or commit was reported to its application",
        );
        run.need(&["aborts-have-a-reason"], run.has_counted("aborts"), "no transaction was aborted");
        let has_ended = run.has_counted("commits") || run.has_counted("aborts");
        run.need(&["transactions-are-atomic", "zombies-are-fenced"], has_ended, "no transaction ended");
        let has_zombies = ["producers_fenced", "aborts", "retries"].iter().any(|counter| run.has_counted(counter));
        run.need(
            &["zombies-are-fenced"],
            has_zombies,
            "no producer was fenced, aborted a transaction or repeated a batch",
        );
        run.need(&["one-consumer-per-partition"], run.has_counted("rebalances"), "the group never formed");
        run.need(
            &["replicas-agree", "in-sync-replicas-are-complete", "records-are-written-once", "keys-keep-their-order"],
            run.has_delivered("produce"),
            "no record reached a broker",
        );
        run.need(
            &["replicas-agree", "in-sync-replicas-are-complete"],
            config.copies() > 1,
            "each partition has a single replica",
        );
        run.need_sound_disks_except(&["no-acknowledged-record-is-lost"]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        GAUGES
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        products::all()
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Topic::new(config).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        studies::ALL
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
