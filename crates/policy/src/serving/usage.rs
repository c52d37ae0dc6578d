//! How busy the workers of a server are: what an autoscaler or a shedder wants to know.
//!
//! Looking at the number of busy workers now and then misses what happens in between. [`Usage`] adds up the time of all busy workers
//! instead, so its answer is exact however rarely one asks.
//!
//! ```
//! use faultlab_policy::{LocalTime, Share, Span};
//! use faultlab_policy::serving::Usage;
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let mut usage = Usage::default();
//! usage.set(at(0), 0);
//! usage.set(at(5), 4);
//! usage.set(at(7), 1);
//! // Four workers for two seconds and one for three seconds, of ten workers for ten seconds.
//! assert_eq!(usage.take(at(10), 10), Share::from_ppm(110_000));
//! ```

use faultlab_core::engine::{LocalTime, Share};

/// Adds up the time that workers are busy.
///
/// The count begins with the first call, so tell it that no worker is busy when the server starts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Usage {
    busy: u32,
    /// When `busy` was set.
    at: Option<LocalTime>,
    /// Nanoseconds since the last answer. They are added up step by step, so a clock that is set makes no share wrong.
    passed: u64,
    /// Nanoseconds of all busy workers since the last answer.
    worked: u128,
}

impl Usage {
    /// From now on `busy` workers are busy.
    #[inline]
    pub fn set(&mut self, now: LocalTime, busy: usize) {
        let passed = self.at.map_or(0, |at| now.since(at).as_nanos());
        self.passed = self.passed.saturating_add(passed);
        self.worked += u128::from(self.busy) * u128::from(passed);
        self.busy = count(busy);
        self.at = Some(now);
    }

    /// The share of the time of all `workers` that was spent busy since the last question. If no time has passed, the share of
    /// workers that are busy now.
    pub fn take(&mut self, now: LocalTime, workers: usize) -> Share {
        self.set(now, self.busy as usize);
        let (worked, passed) = match (std::mem::take(&mut self.worked), std::mem::take(&mut self.passed)) {
            (_, 0) => (u128::from(self.busy), 1),
            sums => sums,
        };
        let all = u128::from(passed) * u128::from(count(workers)).max(1);
        Share::from_ppm((worked * 1_000_000 / all).min(1_000_000) as u32)
    }
}

/// No server has more workers than this can count, and so no sum overflows.
fn count(workers: usize) -> u32 {
    u32::try_from(workers).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::Span;

    fn at(secs: u64) -> LocalTime {
        LocalTime::default() + Span::from_secs(secs)
    }

    #[test]
    fn each_answer_covers_the_time_since_the_last_one() {
        let mut usage = Usage::default();
        usage.set(at(100), 1);
        assert_eq!(usage.take(at(104), 2), Share::from_ppm(500_000));
        usage.set(at(105), 2);
        assert_eq!(usage.take(at(106), 2), Share::from_ppm(750_000));
        assert_eq!(usage.take(at(106), 2), Share::ALWAYS, "no time has passed, and both are busy");
    }

    #[test]
    fn nothing_is_divided_by_zero_and_nothing_overflows() {
        let mut usage = Usage::default();
        assert_eq!(usage.take(at(0), 0), Share::NEVER);
        usage.set(LocalTime::default(), usize::MAX);
        assert_eq!(usage.take(LocalTime::from_nanos(u64::MAX), usize::MAX), Share::ALWAYS);
        assert_eq!(usage.take(at(1), 1), Share::ALWAYS, "the clock was set back");
    }
}
