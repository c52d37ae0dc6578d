//! Whether a system needs time to reach its steady state.
//!
//! A run begins with a system that has just started. An adaptive limit, say, must first grow, and refuses requests until it has.

use crate::{Change, Count, Paired, Test};
use std::ops::Range;

/// How many slices at the beginning of a run are worse than its later part. Zero if it is steady from the start.
///
/// A burst may also come early by chance, so `rerun` gives the same slices under a further seed, unless that run was stopped.
pub fn unsteady_slices<E>(
    run: &[Count],
    seed: u64,
    mut rerun: impl FnMut(u64) -> Result<Option<Vec<Count>>, E>,
) -> Result<usize, E> {
    // The last quarter lacks the slow requests, which have not ended yet.
    let later = run.len() / 2..run.len() * 3 / 4;
    let pair = |run: &[Count], window: &Range<usize>| -> (Count, Count) {
        (run[window.clone()].iter().sum(), run[later.clone()].iter().sum())
    };
    // Each window is half as long as the one after it, so a start of any length fills one.
    let ends = std::iter::successors(Some(later.start), |end| Some(end / 2)).take_while(|end| *end > 0);
    let test = Test::ANY.among(ends.clone().count() as u64);
    let is_worse = |window: &Range<usize>| {
        let (early, later) = pair(run, window);
        test.is_worse(early, later)
    };
    // Under another seed the trouble may come a little sooner, so all slices up to the end of a window count there.
    let suspects = Vec::from_iter(ends.filter(|end| is_worse(&(end / 2..*end))).map(|end| 0..end));
    let mut seeds = vec![Paired::new(Test::ANY, Change::Worse); suspects.len()];
    Paired::decide(&mut seeds, seed, |seed, open| {
        let run = rerun(seed)?;
        Ok(open.iter().map(|suspect| Some(pair(run.as_ref()?, &suspects[*suspect]))).collect())
    })?;
    let last = suspects.iter().zip(&seeds).find(|(_, paired)| paired.answer() == Change::Worse);
    Ok(last.map_or(0, |(window, _)| window.end))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 200 slices of 100 requests, of which these lose half.
    fn run(bad: Range<u64>) -> Vec<Count> {
        (0..200).map(|slice| Count { all: 100, bad: if bad.contains(&slice) { 50 } else { 0 } }).collect()
    }

    fn unsteady(bad: impl Fn(u64) -> Range<u64>) -> usize {
        unsteady_slices(&run(bad(0)), 0, |seed| Ok::<_, ()>(Some(run(bad(seed))))).unwrap()
    }

    #[test]
    fn a_bad_start_is_covered_by_at_most_twice_its_length() {
        for length in 0..=100 {
            let found = unsteady(|_| 0..length) as u64;
            assert!((length..=2 * length).contains(&found), "{found} for {length}");
        }
    }

    #[test]
    fn neither_a_burst_nor_a_bad_end_is_a_bad_start() {
        assert_eq!(unsteady(|seed| 40 * seed..40 * seed + 5), 0);
        assert_eq!(unsteady(|_| 60..200), 0);
    }
}
