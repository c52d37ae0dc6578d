//! A whole scenario file: what it contains, and how it is written.
//!
//! The doc comments below are what an editor shows while a file is written.

mod own;
pub(super) mod timetable;
pub(super) mod usual;
pub(super) mod write;

use super::faults::nemesis::NemesisTable;
use super::faults::table::FaultTable;
use super::tables::check::CheckTable;
use super::tables::expect::Expect;
use super::tables::machines::{ClockTable, DiskTable, NodesTable};
use super::tables::network::NetworkTable;
use super::tables::schedule::ScheduleTable;
use super::tables::story::StoryTable;
use faultlab_core::engine::Span;
use faultlab_core::engine::cancel::Cancellation;
use own::OwnTable;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A scenario: a cluster, its workload, its faults, and what must hold.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Scenario {
    /// What this scenario shows, as a claim in one sentence.
    pub title: String,
    /// What to look for, in a paragraph.
    #[serde(default)]
    pub about: String,
    /// The pattern that runs: `faultlab list` names them.
    pub pattern: String,
    /// The seed of all random decisions. The same seed gives the same run.
    #[serde(default = "default_seed")]
    pub seed: u64,
    /// How long the run is, in simulated time.
    pub duration: Span,
    /// When the warm-up ends. Operations that end earlier do not count for the success rate, the latency or the uptime.
    /// Properties and counters cover the whole run.
    #[serde(default)]
    pub measure_from: Span,
    /// The pattern's own settings.
    #[serde(default)]
    pub config: OwnTable,
    /// What clients request, and how often.
    #[serde(default)]
    pub workload: OwnTable,
    /// How messages travel.
    #[serde(default)]
    pub network: NetworkTable,
    /// How disks behave.
    #[serde(default)]
    pub disk: DiskTable,
    /// How fast servers are.
    #[serde(default)]
    pub nodes: NodesTable,
    /// Clocks that are off, or run fast or slow, throughout the run.
    #[serde(default)]
    pub clock: Vec<ClockTable>,
    /// Regions, each with the names or globs of its nodes.
    #[serde(default)]
    pub regions: BTreeMap<String, Vec<String>>,
    /// Faults on a timetable.
    #[serde(default)]
    pub fault: Vec<FaultTable>,
    /// Random faults, drawn from the seed.
    pub nemesis: Option<NemesisTable>,
    /// Single operations at given times. They replace those of `[workload]`.
    #[serde(default)]
    pub operation: Vec<OperationTable>,
    /// Limits of the run.
    #[serde(default)]
    pub limits: LimitsTable,
    /// What must hold, beyond the pattern's own properties.
    #[serde(default)]
    pub expect: Expect,
    /// The bounds of `faultlab check`.
    #[serde(skip_serializing)]
    pub check: Option<CheckTable>,
    /// Every event of the run, in place of random choices.
    pub schedule: Option<ScheduleTable>,
    /// Captions that lead a reader through the run.
    // They are true of this very run, so plans and documents leave them out.
    #[serde(skip_serializing)]
    pub story: Option<StoryTable>,
    /// The settings that stand in the text, each as its table and its key. Some may have their default value.
    #[serde(skip)]
    pub written: Arc<[(String, String)]>,
    /// Whether a test in Rust has kept it. It may then name properties that exist only in that test.
    #[serde(skip)]
    pub is_regression: bool,
    /// It goes into the limits of each run, and so also stops those of plans and replays.
    #[serde(skip)]
    pub cancellation: Option<Cancellation>,
}

/// How the first comment of a regression begins. Stored files have no other sign of their origin.
pub const FOUND_BY_TEST: &str = "Found by the test ";

impl Scenario {
    /// Whether the text has this setting.
    pub(crate) fn writes(&self, table: &str, key: &str) -> bool {
        self.written.iter().any(|written| written.0 == table && written.1 == key)
    }
}

fn default_seed() -> u64 {
    1
}

/// An operation for a client at a given time.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OperationTable {
    /// When the client gets it. A client that is down gets it after its restart.
    pub at: Span,
    /// The client's name.
    pub client: String,
    /// The operation, as a trace shows it: "put k1=7".
    pub ask: String,
}

/// How many inputs may wait at a node, unless the file or the pattern says otherwise.
pub(super) const INBOX: u32 = 10_000;

/// How many records a trace keeps, unless the pattern or the file says otherwise.
pub(super) const TRACE: usize = 500_000;

/// Limits of a run.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct LimitsTable {
    /// How many events are handled. Then the run stops, and its verdict is `unknown`.
    #[schemars(range(min = 1))]
    pub events: u64,
    /// How many inputs may wait at a busy or paused node; more are dropped and counted.
    #[schemars(range(min = 1))]
    pub inbox: u32,
    /// How many records the trace keeps. Later ones are left out, and the run goes on.
    pub trace: usize,
}

impl Default for LimitsTable {
    fn default() -> Self {
        Self { events: 10_000_000, inbox: INBOX, trace: TRACE }
    }
}
