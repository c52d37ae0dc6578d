//! Clocks of a drawn plan, within what the pattern tolerates.
//!
//! A guarantee about time, such as a lease, breaks when the clock of the node that relies on it is slow while the clocks of the
//! others are fast. So servers' clocks run fast throughout, and now and then some of them slow down, one after the other. The sum
//! stays within the bounds in both directions.
//!
//! A pattern that claims to need no wall clock also gets steps, as a time server or an operator makes them.

use crate::faults::kinds::clocks::{ClockDriftTable, ClockStepTable};
use crate::faults::spread::log_uniform;
use crate::faults::table::FaultTable;
use crate::faults::targets::Candidates;
use crate::tables::machines::ClockTable;
use crate::tables::select::Selector;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Drift, Share, SignedSpan, Span, SpanRange};
use faultlab_core::sim::fault::Targets;

/// For each server a clock that is fast by up to `bound`, as often as not by all of it.
pub(super) fn fast(servers: &[String], bound: Share, rng: &mut Stream) -> Vec<ClockTable> {
    let clock = |name: &String| -> Option<ClockTable> {
        let most = u64::from(bound.as_ppm());
        let by = if rng.below(2) == 0 { most } else { rng.below(most + 1) };
        let node = Selector(Targets::Named(vec![name.clone()]));
        // A clock that is right is no clock to write down.
        (by > 0).then(|| ClockTable { node, offset: Default::default(), drift: Drift::from_ppm(by as i32) })
    };
    servers.iter().filter_map(clock).collect()
}

/// How long clocks stay slow, and how long they are well in between.
const SLOW: SpanRange = SpanRange { min: Span::from_millis(300), max: Span::from_secs(4) };

/// Clocks of those whom `whom` chooses that slow down by all of `bound`, never two faults at a time, until `end`.
pub(super) fn slow(
    bound: Share,
    end: Span,
    rng: &mut Stream,
    whom: &dyn Fn(&mut Stream) -> Selector,
) -> Vec<FaultTable> {
    let by = Drift::from_ppm(-(bound.as_ppm() as i32));
    let mut faults = Vec::new();
    if bound == Share::NEVER {
        return faults;
    }
    let mut at = Span::from_millis(100) + log_uniform(SLOW, rng);
    while at < end {
        let lasts = log_uniform(SLOW, rng).min(Span::from_nanos(end.as_nanos() - at.as_nanos()));
        let clock_drift = Some(ClockDriftTable { who: whom(rng), by });
        faults.push(FaultTable { clock_drift, ..FaultTable::at(at, lasts) });
        at = at + lasts + log_uniform(SLOW, rng);
    }
    faults
}

/// How far a clock is set.
const STEP: SpanRange = SpanRange { min: Span::from_millis(10), max: Span::from_secs(10) };

/// How long it stays wrong, and how long all clocks are right in between.
const WRONG: SpanRange = SpanRange { min: Span::from_millis(100), max: Span::from_secs(2) };

/// Steps of the clocks of some servers or of all clients, one after the other, until `end`. Two plans of three have none, because no time
/// is fault-free while a clock is wrong.
pub(super) fn steps(targets: &Candidates, end: Span, rng: &mut Stream) -> Vec<FaultTable> {
    let mut faults = Vec::new();
    if rng.below(3) > 0 {
        return faults;
    }
    let mut at = log_uniform(WRONG, rng);
    while at < end {
        let lasts = log_uniform(WRONG, rng).min(end - at);
        let by = SignedSpan::forwards(log_uniform(STEP, rng));
        let by = rng.one_of(&[by, by.back()]);
        let who = match targets.clients.is_empty() || rng.below(2) == 0 {
            true => targets.some(rng),
            false => Selector(Targets::Named(targets.clients.clone())),
        };
        faults.push(FaultTable { clock_step: Some(ClockStepTable { who, by }), ..FaultTable::at(at, lasts) });
        at = at + lasts + log_uniform(WRONG, rng);
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::Domain;

    #[test]
    fn clocks_stay_within_what_the_pattern_puts_up_with() {
        let bound = Share::from_ppm(100_000);
        for seed in 0..200 {
            let mut rng = Stream::new(seed, Domain::Plan, 0);
            let fast = fast(&["a".into(), "b".into()], bound, &mut rng);
            assert!(fast.iter().all(|clock| (0..=100_000).contains(&clock.drift.as_ppm())));
            let slow = slow(bound, Span::from_secs(8), &mut rng, &|_| Selector(Targets::All));
            for fault in &slow {
                assert_eq!(fault.clock_drift.as_ref().map(|table| table.by.as_ppm()), Some(-100_000));
            }
            for pair in slow.windows(2) {
                assert!(pair[0].at + pair[0].lasts.unwrap() <= pair[1].at, "two at a time would add up");
            }
        }
    }
}
