//! The pattern as scenario files use it.
//!
//! | file | what it contains |
//! |---|---|
//! | this one | the [`Pattern`]: the cluster, its monitors, gauges and counters |
//! | [`workload`] | `[workload]`: what clients request |
//! | `timetable` | membership changes and leadership transfers in `[workload]` |
//! | `vary` | the settings that a sweep varies |
//! | `studies`, `figure_16` | published results, measured here |
//! | `any_election` | two of them for any cluster, timeout and latency |

mod any_election;
mod figure_16;
mod products;
mod studies;
pub(super) mod timetable;
mod tradeoffs;
mod vary;
pub mod workload;

use crate::raft::admin::Admin;
use crate::raft::counters::COUNTERS;
use crate::raft::narrator::Story;
use crate::raft::properties::history::CALLS;
use crate::raft::properties::watchers::Watchers;
use crate::raft::properties::{Leadership, Operator, liveness, quiescence, rules};
use crate::raft::server::core_of;
use crate::raft::{Answer, Bug, Client, Config, Msg, Op, Output, Server};
use faultlab_check::{Linearizable, Monitor, NeedsAnswer};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::workload::{Pace, Workload};
use faultlab_core::sim::{Cluster, World};
use faultlab_history::models::key_value::KeyValue;
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::{Model, Study};
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, MAX_CLIENTS, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff,
};
use workload::{Load, Questions};

/// A replicated key-value service.
#[derive(Clone, Copy, Debug)]
pub struct Raft;

impl Pattern for Raft {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "raft";
    const SUMMARY: &'static str = "Servers agree on one replicated log, as long as a majority of them works.";
    const ESSAY: &'static str = include_str!("../README.md");
    const NOTATION: &'static str =
        "3@2 is entry 3, of term 2; [2:put k1=1] are entries, each behind its term; 2:- and `empty` hold no command";
    const WRITES_NODE_IDS: bool = true;
    const ROLES: &'static [&'static str] = &["follower", "pre-candidate", "candidate", "leader", "learner", "standby"];
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] = &[
        ("leaders-stay-in-the-calm", "leaders-stay-when-healthy"),
        ("leaders-return-in-the-calm", "leaders-return-when-healthy"),
    ];
    const SELF_CHECKS: &'static [&'static str] = &[
        "commit-never-goes-back",
        "snapshots-match-the-log",
        "logs-stay-short",
        "one-change-at-a-time",
        "own-entry-before-change",
        "followers-keep-a-leader-that-works",
        "removed-servers-disturb-nobody",
        "membership-changes-are-completed",
        "the-operator-is-told-the-truth",
        "prompt-when-healthy",
        "servers-follow-the-rules",
        "clients-follow-the-rules",
    ];
    const HEADLINES: &'static [Headline] =
        &[Headline::counter("elections", "elections"), Headline::counter("candidacies", "candidacies")];
    const TIMEOUTS: &'static [&'static str] =
        &["election_timeout", "heartbeat", "leader_lease", "request_timeout", "retry_pause", "op_timeout"];
    const DEPLOYMENT: &'static [&'static str] = &["nodes"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let clients =
            SettingProblem::unless_within(["workload", "clients"], load.clients.into(), 0, MAX_CLIENTS.into());
        let keys = SettingProblem::unless_within(["workload", "keys"], load.keys.into(), 1, 1_000_000);
        let nothing = (load.mix.total() == 0).then(|| {
            let help = "give at least one kind of operation a share, as in { read = 7, write = 3 }";
            SettingProblem::workload("mix", "all shares of `mix` are zero", help)
        });
        let steps = timetable::steps(&load.reconfigure, &load.transfer, config).err().unwrap_or_default();
        let load = [clients, keys, nothing, load.pace.problem()].into_iter().flatten();
        config.problems().into_iter().chain(load).chain(steps).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let servers = || (0..config.nodes).map(NodeId);
        for id in servers() {
            cluster.server(format!("n{}", id.0 + 1), Server::new(servers(), config));
        }
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), Client::new(servers(), config));
        }
        let steps = timetable::steps(&load.reconfigure, &load.transfer, config).unwrap_or_default();
        if !steps.is_empty() {
            cluster.bystander("admin", Admin::new(servers(), &steps, config));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn Workload<Msg>>, Pace) {
        (Box::new(Questions::new(load.mix, load.keys)), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Op, String> {
        text.parse()
    }

    // The others come and go too quickly, or are too few, to be aimed at.
    const AIMS: &'static [&'static str] = &["leader", "leader", "leader", "candidate", "follower"];

    const MIX: &'static [(Class, u32)] = vary::MIX;

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::settings(config, class, rng);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        vary::load(config, load, class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.election_timeout.min, drift: config.clock_drift, any_write_lost: true }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        quiescence::unsettled(world, core)
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let own: [Box<dyn Monitor<Msg>>; 4] = [
            Box::new(Watchers::new(config)),
            Box::new(Linearizable::new(KeyValue, CALLS)),
            Box::new(Leadership::new(config)),
            Box::new(Operator::new(config, load.reconfigure.len() + load.transfer.len())),
        ];
        let rules: Box<dyn Monitor<Msg>> = Box::new(rules::monitor(config));
        let is_read = |answer: &_| matches!(answer, Answer::Done { output: Output::Value(_), .. });
        let is_write = |answer: &_| matches!(answer, Answer::Done { output: Output::Done | Output::Swapped(true), .. });
        let shows_a_value =
            |answer: &_| matches!(answer, Answer::Done { output: Output::Value(_) | Output::Swapped(_), .. });
        let needs = [
            NeedsAnswer::<Msg>::boxed("reads-are-fresh", "no read was answered", is_read),
            NeedsAnswer::<Msg>::boxed("reads-are-fresh", "no write succeeded", is_write),
            NeedsAnswer::<Msg>::boxed("linearizable", "no read or compare-and-set was answered", shows_a_value),
            NeedsAnswer::<Msg>::boxed("linearizable", "no write succeeded", is_write),
        ];
        own.into_iter().chain(liveness::monitors(config, load.clients)).chain([rules]).chain(needs).collect()
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.clients_are_serial();
        run.need(
            &[
                "election-safety",
                "leader-append-only",
                "log-matching",
                "leader-completeness",
                "state-machine-safety",
                "committed-entries-survive",
                "leaders-stay-when-healthy",
                "leaders-return-when-healthy",
                "work-ends-when-healthy",
            ],
            run.has_counted("elections"),
            "no leader was elected",
        );
        let has_peers = config.voters() > 1 || run.has_counted("membership_entries");
        run.need(&["election-safety", "log-matching", "state-machine-safety"], has_peers, "there is only one member");
        run.need(&["leader-completeness"], run.stats.note("elections") > 1, "no leader followed another");
        run.need_success(&["answers-match-the-log", "served-when-healthy"]);
        run.need_sound_disks_except(&["linearizable"]);
    }

    fn drawing(_: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Story::default().alone())
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        const GAUGES: &[Gauge<Msg>] = &[
            Gauge {
                name: "term",
                about: "the latest term that the server knows",
                read: |world, node| core_of(world, node).map(|(_, disk)| disk.term),
            },
            Gauge {
                name: "commit",
                about: "the index up to which the server knows the log to be committed",
                read: |world, node| core_of(world, node).map(|(core, _)| core.commit()),
            },
        ];
        GAUGES
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        products::all()
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn studies() -> &'static [Study] {
        studies::ALL
    }

    fn models() -> &'static [Model] {
        any_election::ALL
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
