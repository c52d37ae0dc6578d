//! A call graph as the page reads it. `page/graph/data.js` has the same types.

use crate::graph::{BOX, Layout, Tone, caption};
use faultlab_core::engine::text::templates;
use faultlab_core::engine::{Span, Text};
use faultlab_report::graph::{Call, CallGraph, CallNumbers, Numbers};
use serde_json::{Value, json};

/// What makes a page open on this call graph, if it stands as `graph` in the [summary](super::Shown::summary).
pub fn graph_data(graph: &CallGraph) -> Value {
    let layout = Layout::of(graph);
    let captions_of = |place| Vec::from_iter((0..graph.slices()).map(|slice| caption(graph, place, slice)));
    let captions = Vec::from_iter((0..graph.nodes.len()).map(captions_of));
    let nodes = layout.corners.iter().enumerate().map(|(place, corner)| node(graph, place, *corner, &captions[place]));
    let calls = graph.calls.iter().zip(&layout.routes).map(|(one, route)| call(one, route));
    let causes =
        graph.causes.iter().map(|cause| json!({ "node": cause.service, "path": cause.path, "text": cause.text }));
    let faults = graph.faults.iter().map(|(text, during)| (text, during.from.as_nanos(), during.to.as_nanos()));
    json!({
        "size": [layout.width, layout.height],
        "box": BOX,
        "slice": graph.slice.as_nanos(),
        "end": graph.end.as_nanos(),
        "worst": graph.worst_slice(),
        "ranking": graph.ranking(),
        "nodes": nodes.collect::<Value>(),
        "calls": calls.collect::<Value>(),
        "causes": causes.collect::<Value>(),
        "faults": faults.collect::<Vec<_>>(),
        "templates": templates(captions.iter().flatten()),
    })
}

/// The names of the services in such data, those that matter first; none if there is no graph.
pub(super) fn ranking(data: &Value) -> Vec<&str> {
    let places = data["ranking"].as_array().into_iter().flatten().filter_map(Value::as_u64);
    places.filter_map(|place| data["nodes"][place as usize]["name"].as_str()).collect()
}

fn node(graph: &CallGraph, place: usize, corner: (i32, i32), captions: &[Text]) -> Value {
    let service = &graph.nodes[place];
    let series = |read: &dyn Fn(&Numbers) -> u64| service.slices.iter().map(read).collect::<Value>();
    let latency = |read: fn(&Numbers) -> Option<Span>| {
        service.slices.iter().map(|numbers| read(numbers).map(Span::as_nanos)).collect::<Value>()
    };
    let kinds = service.total.errors.kinds().into_iter().enumerate().filter(|(_, (_, count))| *count > 0);
    let errors = kinds.map(|(kind, (name, _))| (name, series(&|numbers| numbers.errors.kinds()[kind].1)));
    json!({
        "name": service.name,
        "kind": service.kind,
        "corner": corner,
        "tone": (0..graph.slices()).map(|slice| Tone::of(graph, place, slice)).collect::<Vec<_>>(),
        "caption": captions,
        "requests": series(&|numbers| numbers.requests),
        "retries": series(&|numbers| numbers.retries),
        "failed": series(&|numbers| numbers.errors.sum()),
        "ok": series(&|numbers| numbers.ok),
        "errors": errors.collect::<Vec<_>>(),
        "p50": latency(|numbers| numbers.p50),
        "p99": latency(|numbers| numbers.p99),
        "busy": series(&|numbers| ((numbers.busy.as_ppm() + 5_000) / 10_000).into()),
        "occupied": series(&|numbers| ((numbers.occupied.as_ppm() + 5_000) / 10_000).into()),
        "queue": series(&|numbers| numbers.queue),
        "instances": series(&|numbers| numbers.instances.into()),
    })
}

fn call(call: &Call, route: &[(i32, i32)]) -> Value {
    let series = |read: fn(&CallNumbers) -> u64| call.slices.iter().map(read).collect::<Value>();
    json!({
        "from": call.from,
        "to": call.to,
        "route": route,
        "requests": series(|numbers| numbers.requests),
        "failed": series(|numbers| numbers.failed_requests),
    })
}
