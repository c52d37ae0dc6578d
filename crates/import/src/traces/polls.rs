//! Spans in which a consumer waits for messages. The quieter its queue is, the longer they last, so that time is no work.

use super::visits::{LATE, top_down};
use super::{Recording, Side, Span};
use crate::numbers::listing;
use faultlab_core::engine::ordered::OrderedSet;

/// Takes out the polls whose messages have another span for their work. The others begin when their message is sent.
pub(super) fn shorten(Recording { spans, names, notes, .. }: &mut Recording) {
    if !spans.iter().any(|span| span.is_poll) {
        return;
    }
    let tree = Vec::from_iter(top_down(spans).into_iter().filter_map(|(place, parent)| Some((place, parent?))));
    // Each producer, with the services that have such a span.
    let worked = tree.iter().filter(|(place, _)| spans[*place].side == Side::Consumer && !spans[*place].is_poll);
    let worked: OrderedSet<_> = worked.map(|(place, producer)| (*producer, spans[*place].service)).collect();
    let mut is_kept = vec![true; spans.len()];
    let mut untimed = OrderedSet::new();
    for &(place, parent) in &tree {
        let (span, above) = (spans[place], spans[parent]);
        is_kept[place] = is_kept[parent];
        if span.is_poll && above.side == Side::Producer {
            is_kept[place] &= !worked.contains(&(parent, span.service));
            let waited = above.begin.saturating_sub(span.begin).min(span.length);
            untimed.extend((waited > 0 && is_kept[place]).then(|| names.get(span.service)));
            spans[place].begin += waited;
            spans[place].length -= waited;
            spans[place].side = Side::Consumer;
        } else if above.is_poll && above.service == span.service {
            // The work may follow its poll.
            spans[parent].length = above.length.max((span.begin + span.length).saturating_sub(above.begin));
        }
    }
    let title =
        "These wait for messages in their spans. The wait is taken off, and their work may have no span: check `time`";
    notes.extend(listing(title, untimed));
    let mut is_kept = is_kept.into_iter();
    spans.retain(|_| is_kept.next() == Some(true));
}

/// Brave's span of a consumer only marks the arrival of a message. The work is in a child that follows it.
pub(super) fn cover_work(spans: &mut [Span]) {
    if !spans.iter().any(|span| span.side == Side::Consumer) {
        return;
    }
    let is_instant = Vec::from_iter(spans.iter().map(|span| span.length < LATE));
    for (place, parent) in top_down(spans).into_iter().filter_map(|(place, parent)| Some((place, parent?))) {
        let (span, above) = (spans[place], spans[parent]);
        let is_work =
            span.side == Side::Inside && span.link.is_none() || span.side == Side::Client && is_instant[parent];
        if above.side == Side::Consumer && above.service == span.service && is_work {
            spans[parent].length = above.length.max((span.begin + span.length).saturating_sub(above.begin));
            spans[parent].failed |= is_instant[parent] && span.side == Side::Inside && span.failed;
        }
    }
}
