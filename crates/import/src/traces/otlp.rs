//! Spans of OpenTelemetry as JSON: from a collector's file exporter (one document in a line), from Tempo (`batches`) or from Jaeger's API
//! (`result`).
//!
//! The names are those of the protocol, in either of the two ways in which JSON writes them.

use super::tags::{Tags, side};
use super::{Recording, Span, id};
use crate::Refusal;
use crate::json::{self, Many, Word};
use serde::Deserialize;

#[derive(Deserialize)]
struct Document<'t> {
    #[serde(borrow, default, rename = "resourceSpans", alias = "resource_spans", alias = "batches")]
    batches: Many<Batch<'t>>,
    #[serde(borrow, default, alias = "trace")]
    result: Many<Document<'t>>,
}

#[derive(Deserialize)]
struct Batch<'t> {
    #[serde(borrow, default, deserialize_with = "json::or_default")]
    resource: Resource<'t>,
    #[serde(
        borrow,
        default,
        rename = "scopeSpans",
        alias = "scope_spans",
        alias = "instrumentationLibrarySpans",
        alias = "instrumentation_library_spans"
    )]
    scopes: Many<Scope<'t>>,
}

#[derive(Default, Deserialize)]
struct Resource<'t> {
    #[serde(borrow, default)]
    attributes: Tags<'t>,
}

#[derive(Deserialize)]
struct Scope<'t> {
    #[serde(borrow, default)]
    spans: Many<Written<'t>>,
}

/// A span as it is written.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Written<'t> {
    #[serde(borrow, default, alias = "trace_id")]
    trace_id: Word<'t>,
    #[serde(borrow, default, alias = "span_id")]
    span_id: Word<'t>,
    #[serde(borrow, default, alias = "parent_span_id")]
    parent_span_id: Word<'t>,
    #[serde(borrow, default)]
    name: Word<'t>,
    #[serde(borrow, default)]
    kind: Word<'t>,
    #[serde(borrow, default, alias = "start_time_unix_nano")]
    start_time_unix_nano: Word<'t>,
    #[serde(borrow, default, alias = "end_time_unix_nano")]
    end_time_unix_nano: Word<'t>,
    #[serde(borrow, default)]
    attributes: Tags<'t>,
    #[serde(borrow, default, deserialize_with = "json::or_default")]
    status: Status<'t>,
    #[serde(default)]
    links: Many<Link>,
}

#[derive(Default, Deserialize)]
struct Status<'t> {
    #[serde(borrow, default)]
    code: Word<'t>,
}

/// A span that this one refers to. That there is one is all that matters.
#[derive(Deserialize)]
struct Link {}

/// Adds the spans of a text.
pub(crate) fn read(text: &str, recording: &mut Recording) -> Result<(), Refusal> {
    json::each(text, |document: Document<'_>| take(&document, recording))
}

fn take(document: &Document<'_>, recording: &mut Recording) {
    document.result.0.iter().for_each(|inner| take(inner, recording));
    for batch in &document.batches.0 {
        let resource = &batch.resource.attributes;
        let service = recording.names.of(resource.first(&["service.name"]).unwrap_or("unnamed"));
        let instance = resource.instance().map(|instance| recording.names.of(instance));
        for span in batch.scopes.0.iter().flat_map(|scope| &scope.spans.0) {
            let begin = span.start_time_unix_nano.number();
            let parent = id(&span.parent_span_id);
            let peer = span.attributes.peer().map(|peer| recording.names.of(&peer));
            let operation = recording.names.of(&span.name);
            let written = Span {
                trace: id(&span.trace_id),
                begin,
                id: id(&span.span_id),
                parent,
                side: side(&span.kind),
                service,
                operation,
                instance,
                peer,
                length: span.end_time_unix_nano.number().saturating_sub(begin),
                failed: matches!(&*span.status.code, "2" | "STATUS_CODE_ERROR") || span.attributes.failed(),
                follows: parent == 0 && !span.links.0.is_empty(),
            };
            recording.add(written, span.attributes.is_outside());
        }
    }
}
