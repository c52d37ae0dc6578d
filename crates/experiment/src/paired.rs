//! A suspected difference under more and more seeds, until it is confirmed or gone.
//!
//! Requests fail in bursts: one full queue loses hundreds. So two runs of the same system can differ far more than their counts suggest,
//! and only other seeds show by how much. Both versions get the same seeds, and with them the same requests.

use crate::{Change, Count, Test};

/// The counts of two versions, seed by seed.
#[derive(Clone, Debug)]
pub struct Paired {
    test: Test,
    suspected: Change,
    pairs: Vec<(Count, Count)>,
}

impl Paired {
    /// The budget. What these seeds cannot decide is unknown.
    pub const MAX_SEEDS: usize = 12;

    /// Add only fresh seeds: the one that has raised the suspicion was picked for its difference.
    pub fn new(test: Test, suspected: Change) -> Self {
        Self { test, suspected, pairs: Vec::new() }
    }

    pub fn add(&mut self, new: Count, old: Count) {
        self.pairs.push((new, old));
    }

    /// The suspected change, `Same` or `Unknown`. It is `None` while another seed is needed.
    pub fn answer(&self) -> Option<Change> {
        let new: Count = self.pairs.iter().map(|(new, _)| new).sum();
        let old: Count = self.pairs.iter().map(|(_, old)| old).sum();
        let change = self.test.compare(new, old);
        let is_gone = change == Change::Same || (new.fraction() > old.fraction()) != (self.suspected == Change::Worse);
        match self.pairs.len() {
            2.. if is_gone => Some(Change::Same),
            3.. if change == self.suspected && self.do_seeds_agree() => Some(change),
            Self::MAX_SEEDS.. => Some(Change::Unknown),
            _ => None,
        }
    }

    /// Under how many seeds the new version was the worse one.
    pub fn times_worse(&self) -> usize {
        self.pairs.iter().filter(|(new, old)| new.fraction() > old.fraction()).count()
    }

    /// By the paired t-test, or by the sign test if the differences vary too much in size for that.
    fn do_seeds_agree(&self) -> bool {
        let differences = || self.pairs.iter().map(|(new, old)| new.fraction() - old.fraction());
        let seeds = self.pairs.len() as f64;
        let mean = differences().sum::<f64>() / seeds;
        let squares_around = |centre: f64| differences().map(|it| (it - centre) * (it - centre)).sum::<f64>();
        let by_size = (seeds - 1.0) / 2.0 * libm::log2(squares_around(0.0) / squares_around(mean));
        let by_sign = if differences().all(|it| it * mean > 0.0) { seeds - 1.0 } else { 0.0 };
        by_size.max(by_sign) >= f64::from(self.test.bits)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The answer for these failures among 1,000 requests, and the seeds that it took.
    fn answer(failures: &[(u64, u64)]) -> (Change, usize) {
        let mut paired = Paired::new(Test::ANY, Change::Worse);
        let mut seeds = failures.iter().cycle().enumerate();
        let add = |(seed, &(new, old)): (usize, &(u64, u64))| {
            paired.add(Count { all: 1_000, bad: new }, Count { all: 1_000, bad: old });
            Some((paired.answer()?, seed + 1))
        };
        seeds.find_map(add).unwrap()
    }

    #[test]
    fn a_steady_difference_takes_three_seeds_and_an_uneven_one_more() {
        assert_eq!(answer(&[(500, 10), (510, 12), (495, 9)]), (Change::Worse, 3));
        assert_eq!(answer(&[(30, 0), (900, 0), (60, 0)]), (Change::Worse, 9));
        assert_eq!(answer(&[(0, 500)]), (Change::Same, 2));
        assert_eq!(answer(&[(50, 52)]), (Change::Same, 2));
    }

    #[test]
    fn bursts_that_strike_either_version_decide_nothing() {
        assert_eq!(answer(&[(900, 0), (0, 0), (0, 300), (400, 0)]), (Change::Unknown, Paired::MAX_SEEDS));
    }
}
