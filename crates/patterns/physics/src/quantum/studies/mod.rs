//! Known results, measured on the same nodes that scenarios run.

mod chains;
mod keys;
mod markov;

use super::message::Msg;
use super::{Config, Quantum};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::study::{Model, Values};
use faultlab_scenario::{NoSettings, Pattern};

pub(super) const MODELS: &[Model] =
    &[chains::DELIVERY_TIME, chains::ONE_REPEATER, chains::SWAP_AND_PURIFY, chains::BARRETT_KOK, keys::BB84];

/// A world in which messages take no time, as in the formulas.
fn world(config: &Config, seed: u64) -> World<Msg> {
    let mut setup = Setup::new(Quantum::cluster(config, &NoSettings {}), seed, Span::from_secs(10_000_000));
    setup.network.latency = Distribution::Constant(Span::ZERO);
    World::new(setup)
}

/// A parameter that is a percentage.
fn share(values: &Values, name: &str) -> Share {
    Share::from_ppm(libm::round(values.float(name) * 1e6) as u32)
}

/// A number from 0 to 1 as a measurement in percent.
fn percent(number: f64) -> Span {
    Span::from_nanos(libm::round(number * 1e8) as u64)
}
