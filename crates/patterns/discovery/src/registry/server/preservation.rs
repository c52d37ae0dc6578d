//! Self-preservation: if most leases end at once, the registry is probably wrong.
//!
//! A registry that was paused, or is cut off from its instances, sees all leases end together. If it removed these instances, every
//! list would be empty although the instances still serve. Eureka therefore does two things (`PeerAwareInstanceRegistryImpl`,
//! `AbstractInstanceRegistry.evict`):
//!
//! - it counts the renewals of each minute, and while they are no more than 85 % of what its instances should send, rounded
//!   down, it expires no instance;
//! - even otherwise, one look expires at most the share that the threshold leaves: of 20 instances, 3.
//!
//! The price is that dead instances stay listed. Clients must tolerate them; that is the smaller problem. With few instances the
//! price is always paid: if one of at most six instances dies, so many renewals are missing that the registry doubts itself, and the
//! dead instance stays on the list for ever.

use crate::registry::bugs::Bug;
use faultlab_core::engine::{LocalTime, Share, Span};

/// The renewals that a registry counts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Preservation {
    threshold: Share,
    window: Span,
    interval: Span,
    /// When the present window began.
    began: LocalTime,
    /// Renewals in it.
    count: u64,
    /// Renewals in the one before; `None` in the first window, in which nothing is known yet.
    last: Option<u64>,
    bug: Option<Bug>,
}

impl Preservation {
    /// Counts in windows of this length; instances renew every `interval`.
    pub fn new(threshold: Share, window: Span, interval: Span, bug: Option<Bug>) -> Self {
        Self { threshold, window, interval, began: LocalTime::default(), count: 0, last: None, bug }
    }

    pub fn begin(&mut self, now: LocalTime) {
        self.began = now;
        self.count = 0;
        self.last = None;
    }

    /// An instance renewed its lease. Registrations do not count.
    pub fn count(&mut self, now: LocalTime) {
        self.turn(now);
        self.count += 1;
    }

    /// Goes on to the window of `now`.
    fn turn(&mut self, now: LocalTime) {
        let passed = now.since(self.began).as_nanos() / self.window.as_nanos();
        if passed == 0 {
            return;
        }
        // After a pause of more than a window, nothing was counted in the window before this one.
        self.last = Some(if passed == 1 { self.count } else { 0 });
        self.count = 0;
        self.began = self.began + self.window.times(passed);
    }

    /// How many renewals of `instances` in a window are still too few.
    fn too_few(&self, instances: usize) -> u64 {
        let all = instances as u64 * self.window.as_nanos() / self.interval.as_nanos();
        all * u64::from(self.threshold.as_ppm()) / 1_000_000
    }

    /// How many of `instances` may be expired now.
    pub fn allows(&mut self, instances: usize, now: LocalTime) -> usize {
        self.turn(now);
        let cap = Self::cap(self.threshold, instances);
        match self.last {
            Some(last) if last > self.too_few(instances) => {
                if self.bug == Some(Bug::ExpiresAllAtOnce) {
                    instances
                } else {
                    cap
                }
            }
            _ => 0,
        }
    }

    /// The most of `instances` that one look may expire.
    pub fn cap(threshold: Share, instances: usize) -> usize {
        instances - (instances as u64 * u64::from(threshold.as_ppm()) / 1_000_000) as usize
    }
}
