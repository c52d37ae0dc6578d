//! Devices and clients at the edge of a network.

pub mod federated;
pub mod twin;

use faultlab_core::engine::Span;
use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("edge", "devices and clients at the edge of a network", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 2] = [&twin::Twin, &federated::Federated];

/// A real number as the measurement of a study.
fn measured(number: f64) -> Span {
    faultlab_scenario::study::ratio(libm::round(number * 1e6) as u64, 1_000_000)
}
