//! The pattern as scenario files use it.
//!
//! | file | what it contains |
//! |---|---|
//! | this one | the [`Pattern`]: its monitors and counters |
//! | [`layout`] | the nodes of a cluster, in order |
//! | [`workload`] | `[workload]`: the calls of clients |
//! | `gauges` | numbers to watch over time |
//! | `vary` | the settings that a sweep varies |
//! | `studies` | published results, measured here |

mod gauges;
pub mod layout;
mod products;
mod studies;
mod tradeoffs;
mod vary;
pub mod workload;

use super::bugs::Bug;
use super::config::{Config, Discovery, Kind};
use super::message::{Call, Msg};
use super::narrator::Listings;
use super::properties::{Watchman, clients::answers, liveness, rules};
use super::server::core_of;
use crate::registry::counters::COUNTERS;
use faultlab_check::Monitor;
use faultlab_consensus::raft::properties::Safety;
use faultlab_consensus::raft::watch::Watch;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Text};
use faultlab_core::sim::workload::{Pace, Workload};
use faultlab_core::sim::{Cluster, World};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::{Model, Study};
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, MAX_CLIENTS, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff,
};
use workload::{Calls, Load};

/// A service registry with its instances and clients.
#[derive(Clone, Copy, Debug)]
pub struct Registry;

impl Pattern for Registry {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "registry";
    const SUMMARY: &'static str =
        "Clients find running instances of a service: leases, watches, caches, health checks.";
    const ESSAY: &'static str = include_str!("../README.md");
    const WRITES_NODE_IDS: bool = true;
    const ROLES: &'static [&'static str] = &[
        "registry",
        "follower",
        "pre-candidate",
        "candidate",
        "leader",
        "unlisted",
        "listed",
        "away",
        "zone",
        "helper",
    ];
    const SELF_CHECKS: &'static [&'static str] = &[
        "mass-expiry-is-refused",
        "instances-leave-for-a-reason",
        "lists-follow-the-history",
        "news-come-at-once",
        "checks-need-a-row",
        "commit-never-goes-back",
        "registries-answer-truly",
        "instances-follow-their-life-cycle",
        "clients-follow-their-settings",
        "checks-report-what-they-find",
        "plans-are-made-and-enacted",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("failed calls", "failed_calls"),
        Headline::counter("empty lists", "nobody_known"),
        Headline::counter("misdirected", "misdirected"),
        Headline::counter("stale picks", "stale_picks"),
    ];
    const TIMEOUTS: &'static [&'static str] = &[
        "election_timeout",
        "heartbeat",
        "lease",
        "renew",
        "preserve_window",
        "request_timeout",
        "call_timeout",
        "patience",
        "poll_every",
        "wait",
        "ping_every",
        "every",
        "timeout",
        "plan_every",
    ];
    const DEPLOYMENT: &'static [&'static str] = &["services", "instances"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let clients =
            SettingProblem::unless_within(["workload", "clients"], load.clients.into(), 0, MAX_CLIENTS.into());
        config.problems().into_iter().chain(clients).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        layout::cluster(config, load)
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn Workload<Msg>>, Pace) {
        (Box::new(Calls), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Call, String> {
        text.parse()
    }

    const MIX: &'static [(Class, u32)] = vary::MIX;

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::settings(config, class, rng);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        vary::load(config, load, class, rng);
    }

    /// A lease ends by two clocks, its holder's and the registry's, and none of the systems that this follows bounds how far they
    /// may drift apart.
    fn tolerance(config: &Config) -> Tolerance {
        Tolerance {
            patience: config.request_timeout,
            drift: Share::NEVER,
            any_write_lost: config.registry == Kind::Raft,
        }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        liveness::unsettled(world, core)
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let mut monitors: Vec<Box<dyn Monitor<Msg>>> =
            vec![Box::new(Watchman::new(config, load)), Box::new(answers(config))];
        if config.registry == Kind::Raft {
            monitors.push(Box::new(Watch::new(core_of).by(Safety::default())));
        }
        monitors.push(Box::new(rules::monitor(config)));
        monitors
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need(
            &["records-never-go-back", "records-keep-their-answers"],
            config.automation.is_some(),
            "there is no `automation`",
        );
        run.need(
            &["records-never-go-back"],
            config.automation.is_some_and(|it| it.version_check),
            "`version_check` is off",
        );
        run.need(
            &["records-never-go-back", "records-keep-their-answers"],
            run.has_counted("records_applied"),
            "no plan was applied",
        );
        run.need(&["unmarked-lists-are-fresh"], config.automation.is_none(), "it does not apply with `automation`");
        run.need(&["the-new-become-visible"], config.automation.is_none(), "it skips the clients of `automation`");
        run.need(
            &["clients-never-run-out"],
            config.discovery != Discovery::PerCall || !run.has_counted("discovery_timeouts"),
            "clients ask before each call, and calls failed because no list came",
        );
        run.need(&["unmarked-lists-are-fresh"], run.has_delivered("call"), "no call reached an instance");
        run.need(&["the-departed-stay-away"], run.has_delivered("deregister"), "no deregistration reached a registry");
        run.need(
            &["no-lease-outlives-its-bound", "a-renewed-lease-is-kept", "the-new-become-visible"],
            run.has_counted("registrations"),
            "no instance registered",
        );
        run.need_success(&["nobody-else-answers", "served-when-healthy"]);
        run.need(&["nobody-else-answers"], config.services > 1, "there is only one service");
        run.need(
            &["nobody-else-answers"],
            config.reuse && run.stats.note("registrations") > config.instances.into(),
            "no address passed to another service",
        );
        run.need(
            &[
                "election-safety",
                "leader-append-only",
                "log-matching",
                "state-machine-safety",
                "committed-entries-survive",
            ],
            run.has_counted("elections"),
            "no leader was elected",
        );
        run.need(&["election-safety", "log-matching"], config.registries > 1, "there is only one registry");
        run.need(&["leader-completeness"], run.stats.note("elections") > 1, "no leader followed another");
        let lack = match config.self_preservation {
            Some(_) => "self-preservation may suspend it, and no lease expired",
            None => "no lease expired",
        };
        run.need(&["no-lease-outlives-its-bound"], run.has_counted("expiries"), lack);
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        gauges::ALL
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        products::all()
    }

    fn drawing(config: &Config, _: &Load, world: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Listings::new(config, world).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn studies() -> &'static [Study] {
        studies::ALL
    }

    fn models() -> &'static [Model] {
        studies::MODELS
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
