//! Random lengths of time that are short as often as long: the lengths of drawn faults and the gaps between them.

use faultlab_core::engine::distribution::log2;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};

/// Lengths whose logarithm is evenly spread between those of the ends, so that short and long ones are met alike.
///
/// Drawn in integers: one of the octaves that the range begins, the last one as likely as the part of it that the range holds, then
/// a place within it, each nanosecond equally likely.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LogUniform {
    min: u64,
    max: u64,
    /// How many octaves there are, in units of 2^-32.
    octaves: u64,
}

impl LogUniform {
    pub(crate) fn over(range: SpanRange) -> Self {
        let (min, max) = (range.min.as_nanos().max(1), range.max.as_nanos().max(1));
        Self { min, max, octaves: log2(max.into()).saturating_sub(log2(min.into())) as u64 }
    }

    pub(crate) fn draw(self, rng: &mut Stream) -> Span {
        let low = self.min << (rng.below(self.octaves) >> 32);
        let high = low.saturating_mul(2).min(self.max.max(low + 1));
        Span::from_nanos((low + rng.below(high - low)).clamp(self.min, self.max))
    }
}

/// One such length.
pub(crate) fn log_uniform(range: SpanRange, rng: &mut Stream) -> Span {
    LogUniform::over(range).draw(rng)
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::Domain;

    /// From 1 to 12 there are 3.58 octaves, so 1 to 2, 2 to 4 and 4 to 8 have 28 % each and 8 to 12 has 16 %.
    #[test]
    fn octaves_are_as_likely_as_they_are_long() {
        let range = SpanRange::new(Span::from_millis(1), Span::from_millis(12));
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let mut counts = [0_u32; 4];
        for _ in 0..10_000 {
            let drawn = log_uniform(range, &mut rng);
            assert!(drawn >= range.min && drawn <= range.max);
            counts[(drawn.as_nanos() / 1_000_000).ilog2() as usize] += 1;
        }
        for (count, expected) in counts.into_iter().zip([2_789, 2_789, 2_789, 1_632]) {
            assert!(count.abs_diff(expected) < 150, "{counts:?}");
        }
        let fixed = SpanRange::exactly(Span::from_millis(5));
        assert_eq!(log_uniform(fixed, &mut rng), fixed.min);
    }
}
