//! Faults of a drawn plan that are aimed at a kind of message: one that comes very late, or a crash at the moment when it arrives.

use crate::faults::aimed::{late_copy, late_message, some_moment};
use crate::faults::spread::log_uniform;
use crate::faults::table::FaultTable;
use crate::faults::targets::Candidates;
use crate::tables::select::Selector;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_core::sim::fault::Targets;

/// How long a process that restarts at once is down: shorter than an election takes.
pub(super) const MOMENT: Span = Span::from_millis(3);
/// How long a server is down that does not restart at once, and how long faults wait for their moment.
const DOWN: SpanRange = SpanRange { min: MOMENT, max: Span::from_millis(500) };
const WAIT: SpanRange = SpanRange { min: Span::from_millis(100), max: Span::from_secs(2) };

/// What is shorter leaves no time for them.
const SHORTEST: Span = Span::from_millis(10);

/// Draws such faults, which are over at `end`. The shortest timeout of the nodes is `patience`.
pub(super) fn draw(messages: &[&'static str], patience: Span, end: Span, rng: &mut Stream) -> Vec<FaultTable> {
    // Half of the plans have none, because these faults hide others.
    let count = rng.one_of(&[0, 0, 1, 2]);
    (0..count).filter_map(|_| aimed(messages, patience.max(Span::from_millis(1)), end, rng)).collect()
}

fn aimed(messages: &[&'static str], patience: Span, end: Span, rng: &mut Stream) -> Option<FaultTable> {
    let at = Span::from_nanos(rng.below(end.as_nanos() / 2));
    let rest = Span::from_nanos(end.as_nanos() - at.as_nanos());
    if rest < SHORTEST {
        return None;
    }
    let way = rng.below(4);
    if way < 2 {
        // Late by several timeouts, so that the receiver has long given up.
        let by =
            log_uniform(SpanRange::new(patience, patience.times(12)), rng).min(Span::from_nanos(rest.as_nanos() / 2));
        let mut fault = FaultTable::at(at, Span::from_nanos(rest.as_nanos() - by.as_nanos()));
        let late = if way == 0 { late_message } else { late_copy };
        late(&mut fault, by, messages, rng);
        return Some(fault);
    }
    let lasts = match rng.below(4) {
        0 => log_uniform(SpanRange::new(patience, patience.times(6)), rng),
        1 => log_uniform(DOWN, rng),
        _ => MOMENT,
    };
    let within = log_uniform(WAIT, rng);
    let mut upon = some_moment(within, messages, rng);
    if rng.below(2) == 0 {
        upon.after = log_uniform(SpanRange::new(Span::from_micros(10), patience), rng);
    }
    let every = within + upon.after + lasts;
    let there = Some(Selector(Targets::there()));
    let mut fault = FaultTable { upon: Some(Box::new(upon)), ..FaultTable::at(at, lasts) };
    (fault.every, fault.until) = (Some(every), Some(Span::from_nanos(end.as_nanos().checked_sub(every.as_nanos())?)));
    match lasts > DOWN.max || rng.below(4) == 0 {
        true => fault.pause = there,
        false => fault.crash = there,
    }
    fault.until.is_some_and(|until| until > at).then_some(fault)
}

/// A server that restarts while others are cut off, from `at` on for as long as that `lasts`: one of those that are most worth targeting,
/// or any.
pub(super) fn restart(targets: &Candidates, at: Span, lasts: Span, rng: &mut Stream) -> FaultTable {
    let begin = at + Span::from_nanos(rng.below(lasts.as_nanos()));
    let crash = Some(if rng.below(2) == 0 { targets.aim(rng) } else { targets.some(rng) });
    FaultTable { crash, ..FaultTable::at(begin, MOMENT) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::faults::times::begin_times;
    use faultlab_core::engine::random::Domain;

    #[test]
    fn every_kind_of_message_is_met_and_all_is_over_in_time() {
        let (messages, patience, end) = (["vote", "goodbye"], Span::from_millis(150), Span::from_secs(8));
        let faults = |seed| draw(&messages, patience, end, &mut Stream::new(seed, Domain::Plan, 0));
        let (mut met, mut latest) = ([0; 2], Span::ZERO);
        for fault in (0..400).flat_map(faults) {
            let delayed = fault.delay.as_ref().map(|table| (table.kind.clone(), table.by.max));
            let copied = fault.late_copy.as_ref().map(|table| (table.kind.clone(), table.by.max));
            let awaited = fault.upon.as_ref().map(|upon| (upon.received.clone(), upon.within.unwrap() + upon.after));
            let (kind, wait) = delayed.or(copied).or(awaited).expect("it is aimed");
            met[0] += u32::from(kind.as_deref() == Some("vote"));
            met[1] += u32::from(kind.as_deref() == Some("goodbye"));
            let last = begin_times(&fault, Span::from_secs(10)).last().unwrap();
            latest = latest.max(last + wait + fault.lasts.unwrap());
        }
        assert!(met.iter().all(|count| *count > 80), "{met:?}");
        assert!(latest <= end && latest > Span::from_secs(7), "{latest}");
    }
}
