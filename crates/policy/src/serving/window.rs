//! Rolling counts: what happened in the last seconds, kept in buckets.
//!
//! A bucket covers a part of the window. Old buckets are emptied as time goes on, so memory is fixed, and what is forgotten is forgotten
//! bucket by bucket. The bucket is any type with a default: a number, or a struct with all that a policy counts.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::serving::Window;
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let mut failures: Window<u64> = Window::new(Span::from_secs(10), 5);
//! *failures.bucket(at(1)) += 1;
//! *failures.bucket(at(3)) += 2;
//! assert_eq!(failures.iter(at(9)).sum::<u64>(), 3);
//! assert_eq!(failures.iter(at(10)).sum::<u64>(), 2, "the first two seconds have left the window");
//! ```

use faultlab_core::engine::{LocalTime, Span};

/// A window over the last buckets of time. Buckets begin at multiples of their length on the clock.
///
/// If a clock is set back by less than the window, counts go to the newest bucket until the clock has caught up. If it is set back further,
/// the window begins anew.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Window<B> {
    /// How many nanoseconds a bucket covers.
    each: u64,
    /// The number of the newest bucket, counted from the clock's zero. Bucket `n` lies at place `n` modulo their number.
    newest: u64,
    buckets: Vec<B>,
}

impl<B: Default> Window<B> {
    /// An empty window of this `length` in so many `buckets`, at least one.
    pub fn new(length: Span, buckets: usize) -> Self {
        let buckets = buckets.max(1);
        let each = (length.as_nanos() / buckets as u64).max(1);
        Self { each, newest: 0, buckets: (0..buckets).map(|_| B::default()).collect() }
    }

    /// The bucket of this moment, to count in.
    #[inline]
    pub fn bucket(&mut self, now: LocalTime) -> &mut B {
        let number = self.number(now);
        if number != self.newest {
            self.roll(number);
        }
        let place = self.place(number);
        &mut self.buckets[place]
    }

    /// Empties the buckets that a window whose newest bucket is `number` needs anew.
    fn roll(&mut self, number: u64) {
        let count = self.buckets.len();
        // All are emptied after a long time, and after a clock was set back.
        let anew = number.checked_sub(self.newest).map_or(count, |steps| steps.min(count as u64) as usize);
        let last = self.place(number) + count;
        for step in 0..anew {
            self.buckets[(last - step) % count] = B::default();
        }
        self.newest = number;
    }

    /// All buckets that lie in the window at this moment, the newest first. The first one is not yet complete.
    pub fn iter(&self, now: LocalTime) -> impl Iterator<Item = &B> {
        self.between(now, 0)
    }

    /// The complete buckets that lie in the window at this moment, the newest first.
    pub fn complete(&self, now: LocalTime) -> impl Iterator<Item = &B> {
        self.between(now, 1)
    }

    /// The buckets that are at least `age` buckets old.
    fn between(&self, now: LocalTime, age: u64) -> impl Iterator<Item = &B> {
        let number = self.number(now);
        let oldest = number.saturating_sub(self.buckets.len() as u64 - 1);
        // A number below the newest one means that the clock was set back far.
        let last = number.checked_sub(age).filter(|_| number >= self.newest);
        let numbers = last.map(|last| oldest..=last.min(self.newest)).into_iter().flatten();
        numbers.rev().map(|number| &self.buckets[self.place(number)])
    }

    fn number(&self, now: LocalTime) -> u64 {
        let number = now.as_nanos() / self.each;
        let behind = self.newest.saturating_sub(number);
        if behind < self.buckets.len() as u64 { number.max(self.newest) } else { number }
    }

    fn place(&self, number: u64) -> usize {
        (number % self.buckets.len() as u64) as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    #[test]
    fn it_counts_what_a_list_of_all_events_counts() {
        let mut rng = Stream::new(5, Domain::Plan, 0);
        let mut window: Window<u64> = Window::new(Span::from_nanos(70), 7);
        let mut events: Vec<u64> = Vec::new();
        let mut now = 0;
        for _ in 0..1_000 {
            let pause = if rng.below(50) == 0 { 200 } else { 12 };
            now += rng.below(pause);
            let clock = LocalTime::from_nanos(now);
            let expected = |newest: u64| {
                events.iter().filter(|event| **event / 10 + 7 > now / 10 && **event / 10 <= newest).count() as u64
            };
            assert_eq!(window.iter(clock).sum::<u64>(), expected(now / 10));
            assert_eq!(window.complete(clock).sum::<u64>(), (now / 10).checked_sub(1).map_or(0, expected));
            *window.bucket(clock) += 1;
            events.push(now);
        }
    }

    #[test]
    fn a_small_step_back_forgets_nothing_and_a_large_one_everything() {
        let at = |secs| LocalTime::default() + Span::from_secs(secs);
        let mut window: Window<u64> = Window::new(Span::from_secs(10), 10);
        *window.bucket(at(100)) += 1;
        *window.bucket(at(95)) += 1;
        assert_eq!(window.iter(at(95)).sum::<u64>(), 2);
        assert_eq!(window.iter(at(50)).sum::<u64>(), 0);
        *window.bucket(at(50)) += 5;
        assert_eq!(window.iter(at(50)).sum::<u64>(), 5);
        *window.bucket(LocalTime::from_nanos(u64::MAX)) += 1;
        assert_eq!(window.iter(LocalTime::from_nanos(u64::MAX)).sum::<u64>(), 1);
    }
}
