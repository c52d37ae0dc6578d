//! What is known about configuration centres in numbers, measured on this implementation.
//!
//! All are models: the reader chooses the parameters, and formula and simulation stand side by side.

mod herd;
mod propagation;
mod reach;

use crate::configuration::config::Config;
use crate::configuration::message::{Change, Msg};
use crate::configuration::pattern::cluster;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::fault::Fault;
use faultlab_core::sim::workload::{Asking, Load, Nothing, Pace};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::study::Model;

pub(super) const ALL: &[Model] = &[propagation::PROPAGATION, herd::HERD, reach::REACH];

/// A world with one operator, who is asked for one change, and whose disks cost nothing.
fn world(config: &Config, latency: Span, change: Option<(Time, Change)>, faults: Vec<Fault>, seed: u64) -> World<Msg> {
    let mut setup = Setup::new(cluster(config, 1), seed, Span::from_secs(1_000_000));
    setup.network.latency = Distribution::Constant(latency);
    setup.sync = Distribution::Constant(Span::ZERO);
    setup.faults = faults;
    let client = NodeId(config.servers + config.instances);
    setup.operations = change.into_iter().map(|(at, op)| Asking { at, client, op }).collect();
    let pace = Pace::Closed { think: Span::from_secs(1).into() };
    setup.load = Some(Load { workload: Box::new(Nothing), pace, from: Time::ZERO, until: Time::MAX });
    World::new(setup)
}

/// A length of time in milliseconds.
fn millis(span: Span) -> f64 {
    span.as_nanos() as f64 / 1e6
}
