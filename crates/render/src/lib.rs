//! A run as pictures and pages. The same trace gives the same bytes.
//!
//! - [`explorer`] puts a run into one page that a browser opens, and [`history_page`] a recorded history;
//! - [`text`] translates what a terminal shows, and breaks it into lines;
//! - [`document`] shows headings, facts, tables and notes in a terminal, as Markdown and as HTML;
//! - `charts` draws timelines, gauges and the results of sweeps and studies;
//! - `export` writes a trace as other tools want it: ShiViz, Perfetto, Mermaid, OpenTelemetry, SVG, CSV.
//!
//! The last two need the feature `charts`.

#[cfg(feature = "charts")]
pub mod charts;
mod disturbances;
pub mod document;
pub mod explorer;
#[cfg(feature = "charts")]
pub mod export;
#[cfg(test)]
#[path = "../../report/src/tests/fixture.rs"]
mod fixture;
#[cfg(all(test, feature = "charts"))]
#[path = "../../history/src/tests/generate.rs"]
mod generate;
mod graph;
pub mod history_page;
mod html;
#[cfg(all(test, feature = "charts"))]
#[path = "../../history/src/tests/sample.rs"]
mod sample;
pub mod text;
