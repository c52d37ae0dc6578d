//! Another seed under which the same failure comes sooner.
//!
//! Where a failure needs luck many times over, a run may be long only because the luck came late: a hundred crashes that
//! led nowhere before the four that mattered. What came before cannot be cut out of such a run, because all that follows depends on it. But the
//! same plan, ended at half the time, shows the same failure under another seed, if it is not too rare; so seeds are tried, and
//! again with half of what is left. The same goes for what no cut takes away any more: each cut moves the random draws of all that
//! follows, and may be one seed away from showing the same.
//!
//! Where cuts alone leave few faults there is no reason to look for fewer. Operations are always tried: often several are left only
//! because each message of an earlier one moves the random draws of the later ones.

use super::passes::{end_at, span};
use super::{Search, ddmin, size};
use faultlab_core::engine::{Span, Time};
use faultlab_scenario::Document;
use toml::Value;

/// A plan with no more faults than this keeps its seed.
const FEW: usize = 8;
/// A scenario with no more faults and operations than this is small enough.
const SMALL: usize = 10;
/// How many seeds are tried for each cut.
const TRIES_OF_A_CUT: usize = 40;
/// How many events of runs in vain each length is worth, and the most seeds.
const EVENTS: u64 = 6_000_000;
const TRIES: usize = 10_000;

/// Looks for seeds under which the property breaks in half the time.
pub(super) fn sooner(search: &mut Search<'_>) {
    let faults = |search: &Search<'_>| search.best.0.get("fault").and_then(Value::as_array).map_or(0, Vec::len);
    while faults(search) > FEW && !search.stopped {
        let Some(end) = half(search) else { return };
        let enough = search.events + EVENTS;
        if !under_other_seeds(search, TRIES, enough, &|document| end_at(document, end)) {
            return;
        }
    }
}

/// Looks for seeds under which less is enough, if much is left. Whether there were any.
pub(super) fn fewer(search: &mut Search<'_>) -> bool {
    let (before, enough) = (search.accepted, search.events + EVENTS);
    for name in ["operation", "fault"] {
        ddmin::pieces(search, name, &mut |search, piece| {
            if is_large(search) || name == "operation" && size(&search.best).operations > Some(1) {
                under_other_seeds(search, TRIES_OF_A_CUT, enough, &|document| {
                    ddmin::cut(document, name, piece.clone())
                });
            }
        });
    }
    search.accepted > before
}

/// Whether more is left than a reader wants to follow.
fn is_large(search: &Search<'_>) -> bool {
    let size = size(&search.best);
    size.operations.is_none_or(|operations| size.faults + operations > SMALL)
}

/// Tries a change together with other seeds, as long as all runs together have less than `enough` events.
fn under_other_seeds(search: &mut Search<'_>, tries: usize, enough: u64, change: &dyn Fn(&mut Document)) -> bool {
    let begun = search.best.0.get("seed").and_then(Value::as_integer).unwrap_or(0);
    let under_seed = |place: usize, document: &mut Document| {
        let step = place as i64 + 1;
        document.0.insert("seed".into(), Value::Integer(begun.checked_add(step).unwrap_or(step)));
        change(document);
    };
    search.attempt_from(0, tries, enough, &under_seed).is_some()
}

/// Half way between the first fault and the violation.
fn half(search: &Search<'_>) -> Option<Span> {
    let faults = search.best.0.get("fault")?.as_array()?;
    let first = faults.iter().filter_map(|fault| span(fault.get("at"))).min()?.as_nanos();
    let seen = search.found.broken.time.since(Time::ZERO).as_nanos();
    let half = first + seen.checked_sub(first)? / 2;
    (half > first).then(|| Span::from_nanos(half / 1_000_000 * 1_000_000 + 1_000_000))
}
