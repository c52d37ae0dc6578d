//! The rate limit that a scenario file names.

use crate::config::calls::{Limit, LimitKind};
use faultlab_core::engine::{LocalTime, Span};
use faultlab_policy::serving::{CoarseBucket, LeakyBucket, TokenBucket};

/// A rate limit of any kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Limiter {
    Token(TokenBucket),
    Leaky(LeakyBucket),
    Coarse(CoarseBucket),
}

impl Limiter {
    pub(crate) fn new(limit: Limit) -> Self {
        let burst = limit.burst.into();
        match limit.kind {
            LimitKind::TokenBucket => Self::Token(TokenBucket::new(limit.rate, burst)),
            LimitKind::LeakyBucket => Self::Leaky(LeakyBucket::new(limit.rate, burst)),
            LimitKind::CoarseBucket => Self::Coarse(CoarseBucket::new(limit.rate.as_millihertz() / 1_000, burst)),
        }
    }

    /// How long a request must wait; `None` if it is refused.
    pub(crate) fn take(&mut self, now: LocalTime) -> Option<Span> {
        match self {
            Self::Token(bucket) => bucket.take(now).then_some(Span::ZERO),
            Self::Leaky(bucket) => bucket.take(now),
            Self::Coarse(bucket) => bucket.take(now).then_some(Span::ZERO),
        }
    }
}
