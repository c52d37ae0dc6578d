//! Double spending, selfish mining and stale blocks, against their formulas.

use super::message::{Msg, Record};
use super::network::{Topology, cluster, honest_node};
use super::tree::Tree;
use super::{Attack, Config, GIVEN_UP, Load, REVERSED};
use crate::binomial;
use faultlab_core::engine::Span;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

pub(super) const MODELS: &[Model] = &[DOUBLE_SPEND, SELFISH, STALE, SIMBLOCK];

const DOUBLE_SPEND: Model = Model::new(
    "chain-double-spend",
    "How often an attacker takes back a payment that the merchant has accepted",
    |values| {
        let (q, z) = (values.float("attacker"), values.count("confirmations"));
        let case = |name: &str, lead| Prediction::new(name, Measurement::Happens).share(overtakes(q, z, lead), By::Formula);
        let nakamoto = format!("Nakamoto's approximation gives {:.2}%", 100.0 * nakamoto(q, z));
        vec![case("with one block in advance", 1).with_remark(nakamoto), case("without it", 0)]
    },
    |values, case, seed| {
        // So far behind, the attacker's chance is below 1 in 10,000.
        let q = values.float("attacker");
        let give_up_behind = libm::ceil(libm::log(1e-4) / libm::log(q / (1.0 - q))) as u32 + values.count("confirmations");
        let config = Config {
            confirmations: values.count("confirmations"),
            premine: case == 0,
            give_up_behind,
            ..duel(Attack::DoubleSpend, values)
        };
        let mut world = world(&config, false, INSTANT, seed);
        while world.stats().note(REVERSED.name) + world.stats().note(GIVEN_UP.name) == 0 && world.step().is_some() {}
        vec![Span::from_nanos(world.stats().note(REVERSED.name))]
    },
)
.with_source(
    "Rosenfeld's analysis of double spending. While the others find z blocks, the attacker with share q finds a negative binomial number. \
     From d blocks behind it gets ahead with probability (q/p)^(d+1), where p = 1 - q",
    "Messages take no time, and the difficulty is constant. The attacker needs a longer chain, and gives up when its chance is below 0.01%",
)
.with_parameters(&[
    Parameter::percent("attacker", "The attacker's share of the hash power", 10, 1, 45).because("near one half an attack hardly ever ends"),
    Parameter::count("confirmations", "How many blocks the merchant waits for", 2, 1, 30),
])
.with_trials(4_000);

/// The probability of success for an attacker that begins with `lead` blocks.
fn overtakes(q: f64, z: u32, lead: u32) -> f64 {
    let p = 1.0 - q;
    let fails_with = |found: u32| {
        let chance = binomial(found + z - 1, found) * libm::pow(p, z.into()) * libm::pow(q, found.into());
        chance * (1.0 - libm::pow(q / p, (z + 1 - lead - found).into()))
    };
    1.0 - (0..=z - lead).map(fails_with).sum::<f64>()
}

/// The same with a Poisson number of blocks, as if the others took exactly their mean time.
fn nakamoto(q: f64, z: u32) -> f64 {
    let odds = q / (1.0 - q);
    let mean = f64::from(z) * odds;
    let poisson = |found: u32| (1..=found).fold(libm::exp(-mean), |chance, next| chance * mean / f64::from(next));
    1.0 - (0..=z).map(|found| poisson(found) * (1.0 - libm::pow(odds, (z - found).into()))).sum::<f64>()
}

const SELFISH: Model = Model::new(
    "chain-selfish-mining",
    "Which share of the chain a selfish miner gets",
    |values| {
        let (alpha, gamma) = (values.float("attacker"), values.float("followers"));
        let gain = alpha * (1.0 - alpha) * (1.0 - alpha) * (4.0 * alpha + gamma * (1.0 - 2.0 * alpha)) - alpha * alpha * alpha;
        let revenue = gain / (1.0 - alpha * (1.0 + (2.0 - alpha) * alpha));
        let threshold = format!("selfish mining pays above {:.1}% of the power", 100.0 * (1.0 - gamma) / (3.0 - 2.0 * gamma));
        vec![percentage("the attacker's blocks, of 100", revenue).with_remark(threshold)]
    },
    |values, _, seed| {
        let config = Config { switch_in_ties: values.share("followers"), ..duel(Attack::Selfish, values) };
        grow(&config, false, INSTANT, 4_000, seed, |_, tree| {
            let own = tree.active().iter().filter(|block| block.miner > config.merchant()).count();
            ratio(100 * own as u64, tree.tip().id.height.into())
        })
    },
)
.with_source(
    "Eyal and Sirer's revenue for the share a, if the share g of the others follows the attacker in a tie: \
     (a (1-a)^2 (4a + g (1-2a)) - a^3) / (1 - a (1 + (2-a) a))",
    "Messages take no time, and the difficulty is constant. g is the setting switch_in_ties. Each trial has 4,000 blocks",
)
.with_parameters(&[
    Parameter::percent("attacker", "The attacker's share of the hash power", 25, 5, 45).because("near one half its lead hardly ever ends"),
    Parameter::percent("followers", "The honest power that follows the attacker in a tie", 50, 0, 100),
])
.with_trials(24);

const STALE: Model = Model::new(
    "chain-stale-blocks",
    "How many blocks are stale, because another miner had found one first",
    |values| {
        let (delay, miners) = (values.float("delay") / values.float("interval"), values.float("miners"));
        let alone = libm::exp(-delay / miners);
        let blocks_per_height = (1.0 - alone) * miners + alone;
        let many = format!("with many miners, d/(T+d) gives {:.2}", 100.0 * delay / (1.0 + delay));
        vec![percentage("stale blocks, of 100", 1.0 - 1.0 / blocks_per_height).with_remark(many)]
    },
    |values, _, seed| {
        let miners = values.count("miners");
        let config = Config { miners, peers: miners, interval: values.length("interval"), ..constant_difficulty() };
        grow(&config, false, values.length("delay") / 3, 1_000, seed, stale_percentage)
    },
)
.with_source(
    "For the delay d after a new block, only its finder mines on it. So a height takes n (1 - x) + x intervals T, with x = exp(-d/nT), \
     and one block of those counts. For many miners the stale share is d/(T+d)",
    "n equal miners, all connected directly; announcement, request and block take d together. Each trial has 1,000 blocks",
)
.with_parameters(&[
    Parameter::count("miners", "How many miners there are", 20, 10, 300),
    Parameter::length("delay", "How long a block takes to all others", Span::from_secs(1), Span::from_millis(3), Span::from_secs(600)),
    Parameter::length("interval", "The mean time between blocks", Span::from_secs(10), Span::from_millis(10), Span::from_secs(3_600)),
])
.with_problem(|values| {
    let too_slow = values.length("delay").times(2) > values.length("interval");
    too_slow.then(|| ("the formula neglects long forks, which so much delay causes".into(), "choose a `delay` of at most half the `interval`".into()))
})
.with_trials(16);

const SIMBLOCK: Model = Model::new(
    "chain-simblock",
    "The stale blocks of 300 relaying nodes, beside the simulator SimBlock",
    |_| vec![Prediction::new("stale blocks, of 100", Measurement::Count).mean(100.0 * 122.0 / 1_122.0, 0.15, By::Simulation)],
    |_, _, seed| {
        let config = Config { miners: 300, peers: 4, interval: Span::from_secs(10), ..constant_difficulty() };
        let hops: Vec<_> = Topology::new(&config).distances().map(u64::from).collect();
        let latency = Span::from_millis(1_150).times(hops.len() as u64) / (3 * hops.iter().sum::<u64>());
        grow(&config, true, latency, 500, seed, stale_percentage)
    },
)
.with_source(
    "One run of SimBlock with 300 nodes and an interval of 10 s had a mean delay of 1.15 s, and 122 stale blocks among 1,122",
    "Equal miners on a random network, whose one latency is chosen to give that mean delay. SimBlock's count has a standard error of 8%",
)
.with_trials(4);

/// Small enough that no block is found meanwhile.
const INSTANT: Span = Span::from_micros(1);

/// A share whose measured mean may be off by three standard errors or so.
fn percentage(name: &str, share: f64) -> Prediction {
    Prediction::new(name, Measurement::Count).mean(100.0 * share, 0.015 / libm::sqrt(share), By::Formula)
}

fn constant_difficulty() -> Config {
    Config { retarget: u32::MAX, ..Config::default() }
}

/// One honest miner against the attacker.
fn duel(attack: Attack, values: &Values) -> Config {
    Config { miners: 1, attack: Some(attack), attacker_power: values.share("attacker"), ..constant_difficulty() }
}

fn world(config: &Config, relays: bool, latency: Span, seed: u64) -> World<Msg> {
    const YEARS: Span = Span::from_secs(1_000_000_000);
    // The merchant must pass on the attacker's payment.
    let relays = relays || config.attack == Some(Attack::DoubleSpend);
    let mut setup = Setup::new(cluster(config, &Load { payment_every: Span::MAX }, relays), seed, YEARS);
    setup.network.latency = Distribution::Constant(latency);
    setup.sync = Distribution::Constant(Span::ZERO);
    World::new(setup)
}

/// Measures the merchant's tree when it has reached this height.
fn grow(
    config: &Config,
    relays: bool,
    latency: Span,
    height: u32,
    seed: u64,
    measure: impl Fn(&World<Msg>, &Tree) -> Span,
) -> Vec<Span> {
    let mut world = world(config, relays, latency, seed);
    while world.step().is_some() {
        if world.acted().contains(&config.merchant())
            && let Some(node) = honest_node(&world, config.merchant())
            && node.tree.tip().id.height >= height
        {
            return vec![measure(&world, &node.tree)];
        }
    }
    Vec::new()
}

/// Counts on the disks of the miners, because a stale block is not relayed to all nodes.
fn stale_percentage(world: &World<Msg>, tree: &Tree) -> Span {
    let height = tree.tip().id.height;
    let found_by = |node| {
        let is_own = |record: &&Record| matches!(record, Record::Block(block) if block.miner == node && block.id.height <= height);
        world.node(node).disk().records.iter().filter(is_own).count() as u64
    };
    let found: u64 = world.ids().map(found_by).sum();
    ratio(100 * (found - u64::from(height)), found)
}
