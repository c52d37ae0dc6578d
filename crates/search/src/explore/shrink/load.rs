//! The end of the load, for runs that start programs.
//!
//! Such a run has two parts. Clients and faults work until some moment, and then the programs get a fixed time to recover and to be
//! checked. Cutting the end off would lose the check, so the time goes from the first part, and the second comes sooner.

use super::draft::{self, Draft, List};
use super::end;
use super::search::Search;
use faultlab_core::engine::{Span, Time};
use faultlab_scenario::DearRuns;

/// Moments are rounded up to this, so that a file needs no further runs to become readable.
const GRAIN: Span = Span::from_millis(100);

/// Stops the load once it has done its part, and ends the run after the violation.
pub(super) fn trim(search: &mut Search<'_>, dear: &dyn DearRuns) {
    let stops = stops(search, dear, &search.best);
    attempt(search, &stops);
    // The default of `until` follows the duration.
    let until = dear.until(&search.best.document());
    let fixed = search.best.edited(|document| dear.set_until(document, until));
    let shorter = fixed.ending_at(after(end::seen(search)));
    if end::saves(&search.best, shorter.duration()) {
        search.attempt(&shorter);
    }
}

/// Takes a draft that stands for the same run as the best so far, with less load if that is possible.
pub(super) fn attempt_trimmed(search: &mut Search<'_>, dear: &dyn DearRuns, draft: &Draft) {
    let stops = stops(search, dear, draft);
    // The first stop seldom fails, so the whole run is not begun beside it.
    if !attempt(search, &stops) {
        search.attempt(draft);
    }
}

/// Looks for an earlier end of the load where nothing tells how long it must last.
pub(super) fn bisect(search: &mut Search<'_>) {
    let Some(dear) = search.trial.pattern.dear_runs() else { return };
    let mut hidden = search.too_soon;
    while search.found.witnessed.is_none() && !search.stopped {
        let until = dear.until(&search.best.document());
        let middle = rounded(Span::from_nanos(hidden.as_nanos().midpoint(until.as_nanos())));
        if middle <= hidden
            || middle >= until
            || !end::saves(&search.best, search.best.skipping(middle..until).duration())
        {
            return;
        }
        if !stop(search, dear, &search.best, middle).is_some_and(|stop| attempt(search, &[stop])) {
            hidden = middle;
        }
    }
}

/// A draft, and when its load stops.
type Stop = (Span, Draft);

/// Takes the first of these that leaves the property broken, and remembers what was too soon.
fn attempt(search: &mut Search<'_>, stops: &[Stop]) -> bool {
    let taken = search.attempt_within(0..stops.len(), u64::MAX, &|place, _| stops[place].1.clone());
    let refused = &stops[..taken.unwrap_or(stops.len())];
    search.too_soon = refused.iter().map(|(at, _)| *at).fold(search.too_soon, Span::max);
    taken.is_some()
}

/// The load may stop after the last fault and the last listed operation, or else after the witness of the violation.
fn stops(search: &Search<'_>, dear: &dyn DearRuns, draft: &Draft) -> Vec<Stop> {
    let entries = draft.list(List::Faults).iter().chain(draft.list(List::Operations));
    let last = entries.map(|entry| entry.at + draft::span(entry.table.get("for")).unwrap_or_default()).max();
    let witnessed = search.found.witnessed.unwrap_or(search.found.broken.time).since(Time::ZERO);
    let moments = last.filter(|last| *last < witnessed).into_iter().chain([witnessed]);
    let mut stops: Vec<Stop> = moments.filter_map(|moment| stop(search, dear, draft, after(moment))).collect();
    stops.dedup_by_key(|(at, _)| *at);
    stops
}

/// The draft with less load, if that is worth a run.
fn stop(search: &Search<'_>, dear: &dyn DearRuns, draft: &Draft, at: Span) -> Option<Stop> {
    let until = dear.until(&draft.document());
    if at <= search.too_soon || at >= until {
        return None;
    }
    let shorter = draft.before(at).skipping(at..until).edited(|document| dear.set_until(document, at));
    // The pattern refuses a draft that leaves the programs less time to recover.
    let is_valid = || shorter.scenario(&search.trial).is_some();
    (end::saves(draft, shorter.duration()) && is_valid()).then_some((at, shorter))
}

fn after(moment: Span) -> Span {
    rounded(end::with_slack(moment))
}

fn rounded(moment: Span) -> Span {
    Span::from_nanos(moment.as_nanos().next_multiple_of(GRAIN.as_nanos()))
}
