//! Key distribution with BB84: [`ends`] has the protocol, [`fibre`] the pulses and the eavesdropper, and [`properties`] the promises.

pub mod ends;
pub mod fibre;
pub mod properties;

use faultlab_core::engine::NodeId;

/// The sender of the pulses.
pub const ALICE: NodeId = NodeId(0);
/// Their receiver.
pub const BOB: NodeId = NodeId(1);

/// The binary entropy of an error rate, in bits. A rate above a half counts as a half: such a channel carries no key.
pub fn entropy(rate: f64) -> f64 {
    if rate <= 0.0 {
        return 0.0;
    }
    let rate = rate.min(0.5);
    -rate * libm::log2(rate) - (1.0 - rate) * libm::log2(1.0 - rate)
}

/// The error rate of a sample. An empty sample proves nothing.
pub(super) fn error_rate(errors: u64, sampled: u64) -> f64 {
    if sampled == 0 { 0.5 } else { errors as f64 / sampled as f64 }
}
