//! The operations for programs that speak JSON: a request as text, and its answer as text.
//!
//! A [`Simulator`] answers requests about scenarios and studies, `files` those about a user's files,
//! and [`architecture`] edits a text. None starts a thread or a process, so all work in WebAssembly.
//!
//! ```text
//! {"do": "run", "source": {"text": "title = ..", "set": ["network.loss=1%"]}}
//! {"summary": {"verdict": "pass", "digest": .., ..}}
//! ```
//!
//! A request that is refused gets `{"error": {"message", "help", "mistakes"}}`. The command prints
//! the same [`results`] with `--json`.

pub mod answers;
pub mod architecture;
pub mod cap;
pub mod challenge;
#[cfg(feature = "import")]
pub mod files;
pub mod json;
mod refusal;
pub mod results;
mod simulator;

pub use refusal::Mistake;
pub use simulator::{Limits, Progress, Simulator};
