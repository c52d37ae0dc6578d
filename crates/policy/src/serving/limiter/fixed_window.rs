//! So many requests a minute, counted from one full minute to the next.
//!
//! This is the limiter that is quickly written with a counter that expires, and it has a gap: at the end of one window and at the
//! beginning of the next, twice the limit is let in at once.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::serving::FixedWindow;
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let mut limiter = FixedWindow::new(2, Span::from_secs(60));
//! assert_eq!([58, 59, 59].map(|secs| limiter.take(at(secs))), [true, true, false]);
//! assert_eq!([60, 61, 62].map(|secs| limiter.take(at(secs))), [true, true, false]);
//! ```

use faultlab_core::engine::{LocalTime, Span};

/// Lets in a number of requests in each window. Windows begin at multiples of their length on the clock.
///
/// A clock that is set into another window, forwards or back, begins with a count of zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct FixedWindow {
    limit: u64,
    length: u64,
    window: u64,
    admitted: u64,
}

impl FixedWindow {
    /// Lets in `limit` requests in each window of this `length`.
    pub fn new(limit: u64, length: Span) -> Self {
        Self { limit, length: length.as_nanos().max(1), window: 0, admitted: 0 }
    }

    /// Whether a request is let in.
    #[inline]
    pub fn take(&mut self, now: LocalTime) -> bool {
        let window = now.as_nanos() / self.length;
        if window != self.window {
            self.window = window;
            self.admitted = 0;
        }
        let admits = self.admitted < self.limit;
        self.admitted += u64::from(admits);
        admits
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Twice the limit within two nanoseconds.
    #[test]
    fn twice_the_limit_passes_at_the_edge_of_a_window() {
        let mut limiter = FixedWindow::new(100, Span::from_secs(1));
        let mut burst = |nanos| (0..1_000).filter(|_| limiter.take(LocalTime::from_nanos(nanos))).count();
        assert_eq!(burst(999_999_999) + burst(1_000_000_000), 200);
    }
}
