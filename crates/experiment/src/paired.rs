//! A suspected difference under more and more seeds, until it is confirmed or gone.
//!
//! Requests fail in bursts: one full queue loses hundreds. So two runs of the same system can differ far more than their counts suggest,
//! and only other seeds show by how much. Both versions get the same seeds, and with them the same requests.

use crate::mean::{evidence_against, mean};
use crate::{Change, Count, Test};

/// The counts of two versions, seed by seed.
#[derive(Clone, Debug)]
pub struct Paired {
    test: Test,
    suspected: Change,
    is_rare: bool,
    /// The new and the old count of the runs that raised the suspicion.
    first: (Count, Count),
    pairs: Vec<(Count, Count)>,
    /// With those that gave no pair.
    seeds: usize,
}

impl Paired {
    /// The budget. What these seeds cannot decide is unknown.
    pub const MAX_SEEDS: usize = 12;

    pub fn new(test: Test, suspected: Change) -> Self {
        Self { test, suspected, is_rare: false, first: Default::default(), pairs: Vec::new(), seeds: 0 }
    }

    /// With the counts of the runs that raised the suspicion. They were picked for their difference, and so cannot confirm it. But a
    /// loss that only some seeds have is real, so the suspicion stays while all runs together still show it.
    #[must_use]
    pub fn after(self, new: Count, old: Count) -> Self {
        Self { first: (new, old), ..self }
    }

    /// For an outcome that is all or nothing. A few seeds without it prove nothing, so it takes the whole budget to acquit a version.
    #[must_use]
    pub fn rare(self, is_rare: bool) -> Self {
        Self { is_rare, ..self }
    }

    /// Runs further seeds until each suspicion has an [`answer`](Self::answer). They follow the `seed` that has raised them.
    ///
    /// `measure` gets a seed and the indices of those that are still open. It returns the new and the old count for each,
    /// unless a run was stopped. Such a seed acquits no version.
    pub fn decide<E>(
        all: &mut [Self],
        mut seed: u64,
        mut measure: impl FnMut(u64, &[usize]) -> Result<Vec<Option<(Count, Count)>>, E>,
    ) -> Result<(), E> {
        loop {
            let open = Vec::from_iter((0..all.len()).filter(|index| all[*index].is_open()));
            if open.is_empty() {
                return Ok(());
            }
            seed = seed.wrapping_add(1);
            for (index, pair) in open.iter().zip(measure(seed, &open)?) {
                all[*index].pairs.extend(pair);
                all[*index].seeds += 1;
            }
        }
    }

    fn is_open(&self) -> bool {
        self.answer() == Change::Unknown && self.seeds < Self::MAX_SEEDS
    }

    /// The suspected change, `Same` or `Unknown`.
    pub fn answer(&self) -> Change {
        let new: Count = self.pairs.iter().map(|(new, _)| new).sum();
        let old: Count = self.pairs.iter().map(|(_, old)| old).sum();
        let change = self.test.compare(new, old);
        let is_gone = change == Change::Same || (new.fraction() > old.fraction()) != (self.suspected == Change::Worse);
        let is_still_shown = self.test.compare(new + self.first.0, old + self.first.1) == self.suspected;
        let may_acquit = !is_still_shown && (!self.is_rare || self.seeds == Self::MAX_SEEDS);
        match self.pairs.len() {
            2.. if is_gone && may_acquit => Change::Same,
            3.. if change == self.suspected && self.do_seeds_agree() => change,
            _ => Change::Unknown,
        }
    }

    /// Under how many seeds the new version was the worse one.
    pub fn times_worse(&self) -> usize {
        self.pairs.iter().filter(|(new, old)| new.fraction() > old.fraction()).count()
    }

    /// Under how many seeds a run was stopped.
    pub fn times_stopped(&self) -> usize {
        self.seeds - self.pairs.len()
    }

    /// By the paired t-test, or by the sign test if the differences vary too much in size for that.
    fn do_seeds_agree(&self) -> bool {
        let differences = Vec::from_iter(self.pairs.iter().map(|(new, old)| new.fraction() - old.fraction()));
        let (mean, by_size) = (mean(&differences), evidence_against(0.0, &differences));
        let by_sign = if differences.iter().all(|it| it * mean > 0.0) { differences.len() as f64 - 1.0 } else { 0.0 };
        by_size.max(by_sign) >= f64::from(self.test.bits)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The answer for these failures among 1,000 requests, and the seeds that it took.
    fn answer(failures: &[(u64, u64)]) -> (Change, usize) {
        answer_of(Paired::new(Test::ANY, Change::Worse), failures)
    }

    fn answer_of(paired: Paired, failures: &[(u64, u64)]) -> (Change, usize) {
        let mut paired = [paired];
        let measure = |seed: u64, _: &[usize]| {
            let (new, old) = failures[(seed - 1) as usize % failures.len()];
            Ok::<_, ()>(vec![Some((Count { all: 1_000, bad: new }, Count { all: 1_000, bad: old }))])
        };
        Paired::decide(&mut paired, 0, measure).unwrap();
        (paired[0].answer(), paired[0].pairs.len())
    }

    #[test]
    fn a_steady_difference_takes_three_seeds_and_an_uneven_one_more() {
        assert_eq!(answer(&[(500, 10), (510, 12), (495, 9)]), (Change::Worse, 3));
        assert_eq!(answer(&[(30, 0), (900, 0), (60, 0)]), (Change::Worse, 9));
        assert_eq!(answer(&[(0, 500)]), (Change::Same, 2));
        assert_eq!(answer(&[(50, 52)]), (Change::Same, 2));
    }

    #[test]
    fn two_seeds_without_a_rare_loss_acquit_no_version() {
        let answer = |failures| answer_of(Paired::new(Test::ANY, Change::Worse).rare(true), failures);
        assert_eq!(answer(&[(0, 0), (0, 0), (0, 0), (900, 0)]), (Change::Unknown, Paired::MAX_SEEDS));
        assert_eq!(answer(&[(0, 0), (0, 0), (900, 0), (0, 900)]), (Change::Same, Paired::MAX_SEEDS));
        assert_eq!(answer(&[&[(0, 0); 2][..], &[(900, 0); 10]].concat()).0, Change::Worse);
    }

    #[test]
    fn the_first_runs_keep_a_suspicion_but_never_confirm_it() {
        let of_1000 = |bad| Count { all: 1_000, bad };
        let after = |bad| Paired::new(Test::NOTABLE, Change::Worse).after(of_1000(bad), of_1000(0));
        assert_eq!(answer_of(after(900), &[(0, 0)]), (Change::Unknown, Paired::MAX_SEEDS));
        assert_eq!(answer_of(after(90), &[(0, 0)]), (Change::Same, 4));
        assert_eq!(answer_of(after(900), &[(0, 0), (0, 900)]), (Change::Same, 2));
    }

    #[test]
    fn bursts_that_strike_either_version_decide_nothing() {
        assert_eq!(answer(&[(900, 0), (0, 0), (0, 300), (400, 0)]), (Change::Unknown, Paired::MAX_SEEDS));
    }
}
