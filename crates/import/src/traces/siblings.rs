//! Two spans of one call that have the same parent, because a tracer has not made the outer one current.

use super::{Name, Recording, Side, Span};
use crate::declared::is_alike;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// With how many siblings that begin before it a span is compared.
const COMPARED: usize = 20;

/// SQLAlchemy's span lies beside that of its driver. Equal queries that are made at once have equal names too.
pub(super) fn nest_queries(spans: &mut [Span]) {
    nest(spans, |outer, inner| {
        let is_same = (outer.service, outer.request) == (inner.service, inner.request);
        outer.has_statement && inner.has_statement && is_same && outer.operation != inner.operation
    });
}

/// A program may pass on the headers that it has got, and not those of its call.
pub(super) fn nest_servers(Recording { spans, names, .. }: &mut Recording) {
    let is_called = |peer: Name, service: Name| peer == service || is_alike(names.get(peer), names.get(service));
    nest(spans, |outer, inner| {
        inner.side == Side::Server && outer.peer.is_some_and(|peer| is_called(peer, inner.service))
    });
}

/// Makes a span the child of a client's span around it that has none, if they are of one call.
fn nest(spans: &mut [Span], is_one_call: impl Fn(&Span, &Span) -> bool) {
    let parents: OrderedSet<_> = spans.iter().map(|span| (span.trace, span.parent)).collect();
    let mut free: OrderedMap<(u128, u128), Vec<Span>> = OrderedMap::new();
    for span in spans.iter().filter(|span| span.side == Side::Client && !parents.contains(&(span.trace, span.id))) {
        free.entry((span.trace, span.parent)).or_default().push(*span);
    }
    free.values_mut().for_each(|clients| clients.sort_unstable());
    let mut taken = OrderedSet::new();
    for inner in spans.iter_mut().filter(|span| span.parent != 0) {
        let Some(clients) = free.get(&(inner.trace, inner.parent)) else { continue };
        let earlier = &clients[..clients.partition_point(|outer| outer.begin <= inner.begin)];
        let is_around = |outer: &&Span| {
            let ends_later = outer.begin + outer.length >= inner.begin + inner.length;
            outer.id != inner.id && outer.length > inner.length && ends_later && is_one_call(outer, inner)
        };
        let mut around = earlier.iter().rev().take(COMPARED).filter(is_around);
        if let Some(outer) = around.find(|outer| taken.insert((outer.trace, outer.id))) {
            inner.parent = outer.id;
        }
    }
}
