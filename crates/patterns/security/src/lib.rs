//! Nodes that lie, and whom to trust.

pub mod bft;
pub mod chain;
pub mod trust;

use faultlab_core::actor::Protocol;
use faultlab_core::engine::Span;
use faultlab_core::sim::workload;
use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("security", "nodes that lie, and whom to trust", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 3] = [&bft::Bft, &chain::Chain, &trust::Trust];

/// The load of a pattern without clients.
fn no_operations<P: Protocol>() -> (Box<dyn workload::Workload<P>>, workload::Pace) {
    (Box::new(workload::Nothing), workload::Pace::Closed { think: Span::from_secs(1).into() })
}

/// In how many ways `k` of `n` can be chosen.
fn binomial(n: u32, k: u32) -> f64 {
    (0..k).fold(1.0, |ways, taken| ways * f64::from(n - taken) / f64::from(taken + 1))
}
