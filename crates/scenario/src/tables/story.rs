//! `[story]`: captions that lead a reader through one run. `running/story.rs` finds their moments.

use super::expect::Bound;
use faultlab_core::engine::Span;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Captions that lead a reader through the run, in `report.html` and on the site.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct StoryTable {
    /// The captions, in the order of the run.
    pub(crate) step: Vec<CaptionTable>,
    /// The variant that mends the system. It has the same faults.
    pub(crate) cure: Option<String>,
    /// The captions for the run of that variant.
    #[serde(default)]
    pub(crate) cured: Vec<CaptionTable>,
    #[serde(skip)]
    pub(crate) is_of_cure: bool,
}

/// A caption. Its moment is the first that fits after that of the caption before.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CaptionTable {
    /// What the reader is told.
    pub(crate) say: String,
    /// The earliest time.
    pub(crate) at: Option<Span>,
    /// Words of a sentence that the pattern tells: "gets the lock".
    pub(crate) event: Option<String>,
    /// Words that appear in a cell of the pattern's tables: "overdrawn".
    pub(crate) cell: Option<String>,
    /// The beginning or the end of a fault.
    pub(crate) fault: Option<Edge>,
    /// The property that is violated.
    pub(crate) violation: Option<String>,
    /// The service that `when` is about. Default: the users.
    pub(crate) service: Option<String>,
    /// Bounds that a service of the call graph keeps together: { failed = "> 50%" }.
    #[serde(default)]
    #[schemars(with = "BTreeMap<Number, String>")]
    pub(crate) when: BTreeMap<Number, Bound>,
    /// The node, service or table to which the caption points.
    pub(crate) look: Option<String>,
}

/// One end of a fault.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Edge {
    /// A fault begins.
    Begins,
    /// A fault ends.
    Ends,
}

/// What is measured at a service, in each slice of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Number {
    /// Requests a second, with their retries.
    Requests,
    /// The share of the requests that fail.
    Failed,
    /// The 99th percentile of the latency.
    P99,
    /// The share of the time in which it works.
    Busy,
    /// The length of its queue.
    Queue,
    /// How many instances serve.
    Instances,
}

impl StoryTable {
    /// The story of a variant. Only the cure has one: the captions are false for other runs.
    pub(crate) fn of_variant(self, name: &str) -> Option<Self> {
        let is_told = self.cure.as_deref() == Some(name) && !self.cured.is_empty();
        is_told.then(|| Self { step: self.cured, cure: None, cured: Vec::new(), is_of_cure: true })
    }
}
