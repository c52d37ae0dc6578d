//! Faultlab for programs that speak JSON: a request as text, and its answer as text.
//!
//! This crate only parses requests and prints results. The work is done by `faultlab-ops`.
//!
//! A [`Simulator`] answers requests about scenarios and studies, and `files` those about a user's files. Neither starts a thread or a
//! process, writes a file or looks at a clock, so both also work in WebAssembly.
//!
//! ```text
//! {"do": "run", "source": {"text": "title = ..", "set": ["network.loss=1%"]}}
//! {"summary": {"verdict": "pass", "digest": .., ..}}
//! ```
//!
//! A request that is refused gets `{"error": {"message", "help", "mistakes"}}`. Results have the format of the command's `--json`: the
//! command uses the hidden modules of this crate.

pub mod cap;
pub mod challenge;
#[cfg(feature = "files")]
pub mod files;
pub mod json;
mod refusal;
pub mod results;
mod simulator;

pub use faultlab_ops::changes;
pub use simulator::{Limits, Progress, Simulator};
