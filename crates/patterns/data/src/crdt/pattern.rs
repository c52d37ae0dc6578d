//! The pattern as scenario files use it: its nodes, its workload, and what is watched.

use super::client::Client;
use super::message::Msg;
use super::narrator::Values;
use super::operation::Operations;
use super::properties::{Cost, Observer, Spread, behind, merged};
use super::replica::Replica;
use super::{Answer, Bug, COUNTERS, Config, Data, Op, Replication, study};
use crate::keyspace::{self, Audit, Guarantee, Load};
use faultlab_check::{Monitor, Service};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Text};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
};
use std::cell::OnceCell;

/// Replicas of a conflict-free replicated data type.
#[derive(Clone, Copy, Debug)]
pub struct Crdt;

const GAUGES: &[Gauge<Msg>] = &[
    Gauge {
        name: "updates seen",
        about: "how many updates a replica has applied",
        read: |world, node| world.actor::<Replica>(node).map(|replica| replica.document.seen().len().into()),
    },
    Gauge {
        name: "entries",
        about: "how many entries a replica stores, tombstones included",
        read: |world, node| world.actor::<Replica>(node).map(|replica| replica.document.entries() as u64),
    },
];

/// How many delays of messages and disks an operation may take.
const STEPS: u64 = 12;

/// Clients are served if all replicas run, and if the clients wait long enough for them. Each disturbance starts the time anew.
fn can_serve(world: &World<Msg>) -> Option<u64> {
    let config = &world.actor::<Replica>(NodeId(0))?.config;
    let rounds = if config.copies > 1 && !config.push { 4 } else { 0 };
    let in_time = config.anti_entropy.times(rounds) + world.slowest().times(STEPS) < config.give_up;
    (in_time && config.replicas().all(|node| world.is_up(node))).then_some(world.fault_free_since()?.as_nanos())
}

fn service(config: &Config) -> Service<Msg> {
    let caught_up = config.anti_entropy.times(if config.copies > 1 { 4 } else { 0 }) + config.retry.times(2);
    let service = Service::new(caught_up, STEPS).under(can_serve);
    // A delta or an operation may be dropped from a full buffer and wait for anti-entropy.
    let is_prompt = config.copies == 1 || config.push && config.replication == Replication::State;
    if is_prompt { service.promptly(config.retry, STEPS) } else { service }
}

/// The map is also judged as a key-value store.
fn audit(load: &Load) -> Audit<Msg> {
    let last = OnceCell::new();
    Audit::new(load, move |world, key| match last.get_or_init(|| merged(world)).read(Op::Map(keyspace::Op::Get(key))) {
        Answer::Store(answer) => answer.values().to_vec(),
        _ => Vec::new(),
    })
    // A write that every replica has applied can still lose to an older value in a merge.
    .calling_losses("are newer than their key's final value")
}

impl Pattern for Crdt {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "crdt";
    const SUMMARY: &'static str = "counters, sets, maps and texts whose replicas converge without coordination";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "`n2:5` is a dot: the fifth update of replica n2. `n2.3:5` is the fifth in its third life, after it has \
                                    lost its data twice. `[n1:1-4 n2:5]` is a set of dots.";
    const ROLES: &'static [&'static str] = &["replica"];
    const SELF_CHECKS: &'static [&'static str] =
        &["dots-are-unique", "value-follows-from-updates", "overhead-is-bounded", "prompt-when-healthy"];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("lost updates", "Updates", "lost").out_of("acknowledged"),
        Headline::remark("stale reads", "Data", "stale").out_of("reads"),
        Headline::counter("bytes sent", "replicated_bytes"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["anti_entropy", "retry", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let needs_map = load.relies_on.iter().any(|guarantee| *guarantee != Guarantee::NoWriteIsLost);
        let unjudged = (needs_map && config.data != Data::Map).then(|| {
            let message = "stale reads and linearizability are judged only for a map";
            SettingProblem::workload("relies_on", message, "set data = \"map\", or rely on \"no-write-is-lost\" alone")
        });
        config.problems().into_iter().chain(load.all_problems()).chain(unjudged).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for number in 1..=config.nodes {
            cluster.server(format!("n{number}"), Replica::new(config));
        }
        for index in 0..load.clients {
            let replica = config.replica_of(NodeId(config.nodes + index));
            cluster.client(format!("c{}", index + 1), Client::new(replica, config));
        }
        cluster
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Operations(config.data, load.operations())), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Op, String> {
        text.parse()
    }

    fn check_op(config: &Config, op: &Op) -> Result<(), String> {
        let needed = format!("{:?}", op.data()).to_lowercase();
        if op.data() == config.data { Ok(()) } else { Err(format!("it needs data = \"{needed}\" in [config]")) }
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    /// Conflicts need removals, and few keys.
    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
        load.mix.delete = 2;
        load.mix.insert = 0;
        load.keys = load.keys.min(8);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.retry, drift: Share::from_ppm(500_000), any_write_lost: false }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        behind(world, core)
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        super::tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let judges_loss = config.durable || load.relies_on.contains(&Guarantee::NoWriteIsLost);
        let mut monitors: Vec<Box<dyn Monitor<Msg>>> = vec![
            Box::new(Observer::new(config, judges_loss)),
            Box::new(Spread::new(config)),
            Box::new(Cost::new(config)),
            Box::new(service(config)),
        ];
        if config.data == Data::Map {
            monitors.push(Box::new(audit(load)));
        }
        monitors
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.clients_are_serial();
        run.need_operations_except(&[]);
        run.need(
            &["updates-arrive-in-causal-order", "same-updates-same-value", "no-update-is-lost", "replicas-converge"],
            run.has_counted("updates"),
            "nothing was updated",
        );
        run.need(
            &["updates-arrive-in-causal-order", "same-updates-same-value", "replicas-converge"],
            run.has_delivered("changes"),
            "no update reached another replica",
        );
        run.need_success(&["replies-are-true", "no-update-is-lost"]);
        run.need(&["no-update-is-lost"], run.has_remarked("Updates", "acknowledged"), "no update was acknowledged");
        run.need_healthy_period(&["replicas-converge"]);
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
        Some(Values::new(config, load).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        &[study::CONVERGENCE]
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
