//! Spans: what was done for each request, from the messages of a run.
//!
//! Nothing is sent or recorded for spans. A request says what it is a part of, an answer how long it took, and everything else follows
//! from their records. Any pattern has spans whose messages show these fields:
//!
//! | kind of message | fields |
//! |---|---|
//! | `request` | `attempt: 817`, unique for its sender; `visit: 3`, the operation; `left: 1s`, how long the sender waits; `context: NAME`, what is asked, with the marks below |
//! | `reply` | `attempt: 817`; `status: Ok`, or why not; `spent: 3ms queued 8ms worked` |
//!
//! | mark behind the name | meaning |
//! |---|---|
//! | `for #2:40` | the sender makes the request for one that it got from node 2, which was its attempt 40; without it, for the operation itself |
//! | `call 5` | attempts with the same number are for the same call |
//! | `retry`, `hedge` | it follows a failed attempt, or goes beside a slow one |
//! | `b3`, `w3c+b3`, `untraced` | the headers with the trace context, if it is not `traceparent` alone |
//! | `unread` | the receiver does not read these headers, and begins a trace of its own |
//!
//! An operation of a pattern without them is a trace of one span.

mod jaeger;
mod otlp;
mod weave;
mod zipkin;

pub use jaeger::jaeger_at;
pub use otlp::otlp_at;
pub use zipkin::zipkin_at;

use super::Part;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::trace::{NodeInfo, RecordId, Trace};
use faultlab_core::engine::{NodeId, Span as Length, Time};
use faultlab_policy::tracing::TraceContext;
use serde_json::{Value, json};

/// Which end of a request a span is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Side {
    Operation,
    /// An attempt, as its caller sees it.
    Caller,
    /// The same at the instance that serves it.
    Server,
}

/// How a request says which trace it is a part of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Headers {
    w3c: bool,
    b3: bool,
}

/// Something that was done for a request.
#[derive(Clone, Debug)]
struct Span<'t> {
    /// The record that it begins with.
    record: RecordId,
    side: Side,
    node: NodeId,
    /// The other end of a request.
    peer: Option<NodeId>,
    /// What was asked: a service, or one of its endpoints.
    name: &'t str,
    /// The operation that needs it.
    operation: u64,
    /// The span that it is a part of, by its place.
    parent: Option<usize>,
    /// Whether its tracer knows that.
    is_linked: bool,
    /// The first span of its trace, by its place.
    root: usize,
    began: Time,
    ended: Option<Time>,
    /// Why it failed, if it did.
    error: Option<&'t str>,
    headers: Headers,
    /// Which attempt of its call it is, counted from zero, and whether it went beside a slow one.
    resent: u64,
    is_hedge: bool,
    /// How long it waited for a worker, and how long that took.
    spent: Option<(Length, Length)>,
    events: Vec<(Time, String)>,
}

/// All spans of a run, in the order in which they began, with what the formats have in common.
struct Spans<'t> {
    trace: &'t Trace,
    all: Vec<Span<'t>>,
    wanted: Vec<bool>,
    end: Time,
    /// When the run began, in nanoseconds since 1970.
    begin: u64,
}

impl<'t> Spans<'t> {
    /// The traces that begin within the part's window, and of these the ones that touch its nodes.
    fn of(trace: &'t Trace, part: &Part, begin: u64) -> Self {
        let all = weave::spans(trace);
        let mut touched = vec![false; all.len()];
        for span in &all {
            touched[span.root] |= part.on(Some(span.node));
        }
        let wanted = all.iter().map(|span| touched[span.root] && part.at(all[span.root].began)).collect();
        let last = trace.records.last().map_or(Time::ZERO, |record| record.time);
        Self { trace, all, wanted, end: last, begin }
    }

    fn wanted(&self) -> impl Iterator<Item = (usize, &Span<'t>)> {
        self.all.iter().enumerate().filter(|(place, _)| self.wanted[*place])
    }

    fn node(&self, node: NodeId) -> &str {
        self.trace.header.nodes.get(node.index()).map_or("unknown", |node| &node.name)
    }

    fn is_client(&self, node: NodeId) -> bool {
        self.trace.header.nodes.get(node.index()).is_some_and(|node| node.client)
    }

    /// The service of each node: that of the requests that it serves, or else its name without a number.
    fn services(&self) -> Vec<&str> {
        let nodes = self.trace.header.nodes.iter();
        let name = |node: &'t NodeInfo| match node.client {
            true => "client",
            false => faultlab_core::sim::names::family(&node.name).unwrap_or(&node.name),
        };
        let mut services: Vec<&str> = nodes.map(name).collect();
        for span in self.all.iter().filter(|span| span.side == Side::Server) {
            services[span.node.index()] = span.name.split('/').next().unwrap_or(span.name);
        }
        services
    }

    fn id(&self, place: usize) -> u64 {
        let span = &self.all[place];
        let side = u64::from(span.side == Side::Server);
        (Digest::of(&(self.trace.header.seed, span.record.0, side)) as u64).max(1)
    }

    /// The trace of a span. The last 64 bits follow from the operation, so samplers in a run decide about the same traces.
    fn trace_id(&self, place: usize) -> u128 {
        let root = &self.all[self.all[place].root];
        let own = match root.side {
            Side::Operation => Digest::of(&root.operation),
            _ => Digest::of(&(root.record.0, 1_u64)),
        };
        let run = Digest::of(&(self.trace.header.seed, 2_u64)) as u64;
        u128::from(run.max(1)) << 64 | u128::from(own as u64)
    }

    /// The parent as the tracer knows it.
    fn parent(&self, place: usize) -> Option<usize> {
        self.all[place].parent.filter(|_| self.all[place].is_linked)
    }

    /// When a span began and how long it took, in nanoseconds. What has not ended lasts until the trace does.
    fn times(&self, span: &Span<'_>) -> (u64, u64) {
        let length = span.ended.unwrap_or(self.end).since(span.began).as_nanos();
        (self.date(span.began), length)
    }

    /// A moment of the run in nanoseconds since 1970.
    fn date(&self, time: Time) -> u64 {
        self.begin.saturating_add(time.as_nanos())
    }

    /// What is known about a span besides its times. The names are OpenTelemetry's where it has one.
    fn attributes(&self, place: usize, services: &[&str]) -> Vec<(&'static str, Value)> {
        let span = &self.all[place];
        let mut found = vec![("faultlab.operation", json!(span.operation))];
        if self.is_client(span.node) {
            found.push(("faultlab.client", json!(true)));
        }
        if let (Side::Caller, Some(peer)) = (span.side, span.peer) {
            found.push(("peer.service", json!(services.get(peer.index()).copied().unwrap_or("unknown"))));
            found.push(("server.address", json!(self.node(peer))));
            let context = TraceContext::new(self.trace_id(place), self.id(place), true);
            if span.headers.w3c {
                found.push(("traceparent", json!(context.traceparent())));
                found.push(("tracestate", json!(self.state(span))));
            }
            if span.headers.b3 {
                found.push(("b3", json!(context.b3())));
            }
        }
        if span.resent > 0 && !span.is_hedge {
            found.push(("http.request.resend_count", json!(span.resent)));
        }
        if span.is_hedge {
            found.push(("faultlab.hedge", json!(true)));
        }
        if let Some((queued, worked)) = span.spent {
            found.push(("faultlab.queued_us", json!(queued.as_nanos() / 1_000)));
            found.push(("faultlab.worked_us", json!(worked.as_nanos() / 1_000)));
        }
        if let Some(error) = span.error {
            found.push(("error.type", json!(error)));
        }
        if span.ended.is_none() {
            found.push(("faultlab.unfinished", json!(true)));
        }
        found
    }

    fn state(&self, span: &Span<'_>) -> String {
        format!("faultlab=op:{}", span.operation)
    }
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Objects one after the other, each in a line of its own.
fn lines(objects: impl IntoIterator<Item = Value>) -> String {
    objects.into_iter().map(|object| object.to_string()).collect::<Vec<_>>().join(",\n")
}
