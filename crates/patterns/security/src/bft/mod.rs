#![doc = include_str!("README.md")]
//!
//! Reading order: [`message`], [`validator_set`], [`validator`], and then `evidence.rs` and `properties.rs`.

mod drawing;
mod evidence;
mod log;
mod message;
mod narrator;
mod progress;
mod properties;
mod signer;
mod study;
pub mod testing;
mod tradeoffs;
mod validator;
pub mod validator_set;

use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::identity::{Identity, Roster};
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, NoSettings, Observer, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff,
};
use message::{Msg, Round, Timer};
use signer::{RemoteSigner, Signer, Silent};
use validator::Validator;
use validator_set::{Conduct, ValidatorSet};

/// The most voting power of all validators together. One rotation of proposers has so many turns.
const MOST_POWER: u64 = 10_000;
const MILLISECOND: Span = Span::from_millis(1);

/// How a validator's second node signs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Standby {
    /// It has a copy of the key.
    CopiedKey,
    /// Both nodes ask one remote signer, which has the key.
    RemoteSigner,
}

faultlab_scenario::settings! {
    /// `[config]` of a bft scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// How many validators there are: v1, v2 and so on.
        validators: u32 = 4, from 1, to 200, sweep [3, 4, 4, 4, 4, 5, 6, 7];
        /// The voting power of the first validators, such as `[3, 2]`. The others have 1.
        powers: Vec<u32> = Vec::new(), sweep [vec![], vec![], vec![], vec![1, 1, 2]];
        /// How many of the first validators are Byzantine twins: t1 has the key of v1, and so on. Both nodes follow the protocol, and
        /// so they propose and vote differently.
        twins: u32 = 0, to 200, sweep [0, 0, 1, 1, 2];
        /// How many of the last validators are Byzantine and send nothing.
        silent: u32 = 0, to 200, sweep [0, 0, 1];
        /// Gives the first validator without a twin a second node, named standby: with a "copied-key" or a "remote-signer".
        #[serde(skip_serializing_if = "Option::is_none")]
        standby: Option<Standby> = None, sweep [None, None, None, None, Some(Standby::RemoteSigner)];
        /// How long a validator waits for a proposal before it prevotes nil.
        timeout_propose: Span = Span::from_secs(3), from MILLISECOND, sweep [60, 150, 150, 300].map(Span::from_millis);
        /// How long it waits for more prevotes, after a quorum that does not agree.
        timeout_prevote: Span = Span::from_secs(1), from MILLISECOND, sweep [10, 40, 100].map(Span::from_millis);
        /// How long it waits for more precommits, after a quorum without a decision.
        timeout_precommit: Span = Span::from_secs(1), from MILLISECOND, sweep [10, 40].map(Span::from_millis);
        /// How much longer these three timeouts get with each round of a height.
        timeout_delta: Span = Span::from_millis(500), sweep [1, 5, 20].map(Span::from_millis);
        /// How long it pauses after a block.
        timeout_commit: Span = Span::from_secs(1), from MILLISECOND, sweep [30, 100, 200].map(Span::from_millis);
        /// How often a validator that has not finished its height relays all that it has seen, to six validators in turn.
        gossip: Span = Span::from_millis(500), from MILLISECOND, sweep [50, 100, 250].map(Span::from_millis);
        /// A bug to plant: `faultlab explain bft` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::planted_bugs! {
    "bft";
    SmallQuorum = "small-quorum", caught by "agreement" in "small_quorum":
        "A quorum is 2f + 1, although the total power is not 3f + 1. Two quorums then need not share a correct validator. Needs a size such as five or six, and a partition.";
        "Celo's Istanbul BFT counted so (celo-blockchain issue 253), and Klaytn did until 2023 (klaytn pull request 2026).";
    SignatureNotDurable = "signature-not-durable", caught by "no-double-signing" in "signature_not_durable":
        "A validator sends its signature before the record of it is durable. After a crash it signs the same step again, differently.";
        "CometBFT renames the file with its last signature and does not sync the directory, says cometbft issue 6031. An audit found the same in tmkms.";
    VoteNotRepeated = "vote-not-repeated", caught by "the-chain-grows" in "vote_not_repeated":
        "After a restart a validator knows that it has voted, but cannot send that vote again. If the vote was lost and a quorum needs it, the chain halts.";
        "A test network of Tendermint halted when a validator could not sign its replayed prevote (tendermint issue 8739). Issue 247 there describes the same halt.";
    NoValidValue = "no-valid-value", caught by "the-chain-grows" in "no_valid_value":
        "Every proposer makes a new block. Locked validators refuse it, so with a third of the power locked the rounds never end. Needs late precommits.";
        "Tendermint got its valid value against a livelock of locks and new proposals (tendermint issue 1047). That one needed a Byzantine validator, because proposers still repeated their own lock.";
    IgnoresLock = "ignores-lock", caught by "no-false-blame" in "ignores_lock":
        "A locked validator prevotes for any proposal. A later round can then commit another block than an earlier one did. Needs late votes.";
        "CometBFT's accountability specification calls this amnesia. It is one of the two ways to cause a fork.";
    CountsMessages = "counts-messages", caught by "agreement" in "counts_messages":
        "A validator counts a vote each time it arrives. Repeated votes let a minority commit. Needs a partition.";
        "Tendermint's paper counts the voting power of senders, and its gossip delivers each vote many times.";
}

faultlab_scenario::counters! {
    /// Prevotes for nil: the proposal was missing, or a lock forbade it
    NIL_PREVOTES = "nil_prevotes";
    /// Blocks that a node committed from another node's certificate
    CATCH_UPS = "catch_ups";
}

impl Config {
    fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    fn power(&self, validator: Identity) -> u32 {
        self.powers.get(validator.index()).copied().unwrap_or(1)
    }

    /// How this validator behaves.
    pub fn conduct(&self, validator: Identity) -> Conduct {
        match validator.0 {
            index if index < self.twins => Conduct::Twins,
            index if index == self.twins && self.standby.is_some() => Conduct::Standby,
            index if index + self.silent >= self.validators => Conduct::Silent,
            _ => Conduct::Correct,
        }
    }

    /// How many validators have a twin or a standby.
    fn second_nodes(&self) -> u32 {
        self.twins.saturating_add(u32::from(self.standby.is_some()))
    }

    fn has_second_nodes(&self) -> bool {
        self.second_nodes() > 0
    }

    /// The length of a timer in this round.
    fn timeout(&self, timer: Timer, round: Round) -> Span {
        let growth = self.timeout_delta.times(round.into());
        match timer {
            Timer::Propose => self.timeout_propose + growth,
            Timer::Prevote => self.timeout_prevote + growth,
            Timer::Precommit => self.timeout_precommit + growth,
            Timer::Commit => self.timeout_commit,
            Timer::Gossip => self.gossip,
        }
    }

    /// The first setting that does not fit the number of validators.
    fn contradiction(&self) -> Option<SettingProblem> {
        let Self { validators, twins, silent, .. } = *self;
        let listed = self.powers.len() as u64;
        let total = self.powers.iter().map(|power| u64::from(*power)).sum::<u64>()
            + u64::from(validators).saturating_sub(listed);
        let (key, message, help) = if twins > validators {
            let message =
                format!("`twins` is {twins}, but each twin copies the key of a validator, and there are {validators}");
            ("twins", message, "choose fewer twins, or more validators")
        } else if self.second_nodes().saturating_add(silent) > validators {
            let others = self.second_nodes();
            let message = format!(
                "{silent} silent validators and {others} with a second node are more than the {validators} there are"
            );
            (if silent > 0 { "silent" } else { "standby" }, message, "choose more validators")
        } else if twins + silent == validators {
            let message = format!("all {validators} validators are Byzantine, so there is no honest chain to judge");
            (if silent > 0 { "silent" } else { "twins" }, message, "leave at least one validator honest")
        } else if listed > u64::from(validators) {
            ("powers", format!("`powers` has {listed} entries for {validators} validators"), "set `validators` too")
        } else if self.powers.contains(&0) {
            ("powers", "a validator with the power 0 has no vote".to_owned(), "give it at least 1, or leave it out")
        } else if total > MOST_POWER {
            (
                "powers",
                format!("the total power is {total}, which is more than {MOST_POWER}"),
                "divide all powers by the same number",
            )
        } else {
            return None;
        };
        Some(SettingProblem::config(key, message, help))
    }
}

/// The validators, then their twins, the standby and its signer.
fn nodes(config: &Config, set: &ValidatorSet) -> Cluster<Msg> {
    let doubled: Vec<_> = (0..config.second_nodes()).map(Identity).collect();
    let (roster, keys) = Roster::deal(config.validators, &doubled);
    let remote = NodeId(keys.len() as u32);
    let has_remote = config.standby == Some(Standby::RemoteSigner);
    let mut cluster = Cluster::new();
    for (index, key) in keys.iter().enumerate() {
        let identity = key.identity();
        let conduct = config.conduct(identity);
        let name = match conduct {
            _ if index == identity.index() => evidence::name(identity),
            Conduct::Standby => "standby".to_owned(),
            _ => format!("t{}", identity.0 + 1),
        };
        let validator = |signer| Validator::new(config, set, &roster, identity, signer);
        match conduct {
            Conduct::Silent => cluster.server(name, Silent),
            Conduct::Standby if has_remote => cluster.server(name, validator(Signer::Remote(remote))),
            _ => cluster.server(name, validator(Signer::Local(key.clone()))),
        };
    }
    if has_remote {
        cluster.server("signer", RemoteSigner(keys[config.twins as usize].clone()));
    }
    cluster
}

const GAUGES: &[Gauge<Msg>] = &[
    Gauge {
        name: "height",
        about: "how many blocks it has committed",
        read: |world, node| world.actor::<Validator>(node).map(|_| world.node(node).disk().chain.len() as u64),
    },
    Gauge {
        name: "round",
        about: "its round at the current height",
        read: |world, node| Some(world.actor::<Validator>(node)?.position().1.into()),
    },
];

/// The pattern.
pub struct Bft;

impl Pattern for Bft {
    type Protocol = Msg;
    type Config = Config;
    type Load = NoSettings;

    const NAME: &'static str = "bft";
    const SUMMARY: &'static str = "Tendermint: agreement although validators lie, and blame after a fork";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str =
        "h3 r1 is round 1 of height 3, and #5f02c1 the hash of a block. t1 is the twin of v1: it has the same key.";
    const ROLES: &'static [&'static str] = &["proposer", "locked", "voter", "silent", "signer"];
    const AIMS: &'static [&'static str] = &["proposer", "locked"];
    const CLOCKS_STEP: bool = true;
    const STAY_DOWN: &'static [&'static str] = &["proposer"];
    const SELF_CHECKS: &'static [&'static str] = &["validity"];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("forks", "Blame", "forks"),
        Headline::remark("convicted", "Blame", "convicted"),
        Headline::remark("blocks", "Chain", "blocks"),
        Headline::remark("longest stall", "Chain", "stall_ms").in_units_of(MILLISECOND),
    ];
    const TIMEOUTS: &'static [&'static str] =
        &["timeout_propose", "timeout_prevote", "timeout_precommit", "timeout_delta", "timeout_commit", "gossip"];

    fn problems(config: &Config, _: &NoSettings) -> Vec<SettingProblem> {
        let out_of_range = config.problems();
        if out_of_range.is_empty() { config.contradiction().into_iter().collect() } else { out_of_range }
    }

    fn cluster(config: &Config, _: &NoSettings) -> Cluster<Msg> {
        nodes(config, &ValidatorSet::with_bug(config))
    }

    fn load(_: &Config, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        crate::no_operations()
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        let own = config.clone();
        config.vary(class, rng);
        if config.contradiction().is_some() {
            config.twins = own.twins;
            config.silent = own.silent;
        }
    }

    /// No guarantee depends on clocks.
    fn tolerance(config: &Config) -> Tolerance {
        let patience = config.timeout_prevote.max(config.timeout_precommit).min(config.timeout_propose);
        Tolerance { patience, drift: Share::from_ppm(100_000), any_write_lost: false }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(properties::Safety::new(config)), Box::new(progress::Progress::new(config))]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.need(&["forks-are-accountable"], run.has_remarked("Blame", "forks"), "there was no fork");
        run.need(&["the-chain-grows"], run.has_remarked("Chain", "blocks"), "no block was committed");
        run.need_healthy_period(&["the-chain-grows"]);
        run.need_sound_disks_except(&[]);
    }

    fn drawing(config: &Config, _: &NoSettings, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Story::new(config).beside(drawing::Painter::new(config)))
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        GAUGES
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        study::MODELS
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
