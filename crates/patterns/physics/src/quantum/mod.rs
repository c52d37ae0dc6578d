#![doc = include_str!("README.md")]
//!
//! Reading order: [`werner`], [`message`], then [`chain`] or [`bb84`].

pub mod bb84;
mod chain;
mod chance;
mod config;
mod message;
mod narrator;
mod picture;
mod studies;
pub mod testing;
mod tradeoffs;
pub mod werner;

pub use config::{Config, Mode};

use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Headline, Latency, Narrator, NoSettings, Observer, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff,
};
use message::Msg;

faultlab_scenario::planted_bugs! {
    "quantum";
    ReusedMemory = "reused-memory", caught by "qubits-are-used-once" in "reused_memory":
        "A node applies a herald to whatever its memory holds now. Needs a late or repeated herald, which arrives after the memory was reused.";
        "QuantumSavory.jl issue 303 reports entanglement that is tracked wrongly along a chain. Its pull request 418 proposes unique names for updates that arrive after a slot was reused.";
    PurificationUnchecked = "purification-unchecked", caught by "fidelity-is-reached" in "purification_unchecked":
        "The right end of a link keeps a purified pair without comparing the bits. After a failure one end discards the pair, and the other uses it. Needs `purify`.";
        "SeQUeNCe pull request 272 describes another disagreement after purification: one end delivers the pair while the other goes on purifying.";
    EarlyDelivery = "early-delivery", caught by "ends-agree" in "early_delivery":
        "An end delivers its qubit after the first correction, and does not wait for the last. Needs two repeaters.";
        "QuISP issue 82: if all repeaters swap at once, the ends must total all corrections, and for the right pair.";
    SwapResetsAge = "swap-resets-age", caught by "pairs-are-fresh" in "swap_resets_age":
        "The age of a swapped pair counts from its youngest link, so old noise passes the cut-off.";
        "In the model of Iñesta and others (arXiv:2207.06533) a swapped pair keeps the greater age. A cut-off bounds fidelity only under that rule.";
    NoTimeout = "no-timeout", caught by "memories-become-free" in "no_timeout":
        "A node waits for a herald without a timeout. One lost herald blocks its memory for ever.";
        "The model of Iñesta and others has instant, reliable messages. A protocol that is copied from such a model has no timeout.";
    NoConfirmation = "no-confirmation", caught by "keys-are-equal" in "no_confirmation":
        "Bob accepts his corrected key without comparing hashes. Needs `mode = \"bb84\"`, and a sample that understates the errors.";
        "The error rate is only an estimate, so a correction of that size sometimes fails. The step of confirmation exists for this case.";
    LeakIgnored = "leak-ignored", caught by "keys-are-secret" in "leak_ignored":
        "Alice shortens the key for the eavesdropper, but not for the parity bits that she has published. Needs `mode = \"bb84\"`.";
        "The key rate 1 - 2h(q) subtracts the entropy twice: once for the eavesdropper, and once for correction.";
}

faultlab_scenario::counters! {
    /// Pairs that both ends delivered
    PAIRS = "pairs";
    /// Delivered pairs below `min_fidelity`
    NOISY_PAIRS = "noisy_pairs";
    /// Attempts on all links, up to their last success
    ATTEMPTS = "attempts";
    /// Pairs that links made
    LINK_PAIRS = "link_pairs";
    /// Qubits that were discarded at the cut-off
    EXPIRED = "expired";
    /// Swaps that failed
    FAILED_SWAPS = "failed_swaps";
    /// Purifications that failed
    FAILED_PURIFICATIONS = "failed_purifications";
    /// Waits for a herald or for the end of a block that timed out
    TIMEOUTS = "timeouts";
    /// Bits of confirmed keys
    KEY_BITS = "key_bits";
    /// Pulses in the blocks that Bob received
    PULSES = "pulses";
    /// Bits for which both ends chose the same basis
    SIFTED = "sifted";
    /// Blocks with too many errors for a key
    ABORTED = "aborted";
    /// Blocks whose error correction failed
    UNCONFIRMED = "unconfirmed";
}

const OUTPUT: Property = Property::sometimes(
    "something-is-delivered",
    "Both ends deliver a pair, or they take a BB84 block to a key or an abort",
    "A network that delivers nothing breaks no other property.",
);

/// Reads the counters when the run is over.
struct Output;

impl Monitor<Msg> for Output {
    fn claims(&self) -> Vec<Property> {
        vec![OUTPUT]
    }

    fn interest(&self) -> Interest {
        Interest::NONE
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, _: &World<Msg>, _: &mut Findings) {}

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if [PAIRS, KEY_BITS, ABORTED].iter().any(|counter| world.stats().note(counter.name) > 0) {
            findings.reached(&OUTPUT);
        }
    }
}

/// The pattern.
pub struct Quantum;

impl Pattern for Quantum {
    type Protocol = Msg;
    type Config = Config;
    type Load = NoSettings;

    const NAME: &'static str = "quantum";
    const SUMMARY: &'static str = "a quantum network: entangled pairs through repeaters, and keys with BB84";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "p7:Z@12ms is link pair 7 with the Pauli frame Z, made at 12 ms. p7/p9 is a swapped pair, named by its first and last link. Link i has the ports 2i and 2i+1.";
    const ROLES: &'static [&'static str] = &["end", "repeater", "station"];
    const SELF_CHECKS: &'static [&'static str] = &["qubits-are-used-once"];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("pairs", "pairs"),
        Headline::counter("too noisy", "noisy_pairs"),
        Headline::remark("fidelity", "Pairs", "fidelity_per_mille").in_thousandths(),
        Headline::counter("key bits", "key_bits"),
        Headline::counter("aborted blocks", "aborted"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["timeout", "cutoff"];

    /// Light takes 125 µs from a station to its nodes, and 500 µs from a repeater to the far end, in the default chain.
    fn latency() -> Latency {
        SpanRange::new(Span::from_micros(125), Span::from_micros(500)).into()
    }

    fn problems(config: &Config, _: &NoSettings) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(config.impossible()).collect()
    }

    fn cluster(config: &Config, _: &NoSettings) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.keep_last_exchange();
        match config.mode {
            Mode::Chain => {
                for (place, name) in (0..).zip(names(config)) {
                    cluster.server(name, chain::node::Node::new(config, place));
                }
                for link in 1..=config.links() {
                    cluster.server(format!("station{link}"), chain::Station);
                }
                cluster.environment("physics", chain::physics::Physics::new(config));
            }
            Mode::Bb84 => {
                cluster.server("alice", bb84::ends::Alice::new(config));
                cluster.server("bob", bb84::ends::Bob::new(config));
                cluster.environment("physics", bb84::fibre::Fibre::new(config));
            }
        }
        cluster
    }

    fn load(_: &Config, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(workload::Nothing), workload::Pace::Closed { think: Span::from_secs(1).into() })
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    /// Photons from two nodes must meet at a station, so the clocks of a quantum network are synchronised.
    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.timeout.min(config.cutoff), drift: Share::NEVER, any_write_lost: true }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![
            Box::new(chain::properties::Qubits(config.clone())),
            Box::new(bb84::properties::Keys::default()),
            Box::new(Output),
        ]
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need(&["keys-are-equal", "keys-are-secret"], run.has_counted("key_bits"), "no key was confirmed");
        run.need(
            &["ends-agree", "pairs-are-fresh", "fidelity-is-reached"],
            run.has_counted("pairs"),
            "no pair was delivered at both ends",
        );
        run.need(&["memories-become-free"], run.has_counted("link_pairs"), "no qubit was stored");
        run.need(
            &["memories-become-free"],
            run.length > config.longest_wait(),
            "a node may keep a qubit for longer than the run",
        );
        run.need(&["pairs-are-fresh"], run.length >= config.cutoff, "`cutoff` is longer than the run");
        run.need(
            &["fidelity-is-reached"],
            config.min_fidelity > faultlab_scenario::kit::percent(25),
            "even pure noise has this `min_fidelity`",
        );
        run.need_healthy_period(&["memories-become-free"]);
    }

    fn drawing(config: &Config, _: &NoSettings, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(match config.mode {
            Mode::Chain => narrator::Pairs::new(config).beside(picture::pairs(config)),
            Mode::Bb84 => narrator::Keys::new(config).beside(picture::blocks()),
        })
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

/// The names of the nodes of a chain, from left to right.
fn names(config: &Config) -> Vec<String> {
    let repeaters = (1..=config.repeaters).map(|number| format!("r{number}"));
    ["alice".to_owned()].into_iter().chain(repeaters).chain(["bob".to_owned()]).collect()
}
