//! Which service is behind a host. A call that was refused has only the span of its client, which knows the host and not the
//! name of the service. Other calls of that host show it.

use super::{Name, Recording, Side, Span};
use crate::declared::is_alike;
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// Gives the calls of a host and a port the service that others reached there. Behind a gateway, only calls of the same path count.
pub(super) fn resolve(Recording { spans, names, notes, .. }: &mut Recording, tree: &[(usize, Option<usize>)]) {
    let services: OrderedSet<Name> = spans.iter().map(|span| span.service).collect();
    let mut reached: OrderedMap<_, OrderedSet<Name>> = OrderedMap::new();
    for (server, client) in tree.iter().filter_map(|(place, parent)| Some((&spans[*place], &spans[(*parent)?]))) {
        let is_call = client.side == Side::Client && server.side == Side::Server && server.service != client.service;
        if let Some(host) = client.peer.filter(|host| is_call && !services.contains(host)) {
            for request in [None, client.request] {
                reached.entry((host, client.port, request)).or_default().insert(server.service);
            }
        }
    }
    // A proxy or a service that has no spans may still pass on the headers of traces.
    let ends = reached
        .iter()
        .flat_map(|((host, ..), services)| services.iter().map(|service| [*host, *service].map(|it| names.get(it))));
    let strangers =
        ends.filter(|[host, service]| !host.contains(*service) && !service.contains(*host) && !is_alike(host, service));
    let title =
        "Calls of these hosts reach the spans of other services. If a program without spans runs there, it is missing";
    notes.extend(listing(title, OrderedSet::from_iter(strangers.map(|[host, service]| format!("{host} ({service})")))));
    for span in spans {
        let Some(host) = span.peer else { continue };
        let only =
            |request| reached.get(&(host, span.port, request)).filter(|all| all.len() == 1)?.iter().next().copied();
        span.peer = only(span.request).or_else(|| only(None)).or(span.peer);
    }
}

/// Makes one peer of a store at one host and port. Its callers may have different names for it, or for its product.
pub(super) fn join_stores(Recording { spans, names, parties, .. }: &mut Recording) {
    let all = parties.by_number();
    let address = |span: &Span| {
        let host = span.host.filter(|host| !matches!(names.get(*host), "" | "localhost" | "127.0.0.1"))?;
        let caller = all[&span.service];
        // A short name means another host in each namespace.
        let home = (!names.get(host).contains('.')).then_some(&caller.home);
        Some((host, span.port?, home, &caller.environment))
    };
    // The least party, so that the order of the files means nothing.
    let mut stores = OrderedMap::new();
    for span in spans.iter().filter(|span| span.calls_store) {
        if let Some((address, peer)) = address(span).zip(span.peer) {
            let least = stores.entry(address).or_insert(peer);
            *least = if all[&peer] < all[least] { peer } else { *least };
        }
    }
    for span in spans.iter_mut().filter(|span| span.peer.is_some()) {
        span.peer = address(span).and_then(|address| stores.get(&address).copied()).or(span.peer);
    }
}
