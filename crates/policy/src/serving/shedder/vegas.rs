//! The rule of TCP Vegas: if requests take longer than on an idle server, they wait somewhere, and one can compute how many.
//!
//! If 100 requests run at once and each takes twice as long as alone, 50 of them are waiting. The rule keeps that number small.
//!
//! ```
//! use faultlab_policy::FirstChoice;
//! use faultlab_policy::Span;
//! use faultlab_policy::serving::Vegas;
//!
//! let mut limit = Vegas::default();
//! limit.ended(Span::from_millis(10), 20, true, &mut FirstChoice);
//! limit.ended(Span::from_millis(10), 20, true, &mut FirstChoice);
//! assert_eq!(limit.limit(), 26, "no request waits, so it grows quickly");
//! limit.ended(Span::from_millis(20), 26, true, &mut FirstChoice);
//! assert_eq!(limit.limit(), 25, "half of them wait");
//! ```

use faultlab_core::actor::Choices;
use faultlab_core::engine::Span;

/// How many requests may run at once, by how much longer they take than on an idle server.
///
/// By default it has the settings of Netflix' `concurrency-limits`: it begins with 20 and grows to 1,000; up to 3 log₁₀ of the limit may
/// wait, more than 6 log₁₀ are too many; and after about 30 answers for each request of the limit it measures the idle server anew.
///
/// **It drifts.** If a server is never idle, the new measure already contains some waiting, and the limit creeps up.
/// [`Gradient2`](super::Gradient2) does without such a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Vegas {
    limit: u64,
    most: u64,
    /// The quickest answer since the last measure.
    alone: Option<Span>,
    /// How many answers came since then.
    answers: u64,
    /// How many answers for each request of the limit it waits for until it measures anew, in millionths.
    patience: u64,
}

impl Default for Vegas {
    fn default() -> Self {
        Self::new(20, 1_000)
    }
}

/// The longest patience; the shortest is half of it.
const PATIENCE: u64 = 30_000_000;

impl Vegas {
    /// Begins with a limit of `first`, which grows to `most`.
    pub fn new(first: usize, most: usize) -> Self {
        let (first, most) = (first.max(1) as u64, most.max(first).max(1) as u64);
        Self { limit: first, most, alone: None, answers: 0, patience: PATIENCE }
    }

    /// How many requests may run at once.
    pub fn limit(&self) -> usize {
        self.limit as usize
    }

    /// A request has ended: how long it took, how many ran when it began, and whether it went well. A random draw decides when to measure anew,
    /// so that many servers do not do so at once.
    pub fn ended(&mut self, took: Span, running: usize, ok: bool, rng: &mut dyn Choices) {
        self.answers = self.answers.saturating_add(1);
        let due = u128::from(self.patience) * u128::from(self.limit);
        if u128::from(self.answers) * 1_000_000 >= due {
            self.patience = PATIENCE / 2 + rng.choose(PATIENCE / 2);
            self.answers = 0;
            self.alone = Some(took);
            return;
        }
        match self.alone {
            Some(alone) if took >= alone => self.adjust(took, alone, running, ok),
            _ => self.alone = Some(took),
        }
    }

    fn adjust(&mut self, took: Span, alone: Span, running: usize, ok: bool) {
        let step = u64::from(self.limit.ilog10()).max(1);
        let longer = u128::from((took - alone).as_nanos());
        let waiting = (u128::from(self.limit) * longer).div_ceil(u128::from(took.as_nanos()).max(1)) as u64;
        let limit = if !ok {
            self.limit - step.min(self.limit)
        } else if (running as u64) < self.limit.div_ceil(2) {
            return;
        } else if waiting <= step {
            self.limit.saturating_add(6 * step)
        } else if waiting < 3 * step {
            self.limit.saturating_add(step)
        } else if waiting > 6 * step {
            self.limit - step.min(self.limit)
        } else {
            return;
        };
        self.limit = limit.clamp(1, self.most);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    /// A server with 50 workers that take 10 ms: the best limit is 50, and a few may wait.
    #[test]
    fn it_finds_the_capacity_and_lets_few_wait() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let mut limit = Vegas::default();
        for _ in 0..1_000 {
            let running = limit.limit();
            let took = Span::from_micros(10_000 * running.max(50) as u64 / 50);
            limit.ended(took, running, true, &mut rng);
        }
        assert!((50..=57).contains(&limit.limit()), "{}", limit.limit());
    }

    #[test]
    fn failures_lower_it_to_one_and_not_below() {
        let mut limit = Vegas::default();
        for _ in 0..100 {
            limit.ended(Span::ZERO, 20, false, &mut faultlab_core::actor::FirstChoice);
        }
        assert_eq!(limit.limit(), 1);
    }
}
