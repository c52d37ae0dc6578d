//! The client-side throttle of Google's book on site reliability, chapter "Handling Overload".

use super::super::window::Window;
use faultlab_core::actor::Choices;
use faultlab_core::engine::{LocalTime, Span};

/// Refuses requests at the client if a server accepts too few of them.
///
/// Of R requests in the window, A were accepted. The next one is refused with probability
///
/// ```text
/// (R - K·A) / (R + 1)        or never, if that is below zero
/// ```
///
/// With K = 2 a server that rejects less than half of the requests gets them all, and an overloaded one gets twice what
/// it accepts. A server that is down gets about one request in each window.
///
/// ```
/// use faultlab_policy::calling::Throttle;
/// use faultlab_policy::*;
///
/// let now = LocalTime::default();
/// let mut throttle = Throttle::new(200, Span::from_secs(120)); // K = 2
/// assert!(throttle.admits(now, &mut FirstChoice));
/// // It was not accepted. Now (1 - 0) / 2, so every second request is refused.
/// assert!(!throttle.admits(now, &mut FirstChoice));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Throttle {
    /// K in percent.
    percent: u32,
    window: Window<Tally>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Tally {
    requests: u32,
    accepted: u32,
}

impl Throttle {
    /// A throttle with K in `percent`, at least 100, that remembers for a `window`. Google's book has 200 and two
    /// minutes.
    pub fn new(percent: u32, window: Span) -> Self {
        Self { percent: percent.max(100), window: Window::new(window, 40) }
    }

    /// Whether the next request may be sent. It counts either way.
    pub fn admits(&mut self, now: LocalTime, rng: &mut dyn Choices) -> bool {
        self.window.at(now);
        let (requests, accepted) = self.window.slots().fold((0_u64, 0_u64), |(requests, accepted), slot| {
            (requests + u64::from(slot.requests), accepted + u64::from(slot.accepted))
        });
        // Both sides of the fraction are multiplied by 100, so K needs no fraction.
        let surplus = (100 * requests).saturating_sub(accepted * u64::from(self.percent));
        let refused = surplus > 0 && rng.choose(100 * (requests + 1)) < surplus;
        let slot = self.window.at(now);
        slot.requests = slot.requests.saturating_add(1);
        !refused
    }

    /// A request that was sent has ended; whether the server accepted it. An answer that says "overloaded" and a
    /// timeout do not count as accepted, other errors do.
    pub fn record(&mut self, now: LocalTime, accepted: bool) {
        let slot = self.window.at(now);
        slot.accepted = slot.accepted.saturating_add(u32::from(accepted));
    }
}
