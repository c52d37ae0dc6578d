//! How long to wait before a request is tried again.
//!
//! The wait grows by a factor with each retry, up to a limit, so that a server that stays down is asked less and less.
//! Without jitter all clients that failed together also return together, again and again. Jitter spreads them.
//!
//! | product | first | factor | most | jitter |
//! |---|---|---|---|---|
//! | gRPC, connections | 1 s | 1.6 | 120 s | ± 20 % |
//! | gRPC, retries (example of its design) | 100 ms | 2 | 1 s | ± 20 % |
//! | Envoy | 25 ms | 2 | 250 ms | full |

use faultlab_core::actor::Choices;
use faultlab_core::engine::{Share, Span};

/// Waits that grow with each retry.
///
/// ```
/// use faultlab_policy::calling::{Backoff, Jitter};
/// use faultlab_policy::*;
///
/// let backoff = Backoff::exponential(Span::from_millis(100), Span::from_secs(1));
/// let waits: Vec<Span> = (1..=5).map(|retry| backoff.after(retry, &mut FirstChoice)).collect();
/// assert_eq!(waits, [100, 200, 400, 800, 1_000].map(Span::from_millis));
///
/// let spread = backoff.with_jitter(Jitter::Around(Share::from_ppm(200_000)));
/// assert_eq!(spread.after(1, &mut FirstChoice), Span::from_millis(80)); // 80 to 120 ms
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Backoff {
    first: Span,
    most: Span,
    /// By how many percent of itself a wait grows: 200 doubles it.
    percent: u32,
    jitter: Jitter,
}

/// How waits are spread.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Jitter {
    /// Not at all: each wait is as long as computed.
    #[default]
    None,
    /// Up to this share shorter or longer. The longest wait may so exceed the limit, as it does in gRPC.
    Around(Share),
    /// Anything from half of the wait to the whole.
    Half,
    /// Anything from nothing to the whole wait. This spreads clients best.
    Full,
}

impl Backoff {
    /// Waits for `first`, then twice as long each time, but never longer than `most`.
    pub fn exponential(first: Span, most: Span) -> Self {
        Self { first, most, percent: 200, jitter: Jitter::None }
    }

    /// Always the same wait.
    pub fn constant(wait: Span) -> Self {
        Self::exponential(wait, wait)
    }

    /// Makes each wait so many percent of the one before: 160 for gRPC's factor of 1.6. Less than 100 counts as 100.
    pub fn with_factor(self, percent: u32) -> Self {
        Self { percent: percent.max(100), ..self }
    }

    /// Spreads the waits.
    pub fn with_jitter(self, jitter: Jitter) -> Self {
        Self { jitter, ..self }
    }

    /// How long to wait before retry number `retry`. The first retry is number 1.
    pub fn after(&self, retry: u32, rng: &mut dyn Choices) -> Span {
        let whole = self.without_jitter(retry);
        let (least, most) = match self.jitter {
            Jitter::None => return whole,
            Jitter::Around(share) => {
                let part = part(whole, share);
                (whole - part, whole + part)
            }
            Jitter::Half => (Span::from_nanos(whole.as_nanos() / 2), whole),
            Jitter::Full => (Span::ZERO, whole),
        };
        between(least, most, rng)
    }

    fn without_jitter(&self, retry: u32) -> Span {
        // With 32 binary digits behind the point, so that a factor of 1.6 also makes a nanosecond grow.
        let most = u128::from(self.most.as_nanos()) << 32;
        let mut wait = u128::from(self.first.as_nanos()) << 32;
        if wait > 0 && self.percent > 100 {
            // At least one percent more each time: it ends after some thousand steps, whatever the number of the retry.
            for _ in 1..retry {
                if wait >= most {
                    break;
                }
                wait = wait * u128::from(self.percent) / 100;
            }
        }
        Span::from_nanos((wait.min(most) >> 32) as u64)
    }
}

fn part(span: Span, share: Share) -> Span {
    Span::from_nanos((u128::from(span.as_nanos()) * u128::from(share.as_ppm()) / 1_000_000) as u64)
}

fn between(least: Span, most: Span, rng: &mut dyn Choices) -> Span {
    least + Span::from_nanos(rng.choose((most - least).as_nanos().saturating_add(1)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::actor::FirstChoice;
    use faultlab_core::engine::random::{Domain, Stream};

    #[test]
    fn grpcs_waits_are_those_of_its_specification() {
        let backoff = Backoff::exponential(Span::from_secs(1), Span::from_secs(120)).with_factor(160);
        let millis = |retry| backoff.after(retry, &mut FirstChoice).as_nanos() / 1_000_000;
        let waits: Vec<u64> = (1..=12).map(millis).collect();
        assert_eq!(
            waits,
            [1_000, 1_600, 2_560, 4_096, 6_553, 10_485, 16_777, 26_843, 42_949, 68_719, 109_951, 120_000]
        );
        assert_eq!(millis(u32::MAX), 120_000);
    }

    #[test]
    fn jitter_keeps_its_bounds_and_its_mean() {
        let mut rng = Stream::new(1, Domain::Node, 0);
        let backoff = Backoff::constant(Span::from_nanos(1_000_000));
        let around = Jitter::Around(Share::from_ppm(200_000));
        for (jitter, least, most) in [(around, 800, 1_200), (Jitter::Half, 500, 1_000), (Jitter::Full, 0, 1_000)] {
            let backoff = backoff.with_jitter(jitter);
            let waits: Vec<u64> = (0..10_000).map(|_| backoff.after(1, &mut rng).as_nanos()).collect();
            assert!(waits.iter().all(|wait| (least * 1_000..=most * 1_000).contains(wait)));
            let mean = waits.iter().sum::<u64>() / 10_000_000;
            assert!(mean.abs_diff((least + most) / 2) < 10, "{jitter:?}: {mean}");
        }
    }

    #[test]
    fn extremes_neither_panic_nor_overflow() {
        let mut rng = Stream::new(1, Domain::Node, 0);
        for first in [0, 1, u64::MAX].map(Span::from_nanos) {
            let backoff =
                Backoff::exponential(first, Span::MAX).with_factor(101).with_jitter(Jitter::Around(Share::ALWAYS));
            backoff.after(u32::MAX, &mut rng);
            backoff.after(0, &mut rng);
            backoff.with_factor(u32::MAX).after(u32::MAX, &mut rng);
        }
    }
}
