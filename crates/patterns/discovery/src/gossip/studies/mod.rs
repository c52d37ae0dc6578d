//! Published results about failure detection and gossip, measured on the members of this pattern.

mod detection;
mod spreading;
mod timers;

use super::{Config, Gossip, Load, Msg};
use faultlab_core::engine::Span;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{Model, Parameter, Values};

pub(super) const MODELS: &[Model] = &[
    detection::FIRST_DETECTION,
    detection::CRASH,
    detection::LOAD,
    detection::LIFEGUARD,
    spreading::ROUNDS,
    spreading::RESIDUE,
    timers::MEMBERLIST,
    timers::PHI,
    timers::CATALOG,
];

const fn members(default: u32, least: u32, most: u32) -> Parameter {
    Parameter::count("members", "How many members the cluster has", default, least, most)
}

/// The defaults, for as many members as the reader has chosen.
fn lan(values: &Values) -> Config {
    Config { members: values.count("members"), ..Config::default() }
}

/// An interval of a century: a timer with it practically never fires in a trial.
const NEVER: Span = Span::from_secs(100 * 365 * 86_400);

/// The same without probes and exchanges of views, which would carry news too.
fn idle(values: &Values) -> Config {
    Config { probe_interval: NEVER, sync_interval: NEVER / 10, reconnect_interval: NEVER, ..lan(values) }
}

/// A cluster that has just started. Its messages take 0.1 ms, and none is lost.
fn started(config: &Config, seed: u64) -> World<Msg> {
    let mut setup = Setup::new(Gossip::cluster(config, &Load::default()), seed, Span::from_secs(3_600));
    setup.network.latency = Distribution::Constant(Span::from_micros(100));
    setup.sync = Distribution::Constant(Span::ZERO);
    let mut world = World::new(setup);
    world.run_for(Span::ZERO);
    world
}

/// memberlist's shortest suspicion in a local network, in milliseconds.
fn shortest_suspicion(members: f64) -> f64 {
    4_000.0 * libm::log10(members).max(1.0)
}
