//! The result of shrinking.

use crate::Loaded;
use faultlab_search::explore::shrink::{self, Shrunk};
use schemars::JsonSchema;
use serde::Serialize;

/// What is left of the plan of a scenario.
#[derive(Serialize, JsonSchema)]
pub struct ShrinkSummary<'a> {
    pattern: &'static str,
    seed: u64,
    class: &'static str,
    property: &'static str,
    text: &'a str,
    time_ns: u64,
    before: Size,
    after: Size,
    events_before: u64,
    events_after: u64,
    runs: u32,
    finished: bool,
}

#[derive(Serialize, JsonSchema)]
struct Size {
    faults: usize,
    operations: Option<usize>,
    settings: usize,
}

impl<'a> ShrinkSummary<'a> {
    pub fn of(loaded: &Loaded, shrunk: &'a Shrunk) -> Self {
        let plan = loaded.plan();
        let size = |&shrink::Size { faults, operations, settings, .. }| Size { faults, operations, settings };
        Self {
            pattern: plan.pattern(),
            seed: plan.seed(),
            class: loaded.source().class.word(),
            property: shrunk.property,
            text: &shrunk.text,
            time_ns: shrunk.time.as_nanos(),
            before: size(&shrunk.sizes.0),
            after: size(&shrunk.sizes.1),
            events_before: shrunk.events.0,
            events_after: shrunk.events.1,
            runs: shrunk.runs,
            finished: shrunk.finished,
        }
    }
}

/// The smallest scenario, with a comment that says what it is.
pub fn text(shrunk: &Shrunk) -> String {
    shrunk.document.text(&[format!("The smallest scenario found that still violates `{}`.", shrunk.property)])
}
