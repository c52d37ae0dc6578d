//! Plans that end with an outage: servers crash and stay down.
//!
//! All other drawn faults end. A system that never replaces a failed server passes them, because it can wait for the restart. In
//! these plans the other faults end early, so that a long fault-free period shows what the remaining servers do.

use crate::faults::table::FaultTable;
use crate::tables::select::Selector;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_core::sim::fault::Targets;

/// The last faults of a plan.
pub(super) struct Outage {
    /// When the other faults are over.
    pub(super) from: Span,
    pub(super) crashes: Vec<FaultTable>,
}

/// Draws an outage of servers in these roles for one plan in three. It begins well before `end`.
pub(super) fn draw(roles: &[&str], end: Span, rng: &mut Stream) -> Option<Outage> {
    if roles.is_empty() || end < Span::from_secs(1) || rng.below(3) > 0 {
        return None;
    }
    let from = end / 4;
    let count = rng.one_of(&[1, 1, 2, 3]);
    let crash = |_| FaultTable {
        at: rng.span(SpanRange::new(from, from.times(3))),
        crash: Some(Selector(Targets::One(rng.one_of(roles).to_owned()))),
        ..FaultTable::default()
    };
    Some(Outage { from, crashes: (0..count).map(crash).collect() })
}
