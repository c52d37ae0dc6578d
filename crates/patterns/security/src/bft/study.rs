//! Exact results: the time and the messages of a height, and the partitions in which twins cause a fork.

use super::message::{Block, Msg};
use super::validator_set::ValidatorSet;
use super::{Config, nodes};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::network::LinkSettings;
use faultlab_core::engine::{NodeId, Share, Span, Time};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::kit::identity::Identity;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

pub(super) const MODELS: &[Model] = &[GOOD_HEIGHT, DEAD_PROPOSERS, TWINS];

/// Only rounding may differ.
const EXACT: f64 = 1e-9;
const LATENCY: Parameter = Parameter::length(
    "latency",
    "How long a message takes",
    Span::from_millis(50),
    Span::from_millis(1),
    Span::from_millis(900),
);

const GOOD_HEIGHT: Model = Model::new(
    "bft-height",
    "How long a height takes without faults, and how many messages",
    |values| {
        let n = values.float("validators");
        vec![
            Prediction::new(format!("time until {n} validators have committed"), Measurement::Length)
                .mean(3.0 * values.float("latency"), EXACT, By::Formula),
            Prediction::new("messages", Measurement::Count).mean((n - 1.0) * (2.0 * n + 1.0), EXACT, By::Formula),
        ]
    },
    |values, case, seed| {
        let config = Config { validators: values.count("validators"), ..quiet() };
        let world = first_block(setup(&config, &ValidatorSet::new(&config), values.length("latency"), seed), 0);
        let messages = world.stats().kinds().values().map(|kind| kind.sent).sum();
        vec![if case == 0 { world.now().since(Time::ZERO) } else { ratio(messages, 1) }]
    },
)
.with_source(
    "A proposal, a prevote and a precommit follow each other: three delays. The proposer sends n - 1 messages, and each of n \
     validators sends two votes to n - 1 others: (n - 1)(2n + 1)",
    "Every message takes the same time, syncs take none, and nothing is relayed",
)
.with_parameters(&[Parameter::count("validators", "How many validators there are", 4, 2, 200), LATENCY]);

const DEAD_PROPOSERS: Model = Model::new(
    "bft-dead-proposers",
    "How long a height takes whose first proposers are down",
    |values| {
        let case = |dead: u32| {
            let k = f64::from(dead);
            let timeouts = k * (values.float("propose") + values.float("precommit")) + k * (k - 1.0) * values.float("delta");
            let time = (2.0 * k + 3.0) * values.float("latency") + timeouts;
            Prediction::new(format!("{dead} down in a row"), Measurement::Length).mean(time, EXACT, By::Formula)
        };
        (1..=values.count("dead")).map(case).collect()
    },
    |values, case, seed| {
        let dead = case as u32 + 1;
        let config = Config {
            validators: 3 * dead + 1,
            timeout_propose: values.length("propose"),
            timeout_precommit: values.length("precommit"),
            timeout_delta: values.length("delta"),
            ..quiet()
        };
        let mut setup = setup(&config, &ValidatorSet::new(&config), values.length("latency"), seed);
        // The first proposer would send its proposal before a crash at time zero.
        setup.links = (0..dead).flat_map(|from| (0..config.validators).map(move |to| (from, to))).map(|(from, to)| cut(&setup, from, to)).collect();
        vec![first_block(setup, dead).now().since(Time::ZERO)]
    },
)
.with_source(
    "A round without a proposer takes the propose timeout, two delays for the nil votes, and the precommit timeout. Both timeouts grow by \
     delta a round. So k such rounds and a good one take (2k + 3) delays + k (propose + precommit) + k (k - 1) delta",
    "3k + 1 validators; every message takes the same time, and syncs take none. The default timeouts are CometBFT's",
)
.with_parameters(&[
    Parameter::count("dead", "The most proposers that are down in a row", 3, 1, 12),
    LATENCY,
    Parameter::length("propose", "timeout_propose", Span::from_secs(3), Span::from_millis(2), Span::from_secs(60)),
    Parameter::length("precommit", "timeout_precommit", Span::from_secs(1), Span::from_millis(1), Span::from_secs(60)),
    Parameter::length("delta", "timeout_delta", Span::from_millis(500), Span::ZERO, Span::from_secs(60)),
])
.with_problem(|values| {
    let too_short = values.length("propose") <= values.length("latency");
    too_short.then(|| ("the proposal would arrive after its timeout".into(), "choose `propose` above `latency`".into()))
});

const TWINS: Model = Model::new(
    "bft-twins",
    "In how many splits of the network twins cause a fork",
    |values| {
        let case = |case| {
            let Split { validators, twins, quorum } = Split::of(values, case);
            let all = twins * ((1 << (validators + twins - 1)) - 1);
            let name = format!("{twins} of {validators} with a twin, quorum {quorum}: forks in {all} cases");
            Prediction::new(name, Measurement::Count).mean(Split::of(values, case).expected_forks(), EXACT, By::Formula)
        };
        (0..3).map(case).collect()
    },
    |values, case, seed| vec![ratio(Split::of(values, case).measured_forks(seed), 1)],
)
.with_source(
    "The method of Twins (arXiv:2004.10617): try every split of the nodes in two, with each twin as the only proposer. A fork needs the \
     proposer's nodes on different sides, and on each side a quorum of keys and a correct validator. The formula counts those splits",
    "Equal power; the split lasts; every message takes the same time",
)
.with_parameters(&[
    Parameter::count("validators", "How many validators there are", 4, 4, 8).because("the splits double with each node"),
    Parameter::count("twins", "How many have a twin; the last case has one more", 1, 1, 2),
]);

/// One case of [`TWINS`].
#[derive(Clone, Copy)]
struct Split {
    validators: u32,
    twins: u32,
    quorum: u32,
}

impl Split {
    /// The settings as they are, with a quorum that is too small, and with one more twin.
    fn of(values: &Values, case: usize) -> Self {
        let validators = values.count("validators");
        let quorum = validators * 2 / 3 + 1 - u32::from(case == 1);
        Self { validators, twins: values.count("twins") + u32::from(case == 2), quorum }
    }

    fn expected_forks(self) -> f64 {
        let choose = crate::binomial;
        let (others, correct) = (self.twins - 1, self.validators - self.twins);
        let mut forks = 0.0;
        // Of the other pairs, `apart` are separated in one of two ways, and `left` are on the left side together.
        for apart in 0..=others {
            for left in 0..=others - apart {
                let pairs = choose(others, apart) * f64::from(1 << apart) * choose(others - apart, left);
                let right = others - apart - left;
                let has_quorum = |pairs: u32, correct: u32| 1 + apart + pairs + correct >= self.quorum;
                let forking = (1..correct).filter(|here| has_quorum(left, *here) && has_quorum(right, correct - here));
                forks += pairs * forking.map(|here| choose(correct, here)).sum::<f64>();
            }
        }
        forks * f64::from(self.twins)
    }

    fn measured_forks(self, seed: u64) -> u64 {
        let splits = 1..1_u32 << (self.validators + self.twins - 1);
        let cases = (0..self.twins).flat_map(|proposer| splits.clone().map(move |left| (proposer, left)));
        cases.filter(|(proposer, left)| self.forks(Identity(*proposer), *left, seed)).count() as u64
    }

    /// Whether correct validators commit different first blocks. `left` has a bit for each node on one side.
    fn forks(self, proposer: Identity, left: u32, seed: u64) -> bool {
        let config = Config { validators: self.validators, twins: self.twins, ..quiet() };
        let mut set = ValidatorSet::new(&config);
        set.quorum = self.quorum;
        set.rotation = set.rotation.iter().map(|_| proposer).collect();
        let mut setup = setup(&config, &set, Span::from_millis(50), seed);
        setup.duration = Span::from_secs(20);
        let all = 0..self.validators + self.twins;
        let links = all.clone().flat_map(|from| all.clone().map(move |to| (from, to)));
        let across = links.filter(|(from, to)| (left >> from) & 1 != (left >> to) & 1);
        setup.links = across.map(|(from, to)| cut(&setup, from, to)).collect();
        let mut world = World::new(setup);
        while world.step().is_some() {}
        let first = |node| Some(world.confirmed(NodeId(node)).chain.first()?.block);
        let blocks: Vec<Block> = (self.twins..self.validators).filter_map(first).collect();
        blocks.iter().any(|block| *block != blocks[0])
    }
}

/// Settings with one height and no gossip.
fn quiet() -> Config {
    let never = Span::from_secs(1_000_000);
    Config { gossip: never, timeout_commit: never, ..Config::default() }
}

fn setup(config: &Config, set: &ValidatorSet, latency: Span, seed: u64) -> Setup<Msg> {
    let mut setup = Setup::new(nodes(config, set), seed, Span::from_secs(100_000));
    setup.network.latency = Distribution::Constant(latency);
    setup.sync = Distribution::Constant(Span::ZERO);
    setup
}

/// A link that loses everything.
fn cut(setup: &Setup<Msg>, from: u32, to: u32) -> (NodeId, NodeId, LinkSettings) {
    (NodeId(from), NodeId(to), LinkSettings { loss: Share::ALWAYS, ..setup.network.clone() })
}

/// Runs until all validators from this one on have committed a block.
fn first_block(setup: Setup<Msg>, from: u32) -> World<Msg> {
    let mut world = World::new(setup);
    while world.ids().skip(from as usize).any(|node| world.node(node).disk().chain.is_empty()) && world.step().is_some()
    {
    }
    world
}
