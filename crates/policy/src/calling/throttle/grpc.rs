//! The retry throttle of gRPC (its proposal A6).

use faultlab_core::engine::Share;

/// Parts of a token.
const TOKEN: u64 = 1_000_000;

/// Allows retries only while few requests fail.
///
/// Each failure costs a token, each success earns a small part of one, and retries need more than half of all tokens.
/// So retries last as long as less than ratio / (1 + ratio) of the requests fail: 9 % for a ratio of 0.1.
///
/// ```
/// use faultlab_policy::calling::RetryThrottle;
/// use faultlab_policy::*;
///
/// let mut throttle = RetryThrottle::new(10, Share::from_ppm(100_000));
/// (0..4).for_each(|_| throttle.record(false));
/// assert!(throttle.admits());
/// throttle.record(false);
/// assert!(!throttle.admits(), "five failures of ten tokens");
/// throttle.record(true);
/// assert!(throttle.admits());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RetryThrottle {
    most: u64,
    tokens: u64,
    earned: u64,
}

impl RetryThrottle {
    /// A full throttle: the most tokens it can have, and what part of one a success earns.
    pub fn new(tokens: u32, ratio: Share) -> Self {
        let most = u64::from(tokens) * TOKEN;
        Self { most, tokens: most, earned: ratio.as_ppm().into() }
    }

    /// Whether a request that failed may be tried again.
    pub fn admits(&self) -> bool {
        2 * self.tokens > self.most
    }

    /// An attempt has ended, well or not; retries count as well.
    pub fn record(&mut self, ok: bool) {
        self.tokens = if ok { (self.tokens + self.earned).min(self.most) } else { self.tokens.saturating_sub(TOKEN) };
    }
}
