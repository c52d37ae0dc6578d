//! Programs in any language as nodes.
//!
//! This group starts processes. So it has a feature of its own, `process`, and is not among [`ALL`](super::ALL).

pub mod process;

#[cfg(feature = "cli")]
pub(crate) use process::{Cause, Kind, Scenario, Stop};
pub use process::{Process, init};

/// The group, for a catalogue that may start programs.
pub static GROUP: super::Group =
    super::Group { name: "programs", about: "your own code, in any language", patterns: &[&Process] };
