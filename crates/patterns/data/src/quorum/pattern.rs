//! The pattern as scenario files use it: its nodes, its workload, and what is watched.

use super::client::Client;
use super::message::Msg;
use super::narrator::Copies;
use super::properties::{self, Observer};
use super::server::Server;
use super::{Bug, COUNTERS, Config, studies, vary};
use crate::keyspace::{Audit, Guarantee, Load, Op};
use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Text};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
};
use std::sync::Arc;

/// A key-value store without a leader.
#[derive(Clone, Copy, Debug)]
pub struct Quorum;

const GAUGES: &[Gauge<Msg>] = &[
    Gauge {
        name: "keys",
        about: "how many keys a server stores, tombstones included",
        read: |world, node| world.actor::<Server>(node).map(|_| world.node(node).disk().objects.len() as u64),
    },
    Gauge {
        name: "hints kept",
        about: "how many hints a server keeps for others",
        read: |world, node| world.actor::<Server>(node).map(|_| world.node(node).disk().hints.len() as u64),
    },
];

fn audit(config: &Config, load: &Load) -> Audit<Msg> {
    let settings = config.clone();
    let audit =
        Audit::new(load, move |world, key| properties::outcome(world, key, &settings).answer().values().to_vec());
    let guarantees = [Guarantee::NoWriteIsLost, Guarantee::NoReadIsStale, Guarantee::Linearizable];
    guarantees.into_iter().fold(audit, |audit, guarantee| audit.promising(guarantee, config.promises(guarantee)))
}

impl Pattern for Quorum {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "quorum";
    const SUMMARY: &'static str = "a key-value store without a leader, after Dynamo, Cassandra and Riak";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "`7@120ms` is the value 7 with its timestamp, and `|` separates siblings. `[c1:4 c2:9]` is a vector clock: \
                                    the last write of each client. `t2` is the Merkle tree of the range of n2, `t2/a` a branch and `t2/a3` a leaf.";
    const ROLES: &'static [&'static str] = &["server"];
    const SELF_CHECKS: &'static [&'static str] = &[
        "keys-are-at-their-replicas",
        "replicas-never-go-back",
        "hints-are-delivered",
        "trees-match-the-data",
        "requests-go-to-healthy-servers",
        "clients-fail-over",
        "prompt-when-healthy",
        "each-mechanism-works-alone",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("lost writes", "Data", "lost").out_of("acknowledged"),
        Headline::remark("stale reads", "Data", "stale").out_of("reads"),
        Headline::remark("overwritten", "Conflicts", "overwritten"),
        Headline::counter("handoffs", "handoffs"),
        Headline::counter("read repairs", "read_repairs"),
    ];
    const TIMEOUTS: &'static [&'static str] =
        &["timeout", "suspect_after", "retry", "give_up", "handoff_every", "anti_entropy"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.all_problems()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let (config, mut cluster) = (Arc::new(config.clone()), Cluster::new());
        for number in 1..=config.all_nodes() {
            cluster.server(format!("n{number}"), Server::new(&config));
        }
        for index in 0..load.clients {
            cluster.client(format!("c{}", index + 1), Client::new(index, &config));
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
        vary::settings(config, class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.timeout, drift: Share::from_ppm(100_000), any_write_lost: false }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        properties::unsettled(world, core)
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        super::tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![
            Box::new(audit(config, load)),
            Box::new(Observer::new(config, load)),
            Box::new(properties::Roots::new(config)),
            Box::new(properties::Routing::new(config)),
            Box::new(properties::service(config)),
            Box::new(properties::backlog(config)),
            Box::new(properties::lookahead(config)),
        ]
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.clients_are_serial();
        run.need_operations_except(&["work-ends-when-healthy"]);
        run.need_success(&["quorums-are-complete"]);
        let has_hints = !config.hint_window.is_zero();
        let repairs = has_hints || run.has_delivered("tree") || config.read_repair == super::ReadRepair::Background;
        run.need(&["replicas-catch-up"], repairs, "hints and background repair are off, and no anti-entropy ran");
        run.need(&["replicas-catch-up"], config.n > 1, "each key has only one replica");
        run.need_all_servers(&["replicas-catch-up"]);
        run.need_sound_disks_except(crate::keyspace::SEEN_BY_CLIENTS);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        GAUGES
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        super::products::all()
    }

    fn drawing(
        config: &Config,
        load: &Load,
        _: &World<Msg>,
    ) -> Option<Box<dyn faultlab_scenario::Observer<Msg, Drawing>>> {
        Some(Copies::new(config, load).alone())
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
