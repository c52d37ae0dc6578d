//! Jaeger's JSON, as its API answers and its page opens it: traces, each with its spans and the processes that made them.

use super::{Part, Side, Spans, lines};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Trace;
use serde_json::{Map, Value, json};

/// The traces of a part of a run in Jaeger's JSON. The run began `begin` nanoseconds after 1970 did.
pub fn jaeger_at(trace: &Trace, part: &Part, begin: u64) -> String {
    let spans = Spans::of(trace, part, begin);
    let services = spans.services();
    let mut traces: OrderedMap<usize, Vec<usize>> = OrderedMap::new();
    for (place, span) in spans.wanted() {
        traces.entry(span.root).or_default().push(place);
    }
    let one = |(root, places): (&usize, &Vec<usize>)| {
        let process = |place: &usize| {
            let node = spans.all[*place].node;
            let tags = [tag("hostname", &json!(spans.node(node)))];
            (format!("p{}", node.0), json!({ "serviceName": services[node.index()], "tags": tags }))
        };
        let processes: Map<String, Value> = places.iter().map(process).collect();
        let written = places.iter().map(|place| written(&spans, *place, &services));
        format!(
            "{{\"traceID\":\"{:032x}\",\"spans\":[\n{}\n],\"processes\":{},\"warnings\":null}}",
            spans.trace_id(*root),
            lines(written),
            Value::Object(processes)
        )
    };
    let traces: Vec<String> = traces.iter().map(one).collect();
    format!("{{\"data\":[\n{}\n],\"total\":0,\"limit\":0,\"offset\":0,\"errors\":null}}\n", traces.join(",\n"))
}

fn tag(key: &str, value: &Value) -> Value {
    let kind = match value {
        Value::Bool(_) => "bool",
        Value::Number(_) => "int64",
        _ => "string",
    };
    json!({ "key": key, "type": kind, "value": value })
}

fn written(spans: &Spans<'_>, place: usize, services: &[&str]) -> Value {
    let span = &spans.all[place];
    let (begin, length) = spans.times(span);
    let trace = format!("{:032x}", spans.trace_id(place));
    let parent = spans.parent(place).map(
        |parent| json!({ "refType": "CHILD_OF", "traceID": trace, "spanID": format!("{:016x}", spans.id(parent)) }),
    );
    let kind = match span.side {
        Side::Operation => "internal",
        Side::Server => "server",
        Side::Caller => "client",
    };
    let mut tags = vec![tag("span.kind", &json!(kind))];
    tags.extend(spans.attributes(place, services).iter().map(|(key, value)| tag(key, value)));
    if let Some(why) = span.error {
        tags.extend([("error", json!(true)), ("otel.status_description", json!(why))].map(|(key, to)| tag(key, &to)));
    }
    let log = |(time, name): &(faultlab_core::engine::Time, String)| {
        let micros = spans.date(*time) / 1_000;
        json!({ "timestamp": micros, "fields": [tag("event", &json!(name))] })
    };
    json!({
        "traceID": trace,
        "spanID": format!("{:016x}", spans.id(place)),
        "flags": 1,
        "operationName": span.name,
        "references": parent.into_iter().collect::<Vec<_>>(),
        "startTime": begin / 1_000,
        "duration": length.div_ceil(1_000),
        "tags": tags,
        "logs": span.events.iter().map(log).collect::<Vec<_>>(),
        "processID": format!("p{}", span.node.0),
        "warnings": null,
    })
}
