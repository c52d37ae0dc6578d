//! Additive increase, multiplicative decrease: one more request at once while all goes well, a tenth fewer when it does not.
//!
//! TCP finds out in this way how much a network carries.
//!
//! ```
//! use faultlab_policy::Span;
//! use faultlab_policy::serving::Aimd;
//!
//! let mut limit = Aimd::default();
//! for _ in 0..10 {
//!     limit.ended(Span::from_millis(50), limit.limit(), true);
//! }
//! assert_eq!(limit.limit(), 30);
//! limit.ended(Span::from_millis(50), 30, false);
//! assert_eq!(limit.limit(), 27);
//! ```

use faultlab_core::engine::Span;

/// How many requests may run at once, by which of them fail.
///
/// By default it has the settings of Netflix' `concurrency-limits`: it begins with 20, stays between 20 and 200, and counts an answer that
/// takes more than 5 s as a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Aimd {
    limit: usize,
    least: usize,
    most: usize,
    patience: Span,
}

impl Default for Aimd {
    fn default() -> Self {
        Self::new(20, 200, Span::from_secs(5))
    }
}

impl Aimd {
    /// Begins with a limit of `least`, which grows to `most`. An answer that takes longer than `patience` counts as a failure.
    pub fn new(least: usize, most: usize, patience: Span) -> Self {
        Self { limit: least, least, most: most.max(least), patience }
    }

    /// How many requests may run at once.
    pub fn limit(&self) -> usize {
        self.limit
    }

    /// A request has ended: how long it took, how many ran when it began, and whether it went well. While fewer than half of the limit run,
    /// success says nothing about a higher one.
    pub fn ended(&mut self, took: Span, running: usize, ok: bool) {
        let limit = if !ok || took > self.patience {
            self.limit - self.limit.div_ceil(10)
        } else {
            self.limit.saturating_add(usize::from(running >= self.limit.div_ceil(2)))
        };
        self.limit = limit.clamp(self.least, self.most);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A server that can take 100 at once: the limit swings between 90 and 101.
    #[test]
    fn it_finds_the_capacity() {
        let mut limit = Aimd::default();
        let mut seen = Vec::new();
        for _ in 0..1_000 {
            let running = limit.limit();
            limit.ended(Span::from_millis(1), running, running <= 100);
            seen.push(limit.limit());
        }
        assert_eq!(seen[500..].iter().min().zip(seen[500..].iter().max()), Some((&90, &101)));
    }

    #[test]
    fn an_idle_server_learns_nothing() {
        let mut limit = Aimd::default();
        limit.ended(Span::ZERO, 9, true);
        assert_eq!(limit.limit(), 20);
        limit.ended(Span::from_secs(6), 9, true);
        assert_eq!(limit.limit(), 20, "never below the least");
    }
}
