//! Availability: in which part of the time clients were served.
//!
//! Time is cut into windows of half a second. A window counts if it says something about the service: an operation ended in
//! it, a client waited through all of it, or no server ran in it. It is good if an operation succeeded in it. Other windows
//! say nothing, so a service that is seldom asked is not taken for one that is down.
//!
//! Few numbers are enough, whatever the length of the run: how many operations wait, and how many of them have waited since
//! the window began.

use crate::engine::{Share, Span, Time};

/// A client that waits longer than that has noticed.
const WINDOW: Span = Span::from_millis(500);

/// Counts windows while operations begin and end.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Availability {
    /// The first window that counts, and the present one.
    first: u64,
    window: u64,
    waiting: u64,
    /// How many of them have waited since the present window began.
    carried: u64,
    /// Whether an operation has ended in the present window, and whether one has succeeded.
    ended: bool,
    served: bool,
    /// Since when no server runs.
    stopped: Option<Time>,
    /// How many earlier windows count, and how many of them are good.
    counted: u64,
    good: u64,
}

impl Availability {
    pub(super) fn measure_from(&mut self, start: Time) {
        self.first = start.as_nanos().div_ceil(WINDOW.as_nanos());
    }

    pub(super) fn begin(&mut self, now: Time) {
        self.advance(now.as_nanos() / WINDOW.as_nanos());
        self.carried += u64::from(now.as_nanos().is_multiple_of(WINDOW.as_nanos()));
        self.waiting += 1;
    }

    /// An operation ends that has begun `latency` ago.
    pub(super) fn end(&mut self, latency: Span, now: Time, well: bool) {
        self.advance(now.as_nanos() / WINDOW.as_nanos());
        // The model checker moves one world between states: there an operation ends many times, and time goes back. It reads no availability.
        self.waiting = self.waiting.saturating_sub(1);
        self.carried = self.carried.saturating_sub(u64::from(latency.as_nanos() >= now.as_nanos() % WINDOW.as_nanos()));
        self.ended = true;
        self.served |= well;
    }

    /// A server has started or stopped, and now `any` of them runs or none.
    pub(super) fn servers_run(&mut self, any: bool, now: Time) {
        self.advance(now.as_nanos() / WINDOW.as_nanos());
        self.stopped = self.stopped.or(Some(now)).filter(|_| !any);
    }

    /// Closes the windows before this one.
    fn advance(&mut self, window: u64) {
        if window <= self.window {
            return;
        }
        let was_stopped = self.stopped.is_some_and(|since| since.as_nanos() <= self.window * WINDOW.as_nanos());
        if self.window >= self.first {
            self.counted += u64::from(self.ended || self.carried > 0 || was_stopped);
            self.good += u64::from(self.served);
        }
        // Nothing happened in the windows between.
        if self.waiting > 0 || self.stopped.is_some() {
            self.counted += window.saturating_sub(self.first.max(self.window + 1));
        }
        self.window = window;
        self.carried = self.waiting;
        self.ended = false;
        self.served = false;
    }

    /// The share of good windows in a run of this length; `None` if no window counts.
    pub(super) fn share(mut self, duration: Span) -> Option<Share> {
        self.advance(duration.as_nanos().div_ceil(WINDOW.as_nanos()).max(self.window + 1));
        let ppm = u128::from(self.good) * 1_000_000 / u128::from(self.counted.max(1));
        (self.counted > 0).then(|| Share::from_ppm(ppm as u32))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The availability, in percent, of operations with these beginnings and ends in milliseconds; an end may be missing, and it
    /// may be bad.
    fn percent(operations: &[(u64, Option<(u64, bool)>)], duration: u64) -> Option<u32> {
        let mut events: Vec<(u64, u8, u64, bool)> = Vec::new();
        for (begin, end) in operations {
            events.push((*begin, 1, *begin, false));
            events.extend(end.map(|(end, well)| (end, 0, *begin, well)));
        }
        events.sort_unstable();
        let mut availability = Availability::default();
        for (at, is_begin, begin, well) in events {
            let now = Time::from_nanos(at * 1_000_000);
            match is_begin {
                1 => availability.begin(now),
                _ => availability.end(Span::from_millis(at - begin), now, well),
            }
        }
        availability.share(Span::from_millis(duration)).map(|share| share.as_ppm() / 10_000)
    }

    #[test]
    fn windows_without_a_request_do_not_count() {
        assert_eq!(percent(&[], 10_000), None);
        assert_eq!(percent(&[(100, Some((110, true))), (9_000, Some((9_020, true)))], 10_000), Some(100));
        // It began in one window and ended in the next.
        assert_eq!(percent(&[(490, Some((510, true)))], 10_000), Some(100));
    }

    #[test]
    fn a_window_in_which_a_client_waits_in_vain_is_an_outage() {
        // It waited through three windows and succeeded in the fourth.
        assert_eq!(percent(&[(300, Some((2_100, true)))], 10_000), Some(25));
        assert_eq!(percent(&[(0, Some((100, true))), (600, Some((700, false)))], 10_000), Some(50));
        // Still open at the end: four windows, the first one good.
        assert_eq!(percent(&[(0, Some((100, true))), (200, None)], 2_000), Some(25));
    }

    #[test]
    fn one_that_is_served_makes_up_for_others_that_wait() {
        let served = (0..20).map(|window| (window * 500 + 10, Some((window * 500 + 30, true))));
        let operations: Vec<_> = std::iter::once((0, None)).chain(served).collect();
        assert_eq!(percent(&operations, 10_000), Some(100));
    }
}
