//! Until when each of many requests waits for its answer, with one timer for all of them.
//!
//! A client with a thousand open requests would need a thousand timers, and nearly all would be stopped before they go
//! off. But most requests wait for the same length of time, so the first to begin is the first to end: a queue does, and
//! only its front needs a timer. A request that is answered in time costs nothing more; it is passed over when it comes
//! to the front.

use faultlab_core::engine::{LocalTime, Span};
use std::collections::VecDeque;

/// Deadlines of requests, or of anything else that waits.
///
/// ```
/// use faultlab_policy::calling::Deadlines;
/// use faultlab_policy::*;
///
/// let at = |millis: u64| LocalTime::from_nanos(millis * 1_000_000);
/// let tenth = Span::from_millis(100);
/// let mut deadlines = Deadlines::default();
/// assert_eq!(deadlines.begin(at(0), tenth, "first"), Some(tenth)); // set a timer
/// assert_eq!(deadlines.begin(at(30), tenth, "second"), None); // one is set
///
/// // The timer fires. The first request was answered meanwhile, the second still waits.
/// let waits = |request| request == "second";
/// assert_eq!(deadlines.late(at(100), waits), None);
/// assert_eq!(deadlines.again(at(100)), Some(Span::from_millis(30))); // set the next timer
/// assert_eq!(deadlines.late(at(130), waits), Some("second"));
/// assert_eq!(deadlines.again(at(130)), None);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Deadlines<T> {
    /// What waits, with its deadline; earliest first.
    list: VecDeque<(LocalTime, T)>,
    /// For when the timer is set.
    timer: Option<LocalTime>,
    /// What the clock showed last.
    seen: LocalTime,
}

impl<T> Default for Deadlines<T> {
    fn default() -> Self {
        Self { list: VecDeque::new(), timer: None, seen: LocalTime::default() }
    }
}

impl<T: Copy> Deadlines<T> {
    /// `what` begins to wait, for so long at most. Returns that time if the timer must be set to it.
    #[inline]
    pub fn begin(&mut self, now: LocalTime, after: Span, what: T) -> Option<Span> {
        self.look(now);
        let until = now + after;
        // Most things wait equally long, so the end of the list is nearly always the right place.
        if self.list.back().is_none_or(|(last, _)| *last <= until) {
            self.list.push_back((until, what));
        } else {
            let place = self.list.partition_point(|(other, _)| *other <= until);
            self.list.insert(place, (until, what));
        }
        if self.timer.is_some_and(|timer| timer <= until) {
            return None;
        }
        self.timer = Some(until);
        Some(after)
    }

    /// The timer has fired. Takes out the next thing whose time is over; `waits` tells whether a thing still waits. Ask
    /// until there is none, then ask [`again`](Self::again).
    pub fn late(&mut self, now: LocalTime, waits: impl Fn(T) -> bool) -> Option<T> {
        self.look(now);
        while let Some((until, what)) = self.list.front().copied() {
            let waits = waits(what);
            if waits && until > now {
                return None;
            }
            self.list.pop_front();
            if waits {
                return Some(what);
            }
        }
        None
    }

    /// After how long the next timer must fire; `None` if nothing waits.
    pub fn again(&mut self, now: LocalTime) -> Option<Span> {
        self.look(now);
        self.timer = self.list.front().map(|(until, _)| *until);
        // A timer that comes a little early must not fire again at once for ever.
        self.timer.map(|until| until.since(now).max(Span::from_nanos(1)))
    }

    /// If the clock was set back, all deadlines go back with it, so that nothing waits longer than it should.
    #[inline]
    fn look(&mut self, now: LocalTime) {
        if now < self.seen {
            let back = self.seen.since(now).as_nanos();
            let moved = |time: LocalTime| LocalTime::from_nanos(time.as_nanos().saturating_sub(back));
            self.list.iter_mut().for_each(|(until, _)| *until = moved(*until));
            self.timer = self.timer.map(moved);
        }
        self.seen = now;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    fn at(millis: u64) -> LocalTime {
        LocalTime::from_nanos(millis * 1_000_000)
    }

    #[test]
    fn each_request_that_is_not_answered_ends_exactly_at_its_deadline() {
        let mut rng = Stream::new(1, Domain::Node, 0);
        let mut deadlines = Deadlines::default();
        let begins: Vec<u64> = (0..500)
            .scan(0, |now, _| {
                *now += rng.below(9);
                Some(*now)
            })
            .collect();
        // Every seventh waits for a shorter time than the others.
        let after = |request: usize| if request.is_multiple_of(7) { 20 } else { 100 };
        let waits = |request: usize| !request.is_multiple_of(3);
        let (mut timer, mut timers, mut ended) = (None, 0, Vec::new());
        for now in 0..6_000 {
            if timer == Some(at(now)) {
                timers += 1;
                while let Some(request) = deadlines.late(at(now), waits) {
                    ended.push((request, now));
                }
                timer = deadlines.again(at(now)).map(|span| at(now) + span);
            }
            for request in (0..500).filter(|request| begins[*request] == now) {
                let set = deadlines.begin(at(now), Span::from_millis(after(request)), request);
                timer = set.map(|span| at(now) + span).or(timer);
            }
        }
        ended.sort_unstable();
        let expected: Vec<(usize, u64)> = (0..500).filter(|n| waits(*n)).map(|n| (n, begins[n] + after(n))).collect();
        assert_eq!(ended, expected);
        assert!(timers < 500, "{timers} timers for 500 requests");
    }

    #[test]
    fn a_clock_that_is_set_back_makes_nothing_wait_twice_as_long() {
        let (mut deadlines, tenth) = (Deadlines::default(), Span::from_millis(100));
        deadlines.begin(at(1_000_000), tenth, 'a');
        deadlines.begin(at(50), tenth, 'b');
        assert_eq!(deadlines.again(at(50)), Some(Span::from_millis(100)));
        assert_eq!(deadlines.late(at(150), |_| true), Some('a'));
        assert_eq!(deadlines.late(at(150), |_| true), Some('b'));
        assert_eq!(deadlines.late(at(150), |_| true), None);
    }
}
