//! Whether the seeds that have run are enough to give their mean as a result.

use faultlab_core::engine::Share;

/// How near a mean must be to the one of all seeds: ten percentage points.
const PRECISION: f64 = 0.1;

/// The evidence for that. It is about that of an interval with 90 % confidence.
const BITS: f64 = 2.0;

/// Whether shares, one for each seed, agree well enough on their mean. One alone never does.
pub fn is_mean_known(shares: &[Share]) -> bool {
    let shares = Vec::from_iter(shares.iter().map(|share| f64::from(share.as_ppm()) / 1e6));
    shares.len() > 1 && evidence_against(mean(&shares) + PRECISION, &shares) >= BITS
}

pub(crate) fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

/// The t-test, in bits: how strongly values speak against this being their true mean.
pub(crate) fn evidence_against(centre: f64, values: &[f64]) -> f64 {
    let squares_around = |centre: f64| values.iter().map(|it| (it - centre) * (it - centre)).sum::<f64>();
    (values.len() as f64 - 1.0) / 2.0 * libm::log2(squares_around(centre) / squares_around(mean(values)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_known(percents: &[u32]) -> bool {
        is_mean_known(&Vec::from_iter(percents.iter().map(|percent| Share::from_ppm(percent * 10_000))))
    }

    #[test]
    fn the_more_seeds_differ_the_more_of_them_it_takes() {
        assert!(!is_known(&[33]) && is_known(&[33, 33]) && is_known(&[31, 35]));
        assert!(!is_known(&[40, 60]) && is_known(&[40, 60].repeat(3)));
        assert!(!is_known(&[0, 96].repeat(6)));
    }

    /// The oracle is a table of Student's distribution: the two-sided quantiles of 90 %.
    #[test]
    fn its_evidence_is_about_that_of_ninety_percent() {
        for (seeds, quantile) in [(4, 2.353), (6, 2.015), (12, 1.796)] {
            let centre = quantile / libm::sqrt(seeds as f64 - 1.0);
            let bits = evidence_against(centre, &[-1.0, 1.0].repeat(seeds / 2));
            assert!((bits - BITS).abs() < 0.3, "{bits} bits for {seeds} seeds");
        }
    }
}
