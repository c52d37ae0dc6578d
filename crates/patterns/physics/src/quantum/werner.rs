//! Werner states: a Bell pair with probability `w`, and white noise otherwise. One number describes a noisy pair.

use faultlab_core::engine::Span;

/// The overlap with the intended Bell state. Pure noise has a quarter, and a pair is entangled above a half.
pub fn fidelity(w: f64) -> f64 {
    (1.0 + 3.0 * w) / 4.0
}

/// The Werner parameter of a pair with this fidelity.
pub fn parameter(fidelity: f64) -> f64 {
    (4.0 * fidelity - 1.0) / 3.0
}

/// What remains of `w` after a wait in memories.
pub fn decayed(w: f64, wait: Span, coherence: Span) -> f64 {
    w * libm::exp(-(wait.as_nanos() as f64) / coherence.as_nanos() as f64)
}

/// The probability that BBPSSW purification of two pairs succeeds.
pub fn purification_success(a: f64, b: f64) -> f64 {
    (1.0 + a * b) / 2.0
}

/// The pair that a successful purification leaves, twirled into a Werner state again.
pub fn purified(a: f64, b: f64) -> f64 {
    (a + b + 4.0 * a * b) / (3.0 * (1.0 + a * b))
}
