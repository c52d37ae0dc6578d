//! What a pattern need not write itself.

pub mod client;
mod counters;
pub mod csv;
mod fixed;
pub mod identity;
mod numbers;
mod planted;
pub mod real;
mod settings;

pub use fixed::Fixed;
pub use numbers::{percent, remarked};
pub use real::{Real, Vector};
pub use settings::{problem, vary};

/// What the macros name in the crates that use them.
#[doc(hidden)]
pub mod __private {
    pub use faultlab_core::{actor, engine};
}
