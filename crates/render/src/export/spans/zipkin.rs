//! Zipkin's JSON of version 2: a list of spans.
//!
//! Where a request carries a `b3` header alone, both of its ends have the same identifier, as with Zipkin's own tracers.

use super::{Headers, Part, Side, Spans, lines, text};
use faultlab_core::engine::trace::Trace;
use serde_json::{Map, Value, json};

/// The traces of a part of a run in Zipkin's JSON. The run began `begin` nanoseconds after 1970 did.
pub fn zipkin_at(trace: &Trace, part: &Part, begin: u64) -> String {
    let spans = Spans::of(trace, part, begin);
    let services = spans.services();
    let written = spans.wanted().map(|(place, _)| written(&spans, place, &services));
    format!("[\n{}\n]\n", lines(written))
}

/// The span of the caller, if it is one with this.
fn shared(spans: &Spans<'_>, place: usize) -> Option<usize> {
    let span = &spans.all[place];
    let is_shared = span.side == Side::Server && span.headers == Headers { w3c: false, b3: true };
    spans.parent(place).filter(|_| is_shared)
}

fn id(spans: &Spans<'_>, place: usize) -> String {
    format!("{:016x}", spans.id(shared(spans, place).unwrap_or(place)))
}

fn written(spans: &Spans<'_>, place: usize, services: &[&str]) -> Value {
    let span = &spans.all[place];
    let (begin, length) = spans.times(span);
    let caller = shared(spans, place);
    let parent = match caller {
        Some(caller) => spans.parent(caller),
        None => spans.parent(place),
    };
    let annotation = |(time, name): &(faultlab_core::engine::Time, String)| json!({ "timestamp": spans.date(*time) / 1_000, "value": name });
    let mut tags: Map<String, Value> =
        spans.attributes(place, services).iter().map(|(key, value)| ((*key).to_owned(), json!(text(value)))).collect();
    tags.insert("service.instance.id".into(), json!(spans.node(span.node)));
    if let Some(why) = span.error {
        tags.insert("error".into(), json!(why));
    }
    let mut written = json!({
        "traceId": format!("{:032x}", spans.trace_id(place)),
        "id": id(spans, place),
        "name": span.name.to_lowercase(),
        "timestamp": begin / 1_000,
        "duration": length.div_ceil(1_000).max(1),
        "localEndpoint": { "serviceName": services[span.node.index()] },
        "annotations": span.events.iter().map(annotation).collect::<Vec<_>>(),
        "tags": tags,
    });
    let kind = match span.side {
        Side::Operation => None,
        Side::Server => Some("SERVER"),
        Side::Caller => Some("CLIENT"),
    };
    let remote = span.peer.map(|peer| json!({ "serviceName": services[peer.index()] }));
    let more = [
        ("kind", kind.map(Value::from)),
        ("remoteEndpoint", remote),
        ("parentId", parent.map(|parent| json!(id(spans, parent)))),
        ("shared", caller.map(|_| json!(true))),
    ];
    for (key, value) in more.into_iter().filter_map(|(key, value)| Some((key, value?))) {
        written[key] = value;
    }
    written
}
