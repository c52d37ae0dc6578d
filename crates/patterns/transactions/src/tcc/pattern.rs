//! The pattern as scenario files see it.

use super::application::Application;
use super::bugs::Bug;
use super::config::{self, Config, Load};
use super::manager::Manager;
use super::message::{Answer, Msg};
use super::narrator::Reservations;
use super::participant::Participant;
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
pub struct Tcc;

impl Pattern for Tcc {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "tcc";
    const SUMMARY: &'static str = "try, confirm, cancel: reserve everywhere, then confirm everywhere or give it back";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = crate::business::NOTATION;
    const ROLES: &'static [&'static str] = &["participant", "manager"];
    const CLIENTS_FAIL: bool = true;
    const SELF_CHECKS: &'static [&'static str] = &[
        "no-retry-without-a-fault",
        "clients-give-up-in-time",
        "overdue-transactions-are-taken-up",
        "reservations-expire-on-time",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("cancelled", "cancellations"),
        Headline::counter("failed confirms", "broken_promises"),
        Headline::counter("confirmed", "confirmations"),
        Headline::gauge("open at end", "open"),
        Headline::gauge("reserved at end", "reserved"),
    ];
    const TIMEOUTS: &'static [&'static str] =
        &["request_timeout", "timeout_to_fail", "retry_interval", "expiry", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config::problems(config, load)
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let manager = NodeId(config.business.parties());
        for party in (0..config.business.parties()).map(Party) {
            cluster.server(config.business.name(party), Participant::new(party, manager, config));
        }
        cluster.server("manager", Manager::new(config));
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), Application::new(manager, config));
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

    /// At rest nothing is open at the manager, and nothing is reserved.
    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let waits = |node: &NodeId| {
            let disk = world.node(*node).disk();
            let (open, held) = (disk.log.open.len(), disk.books.ledger.holds().count());
            let text = (open > 0).then(|| text!("has {}", printable::count(open as u64, "open transaction")));
            text.or_else(|| (held > 0).then(|| text!("holds {}", printable::count(held as u64, "reservation"))))
                .map(|text| (*node, text))
        };
        core.iter().filter_map(waits).collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        super::tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let promises: Box<dyn Monitor<Msg>> = Box::new(Promises::of(config));
        std::iter::once(promises).chain(liveness::monitors(config)).collect()
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_operations_except(&[]);
        run.need(
            &["an-empty-cancel-changes-nothing"],
            run.has_counted("empty_cancels") || run.has_counted("tries_refused"),
            "no cancel came without a reservation",
        );
        run.need(&["a-confirm-follows-its-try"], run.has_delivered("confirm"), "no confirm reached a participant");
        run.need(
            &[
                "confirmed-everywhere-or-nowhere",
                "no-reservation-outlives-its-transaction",
                "each-call-takes-effect-once",
                "money-is-conserved",
                "nothing-is-overdrawn",
            ],
            run.has_delivered("try"),
            "no try reached a participant",
        );
        run.need(
            &["a-decision-stands", "clients-are-told-the-decision", "confirmed-everywhere-or-nowhere"],
            run.has_counted("confirmations") || run.has_counted("cancellations"),
            "the manager decided nothing",
        );
        let asks = config.expiry.is_some() && config.on_expiry == config::OnExpiry::Ask;
        run.need(&["reservations-expire-on-time"], asks, "participants do not ask about expired reservations");
        run.need(
            &["confirmed-everywhere-or-nowhere"],
            config.expiry.is_none() || asks || run.has_counted("expiries"),
            "participants release expired reservations, and none expired",
        );
        run.need(
            &["clients-are-told-the-decision"],
            !run.has_counted("broken_promises"),
            "a confirm found its reservation released, and the check misses what is carried out in part",
        );
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        const GAUGES: &[Gauge<Msg>] = &[
            Gauge {
                name: "reserved",
                about: "transactions with a reservation at this participant",
                read: |world, node| {
                    world.actor::<Participant>(node)?;
                    Some(world.node(node).disk().books.ledger.holds().count() as u64)
                },
            },
            Gauge {
                name: "open",
                about: "transactions that the manager has not finished",
                read: |world, node| {
                    world.actor::<Manager>(node)?;
                    Some(world.node(node).disk().log.open.len() as u64)
                },
            },
        ];
        GAUGES
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Reservations::new(config).alone())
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
