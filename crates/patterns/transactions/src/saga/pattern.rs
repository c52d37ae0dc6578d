//! The pattern as scenario files see it.

use super::application::Application;
use super::bugs::Bug;
use super::config::{self, Config, Coordination, Load};
use super::disk::Disk;
use super::message::{Answer, Msg};
use super::narrator::Sagas;
use super::orchestrator::Orchestrator;
use super::participant::Participant;
use super::properties::Promises;
use super::{COUNTERS, liveness, studies, vary};
use crate::business::{Deal, Deals, Party};
use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::workload::{Pace, Workload};
use faultlab_core::sim::{Cluster, World};
use faultlab_core::text;
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Study;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tradeoff,
};

/// The pattern.
#[derive(Clone, Copy, Debug)]
pub struct Saga;

impl Pattern for Saga {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "saga";
    const SUMMARY: &'static str = "a sequence of local transactions, each with a compensating action";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = crate::business::NOTATION;
    const ROLES: &'static [&'static str] = &["participant", "orchestrator"];
    const CLIENTS_FAIL: bool = true;
    const SELF_CHECKS: &'static [&'static str] = &[
        "no-retry-without-a-fault",
        "clients-give-up-in-time",
        "no-step-without-a-record",
        "retries-keep-their-interval",
        "requests-are-heard",
        "sagas-turn-back-for-a-reason",
        "a-failure-is-final",
        "calls-follow-the-settings",
        "progress-is-logged-once",
        "calls-fail-by-their-odds",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("compensated", "sagas_compensated").out_of("sagas_started"),
        Headline::counter("compensations", "compensations"),
        Headline::gauge("open at end", "open"),
        Headline::gauge("pending at end", "pending"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["request_timeout", "retry_interval", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config::problems(config, load)
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let orchestrator = NodeId(config.business.parties());
        for party in (0..config.business.parties()).map(Party) {
            cluster.server(config.business.name(party), Participant::new(party, config));
        }
        if config.coordination == Coordination::Orchestrated {
            cluster.server("orchestrator", Orchestrator::new(config));
        }
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), Application::new(orchestrator, config));
        }
        cluster
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn Workload<Msg>>, Pace) {
        let (business, traffic) = (config.business.clone(), load.deals.clone());
        (Box::new(Deals { business, traffic, outcome: |answer: &Answer| answer.outcome() }), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Deal, String> {
        text.parse()
    }

    fn check_op(config: &Config, op: &Deal) -> Result<(), String> {
        op.check_change(&config.business)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::settings(config, class, rng);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        vary::load(config, load, class, rng);
    }

    /// At rest no saga is open, and nothing is pending or to be passed on.
    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let waits = |node: &NodeId| {
            let Disk { log, books, hops, .. } = world.node(*node).disk();
            let (open, held) = (log.open.len() + hops.begun.len(), books.ledger.holds().count());
            let waits =
                [(open, "has open sagas"), (held, "has something pending"), (hops.open.len(), "has to pass on")];
            let (count, text) = waits.into_iter().find(|(count, _)| *count > 0)?;
            Some((*node, text!("{text}: {count}")))
        };
        core.iter().filter_map(waits).collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        super::tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let promises: Box<dyn Monitor<Msg>> = Box::new(Promises::new(config));
        std::iter::once(promises).chain(liveness::monitors(config)).collect()
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_operations_except(&[]);
        run.need(&["no-way-back-past-the-pivot"], config.pivot, "there is no `pivot`");
        let has_trouble =
            ["steps_failed", "steps_unknown", "calls_failed", "calls_again"].iter().any(|it| run.has_counted(it));
        run.need(&["no-way-back-past-the-pivot"], has_trouble, "no step failed or was repeated");
        let is_orchestrated = config.coordination == Coordination::Orchestrated;
        run.need(&["no-step-without-a-record"], is_orchestrated, "a choreography has no orchestrator");
        run.need(
            &["steps-go-in-order", "compensations-go-in-reverse"],
            config.sequential(),
            "the steps run in parallel",
        );
        run.need(
            &["a-compensation-follows-its-step"],
            run.has_delivered("compensate") || run.has_delivered("pass_back"),
            "no step was compensated",
        );
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        const GAUGES: &[Gauge<Msg>] = &[
            Gauge {
                name: "pending",
                about: "sagas with a pending step at this participant",
                read: |world, node| {
                    world.actor::<Participant>(node)?;
                    Some(world.node(node).disk().books.ledger.holds().count() as u64)
                },
            },
            Gauge {
                name: "open",
                about: "sagas that the orchestrator has not finished",
                read: |world, node| {
                    world.actor::<Orchestrator>(node)?;
                    Some(world.node(node).disk().log.open.len() as u64)
                },
            },
        ];
        GAUGES
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Sagas::new(config).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn studies() -> &'static [Study] {
        studies::ALL
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
