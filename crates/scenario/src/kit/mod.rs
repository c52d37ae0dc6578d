//! What a pattern need not write itself.
//!
//! - [`settings!`](crate::settings) makes a table of settings from one text: its documentation, its default, the range that makes sense
//!   and the values that sweeps try. A profile can replace the defaults.
//! - [`planted_bugs!`](crate::planted_bugs) does the same for bugs, and [`counters!`](crate::counters) for what nodes count.
//! - [`client`] is a client that repeats requests, gives up, changes servers and survives restarts. It serves tests of your own
//!   actors as well.
//! - [`Real`] and [`Vector`] are real numbers as plain data.
//! - [`Fixed`] holds what an actor never changes.
//! - [`csv`] reads tables as people save them.
//! - [`identity`] has twins and signatures, for protocols whose nodes may lie.
//!
//! `patterns::lock` shows a whole pattern in this shape, and `faultlab new NAME --pattern` writes one to begin with.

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
