//! How soon anti-entropy brings an update to all replicas, against the formula.

use super::properties::behind;
use super::{Config, Crdt, Data, Op};
use crate::keyspace::Load;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values};

pub(super) const CONVERGENCE: Model = Model::new(
    "crdt-convergence",
    "How long after the end of a partition all replicas agree",
    |values| {
        let nodes = f64::from(values.count("nodes"));
        let case = |name, waiting: f64| {
            let mean = values.float("period") * waiting / (waiting + 1.0);
            Prediction::new(name, Measurement::Length).mean(mean, 0.03, By::Formula)
        };
        vec![case("only the isolated replica was updated", nodes - 1.0), case("both sides were updated", nodes)]
    },
    trial,
)
.with_source(
    "Each replica asks all others once in a period T, at its own random moment. If k replicas lack an update, the last of them asks \
     after T k/(k+1) on average, and always within one period",
    "One replica is isolated; messages take 1 us, and disks take no time",
)
.with_parameters(&[
    Parameter::count("nodes", "How many replicas there are", 5, 2, 20),
    Parameter::length("period", "How often a replica asks", Span::from_secs(2), Span::from_millis(10), Span::from_secs(600)),
])
.with_trials(2_000);

fn trial(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let (nodes, anti_entropy) = (values.count("nodes"), values.length("period"));
    let config = Config { nodes, anti_entropy, data: Data::Counter, ..Config::default() };
    let mut setup = Setup::new(Crdt::cluster(&config, &Load::default()), seed, anti_entropy.times(5));
    (setup.network.latency, setup.sync) =
        (Distribution::Constant(Span::from_micros(1)), Distribution::Constant(Span::ZERO));
    let mut world = World::new(setup);
    let replicas: Vec<NodeId> = config.replicas().collect();
    world.partition(&[&replicas[..1], &replicas[1..]]);
    world.run_for(anti_entropy);
    for client in 0..=case as u32 {
        world.request(NodeId(nodes + client), Op::Increment(1));
    }
    world.run_for(anti_entropy);
    world.heal();
    let healed = world.now();
    let agree = world.run_until(|world| behind(world, &replicas).is_empty());
    Vec::from_iter(agree.then(|| world.now().since(healed)))
}
