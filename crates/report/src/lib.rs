//! A run as data and text.
//!
//! Nearly everything in here is a pure function of a finished [`Trace`](faultlab_core::engine::trace::Trace): nothing looks at a clock
//! or at the machine, and the same trace gives the same bytes, so that two reports may be compared with `cmp`.
//!
//! - [`jsonl`] writes every record, for other tools;
//! - [`diff`](mod@diff) finds where two traces part;
//! - [`timeline`] condenses the records to what pictures show: who was what, when, and what was broken meanwhile;
//! - [`states`] tells what every node's state was after every event;
//! - [`failure`] explains a violation;
//! - [`drawing`] is a pattern's own picture;
//! - [`graph`] reads numbers by service, which need no trace, and names the cause of a bad run.
//!
//! A report never judges. What is right and wrong was decided while the run went on and stands in the trace as a
//! violation.

pub mod diff;
pub mod drawing;
pub mod failure;
#[cfg(test)]
#[path = "tests/fixture.rs"]
mod fixture;
pub mod graph;
pub mod groups;
pub mod jsonl;
pub mod lines;
pub mod states;
pub mod texts;
pub mod timeline;
pub mod words;
