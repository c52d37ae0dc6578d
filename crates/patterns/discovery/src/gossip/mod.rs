#![doc = include_str!("README.md")]
//!
//! Reading order: `view` (what a member knows), `message`, `member` (the protocol), `timing` (how it scales), `properties`, `studies`.

mod bugs;
mod config;
mod load;
mod member;
mod message;
mod narrator;
mod operator;
mod products;
mod properties;
mod studies;
pub mod testing;
mod timing;
mod tradeoffs;
mod vary;
mod view;

pub use bugs::Bug;
pub use config::{Config, Detector, Dissemination, Election, ProbeOrder, Profile};
pub use load::Load;
pub use message::Msg;

use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Span, Text};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
};
use member::Member;
use message::Command;
use std::sync::Arc;
use view::{Name, View};

faultlab_scenario::counters! {
    /// Probes that members began
    PROBES = "probes";
    /// Probes without a direct answer, for which a member asked others for help
    INDIRECT_PROBES = "indirect_probes";
    /// Times a member's own detector suspected another member
    SUSPICIONS = "suspicions";
    /// Times a member raised its incarnation to contradict a rumour about itself
    REFUTATIONS = "refutations";
    /// Suspicions that timed out. Each member has its own timer, so one crash can count many times
    DEATHS = "deaths";
    /// Times a member became the leader
    ELECTIONS = "elections";
    /// Periodic reports of members to the catalog
    CATALOG_SYNCS = "catalog_syncs";
}

/// The member on this node, if it runs and takes part in the cluster.
fn running(world: &World<Msg>, node: NodeId) -> Option<&Member> {
    world.actor::<Member>(node).filter(|member| world.is_up(node) && member.is_inside())
}

const GAUGES: &[Gauge<Msg>] = &[
    Gauge {
        name: "members",
        about: "members that it lists as alive or suspect",
        read: |world, node| running(world, node).map(|member| member.view().live().into()),
    },
    Gauge {
        name: "incarnation",
        about: "its own incarnation",
        read: |world, node| running(world, node).map(|member| member.own().incarnation.into()),
    },
    Gauge {
        name: "health",
        about: "its local health score, where 0 is healthy",
        read: |world, node| running(world, node).map(|member| member.health().into()),
    },
];

/// The pattern.
pub struct Gossip;

impl Pattern for Gossip {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "gossip";
    const SUMMARY: &'static str = "membership without a leader: SWIM with Lifeguard, phi accrual and heartbeats";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "`n3 suspect@2` means that n3 is suspected in its incarnation 2.";
    const ROLES: &'static [&'static str] = &["member", "leader", "joining", "leaving", "outside"];
    const AIMS: &'static [&'static str] = &[];
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] = &[
        ("views-converge-in-the-calm", "views-converge-when-healthy"),
        ("commands-arrive-in-the-calm", "commands-arrive-when-healthy"),
    ];
    const SELF_CHECKS: &'static [&'static str] = &[
        "old-news-never-wins",
        "records-come-from-their-member",
        "suspects-have-time-to-refute",
        "rumours-end",
        "commands-arrive-when-healthy",
        "detectors-follow-their-settings",
        "news-is-passed-on",
        "views-are-maintained",
        "clients-give-up-in-time",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("false deaths", "Deaths", "running"),
        Headline::remark("detection", "Deaths", "mean_detection_ms").given("stopped").in_units_of(Span::from_millis(1)),
        Headline::counter("suspicions", "suspicions"),
        Headline::counter("elections", "elections"),
    ];
    const TIMEOUTS: &'static [&'static str] = &[
        "probe_interval",
        "probe_timeout",
        "heartbeat_timeout",
        "min_deviation",
        "acceptable_pause",
        "gossip_interval",
        "gossip_to_dead",
        "sync_interval",
        "reconnect_interval",
        "catalog_interval",
    ];
    const DEPLOYMENT: &'static [&'static str] = &["members", "spares"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.problems()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, _: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let shared = Arc::new(config.clone());
        let founders = View::new(config.nodes(), config.members);
        for node in config.ids() {
            cluster.server(Name(node).to_string(), Member::new(node, shared.clone(), founders.clone()));
        }
        cluster.client("operator", operator::Operator::default());
        cluster
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(load::Churn::new(config, load)), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Command, String> {
        Command::read(text).ok_or_else(|| {
            "write \"join n6\", \"leave n4\", \"kill n5\" or \"tag n3=7\", with a tag up to 65535".into()
        })
    }

    fn check_op(config: &Config, command: &Command) -> Result<(), String> {
        match command.member.0 < config.nodes() {
            true => Ok(()),
            false => Err(format!(
                "there is no {}: `members` and `spares` add up to {}",
                Name(command.member),
                config.nodes()
            )),
        }
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::config(config, class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.probe_interval, drift: Share::from_ppm(100_000), any_write_lost: true }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        properties::unsettled(world, core)
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        properties::all(config)
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need(&["catalog-catches-up"], config.catalog_interval.is_some(), "there is no catalog");
        run.need(&["one-leader-at-a-time"], config.election.is_some(), "there are no elections");
        run.need(&["one-leader-at-a-time"], run.has_counted("elections"), "no member became the leader");
        run.need(&["commands-stay-in-effect"], run.stats.ok > 0, "no command was acknowledged");
        run.need(
            &["failures-are-detected"],
            run.has_remarked("Deaths", "stopped"),
            "no member was declared dead after it had stopped",
        );
        run.need_healthy_period(&["catalog-catches-up"]);
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        GAUGES
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        products::all()
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Rumours::new(config).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        studies::MODELS
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
