//! The pattern as scenario files see it.

use super::bugs::Bug;
use super::client::Client;
use super::config::{self, Config, Load};
use super::coordinator::Coordinator;
use super::message::{Answer, Msg};
use super::narrator::Votes;
use super::participant::Participant;
use super::properties::Promises;
use super::{COUNTERS, liveness, studies, vary};
use crate::business::{Deal, Deals, Party};
use faultlab_check::{Monitor, NeedsAnswer};
use faultlab_core::engine::Span;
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

/// Transactions over several banks, a warehouse and a courier.
#[derive(Clone, Copy, Debug)]
pub struct TwoPhaseCommit;

impl Pattern for TwoPhaseCommit {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "two_phase_commit";
    const SUMMARY: &'static str = "Several participants commit together or not at all: prepare, vote, decide.";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "`t7` is a transaction, `t7.2` one after the second start of its coordinator, and `t7@2` one of \
        coordinator2. `a2+30` adds 30 to account 2. `p1` is a product, and `h1` an hour of the courier.";
    const ROLES: &'static [&'static str] = &["coordinator", "participant", "in-doubt"];
    const CLIENTS_FAIL: bool = true;
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] =
        &[("no-stall-in-the-calm", "no-stall-when-healthy")];
    const SELF_CHECKS: &'static [&'static str] = &[
        "no-retry-without-a-fault",
        "clients-give-up-in-time",
        "no-stall-when-healthy",
        "aborts-have-a-cause",
        "repeats-are-harmless",
        "known-outcomes-are-shared",
        "lost-locks-mean-no",
        "ended-work-is-released",
        "settings-take-effect",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("longest doubt", "Doubts", "longest_ns").in_units_of(Span::from_nanos(1)),
        Headline::counter("aborts", "aborts"),
        Headline::gauge("in doubt at end", "in_doubt"),
    ];
    const TIMEOUTS: &'static [&'static str] =
        &["vote_timeout", "idle_timeout", "inquire", "resend", "retry", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config::problems(config, load)
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for party in (0..config.business.parties()).map(Party) {
            cluster.server(config.business.name(party), Participant::new(party, config));
        }
        let coordinator = |place: u32| {
            let name = if config.coordinators == 1 { String::new() } else { (place + 1).to_string() };
            (format!("coordinator{name}"), Coordinator::new(place, config))
        };
        let coordinators: Vec<NodeId> = (0..config.coordinators)
            .map(coordinator)
            .map(|(name, coordinator)| cluster.server(name, coordinator))
            .collect();
        for number in 1..=load.clients {
            let coordinator = coordinators[(number as usize - 1) % coordinators.len()];
            cluster.client(format!("c{number}"), Client::new(coordinator, config));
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
        op.check(&config.business)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::settings(config, class, rng);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        vary::load(config, load, class, rng);
    }

    /// Participants of the core that are in doubt are blocked: they hold what others want, and wait for who does not come.
    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let blocked = |node: &NodeId| {
            let participant = world.actor::<Participant>(*node)?;
            let txn = participant.doubts.iter().next()?.0;
            let items: Vec<String> = participant
                .locks()
                .held()
                .filter(|(_, holder)| *holder == txn)
                .map(|(item, _)| item.to_string())
                .collect();
            Some((*node, text!("is blocked: in doubt about {txn}, and holds {}", items.join(" "))))
        };
        core.iter().filter_map(blocked).collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        super::tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let promises: Box<dyn Monitor<Msg>> = Box::new(Promises::new(config));
        let lookahead: Box<dyn Monitor<Msg>> = Box::new(super::lookahead::monitor(config));
        let blocking: Box<dyn Monitor<Msg>> = Box::new(super::blocking::Blocking::default());
        let is_look = |answer: &_| matches!(answer, super::message::Answer::Committed { seen: Some(_), .. });
        let looks = NeedsAnswer::<Msg>::boxed(
            "looks-add-up",
            "no client got the result of a transaction that reads accounts",
            is_look,
        );
        std::iter::once(promises).chain(liveness::monitors(config)).chain([lookahead, looks, blocking]).collect()
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.clients_are_serial();
        run.need_operations_except(&[]);
        run.need(&["a-yes-vote-binds"], config.phases == super::config::Phases::Two, "there are three phases");
        run.need(
            &["atomicity", "a-decision-never-changes", "commit-needs-every-vote", "a-yes-vote-binds", "locks-exclude"],
            run.has_delivered("vote"),
            "no vote reached a coordinator",
        );
        run.need(
            &["nobody-stays-blocked"],
            run.has_delivered("work") || run.has_delivered("local"),
            "no transaction reached a participant",
        );
        run.need_success(&["acknowledged-commits-survive"]);
        run.need(
            &[
                "atomicity",
                "a-decision-never-changes",
                "acknowledged-commits-survive",
                "a-yes-vote-binds",
                "locks-exclude",
                "money-is-conserved",
                "nothing-is-overdrawn",
                "each-deal-takes-effect-once",
            ],
            run.has_counted("forced_writes"),
            "no transaction wrote anything",
        );
        run.need(
            &["atomicity"],
            config.phases == super::config::Phases::Two || run.has_counted("concluded"),
            "there are three phases, and no participant decided without the coordinator",
        );
        run.need(&["clients-are-told-the-outcome"], run.stats.failed > 0, "no abort was reported");
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        const GAUGES: &[Gauge<Msg>] = &[
            Gauge {
                name: "locked",
                about: "items that the participant has locked",
                read: |world, node| {
                    let participant = world.actor::<Participant>(node)?;
                    Some(participant.locks().held().count() as u64)
                },
            },
            Gauge {
                name: "in_doubt",
                about: "transactions in doubt at this participant",
                read: |world, node| {
                    let participant = world.actor::<Participant>(node)?;
                    // One that is down has its doubts only on its disk.
                    let on_disk =
                        || world.node(node).disk().branches.iter().filter(|(_, it)| it.state.in_doubt()).count();
                    Some(if world.is_up(node) { participant.doubts.len() } else { on_disk() } as u64)
                },
            },
        ];
        GAUGES
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Votes::new(config).alone())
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
