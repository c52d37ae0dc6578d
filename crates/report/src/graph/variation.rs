//! Whether one number can stand for the whole time of a trouble.

use super::Numbers;
use faultlab_experiment::{Count, Test};
use std::ops::Range;

/// A stretch of slices in which a share was far above that of the others.
pub(super) struct Peak {
    pub(super) slices: Range<usize>,
    pub(super) within: Count,
    pub(super) outside: Count,
}

/// The stretch that exceeds the average of these slices by the most requests, if it has twice the share of the rest and is no chance.
pub(super) fn peak(parts: &[Count]) -> Option<Peak> {
    let whole: Count = parts.iter().sum();
    // Kadane's algorithm, in units of 1/`whole.all` requests.
    let (mut best, mut slices, mut sum, mut start) = (0, 0..0, 0, 0);
    for (slice, part) in parts.iter().enumerate() {
        if sum <= 0 {
            (sum, start) = (0, slice);
        }
        sum += i128::from(part.bad) * i128::from(whole.all) - i128::from(whole.bad) * i128::from(part.all);
        if sum > best {
            (best, slices) = (sum, start..slice + 1);
        }
    }
    let within: Count = parts[slices.clone()].iter().sum();
    let outside = Count { bad: whole.bad - within.bad, all: whole.all - within.all };
    let is_twice = within.share().as_ppm() >= 2 * outside.share().as_ppm();
    // It was picked from all stretches for its excess.
    let stretches = parts.len() * (parts.len() + 1) / 2;
    let is_clear = Test::ANY.among(stretches as u64).is_worse(within, outside);
    // A trouble fills only a part of its first slice and of its last.
    let has_rest = parts.len() > slices.len() + 2;
    (is_twice && has_rest && is_clear).then_some(Peak { slices, within, outside })
}

/// The fewest and the most instances that were out in those of these slices that had any.
pub(super) fn instances_out(slices: &[Numbers], out: impl Fn(&Numbers) -> u32) -> Option<(u32, u32)> {
    // A single slice may count both an instance that returns and one that leaves, unless none is left.
    let steady = slices.windows(2).filter(|pair| out(&pair[0]) == out(&pair[1])).map(|pair| &pair[0]);
    let certain = steady.chain(slices.iter().filter(|it| it.instances == 0 || slices.len() <= 2));
    let counts: Vec<u32> = certain.map(&out).filter(|count| *count > 0).collect();
    Some((*counts.iter().min()?, *counts.iter().max()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn peak_of(failed: &[u64]) -> Option<Range<usize>> {
        peak(&Vec::from_iter(failed.iter().map(|&bad| Count { bad, all: 100 }))).map(|peak| peak.slices)
    }

    #[test]
    fn a_peak_is_more_than_chance_and_more_than_the_edges_of_a_trouble() {
        assert_eq!(peak_of(&[2, 1, 3, 100, 100, 2, 0, 1]), Some(3..5));
        assert_eq!(peak_of(&[2, 1, 3, 8, 7, 2, 0, 1]), None);
        assert_eq!(peak_of(&[10, 100, 100, 100, 5]), None);
        assert_eq!(peak_of(&[]), None);
    }
}
