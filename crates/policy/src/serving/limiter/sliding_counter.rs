//! About so many requests within any minute, with two counts instead of a time for each request.
//!
//! It counts by fixed windows, and takes the requests of the last one for evenly spread: 15 seconds into a minute, three quarters of the
//! last minute's requests still count. Cloudflare limits requests in this way.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::serving::SlidingCounter;
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let mut limiter = SlidingCounter::new(4, Span::from_secs(60));
//! assert_eq!([59; 5].map(|secs| limiter.take(at(secs))), [true, true, true, true, false]);
//! // Three of the four still count at 75 s.
//! assert_eq!([60, 75, 75].map(|secs| limiter.take(at(secs))), [false, true, false]);
//! ```

use faultlab_core::engine::{LocalTime, Span};

/// Lets in requests up to a limit, by the counts of two windows.
///
/// A clock that is set back begins with counts of zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SlidingCounter {
    limit: u64,
    length: u64,
    window: u64,
    admitted: u64,
    /// How many were let in in the window before.
    before: u64,
}

impl SlidingCounter {
    /// Lets in about `limit` requests within any time of this `length`.
    pub fn new(limit: u64, length: Span) -> Self {
        Self { limit, length: length.as_nanos().max(1), window: 0, admitted: 0, before: 0 }
    }

    /// Whether a request is let in.
    #[inline]
    pub fn take(&mut self, now: LocalTime) -> bool {
        let (window, elapsed) = (now.as_nanos() / self.length, now.as_nanos() % self.length);
        if window != self.window {
            self.before = if window.checked_sub(self.window) == Some(1) { self.admitted } else { 0 };
            self.window = window;
            self.admitted = 0;
        }
        // Both sides are multiplied by the length of the window, so nothing is rounded.
        let length = u128::from(self.length);
        let counted =
            u128::from(self.before) * (length - u128::from(elapsed)) + (u128::from(self.admitted) + 1) * length;
        let admits = counted <= u128::from(self.limit) * length;
        self.admitted += u64::from(admits);
        admits
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn greedy(limiter: &mut SlidingCounter, nanos: u64) -> usize {
        (0..1_000).filter(|_| limiter.take(LocalTime::from_nanos(nanos))).count()
    }

    /// A hundredth of a window after its edge, a hundredth of the limit has come on top, where a fixed window lets in all of it.
    #[test]
    fn little_passes_at_the_edge_of_a_window() {
        let mut limiter = SlidingCounter::new(100, Span::from_secs(1));
        assert_eq!(greedy(&mut limiter, 999_999_999), 100);
        assert_eq!(greedy(&mut limiter, 1_000_000_000), 0);
        assert_eq!(greedy(&mut limiter, 1_010_000_000), 1);
    }

    /// The worst case is one less than twice the limit within the length of a window.
    #[test]
    fn the_worst_case_stays_below_twice_the_limit() {
        let mut limiter = SlidingCounter::new(100, Span::from_secs(1));
        let mut admitted = greedy(&mut limiter, 999_999_999);
        for milli in 1_000..2_000 {
            admitted += greedy(&mut limiter, milli * 1_000_000);
        }
        assert_eq!(admitted, 199);
    }

    #[test]
    fn no_clock_breaks_it() {
        let mut limiter = SlidingCounter::new(u64::MAX, Span::MAX);
        assert!(limiter.take(LocalTime::from_nanos(u64::MAX)) && limiter.take(LocalTime::default()));
    }
}
