//! The gradient: requests that take longer than in the last minutes are a sign of a queue that grows.
//!
//! It compares each answer with a long average, so that it needs no idle server. The limit is lowered by as much as answers became
//! slower, and raised by a few requests otherwise.
//!
//! ```
//! use faultlab_policy::Span;
//! use faultlab_policy::serving::Gradient2;
//!
//! let mut limit = Gradient2::default();
//! for _ in 0..100 {
//!     limit.ended(Span::from_millis(10), limit.limit());
//! }
//! let steady = limit.limit();
//! assert_eq!(steady, 100, "four fifths of a request more for each answer");
//! limit.ended(Span::from_millis(30), steady);
//! assert!(limit.limit() < steady);
//! ```

use faultlab_core::engine::Span;

/// How many requests may run at once, by how long they take now and took in the last minutes.
///
/// It has the settings of `Gradient2Limit` in Netflix' `concurrency-limits`: it begins with 20 and stays between 20 and 200, answers may
/// take half as long again as the average of 600, and a limit moves a fifth of the way at once.
///
/// **It drifts.** Under an overload that lasts, the average grows along with the answers, and so does the limit. So choose a `most` that
/// the server can bear.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Gradient2 {
    /// In millionths of a request.
    limit: u64,
    least: u64,
    most: u64,
    /// The long average, in thousandths of a nanosecond, so that small differences add up.
    average: u64,
    /// How many answers it contains, up to [`FIRST`].
    answers: u64,
}

const REQUEST: u64 = 1_000_000;
/// The average of the first answers is a plain one.
const FIRST: u64 = 10;
/// By how many requests the limit would grow if it went all the way at once.
const ROOM: u64 = 4 * REQUEST;

impl Default for Gradient2 {
    fn default() -> Self {
        Self::new(20, 200)
    }
}

impl Gradient2 {
    /// Begins with a limit of `least`, which grows to `most`.
    pub fn new(least: usize, most: usize) -> Self {
        // A billion requests at once are more than any server has, and leave room to compute with.
        let [least, most] = [least, most.max(least)].map(|limit| (limit as u64).min(1_000_000_000) * REQUEST);
        Self { limit: least, least, most, average: 0, answers: 0 }
    }

    /// How many requests may run at once.
    pub fn limit(&self) -> usize {
        (self.limit / REQUEST) as usize
    }

    /// A request has ended: how long it took, and how many ran when it began. While fewer than half of the limit run, the limit stays.
    pub fn ended(&mut self, took: Span, running: usize) {
        // Answers that take longer than an hour count as an hour.
        let took = took.as_nanos().clamp(1, 3_600_000_000_000) * 1_000;
        self.remember(took);
        if (running as u64).saturating_mul(REQUEST) < self.limit / 2 {
            return;
        }
        // One and a half times the average, divided by this answer, in millionths; the limit is halved at most.
        let gradient = u128::from(self.average) * 1_500_000 / u128::from(took);
        let gradient = gradient.clamp(500_000, 1_000_000) as u64;
        let goal = self.limit / 1_000 * gradient / 1_000 + ROOM;
        self.limit = ((self.limit * 4 + goal) / 5).clamp(self.least, self.most);
    }

    fn remember(&mut self, took: u64) {
        if self.answers < FIRST {
            self.average = (self.average * self.answers + took) / (self.answers + 1);
            self.answers += 1;
        } else {
            // An exponential average over 600 answers: each counts for 2 of 601.
            self.average = (self.average * 599 + took * 2) / 601;
        }
        // After a long overload the average is too high: let it fall faster.
        if self.average > 2 * took {
            self.average = self.average / 10 * 9;
            self.answers = FIRST;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Answers take four times as long: with each one the limit falls by a tenth, and a little less because some may wait.
    #[test]
    fn it_falls_quickly_when_answers_become_slow() {
        let mut limit = Gradient2::default();
        let mut ended = |millis, times| {
            for _ in 0..times {
                limit.ended(Span::from_millis(millis), limit.limit());
            }
            limit.limit()
        };
        assert_eq!((ended(10, 100), ended(40, 10), ended(40, 100)), (100, 40, 20));
        assert_eq!(ended(10, 50), 60, "it grows again at once");
    }

    #[test]
    fn the_longest_answers_overflow_nothing() {
        let mut limit = Gradient2::new(0, usize::MAX);
        for took in [Span::MAX, Span::ZERO].into_iter().cycle().take(100) {
            limit.ended(took, usize::MAX);
        }
        assert!(limit.limit() < 1_000);
    }
}
