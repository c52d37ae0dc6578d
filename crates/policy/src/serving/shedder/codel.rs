//! CoDel: a queue may be long for a moment, but not for long.
//!
//! A burst fills a queue and drains again; that is what a queue is for. If requests have waited too long for a whole interval, the queue
//! does not drain, and only makes everything late. Then CoDel drops a request, and the next ones in ever shorter intervals, until the time
//! of waiting is below its target again.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::serving::{Codel, Next, Queue};
//!
//! fn next(queue: &mut Queue<u32>, codel: &mut Codel, now: LocalTime) -> Option<u32> {
//!     while let Some(Next::Serve(request, waited)) = queue.pop(now) {
//!         if !codel.drops(now, waited, queue.len()) {
//!             return Some(request);
//!         }
//!     }
//!     None
//! }
//!
//! let at = |millis| LocalTime::default() + Span::from_millis(millis);
//! let (mut queue, mut codel) = (Queue::new(100), Codel::default());
//! for request in 0..10 {
//!     queue.push(at(0), Span::from_secs(1), request).unwrap();
//! }
//! // The requests have waited for more than 5 ms; after 100 ms of that one is dropped.
//! assert_eq!([10, 60, 110].map(|millis| next(&mut queue, &mut codel, at(millis))), [Some(0), Some(1), Some(3)]);
//! ```

use faultlab_core::engine::{LocalTime, Span};

/// The rule of RFC 8289, asked for each request that leaves the queue.
///
/// By default it has the RFC's settings, a target of 5 ms and an interval of 100 ms. They are made for networks. For a service, the
/// interval should be about as long as a slow answer takes, and the target a twentieth to a tenth of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Codel {
    target: Span,
    interval: Span,
    /// When requests will have waited too long for a whole interval.
    patient_until: Option<LocalTime>,
    /// When the next request is dropped, while any are.
    next: Option<LocalTime>,
    /// How many were dropped since the queue became too long.
    dropped: u64,
    /// The same when the last such time began, and when it ended.
    before: (u64, LocalTime),
}

impl Default for Codel {
    fn default() -> Self {
        Self::new(Span::from_millis(5), Span::from_millis(100))
    }
}

impl Codel {
    /// Requests may wait for longer than the `target`, but not for a whole `interval`.
    pub fn new(target: Span, interval: Span) -> Self {
        let before = (0, LocalTime::default());
        Self { target, interval, patient_until: None, next: None, dropped: 0, before }
    }

    /// Whether to drop a request that has `waited` and leaves the queue now; `behind` it so many others wait. The last one is never
    /// dropped.
    pub fn drops(&mut self, now: LocalTime, waited: Span, behind: usize) -> bool {
        if !self.too_long(now, waited, behind) {
            if let Some(next) = self.next.take() {
                self.before.1 = next;
            }
            return false;
        }
        // Nothing is ever further away than an interval, unless the clock was set back.
        match self.next.map(|next| next.min(now + self.interval)) {
            Some(next) if now < next => {
                self.next = Some(next);
                false
            }
            Some(next) => {
                self.dropped = self.dropped.saturating_add(1);
                self.next = Some(next + self.pause());
                true
            }
            None => {
                // If the queue was too long a moment ago, go on at about the rate that helped then.
                let (began_with, ended) = self.before;
                let recently = now.since(ended) < self.interval.times(16);
                let more = self.dropped.saturating_sub(began_with);
                self.dropped = if recently && more > 1 { more } else { 1 };
                self.before.0 = self.dropped;
                self.next = Some(now + self.pause());
                true
            }
        }
    }

    /// Whether requests have waited too long for a whole interval.
    fn too_long(&mut self, now: LocalTime, waited: Span, behind: usize) -> bool {
        if waited < self.target || behind == 0 {
            self.patient_until = None;
            return false;
        }
        let latest = now + self.interval;
        let until = self.patient_until.map_or(latest, |until| until.min(latest));
        self.patient_until = Some(until);
        now >= until
    }

    /// The time between two drops: the interval divided by the square root of their number.
    fn pause(&self) -> Span {
        let interval = u128::from(self.interval.as_nanos());
        Span::from_nanos((interval * interval / u128::from(self.dropped.max(1))).isqrt() as u64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> LocalTime {
        LocalTime::default() + Span::from_millis(millis)
    }

    /// When requests are dropped, of one that leaves each millisecond.
    fn drops(codel: &mut Codel, millis: std::ops::Range<u64>, waited: u64) -> Vec<u64> {
        millis.filter(|now| codel.drops(at(*now), Span::from_millis(waited), 9)).collect()
    }

    /// After the interval, and then after 100 ms divided by the roots of 1, 2, 3, and so on.
    #[test]
    fn drops_come_faster_while_the_queue_stays_long() {
        assert_eq!(drops(&mut Codel::default(), 0..500, 20), [100, 200, 271, 329, 379, 424, 464]);
    }

    #[test]
    fn short_queues_and_bursts_lose_nothing() {
        let mut codel = Codel::default();
        for (millis, waited) in [(0..1_000, 4), (1_000..1_099, 50), (1_099..1_100, 4), (1_100..1_199, 50)] {
            assert!(drops(&mut codel, millis, waited).is_empty());
        }
        assert!(!codel.drops(at(9_000), Span::from_secs(9), 0), "the last request is served");
    }

    #[test]
    fn it_remembers_for_a_while_how_fast_it_had_to_drop() {
        let mut codel = Codel::default();
        drops(&mut codel, 0..500, 20);
        drops(&mut codel, 500..501, 1);
        // Seven were dropped, six more than when it began: the pauses go on from there.
        assert_eq!(drops(&mut codel, 501..700, 20), [601, 642, 680]);
    }

    #[test]
    fn a_clock_that_is_set_back_does_not_stop_it() {
        let mut codel = Codel::default();
        drops(&mut codel, 1_000_000..1_000_050, 20);
        assert_eq!(drops(&mut codel, 0..101, 20), [100]);
    }
}
