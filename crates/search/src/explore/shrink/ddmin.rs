//! Delta debugging on a list: which of its items are needed?
//!
//! First large pieces are taken away, then smaller ones, at last single items; with n items of which k are needed this
//! takes some k log n attempts, where trying items one by one would take n.

use super::draft::{Draft, List};
use super::end;
use super::search::Search;
use std::ops::{Range, RangeInclusive};

/// Where a list has more pieces than this, a rough search gives up.
const ROUGH: usize = 12;

/// In lists of these lengths all pairs are tried. Shorter ones are easy to read, and longer ones have too many.
const PAIRED: RangeInclusive<usize> = 4..=8;

/// Shortens a list to what is needed.
pub(super) fn minimise(search: &mut Search<'_>, list: List) {
    cut(search, list, usize::MAX);
}

/// The same as far as it takes few runs.
pub(super) fn roughly(search: &mut Search<'_>, list: List) {
    cut(search, list, ROUGH);
}

/// Takes away items that can only go together, such as two faults of which the second makes up for the first one's delay.
pub(super) fn pairs(search: &mut Search<'_>, list: List) {
    while PAIRED.contains(&search.best.list(list).len()) {
        let places = 0..search.best.list(list).len();
        let pairs: Vec<_> = places.flat_map(|second| (0..second).map(move |first| [first, second])).collect();
        let change = |pair: usize, best: &Draft| best.keeping(list, |place, _| !pairs[pair].contains(&place));
        if !search.attempt_first(pairs.len(), &change) {
            return;
        }
        minimise(search, list);
    }
}

/// The smaller pieces follow the larger ones in one list of candidates, which keeps the threads busy.
fn cut(search: &mut Search<'_>, list: List, most_pieces: usize) {
    let sizes: Vec<usize> = halves(search.best.list(list).len()).collect();
    // Each piece with the place of its size.
    let mut open: Vec<(usize, Range<usize>)> = Vec::new();
    let mut next_size = 0;
    loop {
        let length = search.best.list(list).len();
        let levels = (next_size..sizes.len()).map(|level| (level, pieces(length, sizes[level])));
        let levels = levels.take_while(|(_, pieces)| pieces.len() <= most_pieces);
        open.extend(levels.flat_map(|(level, pieces)| pieces.into_iter().map(move |piece| (level, piece))));
        let change = |place: usize, best: &Draft| best.without(list, &open[place].1);
        let Some(taken) = search.attempt_within(0..open.len(), u64::MAX, &change) else { return };
        end::trim(search);
        // The smaller pieces are those of the shorter list.
        next_size = open[taken].0 + 1;
        open.drain(..=taken);
        open.retain(|(level, _)| *level < next_size);
    }
}

/// A length, its half, its quarter, and so on down to one.
pub(super) fn halves(length: usize) -> impl Iterator<Item = usize> {
    std::iter::successors(Some(length), |piece| Some(piece / 2)).take_while(|piece| *piece > 0)
}

/// The pieces of a list. What comes last is taken first: it tends to matter least, and what is before it keeps its place.
pub(super) fn pieces(length: usize, piece: usize) -> Vec<Range<usize>> {
    let ends = std::iter::successors(Some(length), |end| end.checked_sub(piece)).take_while(|end| *end > 0);
    ends.map(|end| end.saturating_sub(piece)..end).collect()
}
