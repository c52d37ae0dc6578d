//! Spans of queries within each other. The outer one may only wrap that of a driver, or be a query of its own.

use super::{Recording, Side, Span};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

fn is_query(span: &Span) -> bool {
    span.calls_store && span.side == Side::Client
}

/// Leaves one span with a peer for each query that was sent.
pub(super) fn unnest(Recording { spans, .. }: &mut Recording) {
    let queries: OrderedSet<_> = spans.iter().filter(|span| is_query(span)).map(|span| (span.trace, span.id)).collect();
    let mut within: OrderedMap<(u128, u128), Vec<usize>> = OrderedMap::new();
    for (place, span) in spans.iter().enumerate().filter(|(_, span)| queries.contains(&(span.trace, span.parent))) {
        within.entry((span.trace, span.parent)).or_default().push(place);
    }
    for place in 0..spans.len() {
        let outer = spans[place];
        let Some(children) = is_query(&outer).then(|| within.remove(&(outer.trace, outer.id))).flatten() else {
            continue;
        };
        let inner = Vec::from_iter(children.iter().copied().filter(|child| is_query(&spans[*child])));
        let Some(longest) = inner.iter().map(|child| spans[*child]).max_by_key(|span| span.length) else { continue };
        // A driver prepares a statement within the span that runs it.
        let is_same = outer.has_statement && (longest.request, longest.peer) == (outer.request, outer.peer);
        if inner.len() == 1 && (is_same || longest.prepares_statement) {
            spans[inner[0]].side = Side::Inside;
            continue;
        }
        // An ORM loads the rows of a table, and then within that span those that belong to them. A wrapper begins its query at once.
        let length = children.iter().map(|child| spans[*child].begin.saturating_sub(outer.begin)).min().unwrap_or(0);
        if outer.has_statement && outer.request != longest.request && length > longest.length / 2 {
            spans.push(Span { id: !outer.id, parent: outer.id, length, peer: longest.peer, failed: false, ..outer });
        }
        // The span of an ORM often has no host.
        spans[place].peer = None;
    }
}
