#![doc = include_str!("README.md")]
//!
//! Reading order: [`message`], `tree.rs`, `node.rs`, `miner.rs`, `merchant.rs`, `attacker.rs`, `properties.rs`.

mod attacker;
mod drawing;
mod ledger;
mod merchant;
mod message;
mod miner;
mod narrator;
mod network;
mod node;
mod properties;
mod study;
pub mod testing;
mod tradeoffs;
mod tree;

use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Bytes, NodeId, Share, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::remarked;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Measure, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff,
};
use message::Msg;

const MILLISECOND: Span = Span::from_millis(1);

/// What the attacker does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Attack {
    /// It pays the merchant, and mines a secret chain in which it keeps the coins.
    DoubleSpend,
    /// It pays the merchant, and sends a rival transaction to the last half of the miners at the same time.
    Race,
    /// It withholds its blocks, so that the others waste their work.
    Selfish,
    /// It mines blocks with a transaction that spends one coin twice.
    Inflate,
}

faultlab_scenario::settings! {
    /// `[config]` of a chain scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// How many honest miners there are: m1, m2 and so on.
        miners: u32 = 20, from 1, to 500, sweep [3, 4, 6];
        /// The hash power of the first miners in proportion, such as `[5, 3]`. The others have 1.
        powers: Vec<u32> = Vec::new(), sweep [vec![], vec![4]];
        /// To how many others each node connects. It accepts their connections too.
        peers: u32 = 8, from 1, to 500, sweep [1, 2];
        /// Chooses these connections.
        layout_seed: u32 = 1, sweep [1, 2, 3];
        /// The mean time between two blocks that the difficulty aims at.
        interval: Span = Span::from_secs(600), from MILLISECOND, to Span::from_secs(86_400), sweep [80, 150, 400].map(Span::from_millis);
        /// After how many blocks the difficulty is adjusted.
        retarget: u32 = 2_016, from 2, sweep [4, 10, 2_016];
        /// The size of a block on the wire. It matters with a `bandwidth` in `[network]`.
        block_size: Bytes = Bytes::new(535_000), from Bytes::new(80), to Bytes::new(1_000_000_000);
        /// Whether blocks travel as compact blocks of 18 kB.
        compact_blocks: bool = false;
        /// How often a node switches to a later block with the same work: "0%" as in Bitcoin, or "50%" against selfish mining.
        switch_in_ties: Share = Share::NEVER, sweep [Share::NEVER, Share::from_ppm(500_000)];
        /// How many blocks the merchant waits for, counting the one with the payment. With 0 it trusts its pool.
        confirmations: u32 = 6, to 1_000, sweep [0, 1, 3, 6];
        /// The merchant accepts nothing while the last `confirmations` blocks took more than so many times their expected time.
        #[serde(skip_serializing_if = "Option::is_none")]
        pause_if_slower: Option<u32> = None, sweep [None, None, Some(2)];
        /// Adds a node named attacker: "double-spend", "race", "selfish" or "inflate".
        #[serde(skip_serializing_if = "Option::is_none")]
        attack: Option<Attack> = None, sweep [None, None, Some(Attack::Selfish), Some(Attack::Inflate)];
        /// The attacker's share of all hash power.
        attacker_power: Share = Share::from_ppm(100_000), to Share::from_ppm(990_000), sweep [100_000, 300_000].map(Share::from_ppm);
        /// Whether a double spender pays only when it has found the first block of its secret chain.
        premine: bool = true;
        /// How many blocks behind a double spender gives up, and begins again with other coins.
        give_up_behind: u32 = 10, from 1, to 10_000;
        /// A bug to plant: `faultlab explain chain` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a chain scenario.
    pub struct Load in "workload" {
        /// The mean time between two payments of honest customers, and between two races of an attacker.
        payment_every: Span = Span::from_secs(1_200), from MILLISECOND;
    }
}

faultlab_scenario::planted_bugs! {
    "chain";
    LongestChain = "longest-chain", caught by "most-work-wins" in "longest_chain":
        "A node follows the chain with the most blocks, not with the most work. Needs branches with different difficulties.";
        "Libplanet did so until it added a total difficulty (libplanet issue 459). Many easy blocks are cheaper than a few hard ones.";
    ReorgDropsPayments = "reorg-drops-payments", caught by "payments-are-included" in "reorg_drops_payments":
        "The payments of abandoned blocks do not return to the pool, so they are never mined again. Needs a reorganisation.";
        "The Stratis full node lost them (StratisBitcoinFullNode issue 1686).";
    WalletIgnoresReorgs = "wallet-ignores-reorgs", caught by "the-wallet-matches-the-chain" in "wallet_ignores_reorgs":
        "The wallet keeps the payments of abandoned blocks, and goes on counting their confirmations. Needs a reorganisation.";
        "bp-wallet never removed a transaction from its cache (bp-wallet issue 80).";
    DuplicateInputs = "duplicate-inputs", caught by "no-coin-is-spent-twice" in "duplicate_inputs":
        "A node checks that each input is unspent, but not that the inputs differ. Needs a miner that exploits it.";
        "This was CVE-2018-17144 in Bitcoin Core.";
    RefusesLargeBlocks = "refuses-large-blocks", caught by "most-work-wins" in "refuses_large_blocks":
        "Every third miner runs an old version that refuses valid blocks with more than three transactions. These miners continue on a chain of their own.";
        "Bitcoin forked in March 2013, because versions before 0.8 ran out of database locks on a large block (BIP 50).";
}

faultlab_scenario::counters! {
    /// Payments for which the merchant has shipped
    ACCEPTED = "accepted";
    /// Accepted payments whose coins went back to the attacker
    REVERSED = "reversed";
    /// Payments that the attacker made in order to take them back
    ATTACKS = "attacks";
    /// Secret chains that the attacker abandoned
    GIVEN_UP = "attacks_given_up";
}

impl Config {
    fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    fn merchant(&self) -> NodeId {
        NodeId(self.miners)
    }

    fn contradiction(&self) -> Option<SettingProblem> {
        let (listed, miners) = (self.powers.len(), self.miners);
        let (key, message, help) = if listed > miners as usize {
            ("powers", format!("`powers` has {listed} entries for {miners} miners"), "set `miners` too")
        } else if listed == miners as usize && self.powers.iter().all(|power| *power == 0) {
            ("powers", "no honest miner has any hash power".to_owned(), "give one of them at least 1")
        } else if self.pause_if_slower.is_some_and(|factor| !(1..=1_000).contains(&factor)) {
            ("pause_if_slower", "`pause_if_slower` is not between 1 and 1000".to_owned(), "choose a factor such as 2")
        } else {
            return None;
        };
        Some(SettingProblem::config(key, message, help))
    }
}

const GAUGES: &[Gauge<Msg>] = &[Gauge {
    name: "height",
    about: "the height of its tip",
    read: |world, node| Some(network::honest_node(world, node)?.tree.tip().id.height.into()),
}];

const MEASURES: &[Measure] = &[
    Measure::count("blocks", "The height of the best chain", |stats| remarked(stats, "Chain", "blocks")),
    Measure::share("stale_rate", "The share of published blocks that are not in the best chain", |stats| {
        (remarked(stats, "Chain", "stale")? * 1_000_000).checked_div(remarked(stats, "Chain", "published")?)
    }),
    Measure::share("attacker_revenue", "The attacker's share of the blocks of the best chain", |stats| {
        (remarked(stats, "Attacker", "blocks")? * 1_000_000).checked_div(remarked(stats, "Attacker", "of")?)
    }),
];

/// The pattern.
pub struct Chain;

impl Pattern for Chain {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "chain";
    const SUMMARY: &'static str = "proof of work: confirmations, double spending, stale blocks and selfish mining";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "The number of a block is its height, and its hash tells rivals apart. A block at the first difficulty has the work 1000000.";
    const ROLES: &'static [&'static str] = &["miner", "merchant", "attacker", "withholding"];
    const AIMS: &'static [&'static str] = &["merchant"];
    const CLOCKS_STEP: bool = true;
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("reversed", "reversed").out_of("attacks"),
        Headline::remark("attacker's blocks", "Attacker", "blocks").out_of("of"),
        Headline::remark("stale blocks", "Chain", "stale").out_of("published"),
        Headline::counter("accepted", "accepted"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["interval"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.problems()).chain(config.contradiction()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        network::cluster(config, load, true)
    }

    fn load(_: &Config, _: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        crate::no_operations()
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        faultlab_scenario::kit::vary(&mut load.payment_every, &[config.interval, config.interval.times(3)], class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.interval, drift: Share::from_ppm(100_000), any_write_lost: false }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(properties::Chains::new(config)), Box::new(properties::Convergence::new(config))]
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need(&["accepted-payments-stay"], run.has_counted("accepted"), "no payment was accepted");
        run.need(&["accepted-payments-stay"], run.has_counted("attacks"), "no attacker tried to take a payment back");
        let has_ended = run.has_counted("attacks_given_up") || run.has_counted("reversed");
        let is_decided = has_ended || config.attack != Some(Attack::DoubleSpend);
        run.need(&["accepted-payments-stay"], is_decided, "the run ended before the first attack did");
        run.need_healthy_period(&["nodes-converge"]);
        run.need_sound_disks_except(&[]);
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Story::new(config).beside(drawing::Painter::new(config)))
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        GAUGES
    }

    fn measures() -> &'static [Measure] {
        MEASURES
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
