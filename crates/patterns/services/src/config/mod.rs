//! The settings, which the crate `architecture` defines: what is wrong with them, what products mean, and how sweeps vary them.

pub(super) mod problems;
pub(super) mod products;
pub(super) mod vary;

pub use faultlab_architecture::*;
