//! Nodes, disks and clocks: `[nodes]`, `[disk]` and `[[clock]]`.

use super::latency::Latency;
use super::select::Selector;
use faultlab_core::engine::survival::OnCrash;
use faultlab_core::engine::{Drift, SignedSpan, Span, SpanRange};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The longest time that one input may take.
const LONGEST_WORK: Span = Span::from_secs(10);

/// How fast servers are.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct NodesTable {
    /// How long a server is busy with one input, at most "10s". Its messages leave afterwards, and inputs that arrive
    /// in the meantime wait in its inbox. A server handles at most 1 / `work` inputs a second. Default "0s".
    pub work: Span,
}

/// What a crash leaves of writes that were not durable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum OnCrashSetting {
    /// All are lost.
    #[default]
    Lose,
    /// The first few survive; how many is drawn at random.
    Prefix,
    /// Each survives with a probability of one half; the survivors keep their order.
    Subset,
    /// The first few survive and the next one is torn: its checksum is wrong, so recovery drops it.
    Torn,
}

/// A clock that is off, or runs fast or slow, throughout the run.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClockTable {
    /// The nodes: a name or glob, a list of them, "all", or { region = ".." }. If several match a node, the last one
    /// counts.
    pub node: Selector,
    /// How far the clock is off at the beginning: "50ms" is fast, "-50ms" slow; at most a year, "8760h". Default "0s".
    #[serde(default)]
    pub offset: SignedSpan,
    /// How fast the clock runs: "200ppm" gains 0.2 ms a second, "-200ppm" loses as much; from "-50%" to "100%".
    /// Timers follow it: with "-10%" a timer of 100 ms fires after 111 ms. Default "0ppm".
    #[serde(default)]
    pub drift: Drift,
}

/// How disks behave.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct DiskTable {
    /// How long a sync takes. A write is durable when a sync that began after it has ended.
    pub sync: Latency,
    /// What a crash leaves of writes that were not durable: "lose" (all are lost), "prefix" (the first few survive),
    /// "subset" (any may survive, in their order) or "torn" (the first few survive, the next is torn and dropped).
    pub on_crash: OnCrashSetting,
    /// Whether messages that a node sends after a write wait until the write is durable. Switch it off to see what
    /// breaks.
    pub barrier: bool,
    /// Nodes whose syncs report success and make nothing durable, throughout the run: a name or glob, a list of them,
    /// "all", or { region = ".." }.
    pub lying_sync: Option<Selector>,
}

impl Default for DiskTable {
    fn default() -> Self {
        Self {
            sync: SpanRange::new(Span::from_micros(100), Span::from_millis(2)).into(),
            on_crash: OnCrashSetting::Lose,
            barrier: true,
            lying_sync: None,
        }
    }
}

impl From<OnCrashSetting> for OnCrash {
    fn from(setting: OnCrashSetting) -> Self {
        match setting {
            OnCrashSetting::Lose => Self::Lose,
            OnCrashSetting::Prefix => Self::Prefix,
            OnCrashSetting::Subset => Self::Subset,
            OnCrashSetting::Torn => Self::Torn,
        }
    }
}

/// What is wrong with the tables of nodes and disks: a place, what is wrong, a way out.
pub(crate) fn problems(nodes: &NodesTable, disk: &DiskTable) -> Vec<(&'static [&'static str], String, &'static str)> {
    let mut problems: Vec<(&'static [&'static str], String, &'static str)> = Vec::new();
    if nodes.work > LONGEST_WORK {
        let message = format!("{} is too long for one input: `work` lies between 0s and {LONGEST_WORK}", nodes.work);
        problems.push((&["nodes", "work"], message, "write such as work = \"200us\""));
    }
    let DiskTable { sync, on_crash, barrier, lying_sync } = disk;
    if sync.distribution().is_zero() {
        let help = "give syncs a length, such as sync = \"1ms\"";
        if *on_crash != OnCrashSetting::Lose && lying_sync.is_none() {
            let message = "every write is durable at once, so a crash finds nothing to keep or to lose";
            problems.push((&["disk", "on_crash"], message.into(), help));
        }
        if !barrier {
            let message = "every write is durable at once, so there is nothing to wait for";
            problems.push((&["disk", "barrier"], message.into(), help));
        }
    }
    problems
}
