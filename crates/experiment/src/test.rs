//! The one answer to "is this chance?".
//!
//! Evidence is measured in bits: chance gives a difference with n bits at most about once in 2^n comparisons. For two counts that is
//! the G-test. Logarithms come from `libm`, so they are the same on every platform.

use crate::Count;
use faultlab_core::engine::Share;

/// How a run differs from the one that it is compared with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Worse,
    /// The difference is too small to matter.
    Same,
    Better,
    /// It would matter, but chance may explain it. A larger sample would decide.
    Unknown,
}

/// When a difference counts: the greater share exceeds the other by a tenth and by a margin, and chance does not explain that.
#[derive(Clone, Copy, Debug)]
pub struct Test {
    margin: Share,
    pub(crate) bits: u32,
}

impl Test {
    /// Any clear difference. Against a run in which nothing fails, it takes eight failures.
    pub const ANY: Self = Self { margin: Share::NEVER, bits: 8 };

    /// A difference that is worth a reader's attention: two percentage points.
    pub const NOTABLE: Self = Self { margin: Share::from_ppm(20_000), ..Self::ANY };

    /// A difference that chance gives less often than not. It decides nothing by itself, and only supports other evidence.
    pub const HINT: Self = Self { bits: 1, ..Self::ANY };

    /// The same test for one of many comparisons, of which none may be wrong. Each doubling needs another bit (Bonferroni).
    #[must_use]
    pub const fn among(self, comparisons: u64) -> Self {
        Self { bits: self.bits + comparisons.next_power_of_two().ilog2(), ..self }
    }

    pub const fn margin(self) -> Share {
        self.margin
    }

    /// It takes requests to fail independently. Where they fail in bursts, [`Paired`](crate::Paired) is the safe way.
    pub fn compare(self, new: Count, old: Count) -> Change {
        let (more, less, change) = match new.fraction() > old.fraction() {
            true => (new.fraction(), old.fraction(), Change::Worse),
            false => (old.fraction(), new.fraction(), Change::Better),
        };
        if more <= less * 1.1 || (more - less) * 1e6 < f64::from(self.margin.as_ppm()) {
            Change::Same
        } else if self.is_clear(new, old) {
            change
        } else {
            Change::Unknown
        }
    }

    pub fn is_worse(self, new: Count, old: Count) -> bool {
        self.compare(new, old) == Change::Worse
    }

    /// By how much chance may raise a number of events above its mean.
    pub fn scatter(self, mean: u64) -> u64 {
        let is_clear = |excess| self.is_clear(Count::events(mean + excess), Count::events(mean).as_exact());
        let mut beyond = 1;
        while !is_clear(beyond) {
            beyond *= 2;
        }
        let mut within = beyond / 2;
        while beyond - within > 1 {
            let middle = within.midpoint(beyond);
            *if is_clear(middle) { &mut beyond } else { &mut within } = middle;
        }
        within
    }

    fn is_clear(self, one: Count, other: Count) -> bool {
        let both = one + other;
        let of_kind = |sample: Count, both: Count| match sample.fraction() {
            0.0 => 0.0,
            own => own * sample.all as f64 * libm::log2(own / both.fraction()),
        };
        let of_sample = |sample: Count| of_kind(sample, both) + of_kind(sample.inverse(), both.inverse());
        of_sample(one) + of_sample(other) >= f64::from(self.bits)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_1000(bad: u64) -> Count {
        Count { all: 1_000, bad }
    }

    #[test]
    fn a_difference_must_be_both_large_and_clear() {
        let answers = [(8, 0), (7, 0), (0, 8), (0, 0), (1_000, 950), (60, 45)]
            .map(|(new, old)| Test::ANY.compare(of_1000(new), of_1000(old)));
        use Change::{Better, Same, Unknown, Worse};
        assert_eq!(answers, [Worse, Unknown, Better, Same, Same, Unknown]);
        assert_eq!(Test::NOTABLE.compare(of_1000(19), of_1000(0)), Same);
        assert_eq!(Test::ANY.among(4).compare(of_1000(9), of_1000(0)), Unknown);
        assert_eq!(Test::ANY.compare(of_1000(1), of_1000(0).as_exact()), Worse);
    }

    /// The oracle is the binomial distribution itself, summed over all outcomes.
    #[test]
    fn two_samples_of_one_system_differ_in_under_one_percent_of_the_cases() {
        for (all, p) in [(20, 0.5), (200, 0.01), (200, 0.1), (200, 0.5), (300, 0.9)] {
            let ln_factorial = |n: u64| libm::lgamma(n as f64 + 1.0);
            let chance = |bad: u64| {
                let ways = ln_factorial(all) - ln_factorial(bad) - ln_factorial(all - bad);
                libm::exp(ways + bad as f64 * libm::log(p) + (all - bad) as f64 * libm::log(1.0 - p))
            };
            let outcomes = (0..=all).flat_map(|new| (0..=all).map(move |old| (new, old)));
            let worse =
                outcomes.filter(|&(new, old)| Test::ANY.is_worse(Count { all, bad: new }, Count { all, bad: old }));
            let wrong = 2.0 * worse.map(|(new, old)| chance(new) * chance(old)).sum::<f64>();
            assert!(wrong < 0.01, "{wrong} of {all} at {p}");
        }
    }

    #[test]
    fn a_large_count_scatters_by_some_square_roots() {
        assert_eq!(Test::ANY.scatter(0), 0);
        assert!((330..340).contains(&Test::ANY.scatter(10_000)));
    }
}
