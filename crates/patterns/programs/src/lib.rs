//! Programs in any language as nodes.
//!
//! This group starts processes. So it has a feature of its own, `process`, and is not among `faultlab::patterns::ALL`.

pub mod process;

use faultlab_scenario::{AnyPattern, Group};

#[doc(hidden)]
pub use process::{Cause, Kind, Scenario, Stop, commands};
pub use process::{Gate, Process, init, require_consent};

/// The group, for a catalogue that may start programs.
pub static GROUP: Group = Group::new("programs", "your own code, in any language", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 1] = [&Process];
