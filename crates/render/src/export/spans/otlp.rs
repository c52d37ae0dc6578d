//! OpenTelemetry's protocol as JSON: one resource for each node, as a collector's file exporter writes it.

use super::{Part, Side, Spans, lines};
use faultlab_core::engine::trace::Trace;
use serde_json::{Value, json};

/// The traces of a part of a run in the JSON of OTLP. The run began `begin` nanoseconds after 1970 did.
pub fn otlp_at(trace: &Trace, part: &Part, begin: u64) -> String {
    let spans = Spans::of(trace, part, begin);
    let services = spans.services();
    let mut nodes: Vec<Vec<Value>> = vec![Vec::new(); trace.header.nodes.len()];
    for (place, span) in spans.wanted() {
        nodes[span.node.index()].push(written(&spans, place, &services));
    }
    let scope = json!({ "name": "faultlab", "version": trace.header.version });
    let resource = |(node, written): (usize, Vec<Value>)| {
        let name = &trace.header.nodes[node].name;
        let of = [("service.name", json!(services[node])), ("service.instance.id", json!(name))];
        let resource = json!({ "attributes": of.map(|(key, value)| attribute(key, &value)) });
        format!("{{\"resource\":{resource},\"scopeSpans\":[{{\"scope\":{scope},\"spans\":[\n{}\n]}}]}}", lines(written))
    };
    let resources = nodes.into_iter().enumerate().filter(|(_, written)| !written.is_empty()).map(resource);
    format!("{{\"resourceSpans\":[\n{}\n]}}\n", resources.collect::<Vec<_>>().join(",\n"))
}

fn attribute(key: &str, value: &Value) -> Value {
    let value = match value {
        Value::Bool(_) => json!({ "boolValue": value }),
        // Whole numbers of 64 bits are texts in the JSON of protocol buffers.
        Value::Number(number) => json!({ "intValue": number.to_string() }),
        other => json!({ "stringValue": super::text(other) }),
    };
    json!({ "key": key, "value": value })
}

fn written(spans: &Spans<'_>, place: usize, services: &[&str]) -> Value {
    let span = &spans.all[place];
    let (begin, length) = spans.times(span);
    let attributes: Vec<Value> =
        spans.attributes(place, services).iter().map(|(key, value)| attribute(key, value)).collect();
    let event = |(time, name): &(faultlab_core::engine::Time, String)| json!({ "timeUnixNano": spans.date(*time).to_string(), "name": name });
    let mut written = json!({
        "traceId": format!("{:032x}", spans.trace_id(place)),
        "spanId": format!("{:016x}", spans.id(place)),
        "traceState": spans.state(span),
        "name": span.name,
        "kind": match span.side {
            Side::Operation => 1,
            Side::Server => 2,
            Side::Caller => 3,
        },
        "startTimeUnixNano": begin.to_string(),
        "endTimeUnixNano": begin.saturating_add(length).to_string(),
        "attributes": attributes,
        "events": span.events.iter().map(event).collect::<Vec<_>>(),
        // The first bit says that the trace is kept; the other two, whether the parent is on another node.
        "flags": if span.side == Side::Server && spans.parent(place).is_some() { 0x301 } else { 0x101 },
        "status": match span.error {
            Some(why) => json!({ "code": 2, "message": why }),
            None => json!({}),
        },
    });
    if let Some(parent) = spans.parent(place) {
        written["parentSpanId"] = json!(format!("{:016x}", spans.id(parent)));
    }
    written
}
