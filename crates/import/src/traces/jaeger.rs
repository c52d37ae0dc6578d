//! Traces of Jaeger as its page and its API give them: `{"data": [{"spans": [..], "processes": {..}}]}`, one trace of these alone, or a list
//! of spans.

use super::tags::Tags;
use super::{Recording, Side, Span, id};
use crate::Refusal;
use crate::json::{self, Many, Word};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The answer of the API, a trace or a span: each is known by what it has.
#[derive(Deserialize)]
struct Object<'t> {
    // The answer.
    #[serde(borrow, default)]
    data: Many<Object<'t>>,
    // A trace.
    #[serde(borrow, default)]
    spans: Many<Object<'t>>,
    #[serde(borrow, default, deserialize_with = "json::or_default")]
    processes: BTreeMap<String, Process<'t>>,
    // A span.
    #[serde(borrow, default, rename = "traceID")]
    trace_id: Word<'t>,
    #[serde(borrow, default, rename = "spanID")]
    span_id: Word<'t>,
    #[serde(borrow, default, rename = "parentSpanID")]
    parent_span_id: Word<'t>,
    #[serde(borrow, default, rename = "operationName")]
    operation: Word<'t>,
    #[serde(borrow, default)]
    references: Many<Reference<'t>>,
    #[serde(borrow, default, rename = "startTime")]
    start: Word<'t>,
    #[serde(borrow, default)]
    duration: Word<'t>,
    #[serde(borrow, default)]
    tags: Tags<'t>,
    #[serde(borrow, default)]
    logs: Many<Log<'t>>,
    #[serde(borrow, default, rename = "processID")]
    process_id: Word<'t>,
    #[serde(borrow, default, deserialize_with = "json::or_default")]
    process: Process<'t>,
}

#[derive(Default, Deserialize)]
struct Process<'t> {
    #[serde(borrow, default, rename = "serviceName")]
    service: Word<'t>,
    #[serde(borrow, default)]
    tags: Tags<'t>,
}

#[derive(Deserialize)]
struct Log<'t> {
    #[serde(borrow, default)]
    fields: Tags<'t>,
}

#[derive(Deserialize)]
struct Reference<'t> {
    #[serde(borrow, default, rename = "refType")]
    kind: Word<'t>,
    #[serde(borrow, default, rename = "traceID")]
    trace_id: Word<'t>,
    #[serde(borrow, default, rename = "spanID")]
    span_id: Word<'t>,
}

/// Adds the spans of a text.
pub(crate) fn read(text: &str, recording: &mut Recording) -> Result<(), Refusal> {
    json::each(text, |Many(objects): Many<Object<'_>>| {
        objects.into_iter().for_each(|object| take(object, &BTreeMap::new(), recording));
    })?;
    recording.end_file(text, "microseconds")
}

fn take(object: Object<'_>, processes: &BTreeMap<String, Process<'_>>, recording: &mut Recording) {
    object.data.0.into_iter().for_each(|inner| take(inner, processes, recording));
    object.spans.0.into_iter().for_each(|span| take(span, &object.processes, recording));
    if object.span_id.is_empty() {
        return;
    }
    let process = processes.get(&*object.process_id).unwrap_or(&object.process);
    // A parent in another trace did not wait, and neither did one that the span follows from.
    let within =
        object.references.0.iter().find(|other| other.trace_id == object.trace_id || other.trace_id.is_empty());
    let parent = within.map_or(&object.parent_span_id, |reference| &reference.span_id);
    let mut tags = object.tags;
    object.logs.0.into_iter().for_each(|log| tags.add_causes(log.fields));
    let side = tags.side();
    let elsewhere =
        object.references.0.iter().find(|other| other.trace_id != object.trace_id && !other.trace_id.is_empty());
    let is_sent = side == Side::Consumer || within.is_none();
    let link = elsewhere.filter(|_| is_sent).map(|other| (id(&other.trace_id), id(&other.span_id)));
    let begin = recording.time(&object.start, 1_000);
    let length = recording.time(&object.duration, 1_000);
    let party = process.tags.service(&process.service);
    let peer = tags.peer(&party).filter(|_| side != Side::Server);
    let Recording { names, parties, .. } = recording;
    let span = Span {
        trace: id(&object.trace_id),
        begin,
        id: id(&object.span_id),
        parent: id(parent),
        side,
        service: parties.of(party),
        operation: names.of(&object.operation),
        instance: process.tags.instance().map(|instance| names.of(instance)),
        peer: peer.map(|peer| parties.of(peer)),
        length,
        failed: tags.failed(false),
        follows: within.is_some_and(|reference| &*reference.kind == "FOLLOWS_FROM"),
        link,
        is_batch: object.references.0.len() > 2,
        ..Span::default()
    };
    recording.add_cluster(span.service, &process.tags);
    recording.add(span, &tags);
}
