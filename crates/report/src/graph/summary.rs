//! A call graph as `summary.json` has it: the numbers of the whole run, with names in place of places.

use super::{Call, CallGraph, CallNumbers, Cause, Controls, Effect, Errors, Kind, Phase, Service, USERS};
use faultlab_core::engine::Span;
use serde::Serialize;

/// The fields that a call graph adds to the summary of its run.
#[derive(Clone, Debug, Serialize)]
pub struct GraphSummary<'g> {
    services: Vec<ServiceSummary<'g>>,
    calls: Vec<CallSummary<'g>>,
    causes: Vec<CauseSummary<'g>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    controls: Option<&'g Controls>,
    bottleneck: Option<&'g str>,
}

#[derive(Clone, Debug, Serialize)]
struct ServiceSummary<'g> {
    name: &'g str,
    kind: Kind,
    requests: u64,
    ok: u64,
    errors: Errors,
    retries: u64,
    held_back: u64,
    latency_p50_ns: Option<u64>,
    latency_p99_ns: Option<u64>,
    busy_ppm: u32,
    peak_busy_ppm: u32,
    occupied_ppm: u32,
    longest_queue: u64,
}

#[derive(Clone, Debug, Serialize)]
struct CallSummary<'g> {
    /// `None` for the users: a service may have any name.
    from: Option<&'g str>,
    to: &'g str,
    #[serde(flatten)]
    numbers: CallNumbers,
}

#[derive(Clone, Debug, Serialize)]
struct CauseSummary<'g> {
    service: &'g str,
    troubles: Vec<PhaseSummary>,
    effect: Effect,
    path: Vec<&'g str>,
    text: &'g str,
}

#[derive(Clone, Debug, Serialize)]
struct PhaseSummary {
    kind: &'static str,
    from_ns: u64,
    to_ns: u64,
    intermittent: bool,
}

impl CallGraph {
    /// The graph as data.
    pub fn summary(&self) -> GraphSummary<'_> {
        GraphSummary {
            services: self.services().iter().map(ServiceSummary::of).collect(),
            calls: self.calls.iter().map(|call| CallSummary::of(self, call)).collect(),
            causes: self.causes.iter().map(|cause| CauseSummary::of(self, cause)).collect(),
            controls: self.controls.as_ref(),
            bottleneck: self.bottleneck().map(|service| service.name.as_str()),
        }
    }
}

impl<'g> ServiceSummary<'g> {
    fn of(service: &'g Service) -> Self {
        let total = &service.total;
        Self {
            name: &service.name,
            kind: service.kind,
            requests: total.requests,
            ok: total.ok,
            errors: total.errors,
            retries: total.retries,
            held_back: total.held_back,
            latency_p50_ns: total.p50.map(Span::as_nanos),
            latency_p99_ns: total.p99.map(Span::as_nanos),
            busy_ppm: total.busy.as_ppm(),
            peak_busy_ppm: service.peak_busy().as_ppm(),
            occupied_ppm: total.occupied.as_ppm(),
            longest_queue: total.queue,
        }
    }
}

impl<'g> CallSummary<'g> {
    fn of(graph: &'g CallGraph, call: &Call) -> Self {
        let from = (call.from != USERS).then(|| graph.nodes[call.from].name.as_str());
        Self { from, to: &graph.nodes[call.to].name, numbers: CallNumbers::over(&call.slices) }
    }
}

impl<'g> CauseSummary<'g> {
    fn of(graph: &'g CallGraph, cause: &'g Cause) -> Self {
        let phase = |phase: &Phase| PhaseSummary {
            kind: phase.health.word(),
            from_ns: graph.start_of(phase.slices.start).as_nanos(),
            to_ns: graph.start_of(phase.slices.end).as_nanos(),
            intermittent: phase.is_intermittent,
        };
        Self {
            service: &graph.nodes[cause.service].name,
            troubles: cause.phases.iter().map(phase).collect(),
            effect: cause.effect,
            path: cause.path.iter().skip(1).map(|node| graph.nodes[*node].name.as_str()).collect(),
            text: &cause.text,
        }
    }
}
