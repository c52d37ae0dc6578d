#![doc = include_str!("README.md")]

mod acceptor;
mod message;
mod narrator;
mod properties;
mod proposer;
pub mod testing;

use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::{
    Class, Counter, Headline, MAX_CLIENTS, Narrator, Observer, Pace, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff, read_debug,
};
use message::{Msg, Propose};

faultlab_scenario::settings! {
    /// `[config]` of a paxos scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// How many acceptors there are.
        acceptors: u32 = 3, from 1, to 99, sweep [3, 3, 3, 4, 5];
        /// How long a proposer waits for a majority in each phase.
        timeout: Span = Span::from_millis(100), from Span::from_millis(1), sweep [30, 100, 300].map(Span::from_millis);
        /// After a failed ballot a proposer waits for a random time of up to this. With 0 it tries again at once.
        backoff: Span = Span::from_millis(100), sweep [20, 100].map(Span::from_millis);
        /// A bug to plant: `faultlab explain paxos` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a paxos scenario.
    pub struct Load in "workload" {
        /// How many proposers there are. So many values are proposed for each slot.
        clients: u32 = 3, from 1, to MAX_CLIENTS, sweep [2, 3, 5];
        /// When they propose: { think = "0ms..20ms" } after each answer, or at a fixed { rate = "20/s" }.
        pace: Pace = Pace::closed(Span::ZERO..=Span::from_millis(20));
    }
}

faultlab_scenario::planted_bugs! {
    "paxos";
    IgnoresAccepted = "ignores-accepted", caught by "only-one-value-is-chosen" in "ignores_accepted":
        "A proposer proposes its own value, although a promise has reported an accepted one.";
        "It breaks condition P2c of Lamport's Paxos Made Simple (2001), from which the two phases are derived.";
    PromiseInMemory = "promise-in-memory", caught by "only-one-value-is-chosen" in "promise_in_memory":
        "An acceptor saves its votes, but not its promises. After a restart it accepts a ballot that it has promised to refuse. Needs a crash and a late accept.";
        "Paxos Made Simple requires an acceptor to remember its highest promise through a restart.";
    AcceptKeepsPromise = "accept-keeps-promise", caught by "only-one-value-is-chosen" in "accept_keeps_promise":
        "An accept does not raise the promise. An acceptor that has missed the prepare lets a late, lower ballot replace its vote. Needs a lost prepare and a late accept.";
        "Paxos Made Simple lets an acceptor refuse only because of a prepare, which misleads those who send accepts to all acceptors.";
}

faultlab_scenario::counters! {
    /// Ballots that proposers began
    BALLOTS = "ballots";
}

impl Config {
    fn majority(&self) -> usize {
        self.acceptors as usize / 2 + 1
    }
}

/// Proposes letters. Consecutive operations share a slot whoever gets them, so that proposers compete even if one is faster.
struct Letters {
    per_slot: u64,
    proposed: u64,
}

impl workload::Workload<Msg> for Letters {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<Propose> {
        let slot = self.proposed / self.per_slot + 1;
        let value = char::from(b'A' + (self.proposed % 26) as u8);
        self.proposed += 1;
        Some(Propose { slot, value })
    }

    fn outcome(&self, chosen: &Option<char>) -> Outcome {
        if chosen.is_some() { Outcome::Ok } else { Outcome::Failed }
    }
}

/// The pattern.
pub struct Paxos;

impl Pattern for Paxos {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "paxos";
    const SUMMARY: &'static str =
        "single-decree Paxos: proposers compete, and acceptors choose one value for each slot";
    const ESSAY: &'static str = include_str!("README.md");
    const ROLES: &'static [&'static str] = &["acceptor"];
    const CLIENTS_FAIL: bool = true;
    const CLOCKS_STEP: bool = true;
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("conflicting slots", "Slots", "conflicts"),
        Headline::counter("ballots", "ballots"),
        Headline::remark("chosen slots", "Slots", "chosen"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["timeout", "backoff"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.problems()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for number in 1..=config.acceptors {
            cluster.server(format!("a{number}"), acceptor::Acceptor { bug: config.bug, slots: Default::default() });
        }
        for number in 1..=load.clients {
            cluster.client(format!("p{number}"), proposer::Proposer::new(number, load.clients, config));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Letters { per_slot: load.clients.into(), proposed: 0 }), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Propose, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    /// Each write holds all that a node knows of its slot, and no message speaks of a write before it is durable.
    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.timeout, drift: Share::from_ppm(500_000), any_write_lost: true }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        let duel = Tradeoff::when(config.backoff.is_zero(), &["backoff"])
            .gives_up(&["a-value-is-chosen"], "proposers that retry at once can overtake each other for ever")
            .cure("backoff = \"200ms\"");
        vec![duel]
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(properties::Consensus::new(config.acceptors))]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.need_success(&["answers-were-proposed-and-chosen"]);
        run.need_sound_disks_except(&[]);
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Ballots(properties::Tally::new(config.acceptors)).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
