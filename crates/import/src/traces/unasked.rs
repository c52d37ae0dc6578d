//! Work that no client asked for: probes, scrapes, and what a service does by itself. It does not grow with the load, and no
//! client notices if it fails.

use super::{Name, Recording, Side, Span};
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

const PROBES: &str = "Left out, health checks, scrapes and WebSockets";
const DOUBTFUL: &str =
    "Clients ask these, although no span is marked as their request. Take jobs out of `ask` and the rate";
const BACKGROUND: &str =
    "Left out, work that begins without a request, such as jobs, or calls that lost their parent span";

/// Where the spans of requests are.
struct Requests {
    /// The services that have any.
    servers: OrderedSet<Name>,
    /// The traces that have any.
    served: OrderedSet<u128>,
    /// The traces and services with a request or a message. A framework may put a span of its own around that.
    answering: OrderedSet<(u128, Name)>,
    /// A function in a cloud has the span of a server around that of its message.
    around_messages: OrderedSet<(u128, u128, Name)>,
}

impl Requests {
    fn of(spans: &[Span]) -> Self {
        let of = |side| spans.iter().filter(move |span| span.side == side);
        let messages = of(Side::Consumer).filter(|span| span.link.is_some());
        Self {
            servers: of(Side::Server).filter(|span| !span.is_probe).map(|span| span.service).collect(),
            served: of(Side::Server).map(|span| span.trace).collect(),
            answering: of(Side::Server).chain(of(Side::Consumer)).map(|span| (span.trace, span.service)).collect(),
            around_messages: messages.map(|span| (span.trace, span.parent, span.service)).collect(),
        }
    }

    /// Whether a trace begins without a request, although tracers have marked others.
    fn lack(&self, root: &Span) -> bool {
        !self.servers.is_empty() && !self.answering.contains(&(root.trace, root.service))
    }

    /// A program that answers nothing and calls other services may be a client, so it does not count.
    fn is_background(&self, root: &Span) -> bool {
        let stays_inside = (root.side == Side::Inside || root.calls_store) && !self.served.contains(&root.trace);
        self.lack(root) && (self.servers.contains(&root.service) || stays_inside)
            || self.around_messages.contains(&(root.trace, root.id, root.service))
    }
}

/// Takes such traces out, unless there are no others. Their consumers stay, as those of an outbox should.
pub(super) fn remove(Recording { spans, names, notes, proxies, .. }: &mut Recording, tree: &[(usize, Option<usize>)]) {
    let requests = Requests::of(spans);
    let mut doubtful = OrderedSet::new();
    let mut is_unasked = vec![false; spans.len()];
    let mut counts: OrderedMap<(&str, Name, &str), u64> = OrderedMap::new();
    for &(place, parent) in tree {
        let span = &spans[place];
        is_unasked[place] = match parent {
            Some(parent) => is_unasked[parent] && span.side != Side::Consumer,
            None if span.parent != 0 || span.link.is_some() && !span.is_probe || span.follows => false,
            None => {
                let title = span.is_probe.then_some(PROBES).or(requests.is_background(span).then_some(BACKGROUND));
                let is_doubtful = title.is_none() && requests.lack(span) && !proxies.contains(&span.service);
                doubtful.extend(is_doubtful.then(|| names.get(span.service)));
                title
                    .inspect(|title| *counts.entry((title, span.service, names.get(span.operation))).or_default() += 1)
                    .is_some()
            }
        };
    }
    if !is_unasked.contains(&false) {
        return;
    }
    notes.extend(listing(DOUBTFUL, doubtful));
    for title in [PROBES, BACKGROUND] {
        let mut own = Vec::from_iter(counts.iter().filter(|((kind, ..), _)| *kind == title));
        own.order_by_key(|(_, count)| std::cmp::Reverse(**count));
        let shown = own.iter().map(|((_, service, operation), count)| {
            format!("{} of {} ({count})", crate::names::valid(operation, "other"), names.get(*service))
        });
        notes.extend(listing(title, shown));
    }
    let mut is_unasked = is_unasked.into_iter();
    spans.retain(|_| is_unasked.next() == Some(false));
}
