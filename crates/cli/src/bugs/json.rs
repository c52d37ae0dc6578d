//! What `faultlab bugs --json` prints, and `bugs.json`.

use super::{Arguments, Line, Story};
use crate::Context;
use faultlab_scenario::AnyPattern;
use faultlab_search::explore::scoreboard::{Row, Standings};
use serde::Serialize;
use std::collections::BTreeMap;

/// What was measured, and `T` with the results.
#[derive(Serialize)]
pub(super) struct Json<T> {
    format_version: u32,
    version: &'static str,
    pattern: &'static str,
    seeds: u64,
    from: u64,
    mix: String,
    /// Whether Ctrl-C has cut it short.
    interrupted: bool,
    #[serde(flatten)]
    results: T,
}

impl<T> Json<T> {
    pub(super) fn new(cx: &Context, arguments: &Arguments, pattern: &dyn AnyPattern, results: T) -> Self {
        Self {
            format_version: 1,
            version: env!("CARGO_PKG_VERSION"),
            pattern: pattern.name(),
            seeds: arguments.seeds,
            from: arguments.from,
            mix: arguments.mix(pattern).to_string(),
            interrupted: cx.interrupt.asked(),
            results,
        }
    }
}

/// How often seeds find a bug.
#[derive(Serialize)]
pub(super) struct Rate {
    seeds: u64,
    found: u64,
    share: f64,
    share_low: f64,
    share_high: f64,
    expected_seeds: Option<f64>,
}

impl Rate {
    pub(super) fn of(row: &Row) -> Self {
        let ((found, seeds), (share, share_low, share_high)) = (row.found(), row.share());
        Self { seeds, found, share, share_low, share_high, expected_seeds: row.expected_seeds() }
    }
}

#[derive(Serialize)]
pub(super) struct Board<'a> {
    pub(super) order: String,
    pub(super) rows: Vec<BoardRow<'a>>,
}

#[derive(Serialize)]
pub(super) struct BoardRow<'a> {
    bug: Option<&'static str>,
    caught_by: Option<&'static str>,
    #[serde(flatten)]
    rate: Rate,
    unknown: u64,
    complete: bool,
    first_seed: Option<u64>,
    events: u64,
    expected_events: Option<u64>,
    breaks_first: Option<&'a str>,
    first_properties: BTreeMap<&'a str, u64>,
    seconds: f64,
    shrunk: Option<Story>,
    shrunk_seconds: Option<f64>,
    shrunk_runs: Option<u32>,
    shrunk_events: Option<u64>,
    by_hand: Option<Story>,
}

impl<'a> BoardRow<'a> {
    pub(super) fn of(Line { row, took, shrunk }: &'a Line) -> Self {
        let shrunk = shrunk.as_ref();
        let firsts = row.tally.properties().iter().map(|(name, property)| (name.as_str(), property.broken_first));
        Self {
            bug: row.bug.map(|bug| bug.name),
            caught_by: row.bug.map(|bug| bug.caught_by),
            rate: Rate::of(row),
            unknown: row.tally.verdicts().unknown,
            complete: !row.stopped,
            first_seed: row.first_seed(),
            events: u64::try_from(row.tally.events()).unwrap_or(u64::MAX),
            expected_events: row.expected_events(),
            breaks_first: row.catcher().map(|(name, _)| name),
            first_properties: firsts.filter(|(_, seeds)| *seeds > 0).collect(),
            seconds: took.as_secs_f64(),
            shrunk: shrunk.map(|shrunk| shrunk.left),
            shrunk_seconds: shrunk.map(|shrunk| shrunk.took.as_secs_f64()),
            shrunk_runs: shrunk.map(|shrunk| shrunk.cost.runs),
            shrunk_events: shrunk.map(|shrunk| shrunk.cost.events),
            by_hand: shrunk.and_then(|shrunk| shrunk.by_hand),
        }
    }
}

/// The results of `--compare`.
#[derive(Serialize)]
pub(super) struct Comparison {
    pub(super) orders: Vec<String>,
    pub(super) rows: Vec<ComparisonRow>,
    pub(super) against_the_first: Vec<OrderStandings>,
}

#[derive(Serialize)]
pub(super) struct ComparisonRow {
    pub(super) bug: &'static str,
    pub(super) orders: Vec<Rate>,
}

#[derive(Serialize)]
pub(super) struct OrderStandings {
    pub(super) order: String,
    #[serde(flatten)]
    pub(super) standings: Standings,
}
