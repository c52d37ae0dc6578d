//! How much is left of something that fades: e^(-t/τ), in integers.
//!
//! Averages that forget need the exponential function, and its floating-point version differs between machines. Here it
//! is a short series on whole numbers, so every machine gets the same bits. The error is below 2^-58, which is less
//! than that of an `f64`.

use faultlab_core::engine::Span;

/// The whole, in the units of [`decay`]: nothing has faded yet.
pub const WHOLE: u128 = 1 << 64;

/// ln 2 in units of 2^-64.
const LN_2: u128 = 0xb172_17f7_d1cf_79ab;

/// The share that is left `after` a time if a factor e fades in each `tau`: e^(-after/tau), in units of 2^-64.
///
/// If `tau` is zero, everything fades at once.
///
/// ```
/// use faultlab_policy::calling::decay::{WHOLE, decay};
/// use faultlab_policy::*;
///
/// let left = decay(Span::from_secs(10), Span::from_secs(10));
/// assert_eq!(1_000_000 * left / WHOLE, 367_879); // 1/e = 0.367879...
/// ```
pub fn decay(after: Span, tau: Span) -> u128 {
    if after.is_zero() {
        return WHOLE;
    }
    let Some(exponent) = (u128::from(after.as_nanos()) << 64).checked_div(tau.as_nanos().into()) else { return 0 };
    // e^-x = 2^-n * e^-r for x = n ln 2 + r. The series is quick for a small r, and 64 halvings leave nothing.
    let (halvings, rest) = if exponent < LN_2 { (0, exponent) } else { (exponent / LN_2, exponent % LN_2) };
    if halvings > 64 { 0 } else { series(rest) >> halvings }
}

/// 1 - x + x²/2! - x³/3! + ... for an `x` below ln 2, until a term vanishes.
fn series(x: u128) -> u128 {
    let (mut sum, mut term) = (WHOLE, WHOLE);
    for n in 1.. {
        term = u128::from(((term * x) >> 64) as u64 / n);
        if term == 0 {
            break;
        }
        sum = if n % 2 == 1 { sum - term } else { sum + term };
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_right_to_58_bits() {
        // (t, τ, e^(-t/τ) in units of 2^-64), computed with 60 decimal digits.
        let known = [
            (1, 10_000_000_000, 18_446_744_071_864_877_209),
            (200, 10_000_000_000, 18_446_743_704_774_673_831),
            (1_000_000, 10_000_000_000, 18_444_899_491_532_826_649),
            (693_147_180, 1_000_000_000, 9_223_372_042_019_359_718),
            (693_147_181, 1_000_000_000, 9_223_372_032_795_987_681),
            (1, 1, 6_786_177_901_268_885_275),
            (5, 2, 1_514_200_961_905_861_799),
            (10, 1, 837_480_885_292_947),
            (30, 1, 1_726_177),
            (44, 1, 1),
        ];
        for (after, tau, exact) in known {
            let left = decay(Span::from_nanos(after), Span::from_nanos(tau));
            assert!(left.abs_diff(exact) < 64, "e^(-{after}/{tau}) came out as {left}, not {exact}");
        }
    }

    #[test]
    fn more_time_never_leaves_more() {
        let tau = Span::from_millis(1);
        let left: Vec<u128> = (0..5_000).map(|step| decay(Span::from_nanos(step * 9_973), tau)).collect();
        assert!(left.is_sorted_by(|earlier, later| earlier >= later));
    }

    #[test]
    fn extremes_neither_panic_nor_overflow() {
        assert_eq!(decay(Span::ZERO, Span::ZERO), WHOLE);
        assert_eq!(decay(Span::from_nanos(1), Span::ZERO), 0);
        assert_eq!(decay(Span::MAX, Span::from_nanos(1)), 0);
        assert_eq!(decay(Span::from_nanos(1), Span::MAX), WHOLE - 1);
    }
}
