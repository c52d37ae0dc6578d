//! Spans of OpenTelemetry as JSON: from a collector's file exporter (one document in a line), from Tempo (`batches`) or from Jaeger's API
//! (`result`).
//!
//! The names are those of the protocol, in either of the two ways in which JSON writes them.

use super::meaning::side;
use super::tags::{CAUSES, TRACE_STATE, Tags};
use super::{Recording, Side, Span, id};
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
    resource: Described<'t>,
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

/// A resource or an event.
#[derive(Default, Deserialize)]
struct Described<'t> {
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
    #[serde(borrow, default, alias = "trace_state")]
    trace_state: Word<'t>,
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
    #[serde(borrow, default)]
    links: Many<Link<'t>>,
    #[serde(borrow, default)]
    events: Many<Described<'t>>,
}

#[derive(Default, Deserialize)]
struct Status<'t> {
    #[serde(borrow, default)]
    code: Word<'t>,
    #[serde(borrow, default)]
    message: Word<'t>,
}

/// A span that this one refers to.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Link<'t> {
    #[serde(borrow, default, alias = "trace_id")]
    trace_id: Word<'t>,
    #[serde(borrow, default, alias = "span_id")]
    span_id: Word<'t>,
}

/// Adds the spans of a text.
pub(crate) fn read(text: &str, recording: &mut Recording) -> Result<(), Refusal> {
    json::each(text, |mut document: Document<'_>| take(&mut document, recording))?;
    recording.end_file(text, "nanoseconds")
}

fn take(document: &mut Document<'_>, recording: &mut Recording) {
    document.result.0.iter_mut().for_each(|inner| take(inner, recording));
    for batch in &mut document.batches.0 {
        let resource = &batch.resource.attributes;
        let party = resource.service(resource.first(&["service.name"]).unwrap_or_default());
        let service = recording.parties.of(party.clone());
        recording.add_cluster(service, resource);
        let instance = resource.instance().map(|instance| recording.names.of(instance));
        for span in batch.scopes.0.iter_mut().flat_map(|scope| &mut scope.spans.0) {
            span.attributes.add(CAUSES[0].into(), std::mem::take(&mut span.status.message));
            span.attributes.add(TRACE_STATE.into(), std::mem::take(&mut span.trace_state));
            span.events.0.drain(..).for_each(|event| span.attributes.add_causes(event.attributes));
            let begin = recording.time(&span.start_time_unix_nano, 1);
            let end = recording.time(&span.end_time_unix_nano, 1);
            let parent = id(&span.parent_span_id);
            let side = side(&span.kind);
            let is_sent = side == Side::Consumer || parent == 0;
            let link = span.links.0.first().filter(|_| is_sent).map(|link| (id(&link.trace_id), id(&link.span_id)));
            let peer =
                span.attributes.peer(&party).filter(|_| side != Side::Server).map(|peer| recording.parties.of(peer));
            let operation = recording.names.of(&span.name);
            let written = Span {
                trace: id(&span.trace_id),
                begin,
                id: id(&span.span_id),
                parent,
                side,
                service,
                operation,
                instance,
                peer,
                length: if begin == 0 && end > super::LONGEST { 0 } else { end.saturating_sub(begin) },
                failed: span.attributes.failed(matches!(&*span.status.code, "2" | "STATUS_CODE_ERROR")),
                link,
                is_batch: span.links.0.len() > 1,
                ..Span::default()
            };
            recording.add(written, &span.attributes);
        }
    }
}
