//! Health checks: how many failures in a row make an instance unhealthy, how many successes well again.
//!
//! One failed check says little: a packet was lost, a collector ran. So a check counts: `fall` failures in a row take an
//! instance out, `rise` successes in a row bring it back. Kubernetes calls them `failureThreshold` and `successThreshold`,
//! with defaults of 3 and 1 at a check every 10 s that may take 1 s; HAProxy has them as `fall` 3 and `rise` 2 every 2 s.
//!
//! An instance that hangs at a random moment is found out after `fall` checks, the last of which waits for its timeout:
//! between `(fall - 1) period + timeout` and `fall period + timeout`, on average `(fall - 1/2) period + timeout`.

use crate::registry::bugs::Bug;

/// What checks have found out about an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Check {
    pub healthy: bool,
    /// How many results in a row said otherwise.
    pub against: u32,
}

impl Check {
    /// Counts as this until checks say otherwise.
    pub fn new(healthy: bool) -> Self {
        Self { healthy, against: 0 }
    }

    /// A result; `Some` if the instance changes sides by it.
    pub fn observe(&mut self, good: bool, rise: u32, fall: u32, bug: Option<Bug>) -> Option<bool> {
        if good == self.healthy {
            if bug != Some(Bug::ChecksKeepCount) {
                self.against = 0;
            }
            return None;
        }
        self.against += 1;
        if self.against < if good { rise } else { fall } {
            return None;
        }
        *self = Self::new(good);
        Some(good)
    }
}
