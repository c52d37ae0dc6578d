//! The pattern as scenario files see it.

use super::application::Application;
use super::bank::Bank;
use super::broker::Broker;
use super::bugs::Bug;
use super::config::{self, Config, Load};
use super::message::{Answer, Msg};
use super::narrator::Transfers;
use super::properties::Promises;
use super::{COUNTERS, liveness, studies, vary};
use crate::business::{Deal, Deals, Party};
use faultlab_check::Monitor;
use faultlab_core::engine::printable;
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
pub struct Outbox;

impl Pattern for Outbox {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "outbox";
    const SUMMARY: &'static str = "a database change and its event, published at least once and consumed exactly once";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "`d4.1.7` is a transfer: the seventh request of a client since its first start. The client is node 4, \
        counted from 0 with the servers first. `d4.1.7/0` is its first event. `a2+30` adds 30 to account 2.";
    const ROLES: &'static [&'static str] = &["bank", "broker"];
    const CLIENTS_FAIL: bool = true;
    const SELF_CHECKS: &'static [&'static str] =
        &["no-retry-without-a-fault", "clients-give-up-in-time", "retries-keep-their-interval"];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("duplicates", "published_twice"),
        Headline::counter("consumed", "consumed"),
        Headline::gauge("unpublished at end", "unpublished"),
        Headline::gauge("undelivered at end", "undelivered"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["retry_interval", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config::problems(config, load)
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let broker = NodeId(config.business.parties());
        for party in (0..config.business.parties()).map(Party) {
            cluster.server(config.business.name(party), Bank::new(party, broker, config));
        }
        cluster.server("broker", Broker::new(config));
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), Application::new(config));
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
        match op {
            Deal::Transfer { surety: None, .. } => op.check(&config.business),
            _ => Err("a bank that decides alone can make transfers, without surety, and nothing else".into()),
        }
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::settings(config, class, rng);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        vary::load(config, load, class, rng);
    }

    /// At rest nothing waits to be published or delivered.
    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let waits = |node: &NodeId| {
            let disk = world.node(*node).disk();
            let waits = [(disk.bank.outbox.len(), "publish"), (disk.queue.open.len(), "deliver")];
            let (count, what) = waits.into_iter().find(|(count, _)| *count > 0)?;
            Some((*node, text!("has {} to {what}", printable::count(count as u64, "event"))))
        };
        core.iter().filter_map(waits).collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        super::tradeoffs::of(config)
    }

    fn tradeoffs_under(config: &Config, load: &Load) -> Vec<Tradeoff> {
        [Self::tradeoffs(config), vec![super::tradeoffs::of_load(load)]].concat()
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let promises: Box<dyn Monitor<Msg>> = Box::new(Promises::new(config));
        std::iter::once(promises).chain(liveness::monitors(config)).collect()
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_operations_except(&[]);
        let has_answer = run.stats.ok + run.stats.failed > 0;
        run.need(&["clients-are-told-what-is-committed"], has_answer, "no application got an answer");
        run.need(
            &["each-event-takes-effect-once", "what-is-acknowledged-is-done"],
            run.has_delivered("deliver"),
            "no event was delivered",
        );
        run.need(
            &["no-event-without-its-change"],
            config.publishing != config::Publishing::PublishThenCommit,
            "events are published before their commit, and by chance none had overtaken it by the end",
        );
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        const GAUGES: &[Gauge<Msg>] = &[
            Gauge {
                name: "unpublished",
                about: "events that the bank has not published yet",
                read: |world, node| {
                    world.actor::<Bank>(node)?;
                    Some(world.node(node).disk().bank.outbox.len() as u64)
                },
            },
            Gauge {
                name: "undelivered",
                about: "events that the broker has not delivered yet",
                read: |world, node| {
                    world.actor::<Broker>(node)?;
                    Some(world.node(node).disk().queue.open.len() as u64)
                },
            },
        ];
        GAUGES
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Transfers::new(config).alone())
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
