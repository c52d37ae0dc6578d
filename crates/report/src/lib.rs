//! What people and other tools read about a run.
//!
//! Everything in here is a pure function of a finished [`Trace`](crate::engine::trace::Trace): nothing looks at a clock
//! or at the machine, and the same trace gives the same bytes, so that two reports may be compared with `cmp`.
//!
//! - [`jsonl`] writes every record, for other tools;
//! - `export` writes it as other tools want it: ShiViz, Perfetto, Mermaid, SVG, CSV;
//! - [`diff`](mod@diff) finds where two traces part;
//! - [`timeline`] condenses the records to what pictures show: who was what, when, and what was broken meanwhile;
//! - [`states`] tells what every node's state was after every event;
//! - `explorer` puts all of that into one page that a browser opens;
//! - `charts` draws the pictures. `explorer` needs the feature `page`, `export` and `charts` need `cli`: many a test author has no
//!   use for them.
//!
//! A report never judges. What is right and wrong was decided while the run went on and stands in the trace as a
//! violation.

#[cfg(feature = "cli")]
pub mod charts;
pub mod diff;
#[cfg(feature = "page")]
mod disturbances;
#[cfg(feature = "page")]
pub mod explorer;
#[cfg(feature = "cli")]
pub mod export;
pub mod failure;
#[cfg(test)]
mod fixture;
pub(crate) mod groups;
#[cfg(feature = "page")]
pub mod history_page;
#[cfg(feature = "page")]
mod html;
pub mod jsonl;
pub mod states;
pub mod texts;
pub mod timeline;
mod words;
