//! Tail sampling: a collector holds all spans for a while, and then keeps the traces that are worth it.

use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, Span};
use std::collections::VecDeque;

/// Decides about each trace some time after its first span.
///
/// What is important is for its user to say: a failure, a long time. It keeps all important traces. Two things are lost. A trace
/// that becomes important after the decision was taken for an ordinary one. And if there is no room, the oldest trace goes
/// before it was decided about.
///
/// ```
/// use faultlab_policy::tracing::Tail;
/// use faultlab_policy::*;
///
/// let at = |secs| LocalTime::default() + Span::from_secs(secs);
/// let mut sampler = Tail::new(Span::from_secs(30), 1_000);
/// sampler.saw(at(0), 7, false);
/// sampler.saw(at(1), 8, false);
/// sampler.saw(at(2), 7, true); // a span that failed
/// assert_eq!(sampler.decide(at(30)), Some((7, true)));
/// assert_eq!((sampler.decide(at(30)), sampler.decide(at(31))), (None, Some((8, false))));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Tail {
    wait: Span,
    room: usize,
    /// Traces in the order in which they began, and when that was.
    order: VecDeque<(LocalTime, u128)>,
    /// Whether each is important.
    held: OrderedMap<u128, bool>,
    /// Traces that had to go.
    pushed_out: VecDeque<u128>,
}

impl Tail {
    /// Decides after a time, and has room for so many traces. OpenTelemetry's collector has 30 s and 50,000.
    pub fn new(wait: Span, room: usize) -> Self {
        let (order, pushed_out) = (VecDeque::new(), VecDeque::new());
        Self { wait, room: room.max(1), order, held: OrderedMap::new(), pushed_out }
    }

    /// A span of this trace has come, which may make it important.
    pub fn saw(&mut self, now: LocalTime, trace: u128, important: bool) {
        if let Some(held) = self.held.get_mut(&trace) {
            *held |= important;
            return;
        }
        if self.order.len() == self.room
            && let Some((_, oldest)) = self.order.pop_front()
        {
            self.held.remove(&oldest);
            self.pushed_out.push_back(oldest);
        }
        self.order.push_back((now, trace));
        self.held.insert(trace, important);
    }

    /// The next trace that is decided about by now, and whether it is kept. Traces that were pushed out come first.
    pub fn decide(&mut self, now: LocalTime) -> Option<(u128, bool)> {
        if let Some(trace) = self.pushed_out.pop_front() {
            return Some((trace, false));
        }
        let (_, trace) = *self.order.front().filter(|(began, _)| *began + self.wait <= now)?;
        self.order.pop_front();
        Some((trace, self.held.remove(&trace).unwrap_or(false)))
    }

    /// How many traces it holds.
    pub fn len(&self) -> usize {
        self.order.len()
    }

    /// Whether it holds none.
    pub fn is_empty(&self) -> bool {
        self.order.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(secs: u64) -> LocalTime {
        LocalTime::default() + Span::from_secs(secs)
    }

    #[test]
    fn a_full_buffer_loses_the_oldest_trace_however_important() {
        let mut sampler = Tail::new(Span::from_secs(10), 2);
        for (secs, trace, important) in [(0, 1, true), (1, 2, true), (2, 3, false)] {
            sampler.saw(at(secs), trace, important);
        }
        assert_eq!((sampler.len(), sampler.decide(at(2)), sampler.decide(at(2))), (2, Some((1, false)), None));
        assert_eq!([sampler.decide(at(12)), sampler.decide(at(12))], [Some((2, true)), Some((3, false))]);
        assert!(sampler.is_empty());
    }

    #[test]
    fn what_fails_after_the_decision_is_lost() {
        let mut sampler = Tail::new(Span::from_secs(10), 2);
        sampler.saw(at(0), 1, false);
        assert_eq!(sampler.decide(at(10)), Some((1, false)));
        // Its late span counts as a trace of its own: a part of the first one.
        sampler.saw(at(11), 1, true);
        assert_eq!(sampler.decide(at(21)), Some((1, true)));
    }
}
