//! How much of a run goes into its page.

use faultlab_core::engine::trace::{Record, RecordId, RecordKind, Trace};
use faultlab_core::engine::{Span, Time};
use faultlab_report::timeline::Interval;

/// A page with more records than this would take a browser longer than people wait.
const RECORDS: usize = 1_200_000;

/// States are kept for as many records.
const STATES: usize = 250_000;

/// How much of a run goes into its page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extent {
    /// The time within which all records are in the page; `None` if all of the trace are.
    pub records: Option<Interval>,
    /// Whether operations are in the page where other records are not.
    pub operations: bool,
    /// The time for which states are in the page.
    pub states: Interval,
}

impl Extent {
    /// States up to this record are enough for every run of which a page has all states: between two steps one number is left free.
    pub const LAST: RecordId = RecordId(2 * STATES as u64);

    /// Whether the page has states for just what was asked for, or for the whole run, so that they can be recorded before the
    /// trace is there.
    pub fn is_known_before(trace: &Trace, asked: Option<Interval>) -> bool {
        asked.is_some() || trace.records.len() <= STATES
    }

    /// What to show of a trace: what was asked for, or as much as a page can take.
    pub fn of(trace: &Trace, asked: Option<Interval>) -> Self {
        Self::within(trace, asked, RECORDS, STATES)
    }

    fn within(trace: &Trace, asked: Option<Interval>, records: usize, states: usize) -> Self {
        let all = &trace.records;
        let last = all.last().map_or(Time::ZERO, |record| record.time);
        let whole = Interval { from: Time::ZERO, to: (Time::ZERO + trace.header.duration).max(last) };
        let shaping = all.iter().filter(|record| shapes(record) || is_operation(record)).count();
        if let Some(asked) = asked {
            let fits = all.len() <= records;
            let window = Interval { from: asked.from, to: asked.to.min(whole.to) };
            return Self { records: (!fits).then_some(window), operations: shaping <= records / 2, states: window };
        }
        let focus = focus(all);
        Self {
            records: (all.len() > records).then(|| before(all, focus, records / 2)),
            operations: shaping <= records / 2,
            states: if all.len() <= states { whole } else { before(all, focus, states) },
        }
    }

    /// Whether a record is in the page.
    pub(super) fn holds(&self, record: &Record) -> bool {
        self.records.is_none_or(|window| window.from <= record.time && record.time <= window.to)
            || shapes(record)
            || self.operations && is_operation(record)
    }
}

/// Where most is to be seen: the first violation, or the end. What shapes the picture is in the page anyway.
fn focus(records: &[Record]) -> usize {
    let broken = |record: &Record| matches!(record.what, RecordKind::Violation { .. } | RecordKind::Panic { .. });
    records.iter().position(broken).unwrap_or(records.len())
}

/// The time of `count` records, most of them before a place; a tenth comes after it, and more if there are not as many.
fn before(records: &[Record], place: usize, count: usize) -> Interval {
    let end = (place + count / 10).max(count).min(records.len());
    let begin = end.saturating_sub(count);
    let time = |place: usize| records.get(place).map_or(Time::ZERO, |record| record.time);
    // A moment is shown whole or not at all.
    let from = if begin == 0 { Time::ZERO } else { time(begin - 1) + Span::from_nanos(1) };
    let to = time(end.saturating_sub(1));
    Interval { from: from.min(to), to }
}

/// Whether the picture of the whole run needs the record.
fn shapes(record: &Record) -> bool {
    !matches!(
        record.what,
        RecordKind::Send { .. }
            | RecordKind::Deliver { .. }
            | RecordKind::Drop { .. }
            | RecordKind::Timer { .. }
            | RecordKind::Write { .. }
            | RecordKind::Sync { .. }
            | RecordKind::Note { .. }
            | RecordKind::Invoke { .. }
            | RecordKind::Return { .. }
    )
}

fn is_operation(record: &Record) -> bool {
    matches!(record.what, RecordKind::Invoke { .. } | RecordKind::Return { .. })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::Fabric;
    use faultlab_core::engine::trace::Delivery;

    /// A thousand messages, one a millisecond.
    fn thousand() -> Fabric {
        let mut fabric = Fabric::new("long", 3, 1, Span::from_secs(1));
        for number in 0..1_000 {
            fabric.message(number * 1_000, 0, 1, "beat", Delivery::Lost);
        }
        fabric
    }

    fn millis(from: u64, to: u64) -> Interval {
        Interval { from: Time::ZERO + Span::from_millis(from), to: Time::ZERO + Span::from_millis(to) }
    }

    #[test]
    fn a_run_that_fits_is_shown_whole() {
        let trace = thousand().done();
        let extent = Extent::within(&trace, None, 1_000, 1_000);
        assert_eq!((extent.records, extent.states), (None, millis(0, 1_000)));
    }

    #[test]
    fn of_a_longer_run_the_end_is_shown_and_the_shape_of_all_of_it() {
        let mut fabric = thousand();
        fabric.role(5_500, 1, "leader");
        let trace = fabric.done();
        let extent = Extent::within(&trace, None, 400, 100);
        let window = extent.records.unwrap();
        assert_eq!((window.to, extent.states.to), (millis(0, 999).to, millis(0, 999).to));
        assert_eq!(trace.records.iter().filter(|record| extent.holds(record)).count(), 201);
        let seen = trace.records.iter().filter(|record| record.time >= extent.states.from).count();
        assert_eq!(seen, 100);
    }

    #[test]
    fn what_led_to_a_violation_is_shown_first_of_all() {
        let mut fabric = thousand();
        fabric.add(300_000, None, RecordKind::Violation { property: "p".into(), text: "broke".into() });
        let trace = fabric.done();
        let extent = Extent::within(&trace, None, 400, 100);
        assert!(extent.states.from < millis(300, 300).from && extent.states.to > millis(300, 300).from);
        assert!(extent.records.unwrap().from < extent.states.to);
    }

    #[test]
    fn what_was_asked_for_is_shown() {
        let trace = thousand().done();
        let asked = Some(millis(200, 250));
        assert_eq!(Extent::within(&trace, asked, 400, 100).records, asked);
        let small = Extent::within(&trace, asked, 4_000, 4_000);
        assert_eq!(
            (small.records, small.states),
            (None, millis(200, 250)),
            "records are left out only if they must be"
        );
    }
}
