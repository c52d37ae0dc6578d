//! The random outcomes of measurements and attempts.

use faultlab_core::actor::Choices;
use faultlab_scenario::kit::real::{exponential, uniform};

/// Whether something with this probability happens.
pub(super) fn happens(probability: f64, rng: &mut impl Choices) -> bool {
    uniform(rng) < probability
}

/// How many attempts it takes until one succeeds. One draw from the geometric distribution replaces an event for each failure.
pub(super) fn attempts(success: f64, rng: &mut impl Choices) -> u64 {
    let failures = exponential(rng) / -libm::log1p(-success);
    (failures as u64).saturating_add(1)
}
