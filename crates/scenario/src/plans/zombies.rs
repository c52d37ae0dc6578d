//! Stale leaders: servers that were replaced and do not know it.
//!
//! A stale answer needs several conditions at once. The server that answers is cut off from the others while clients still reach
//! it. The others have made progress meanwhile, and a client has seen it. And the stale leader still believes that it leads,
//! because its clock is slow or because an old answer arrives late. Independent faults hardly ever combine like this, so here they
//! are drawn together.

use super::moments::restart;
use crate::faults::kinds::clocks::ClockDriftTable;
use crate::faults::kinds::messages::DelayTable;
use crate::faults::spread::log_uniform;
use crate::faults::table::FaultTable;
use crate::faults::targets::Candidates;
use crate::file::Scenario;
use crate::pattern::Tolerance;
use crate::tables::machines::ClockTable;
use crate::tables::select::Selector;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Drift, Share, Span, SpanRange};
use faultlab_core::sim::fault::Targets;

/// Draws such combinations, one after the other, which are over at `end`, and the clocks that they need. In half of the plans servers
/// restart meanwhile, as `restarts` says: what they have forgotten by then may mislead those that remember.
pub(super) fn draw(
    plan: &mut Scenario,
    targets: &Candidates,
    tolerance: Tolerance,
    end: Span,
    rng: &mut Stream,
    restarts: &mut Stream,
) {
    let restless = restarts.below(2) == 0;
    let patience = tolerance.patience.max(Span::from_millis(1));
    let lengths = |least, most| SpanRange::new(patience.times(least), patience.times(most));
    let slow = clocks(plan, targets, tolerance.drift);
    let mut at = Span::from_millis(500) + log_uniform(lengths(2, 8), rng);
    while at < end {
        let lasts = log_uniform(lengths(1, 8), rng).min(Span::from_nanos(end.as_nanos() - at.as_nanos()));
        let who = targets.aim(rng);
        let all = Selector(Targets::All);
        // Messages from before arrive when they are no longer true: those that it sent, and the answers of the others.
        for (from, to) in [(&who, &all), (&all, &who)] {
            if rng.below(2) == 0 {
                let before = log_uniform(lengths(1, 4), rng).min(at);
                let delay = Some(Box::new(late(log_uniform(lengths(1, 6), rng), from, to)));
                let from = Span::from_nanos(at.as_nanos() - before.as_nanos());
                plan.fault.push(FaultTable { delay, ..FaultTable::at(from, before) });
            }
        }
        if let Some(by) = slow.filter(|_| rng.below(2) == 0) {
            let clock_drift = Some(ClockDriftTable { who: who.clone(), by });
            plan.fault.push(FaultTable { clock_drift, ..FaultTable::at(at, lasts) });
        }
        if restless && restarts.below(2) == 0 {
            plan.fault.push(restart(targets, at, lasts, restarts));
        }
        let partition = Some(vec![who, Selector(Targets::Rest)]);
        plan.fault.push(FaultTable { partition, ..FaultTable::at(at, lasts) });
        at = at + lasts + log_uniform(lengths(2, 8), rng);
    }
}

/// Makes the clocks of all servers fast, and says how much a fault may slow one down, so that all stay within `bound`. None if
/// there is no room, or if the file has clocks of its own.
fn clocks(plan: &mut Scenario, targets: &Candidates, bound: Share) -> Option<Drift> {
    if bound == Share::NEVER || !plan.clock.is_empty() {
        return None;
    }
    let slowest = Drift::SLOWEST.as_ppm().unsigned_abs();
    let bound = bound.as_ppm().min(slowest);
    let fast = bound.min(slowest - bound);
    let clock = |name: &String| ClockTable {
        node: Selector(Targets::Named(vec![name.clone()])),
        offset: Default::default(),
        drift: Drift::from_ppm(fast as i32),
    };
    if fast > 0 {
        plan.clock = targets.servers.iter().map(clock).collect();
    }
    Some(Drift::from_ppm(-((fast + bound) as i32)))
}

/// All that is said between them comes late.
fn late(by: Span, from: &Selector, to: &Selector) -> DelayTable {
    let by = SpanRange::exactly(by);
    DelayTable { by, kind: None, from: from.clone(), to: to.clone(), count: None, nth: None, every: None, share: None }
}
