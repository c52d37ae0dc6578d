//! The tables of a scenario file that faults may depend on, and the values in them: nodes, disks, clocks, links, expectations.
//!
//! The doc comments of these types become the JSON Schema, so they are what an editor shows while a file is written.

pub(super) mod check;
pub(super) mod expect;
pub(super) mod latency;
pub(super) mod machines;
pub(super) mod measure;
pub(super) mod network;
pub(super) mod order;
pub(super) mod schedule;
pub(super) mod select;
pub(super) mod story;
mod tail;
