//! Which faults of a scenario come together, and how closely they follow each other.
//!
//! Shrinking rounds and moves the times of faults. If it stopped two instances at once that were stopped in turn, the finding would be
//! an outage that no program survives, and no longer the bug.

use super::file::span;
use faultlab_core::engine::Span;
use faultlab_scenario::{Document, troubles};
use std::collections::BTreeSet;
use toml::Value;

/// A process is down for at least so long, and is given as long again to get ready.
const SHORTEST: Span = Span::from_millis(100);

/// The kinds of each two faults that may overlap.
pub(super) type Overlaps = BTreeSet<[&'static str; 2]>;

pub(super) fn of(document: &Document) -> Overlaps {
    let stretch = |fault: &Value| {
        let at = span(fault, "at")?;
        let wait = fault.get("upon").and_then(|upon| span(upon, "within")).unwrap_or_default();
        let last = span(fault, "until").unwrap_or(at) + wait;
        let lasts = span(fault, "for").unwrap_or_default().max(SHORTEST) + SHORTEST;
        Some((troubles::fault_keys().find(|kind| fault.get(kind).is_some())?, at..last + lasts))
    };
    let faults = document.0.get("fault").and_then(Value::as_array);
    let stretches: Vec<_> = faults.into_iter().flatten().filter_map(stretch).collect();
    let mut found = Overlaps::new();
    for (index, (kind, time)) in stretches.iter().enumerate() {
        let together = stretches[..index].iter().filter(|(_, other)| other.start < time.end && time.start < other.end);
        found.extend(together.map(|(other, _)| [*kind.min(other), *kind.max(other)]));
    }
    found
}

/// The least nanoseconds from the end of one fault to the beginning of another. A correct program may need them to start again.
pub(super) fn shortest_gap(document: &Document) -> Option<u64> {
    let faults = document.0.get("fault")?.as_array()?;
    let times = faults.iter().filter_map(|fault| Some((span(fault, "at")?, span(fault, "for").unwrap_or_default())));
    let times: Vec<_> = times.enumerate().collect();
    let gaps = times.iter().flat_map(|(one, (at, lasts))| {
        let others = times.iter().filter(move |(other, _)| other != one);
        others.filter_map(|(_, (next, _))| next.as_nanos().checked_sub((*at + *lasts).as_nanos()))
    });
    gaps.min()
}
