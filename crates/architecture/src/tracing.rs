//! `[config.tracing]` and `[config.on_call]`: what is known about a run to those who operate the services.

use super::brief::{Brief, brief_settings};
use faultlab_core::engine::{Rate, Share, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// In which headers a service passes on trace context, and which ones it reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Propagation {
    /// `traceparent` and `tracestate` of the W3C.
    #[default]
    W3c,
    /// Zipkin's `b3`.
    B3,
    /// All of them.
    Both,
    /// None: the service does not pass on what it gets.
    None,
}

impl Propagation {
    /// Whether a service with these headers continues the trace of a caller with those.
    pub fn reads(self, caller: Self) -> bool {
        match (self, caller) {
            (_, Self::None) => false,
            // It has spans of its own, and its tracer reads what comes. It only passes nothing on.
            (Self::None | Self::Both, _) | (_, Self::Both) => true,
            (own, other) => own == other,
        }
    }
}

/// How requests are traced, and which traces are kept.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Tracing {
    /// In which headers services pass on trace context: "w3c" (traceparent and tracestate), "b3", "both" or "none".
    pub headers: Propagation,
    /// The services that do it in another way, as in { payment = "b3", search = "none" }.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub services: BTreeMap<String, Propagation>,
    /// Which share of the traces is kept: all. Services agree on it, because it follows from the identifier of a trace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub share: Option<Share>,
    /// How many traces are kept at least, where the share gives fewer, as in "1/s".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub least: Option<Rate>,
    /// How many traces are kept at most, as in "10/s".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub most: Option<Rate>,
    /// How many traces are wanted, as in "1/s": the share follows the load, as in Jaeger.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub adaptive: Option<Rate>,
    /// How long a collector waits before it keeps the traces of failed and slow requests and drops the others, as in "30s" or { wait =
    /// "30s", room = 50_000 }.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tail: Option<Brief<Tail>>,
    /// Whether services follow the decision of their caller. Otherwise each decides by itself.
    pub parent_based: bool,
    /// Requests that take longer than this are slow: their traces are of interest, as those of failed requests are.
    pub slow: Span,
}

impl Default for Tracing {
    fn default() -> Self {
        Self {
            headers: Propagation::W3c,
            services: BTreeMap::new(),
            share: None,
            least: None,
            most: None,
            adaptive: None,
            tail: None,
            parent_based: true,
            slow: Span::from_millis(500),
        }
    }
}

brief_settings! {
    /// A collector that decides about a trace later.
    pub struct Tail, as in "\"30s\" or { wait = \"30s\", room = 50_000 }" {
        /// How long it waits after the first span of a trace.
        wait: Span = Span::from_secs(30);
        /// How many traces it has room for.
        room: u32 = 50_000;
    }
}

/// Who looks for the cause of an incident, and with what.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct OnCall {
    /// What the engineers on call can look at: "metrics", "logs" and "traces".
    pub signals: Vec<Signal>,
    /// How long it takes to look at a dashboard, the log of a service or a trace.
    pub look: Span,
    /// How long it takes to restart a service and to see that this was no cure.
    pub attempt: Span,
    /// How long it takes until customers complain. Where there are metrics, an alert comes before.
    pub complaint: Span,
    /// Requests that take longer than this are part of the incident, as failed ones are.
    pub slow: Span,
    /// Within which time the service at fault must be found.
    pub within: Span,
}

impl Default for OnCall {
    fn default() -> Self {
        Self {
            signals: vec![Signal::Metrics, Signal::Logs, Signal::Traces],
            look: Span::from_secs(60),
            attempt: Span::from_secs(300),
            complaint: Span::from_secs(600),
            slow: Span::from_millis(500),
            within: Span::from_secs(300),
        }
    }
}

/// Something that services tell about themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Signal {
    /// How many requests each service answers, how many fail, and how long they take.
    Metrics,
    /// A line for each call that failed or was slow, with the name of the service that was called.
    Logs,
    /// What was done for a single request, service by service.
    Traces,
}
