//! The breaker of go-zero: Google's throttle with amendments.

use super::super::window::Window;
use faultlab_core::actor::Choices;
use faultlab_core::engine::{LocalTime, Span};

/// The window has so many slots of 250 ms.
const SLOTS: u32 = 40;
/// So many requests fail before any is refused.
const PROTECTED: u64 = 5;
/// After this time without a request, one is sent in any case.
const PROBE: Span = Span::from_secs(1);

/// Refuses requests like a [`Throttle`](super::Throttle) with K = 1.5, and differs from it in four ways:
///
/// - the first five failures of a window refuse nothing;
/// - K falls towards 1.1 while nothing succeeds, so a server that comes back late is not flooded;
/// - the share that is refused falls while nothing fails;
/// - a request is sent at least once a second, if there is one.
///
/// A client with 100 requests a second sends 1.3 a second to a server that is down. A thousand such clients together
/// are not so modest.
///
/// ```
/// use faultlab_policy::calling::GoZeroBreaker;
/// use faultlab_policy::*;
///
/// let now = LocalTime::default();
/// let mut breaker = GoZeroBreaker::new();
/// for _ in 0..6 {
///     assert!(breaker.admits(now, &mut FirstChoice));
///     breaker.record(now, false);
/// }
/// assert!(!breaker.admits(now, &mut FirstChoice));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct GoZeroBreaker {
    window: Window<Tally>,
    /// When a request passed although some were refused.
    passed: Option<LocalTime>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Tally {
    successes: u32,
    failures: u32,
    refused: u32,
}

/// What the window says.
#[derive(Default)]
struct History {
    total: u64,
    successes: u64,
    /// How many slots at the end of the window have failures and no success.
    failing: u64,
    /// How many slots at the end of the window have successes and no failure.
    working: u64,
}

impl Default for GoZeroBreaker {
    fn default() -> Self {
        Self { window: Window::new(Span::from_secs(10), SLOTS), passed: None }
    }
}

impl GoZeroBreaker {
    /// A breaker that has seen no request.
    pub fn new() -> Self {
        Self::default()
    }

    /// Whether the next request may be sent.
    pub fn admits(&mut self, now: LocalTime, rng: &mut dyn Choices) -> bool {
        let admitted = self.decides(now, rng);
        if !admitted {
            let slot = self.window.at(now);
            slot.refused = slot.refused.saturating_add(1);
        }
        admitted
    }

    /// A request that was sent has ended, well or not.
    pub fn record(&mut self, now: LocalTime, ok: bool) {
        let slot = self.window.at(now);
        let count = if ok { &mut slot.successes } else { &mut slot.failures };
        *count = count.saturating_add(1);
    }

    fn decides(&mut self, now: LocalTime, rng: &mut dyn Choices) -> bool {
        let history = self.history(now);
        // K is 1.5 - 0.4 · failing / 40, which is (150 - failing) percent.
        let expected = 100 * history.total.saturating_sub(PROTECTED);
        let surplus = expected.saturating_sub((150 - history.failing) * history.successes);
        if surplus == 0 {
            return true;
        }
        let is_probe = self.passed.is_some_and(|passed| now < passed || now.since(passed) > PROBE);
        let slots = u64::from(SLOTS);
        let admitted = is_probe || rng.choose(100 * (history.total + 1) * slots) >= surplus * (slots - history.working);
        if admitted {
            self.passed = Some(now);
        }
        admitted
    }

    fn history(&mut self, now: LocalTime) -> History {
        self.window.at(now);
        let mut history = History::default();
        for slot in self.window.slots() {
            history.total += u64::from(slot.successes) + u64::from(slot.failures) + u64::from(slot.refused);
            history.successes += u64::from(slot.successes);
            // A slot without any answer ends neither row.
            let (good, bad) = (slot.successes > 0, slot.failures > 0);
            history.working = if bad { 0 } else { history.working + u64::from(good) };
            history.failing = if good { 0 } else { history.failing + u64::from(bad) };
        }
        history
    }
}
