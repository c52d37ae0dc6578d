//! Zipkin's lists of spans, of both versions.
//!
//! The second version has one object for each end of a call, and both ends may share an identifier. The first has one object for both, with an
//! annotation at each moment: `cs` and `cr` when the client sent and received, `sr` and `ss` for the server.

use super::meaning::side;
use super::tags::Tags;
use super::{Recording, Side, Span, id};
use crate::Refusal;
use crate::declared::store_at;
use crate::json::{self, Many, Word};
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Written<'t> {
    #[serde(borrow, default)]
    trace_id: Word<'t>,
    #[serde(borrow, default)]
    parent_id: Word<'t>,
    #[serde(borrow, default)]
    id: Word<'t>,
    #[serde(borrow, default)]
    kind: Word<'t>,
    #[serde(borrow, default)]
    name: Word<'t>,
    #[serde(borrow, default)]
    timestamp: Word<'t>,
    #[serde(borrow, default)]
    duration: Word<'t>,
    #[serde(borrow, default, deserialize_with = "json::or_default")]
    local_endpoint: Endpoint<'t>,
    #[serde(borrow, default, deserialize_with = "json::or_default")]
    remote_endpoint: Endpoint<'t>,
    #[serde(borrow, default)]
    tags: Tags<'t>,
    #[serde(borrow, default)]
    annotations: Many<Annotation<'t>>,
    #[serde(borrow, default)]
    binary_annotations: Many<Annotation<'t>>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Endpoint<'t> {
    #[serde(borrow, default)]
    service_name: Word<'t>,
    #[serde(borrow, default, alias = "ipv6")]
    ipv4: Word<'t>,
    #[serde(borrow, default)]
    port: Word<'t>,
}

/// A moment, or (in the first version) an attribute.
#[derive(Deserialize)]
struct Annotation<'t> {
    #[serde(borrow, default)]
    timestamp: Word<'t>,
    #[serde(borrow, default)]
    key: Word<'t>,
    #[serde(borrow, default)]
    value: Word<'t>,
    #[serde(borrow, default, deserialize_with = "json::or_default")]
    endpoint: Endpoint<'t>,
}

/// Adds the spans of a text.
pub(crate) fn read(text: &str, recording: &mut Recording) -> Result<(), Refusal> {
    json::each(text, |Many(spans): Many<Written<'_>>| spans.into_iter().for_each(|span| take(span, recording)))?;
    recording.end_file(text, "microseconds")
}

fn take(mut span: Written<'_>, recording: &mut Recording) {
    let moment = |name: &str| span.annotations.0.iter().find(|moment| &*moment.value == name);
    let (client, server) = ((moment("cs"), moment("cr")), (moment("sr"), moment("ss")));
    let first_version = !span.binary_annotations.0.is_empty()
        || span.annotations.0.iter().any(|moment| !moment.endpoint.service_name.is_empty());
    let begin = recording.time(&span.timestamp, 1_000);
    let length = recording.time(&span.duration, 1_000);
    if !first_version {
        if let Some(product) = store_at(span.remote_endpoint.port.number()).filter(|_| span.tags.is_query()) {
            span.tags.add("db.type".into(), product.into());
        }
        return add(recording, &span, side(&span.kind), begin, length, &span.local_endpoint);
    }
    let ends = [(Side::Client, client), (Side::Server, server)].map(|(side, (from, to))| {
        let either = from.or(to)?;
        let begin = from.map_or(0, |moment| recording.time(&moment.timestamp, 1_000));
        let end = to.map_or(begin, |moment| recording.time(&moment.timestamp, 1_000));
        Some((side, begin, end.saturating_sub(begin), either.endpoint.clone()))
    });
    let attributes = std::mem::take(&mut span.binary_annotations).0;
    let mut local = span.annotations.0.first().map(|moment| moment.endpoint.clone());
    for attribute in attributes {
        match &*attribute.key {
            "sa" => span.remote_endpoint = attribute.endpoint,
            key => {
                if key == "lc" || local.is_none() {
                    local = Some(attribute.endpoint);
                }
                span.tags.add(attribute.key, attribute.value);
            }
        }
    }
    for (side, begin, length, endpoint) in ends.iter().flatten() {
        add(recording, &span, *side, *begin, *length, endpoint);
    }
    if ends.iter().all(Option::is_none) {
        add(recording, &span, Side::Inside, begin, length, &local.unwrap_or_default());
    }
}

/// Adds one end of a call. Times are in nanoseconds.
fn add(recording: &mut Recording, span: &Written<'_>, side: Side, begin: u64, length: u64, local: &Endpoint<'_>) {
    let tags = &span.tags;
    let party = tags.service(&local.service_name);
    let remote = &span.remote_endpoint;
    // Some tracers give a database the name of its client; its port tells more.
    let name = match remote.service_name.to_lowercase() == party.name.to_lowercase() || remote.service_name.is_empty() {
        true => store_at(remote.port.number()).map(|product| format!("{}-{product}", party.name)),
        false => Some(remote.service_name.to_string()),
    };
    let peer = name.map(|name| tags.peer_named(&name, &remote.ipv4, &party)).or_else(|| tags.peer(&party));
    let Recording { names, parties, .. } = recording;
    let span = Span {
        trace: id(&span.trace_id),
        begin,
        id: id(&span.id),
        parent: id(&span.parent_id),
        side,
        service: parties.of(party),
        operation: names.of(&span.name),
        instance: (!local.ipv4.is_empty())
            .then_some(&*local.ipv4)
            .or_else(|| span.tags.first(&["service.instance.id"]))
            .map(|instance| names.of(instance)),
        peer: peer.filter(|_| side != Side::Server).map(|peer| parties.of(peer)),
        length,
        failed: tags.failed(false),
        ..Span::default()
    };
    recording.add(span, tags);
}
