//! JSON for scripts. A property that was renamed has its released name here, and its present name on screens.

use super::catalogue;
use faultlab_check::former;
use faultlab_search::explore::outcome::Outcome;
use serde::Serialize;
use std::collections::BTreeSet;
use std::sync::OnceLock;

/// The value on one line.
pub(super) fn line(value: &impl Serialize) -> String {
    with_released_names(serde_json::to_string(value).expect("results are plain data") + "\n")
}

/// The value, indented.
pub(super) fn pretty(value: &impl Serialize) -> String {
    with_released_names(serde_json::to_string_pretty(value).expect("results are plain data") + "\n")
}

/// The name that scripts know a property by.
pub(super) fn released_name(property: &str) -> &str {
    renamed().find(|(_, present)| *present == property).map_or(property, |(released, _)| released)
}

/// An outcome that was read from a journal, with the names that screens show. A property that is gone keeps its name, which says what broke.
pub(super) fn with_present_names(mut outcome: Outcome) -> Outcome {
    let first = outcome.first.iter_mut().map(|first| &mut first.property);
    for name in first.chain(&mut outcome.others).chain(&mut outcome.unknown) {
        if let Some((_, present)) = renamed().find(|(released, _)| released == name) {
            *name = present.into();
        }
    }
    outcome
}

/// Replaces each key and each string that is the name of a renamed property. Sentences that mention one stay as they are.
fn with_released_names(mut json: String) -> String {
    for (released, present) in renamed() {
        if json.contains(present) {
            json = json.replace(&format!("\"{present}\""), &format!("\"{released}\""));
        }
    }
    json
}

fn renamed() -> impl Iterator<Item = (&'static str, &'static str)> {
    let pairs = || catalogue::all().iter().flat_map(|pattern| former::renamed(pattern.former_properties()));
    static RENAMED: OnceLock<BTreeSet<(&str, &str)>> = OnceLock::new();
    RENAMED.get_or_init(|| pairs().collect()).iter().copied()
}
