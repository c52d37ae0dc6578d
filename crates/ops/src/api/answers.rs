//! What only the browser gets: the answers to its requests, and their progress.

use super::results::capacity::Capacity;
use super::results::impact::{Measured, Ranking, SinglePoint};
use super::results::judge::JudgeSummary;
use super::results::shrink::ShrinkSummary;
use faultlab_core::engine::Text;
use schemars::JsonSchema;
use serde::Serialize;

#[derive(Serialize, JsonSchema)]
pub struct Loaded<'a> {
    pub(super) title: &'a str,
    pub(super) about: &'a str,
    pub(super) pattern: &'a str,
    pub(super) seed: u64,
    pub(super) duration_ns: u64,
    pub(super) variants: &'a [String],
    pub(super) nodes: Vec<Node>,
    /// The source as one file.
    pub(super) text: String,
}

#[derive(Serialize, JsonSchema)]
pub struct Node {
    pub(super) name: String,
    pub(super) client: bool,
}

/// The first seed of a sweep that fails.
#[derive(Serialize, JsonSchema)]
pub struct Failure<'a> {
    pub(super) seed: u64,
    pub(super) class: &'a str,
    pub(super) property: &'a str,
    pub(super) seen: &'a str,
}

#[derive(Serialize, JsonSchema)]
pub struct Shrunk<'a> {
    /// Null if the browser had to stop the search.
    pub(super) summary: Option<ShrinkSummary<'a>>,
    pub(super) text: String,
}

#[derive(Serialize, JsonSchema)]
pub struct Ranked<'a> {
    pub(super) summary: Ranking<'a>,
    pub(super) scenarios: Scenarios,
    pub(super) single_points: Vec<SinglePoint<'a>>,
    /// Whether all runs that count for the verdict came to their end.
    pub(super) complete: bool,
}

/// The scenario of a row has a variant for each fault, such as `crash`, and for each cure that helps: `crash, with another instance`.
#[derive(Serialize, JsonSchema)]
pub struct Scenarios {
    pub(super) rows: Vec<String>,
    pub(super) events: Vec<String>,
}

/// A capacity, with the sentences that the command prints below each of its limits.
#[derive(Serialize)]
pub(super) struct Explained<'a> {
    pub(super) summary: Capacity<'a>,
    /// In the order of `without_faults`, `with_faults` and `recovery`.
    pub(super) details: [Option<Vec<Text>>; 3],
}

#[derive(Serialize, JsonSchema)]
pub struct Imported<'a> {
    pub(super) text: &'a str,
    pub(super) services: usize,
    pub(super) notes: Vec<String>,
    pub(super) guesses: Vec<String>,
    pub(super) ignored: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
pub struct Judged<'a> {
    pub(super) summary: JudgeSummary<'a>,
    pub(super) text: &'a str,
    pub(super) page: Option<String>,
}

#[derive(Serialize, JsonSchema)]
pub struct SweepProgress {
    pub(super) seed: u64,
    pub(super) class: &'static str,
    pub(super) done: u64,
    pub(super) failed: u64,
}

#[derive(Serialize, JsonSchema)]
pub struct ShrinkProgress {
    pub(super) pass: &'static str,
    pub(super) runs: u32,
    pub(super) accepted: u32,
    pub(super) faults: usize,
}

#[derive(Serialize, JsonSchema)]
pub struct StepProgress<'a> {
    pub(super) done: u64,
    pub(super) planned: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) failure: Option<Measured<'a>>,
}
