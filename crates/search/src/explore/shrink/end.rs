//! The end of the run.
//!
//! A cut often delays the violation a little, and a run that ends right after it would refuse that cut. So the search leaves some
//! slack, and removes it last.

use super::draft::Draft;
use super::load;
use super::search::Search;
use faultlab_core::engine::{Span, Time};

const MILLISECOND: u64 = 1_000_000;

/// The slack is the time until the violation, divided by this.
const SLACK: u64 = 6;

/// The first moment after the violation.
pub(super) fn seen(search: &Search<'_>) -> Span {
    search.found.broken.time.since(Time::ZERO) + Span::from_nanos(MILLISECOND)
}

pub(super) fn with_slack(moment: Span) -> Span {
    moment + Span::from_nanos(moment.as_nanos() / SLACK)
}

/// Whether this duration saves enough to be worth a run.
pub(super) fn saves(draft: &Draft, duration: Span) -> bool {
    duration.as_nanos() < draft.duration().as_nanos() / 10 * 9
}

/// Removes what begins after the violation, and the time beyond the slack.
pub(super) fn trim(search: &mut Search<'_>) {
    if let Some(dear) = search.trial.pattern.dear_runs() {
        return load::trim(search, dear);
    }
    let seen = seen(search);
    let end = with_slack(seen);
    if saves(&search.best, end) {
        search.attempt(&search.best.before(seen).ending_at(end));
    }
}

/// The same. If the length of the run matters to the violation, it ends as early as still shows it.
pub(super) fn shorten(search: &mut Search<'_>) {
    trim(search);
    if seen(search).as_nanos() < search.best.duration().as_nanos() / 2 {
        bisect(search);
    }
}

/// Ends the run right after the violation.
pub(super) fn tighten(search: &mut Search<'_>) {
    let seen = seen(search);
    // A small saving is not worth an odd duration. Nor is a property that is judged at the end given less time.
    if seen.as_nanos() > search.best.duration().as_nanos() / 10 * 9 {
        return;
    }
    if !search.attempt(&search.best.ending_at(seen)) {
        bisect(search);
    }
}

fn bisect(search: &mut Search<'_>) {
    let mut shown = search.best.duration().as_nanos();
    let mut hidden = 0;
    while shown - hidden > shown / 50 + MILLISECOND && !search.stopped {
        let middle = hidden + (shown - hidden) / 2;
        match search.attempt(&search.best.ending_at(Span::from_nanos(middle))) {
            true => shown = middle,
            false => hidden = middle,
        }
    }
}
