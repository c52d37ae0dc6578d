//! The spans of a mesh's sidecars. Beside those of the programs, they would make two services of each pod.

use super::{Name, Recording};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// The name of all of Linkerd's sidecars.
const LINKERD: &str = "linkerd-proxy";

/// How many sidecars a call may pass in a row. The parents of broken spans may form a circle.
const MAX_HOPS: usize = 16;

/// Takes out the spans of sidecars whose programs have their own, and gives their children to their parents.
pub(super) fn remove(recording: &mut Recording) {
    let Recording { names, spans, proxies, .. } = recording;
    // Istio calls the sidecar of `cart` in the namespace `shop` by the name `cart.shop`.
    let services: OrderedSet<Name> = spans.iter().map(|span| span.service).collect();
    let program = |proxy: &Name| {
        let program = *names.places.get(names.get(*proxy).rsplit_once('.')?.0)?;
        services.contains(&program).then_some((*proxy, program))
    };
    let programs: OrderedMap<Name, Name> = proxies.iter().filter_map(program).collect();
    let linkerd = names.places.get(LINKERD).copied().filter(|_| services.len() > 1);
    if programs.is_empty() && linkerd.is_none() {
        return;
    }
    let traced: OrderedSet<(u128, Name)> = spans.iter().map(|span| (span.trace, span.service)).collect();
    let removed = spans.extract_if(.., |span| {
        let program = programs.get(&span.service).copied();
        span.service = program.unwrap_or(span.service);
        Some(span.service) == linkerd || program.is_some_and(|program| traced.contains(&(span.trace, program)))
    });
    // With Zipkin's headers both ends of a call have one identifier, and only one of them has another parent.
    let parents: OrderedMap<(u128, u128), u128> =
        removed.filter(|span| span.parent != span.id).map(|span| ((span.trace, span.id), span.parent)).collect();
    for span in spans {
        for _ in 0..MAX_HOPS {
            span.parent = parents.get(&(span.trace, span.parent)).copied().unwrap_or(span.parent);
        }
    }
}
