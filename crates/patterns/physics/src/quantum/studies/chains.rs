//! Rates and fidelities of links and chains.

use super::markov::Chain;
use super::{percent, share, world};
use crate::quantum::chain::physics::Physics;
use crate::quantum::message::Msg;
use crate::quantum::{ATTEMPTS, Config, FAILED_PURIFICATIONS, LINK_PAIRS, PAIRS};
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::World;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const SLOT: Span = Span::from_millis(1);
const FOR_EVER: Span = Span::from_secs(86_400);

/// A chain with slots of a millisecond, whose pairs neither decay nor expire.
fn ideal(repeaters: u32, link_success: Share) -> Config {
    Config {
        repeaters,
        link_success: Some(link_success),
        distance: 0,
        preparation: SLOT,
        coherence: FOR_EVER.times(1_000),
        cutoff: FOR_EVER,
        timeout: FOR_EVER,
        ..Config::default()
    }
}

/// Runs a chain until it has delivered so many pairs.
fn deliver(config: &Config, pairs: u64, seed: u64) -> World<Msg> {
    let mut world = world(config, seed);
    while world.stats().note(PAIRS.name) < pairs && world.step().is_some() {}
    world
}

fn slots_per_pair(world: &World<Msg>) -> Span {
    ratio(world.now().as_nanos() / SLOT.as_nanos(), world.stats().note(PAIRS.name))
}

fn mean_fidelity(config: &Config, world: &World<Msg>) -> Span {
    let (pairs, sum) = world.actor::<Physics>(config.environment()).expect("a chain has physics").delivered();
    percent(sum / pairs as f64)
}

pub(super) const DELIVERY_TIME: Model = Model::new(
    "repeater-chain",
    "How many slots an empty chain needs for its first pair",
    |values| swap_successes(values).into_iter().map(|swaps| delivery_time(values, swaps)).collect(),
    |values, case, seed| {
        let config = Config {
            swap_success: swap_successes(values)[case],
            cutoff: SLOT.times(values.count("cutoff").into()),
            ..ideal(values.count("nodes") - 2, share(values, "link"))
        };
        vec![slots_per_pair(&deliver(&config, 1, seed))]
    },
)
.with_source(
    "Iñesta, Vardoyan, Scavuzzo and Wehner, arXiv:2207.06533. The notebook in their repository gives the values at the defaults. \
     The formula is the exact solution of their Markov chain",
    "Messages take no time. Repeaters swap as soon as possible, and a swapped pair keeps the greater age",
)
.with_parameters(&[
    Parameter::count("nodes", "Nodes, with both ends", 5, 3, 6).because("the Markov chain grows exponentially"),
    Parameter::percent("link", "The probability that a link succeeds in a slot", 90, 30, 100),
    Parameter::percent("swap", "The probability that a swap succeeds, in the second case", 50, 50, 100),
    Parameter::count("cutoff", "The age in slots at which a pair is discarded", 2, 1, 6),
])
.with_trials(20_000);

fn swap_successes(values: &Values) -> [Share; 2] {
    [Share::from_ppm(1_000_000), share(values, "swap")]
}

fn delivery_time(values: &Values, swaps: Share) -> Prediction {
    let chain = Chain {
        links: values.count("nodes") - 1,
        link_success: values.float("link"),
        swap_success: f64::from(swaps.as_ppm()) / 1e6,
        cutoff: values.count("cutoff"),
    };
    let case = format!("slots, if {swaps} of swaps succeed");
    let prediction = Prediction::new(case, Measurement::Count).mean(chain.mean_slots(), 0.01, By::Formula);
    let printed = match (chain.links, share(values, "link").as_ppm(), chain.cutoff, swaps.as_ppm()) {
        (4, 900_000, 2, 1_000_000) => 1.388_770,
        (4, 900_000, 2, 500_000) => 9.346_904,
        _ => return prediction,
    };
    prediction.mean(printed, 0.01, By::Print("Iñesta and others"))
}

pub(super) const ONE_REPEATER: Model = Model::new(
    "one-repeater",
    "How long two links wait for each other, and what that costs in fidelity",
    |values| {
        let p = values.float("link");
        let fresh = (4.0 * values.float("fidelity") - 1.0) / 3.0;
        // The link that succeeds first waits k slots with a probability that falls by 1 - p with each slot.
        let kept = (1.0 - p) * libm::exp(-1.0 / f64::from(values.count("coherence")));
        let w = fresh * fresh * p / (2.0 - p) * (1.0 + kept) / (1.0 - kept);
        vec![
            Prediction::new("slots for a pair", Measurement::Count).mean((3.0 - 2.0 * p) / (p * (2.0 - p)), 0.01, By::Formula),
            Prediction::new("fidelity in %", Measurement::Count).mean(25.0 + 75.0 * w, 0.0025, By::Formula),
        ]
    },
    |values, case, seed| {
        let config = Config {
            fidelity: share(values, "fidelity"),
            coherence: SLOT.times(values.count("coherence").into()),
            cutoff: Span::from_secs(60),
            ..ideal(1, share(values, "link"))
        };
        let world = deliver(&config, 1_000, seed);
        vec![if case == 0 { slots_per_pair(&world) } else { mean_fidelity(&config, &world) }]
    },
)
.with_source(
    "The greater of two geometric waits has the mean (3 - 2p) / (p (2 - p)). The earlier pair decays for their difference",
    "Messages take no time, swaps succeed, and no pair reaches the cut-off",
)
.with_parameters(&[
    Parameter::percent("link", "The probability that a link succeeds in a slot", 10, 1, 100),
    Parameter::percent("fidelity", "The fidelity of a fresh pair", 95, 25, 100),
    Parameter::count("coherence", "The slots in which the Werner parameter falls by a factor of e", 50, 1, 100_000),
])
.with_trials(100);

pub(super) const SWAP_AND_PURIFY: Model = Model::new(
    "swap-and-purify",
    "What a swap and a purification make of two equal pairs",
    |values| {
        let f = values.float("fidelity");
        // Each of the three other Bell states has this weight.
        let e = (1.0 - f) / 3.0;
        let success = f * f + 2.0 * f * e + 5.0 * e * e;
        let case = |name: &str, value: f64, within| {
            Prediction::new(format!("{name}, in %"), Measurement::Count).mean(100.0 * value, within, By::Formula)
        };
        vec![
            case("fidelity after a swap", f * f + 3.0 * e * e, 1e-5),
            case("fidelity after a purification", (f * f + e * e) / success, 1e-5),
            case("purifications that succeed", success, 0.01),
        ]
    },
    |values, case, seed| {
        let chain = ideal(u32::from(case == 0), Share::from_ppm(1_000_000));
        let config = Config { fidelity: share(values, "fidelity"), purify: case > 0, ..chain };
        let pairs = if case == 2 { 1_000 } else { 10 };
        let world = deliver(&config, pairs, seed);
        let failed = world.stats().note(FAILED_PURIFICATIONS.name);
        vec![if case == 2 { ratio(100 * pairs, pairs + failed) } else { mean_fidelity(&config, &world) }]
    },
)
.with_source(
    "A Werner state is a mixture of the four Bell states. The formulas count the combinations of two such mixtures",
    "Gates are perfect, and pairs do not wait",
)
.with_parameters(&[Parameter::percent("fidelity", "The fidelity of both pairs", 90, 25, 100)])
.with_trials(20);

pub(super) const BARRETT_KOK: Model = Model::new(
    "barrett-kok",
    "The share of attempts that entangle the two ends of a link",
    |values| {
        let distance = values.count("distance");
        let arm = values.float("detector") * libm::pow(10.0, -0.01 * f64::from(distance));
        let case = Prediction::new(format!("successes in 100 attempts at {distance} km"), Measurement::Count).mean(100.0 * arm * arm / 2.0, 0.03, By::Formula);
        let is_default = (distance, share(values, "detector").as_ppm()) == (20, 900_000);
        vec![if is_default { case.mean(15.7, 0.06, By::Print("SeQUeNCe 0.8.5")) } else { case }]
    },
    |values, _, seed| {
        let config = Config {
            distance: values.count("distance"),
            detector: share(values, "detector"),
            link_success: None,
            ..ideal(0, Share::NEVER)
        };
        let stats = deliver(&config, 1_000, seed).into_stats();
        vec![ratio(100 * stats.note(LINK_PAIRS.name), stats.note(ATTEMPTS.name))]
    },
)
.with_source(
    "An attempt succeeds with η²/2, where η covers the fibre to the station and its detector",
    "0.2 dB/km, and memories that always emit. The simulator draws from this formula, so only the comparison with SeQUeNCe tests it",
)
.with_parameters(&[
    Parameter::count("distance", "Kilometres between the two nodes", 20, 0, 100),
    Parameter::percent("detector", "The efficiency of the detectors", 90, 20, 100),
])
.with_trials(20);
