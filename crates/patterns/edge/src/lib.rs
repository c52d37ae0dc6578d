//! Devices and clients at the edge of a network.

pub mod federated;
mod fixed;
pub mod twin;

use faultlab_core::engine::Span;
use faultlab_core::sim::Stats;
use faultlab_scenario::{AnyPattern, Group};

/// The patterns of this crate.
pub static GROUP: Group = Group::new("edge", "devices and clients at the edge of a network", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 2] = [&twin::Twin, &federated::Federated];

/// A count in the remark that is `about` something.
fn remarked(stats: &Stats, about: &str, name: &str) -> Option<u64> {
    stats.remarks().iter().find(|remark| remark.about == about)?.counts.get(name).copied()
}

/// A real number as the measurement of a study.
fn measured(number: f64) -> Span {
    faultlab_scenario::study::ratio(libm::round(number * 1e6) as u64, 1_000_000)
}
