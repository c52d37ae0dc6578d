//! The result of shrinking.

use crate::Loaded;
use faultlab_search::explore::shrink::{Shrunk, Size};
use serde_json::{Value, json};

/// What is left of the plan of a scenario.
pub fn json(loaded: &Loaded, shrunk: &Shrunk) -> Value {
    let plan = loaded.plan();
    let size = |size: &Size| json!({ "faults": size.faults, "operations": size.operations, "settings": size.settings });
    json!({
        "pattern": plan.pattern(),
        "seed": plan.seed(),
        "class": loaded.source().class.word(),
        "property": shrunk.property,
        "text": shrunk.text,
        "time_ns": shrunk.time.as_nanos(),
        "before": size(&shrunk.sizes.0),
        "after": size(&shrunk.sizes.1),
        "events_before": shrunk.events.0,
        "events_after": shrunk.events.1,
        "runs": shrunk.runs,
        "finished": shrunk.finished,
    })
}

/// The smallest scenario, with a comment that says what it is.
pub fn text(shrunk: &Shrunk) -> String {
    shrunk.document.text(&[format!("The smallest scenario found that still violates `{}`.", shrunk.property)])
}
