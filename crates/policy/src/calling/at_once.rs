//! A budget for retries that are under way at the same time, as Envoy has it.
//!
//! A [`Budget`](super::Budget) counts retries over time. This counts those that are open now, so it needs no clock, and it
//! tightens by itself when requests are slow: slow retries hold their places longer.

use faultlab_core::engine::Share;

/// Lets retries be a share of the requests that are open, and always lets a few.
///
/// Envoy allows 20 % and at least 3. Without this budget it allows 3 at a time for a whole cluster of servers.
///
/// ```
/// use faultlab_policy::calling::RetriesAtOnce;
/// use faultlab_policy::*;
///
/// let mut retries = RetriesAtOnce::new(Share::from_ppm(200_000), 3);
/// assert_eq!((0..9).filter(|_| retries.begin(5)).count(), 3); // with 5 requests open
/// assert_eq!((0..9).filter(|_| retries.begin(50)).count(), 7); // with 50: ten in all
/// retries.ended();
/// assert!(retries.begin(50));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RetriesAtOnce {
    share: Share,
    least: u32,
    open: u32,
}

impl RetriesAtOnce {
    /// Allows this `share` of the open requests, and at least so many retries.
    pub fn new(share: Share, least: u32) -> Self {
        Self { share, least, open: 0 }
    }

    /// Whether a retry may begin while so many `requests` are open, retries among them. It must be reported when it has
    /// [`ended`](Self::ended).
    pub fn begin(&mut self, requests: u32) -> bool {
        let part = u64::from(requests) * u64::from(self.share.as_ppm()) / 1_000_000;
        let admitted = u64::from(self.open) < part.max(self.least.into());
        self.open += u32::from(admitted);
        admitted
    }

    /// A retry that was allowed has ended.
    pub fn ended(&mut self) {
        self.open = self.open.saturating_sub(1);
    }

    /// How many retries are open.
    pub fn open(&self) -> u32 {
        self.open
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_total_outage_adds_a_quarter_at_most() {
        // Each of 1,000 open requests fails and wants to be tried again, and so does each retry. Retries are a fifth of
        // all that is open, so a quarter of the rest.
        let mut retries = RetriesAtOnce::new(Share::from_ppm(200_000), 3);
        while retries.begin(1_000 + retries.open()) {}
        assert_eq!(retries.open(), 249);
        (0..300).for_each(|_| retries.ended());
        assert_eq!(retries.open(), 0);
    }
}
