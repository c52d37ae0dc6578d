//! Faults of a drawn plan that target clients.
//!
//! A client that restarts has forgotten its request numbers and leaves its transactions open. A client that was paused acts on a lease
//! that has ended. No fault of a server has these effects.

use super::moments::MOMENT;
use crate::faults::spread::log_uniform;
use crate::faults::table::FaultTable;
use crate::tables::select::Selector;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_core::sim::fault::Targets;

/// How long a client is down or paused.
const AWAY: SpanRange = SpanRange { min: MOMENT, max: Span::from_secs(1) };

/// Draws crashes and pauses of these clients, which are over at `end`.
///
/// A file must not target a node that is down. So the faults of one client do not overlap, and none are drawn if the `written` faults
/// name any nodes to crash or pause.
pub(super) fn draw(clients: &[String], written: &[FaultTable], end: Span, rng: &mut Stream) -> Vec<FaultTable> {
    let mut stopped = written.iter().flat_map(|fault| [&fault.crash, &fault.pause]).flatten();
    if clients.is_empty() || end <= AWAY.max || stopped.any(|who| matches!(who.0, Targets::Named(_))) {
        return Vec::new();
    }
    let (mut faults, mut away) = (Vec::new(), Vec::new());
    for _ in 0..rng.one_of(&[0, 0, 2, 6]) {
        let at = rng.span(SpanRange::new(Span::ZERO, end - AWAY.max));
        let lasts = log_uniform(AWAY, rng);
        let name = &clients[rng.below(clients.len() as u64) as usize];
        let client = Some(Selector(Targets::Named(vec![name.clone()])));
        let fault = match rng.below(2) {
            0 => FaultTable { crash: client, ..FaultTable::at(at, lasts) },
            _ => FaultTable { pause: client, ..FaultTable::at(at, lasts) },
        };
        if away.iter().all(|&(other, from, until)| other != name || at + lasts < from || until < at) {
            away.push((name, at, at + lasts));
            faults.push(fault);
        }
    }
    faults
}
