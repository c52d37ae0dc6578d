//! Exploring: from one run to many, and from a failure to the smallest that still shows it.
//!
//! One run shows one history. This layer searches among thousands of them and, when it has found a failure, takes away
//! whatever the failure does not need. It works on [`Document`](faultlab_scenario::Document)s and results alone, so it
//! serves every pattern alike, without the command.
//!
//! ```text
//! seed ──▶ class ──draw──▶ plan ──run──▶ Outcome ──▶ a line of sweep.jsonl ──▶ Tally ──▶ summary.json, charts, text
//! ```
//!
//! A *plan* is a scenario in which every decision is explicit. Threads take seeds from a counter, and outcomes are processed in the
//! order of seeds on one thread. The journal `sweep.jsonl` is the source of truth: an interrupted sweep reads it back and continues.
//! [`shrink`] removes parts of a failing plan as long as the same property still breaks first.

pub mod journal;
pub mod mix;
pub(crate) mod notes;
pub mod outcome;
pub mod parallel;
pub mod scoreboard;
pub mod shrink;
pub mod statistics;
pub mod study;
pub mod sweep;
pub mod tally;
pub mod varied;
