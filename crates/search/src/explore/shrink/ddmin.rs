//! Delta debugging on a list: which of its items are needed?
//!
//! First large pieces are taken away, then smaller ones, at last single items; with n items of which k are needed this
//! takes some k log n attempts, where trying items one by one would take n.

use super::Search;
use faultlab_scenario::Document;
use std::ops::Range;
use toml::Value;

/// Shortens the list under `name` to what is needed: no single item can be left out any more.
pub(super) fn minimise(search: &mut Search<'_>, name: &'static str) {
    let mut piece = length(search, name);
    while piece > 0 && !search.stopped {
        let ranges = ranges(length(search, name), piece);
        search.attempt_each(ranges.len(), &|place, document| cut(document, name, ranges[place].clone()));
        piece /= 2;
    }
}

fn length(search: &Search<'_>, name: &str) -> usize {
    search.best.0.get(name).and_then(Value::as_array).map_or(0, Vec::len)
}

/// The pieces of a list. What comes last is taken first: it tends to matter least, and what is before it keeps its place.
fn ranges(length: usize, piece: usize) -> Vec<Range<usize>> {
    let ends = std::iter::successors(Some(length), |end| end.checked_sub(piece)).take_while(|end| *end > 0);
    ends.map(|end| end.saturating_sub(piece)..end).collect()
}

/// Goes through the list in pieces: all of it at a time, then half, then a quarter, and so on.
pub(super) fn pieces(
    search: &mut Search<'_>,
    name: &'static str,
    attempt: &mut dyn FnMut(&mut Search<'_>, Range<usize>),
) {
    let mut piece = length(search, name);
    while piece > 0 && !search.stopped {
        for range in ranges(length(search, name), piece) {
            attempt(search, range);
        }
        piece /= 2;
    }
}

/// Without any operation listed the workload would ask its own again, so one always stays.
pub(super) fn cut(document: &mut Document, name: &str, range: Range<usize>) {
    let Some(Value::Array(list)) = document.0.get_mut(name) else { return };
    let end = range.end.min(list.len());
    if name == "operation" && range.start == 0 && end == list.len() {
        return;
    }
    list.drain(range.start.min(end)..end);
    if list.is_empty() {
        document.0.remove(name);
    }
}
