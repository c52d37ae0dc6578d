//! Which sums a part of some numbers can have.
//!
//! The sums are kept as intervals without gaps. Numbers are added by size, the small ones first: with enough ones in it, a set
//! of sums is a single interval, and every further number only makes it longer. So a thousand unknown additions of small numbers
//! take a thousand steps. Equal numbers are taken together by halves: of 7 equal ones, 1, 2 and 4 are added, which gives the
//! same sums. Numbers that leave gaps everywhere may still lead to exponentially many intervals, so their count is limited.

use faultlab_core::engine::ordered::OrderedMap;

/// More intervals than this are given up.
const MOST: usize = 1 << 18;

/// Sums, as intervals that include both ends, in order and apart from each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sums(Vec<(i128, i128)>);

impl Sums {
    /// The sums of `certain` and any part of `possible`; `None` if there are too many to tell.
    pub(super) fn of(certain: i128, possible: impl IntoIterator<Item = i64>) -> Option<Self> {
        let mut counts: OrderedMap<(u64, i64), i128> = OrderedMap::new();
        for number in possible.into_iter().filter(|number| *number != 0) {
            *counts.entry((number.unsigned_abs(), number)).or_insert(0) += 1;
        }
        let mut sums = vec![(certain, certain)];
        for ((_, number), mut left) in counts {
            let mut times = 1;
            while left > 0 {
                times = left.min(times);
                sums = with(&sums, i128::from(number) * times);
                if sums.len() > MOST {
                    return None;
                }
                left -= times;
                times *= 2;
            }
        }
        Some(Self(sums))
    }

    /// Whether this sum is possible.
    pub(super) fn contains(&self, sum: i64) -> bool {
        let sum = i128::from(sum);
        let after = self.0.partition_point(|(from, _)| *from <= sum);
        after > 0 && sum <= self.0[after - 1].1
    }

    /// In words: `3, 5 to 9`.
    pub(super) fn tell(&self) -> String {
        let one = |(from, to): &(i128, i128)| if from == to { from.to_string() } else { format!("{from} to {to}") };
        let mut parts: Vec<String> = self.0.iter().take(8).map(one).collect();
        if self.0.len() > parts.len() {
            parts.push("…".to_owned());
        }
        parts.join(", ")
    }
}

/// The sums with and without one more number.
fn with(sums: &[(i128, i128)], number: i128) -> Vec<(i128, i128)> {
    let mut without = sums.iter().copied().peekable();
    let mut moved = sums.iter().map(|(from, to)| (from + number, to + number)).peekable();
    let mut merged: Vec<(i128, i128)> = Vec::with_capacity(sums.len() + 1);
    loop {
        let next = match (without.peek(), moved.peek()) {
            (None, None) => return merged,
            (Some(a), Some(b)) if a <= b => without.next(),
            (Some(_), None) => without.next(),
            _ => moved.next(),
        };
        let Some((from, to)) = next else { return merged };
        match merged.last_mut() {
            Some(last) if from <= last.1 + 1 => last.1 = last.1.max(to),
            _ => merged.push((from, to)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Sums;
    use faultlab_core::engine::random::{Domain, Stream};

    #[test]
    fn the_sums_are_those_of_all_parts() {
        for seed in 0..300 {
            let mut rng = Stream::new(seed, Domain::Client, 0);
            let spread = [3, 11, 40][seed as usize % 3];
            let numbers: Vec<i64> = (0..rng.below(9)).map(|_| rng.below(spread) as i64 - spread as i64 / 3).collect();
            let sums = Sums::of(7, numbers.iter().copied()).expect("few numbers");
            let all: Vec<i64> = (0..1_u32 << numbers.len())
                .map(|part| 7 + (0..numbers.len()).filter(|at| part >> at & 1 == 1).map(|at| numbers[at]).sum::<i64>())
                .collect();
            for sum in -60..200 {
                assert_eq!(sums.contains(sum), all.contains(&sum), "{numbers:?}: {sum}");
            }
        }
    }

    #[test]
    fn many_small_numbers_are_one_interval() {
        let sums = Sums::of(0, (0..100_000).map(|number| number % 10 - 5)).expect("small numbers");
        assert_eq!(sums.tell(), "-150000 to 100000");
    }

    #[test]
    fn numbers_that_leave_gaps_everywhere_are_given_up() {
        assert_eq!(Sums::of(0, (0..39).map(|power| 3_i64.pow(power))), None);
    }
}
