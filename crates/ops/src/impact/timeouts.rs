//! The timeout that a cure gives the calls to a target.

use super::experiment::Experiment;
use super::targets::Target;
use crate::changes::{self, entries, get, parsed};
use faultlab_core::engine::Span;
use faultlab_report::graph::Kind;
use faultlab_scenario::Latency;
use std::collections::BTreeMap;
use toml::{Table, Value};

/// A round time that healthy calls to the target hardly ever need: at least twice their 99th percentile, and twice its slowest kind of
/// request. A tight timeout turns any overload into an outage, so it is longer if two attempts still end in time.
pub(super) fn of(experiment: &Experiment, target: &Target) -> Span {
    // A queue has a timeout of its own for its consumer.
    let services = experiment.healthy.graph().into_iter().flat_map(|graph| {
        let calls = graph.calls.iter().filter(|call| graph.nodes[call.from].kind != Kind::Queue);
        calls.map(|call| &graph.nodes[call.to])
    });
    let affected = services.filter(|service| target.services.iter().any(|own| own.name == service.name));
    let mut paths = Paths { file: &experiment.subject.complete, known: BTreeMap::new() };
    let times = affected.map(|service| service.total.p99.unwrap_or_default().max(paths.slowest(&service.name)));
    let needed = times.max().unwrap_or_default().times(2);
    let of_clients = parsed(&experiment.subject.written, &["workload", "call", "timeout"]);
    let late_after = experiment.standards.0.values().map(|standard| standard.late_after).chain(of_clients).min();
    let needed = needed.max(late_after.unwrap_or_default() / 5);
    let mut round = (1..8).flat_map(|power| [1, 2, 5].map(|digit| Span::from_millis(digit * 10_u64.pow(power))));
    round.find(|round| *round >= needed).unwrap_or(needed)
}

/// How long requests take by the settings, if they make every call that they may. A rare slow path shows in no percentile, and may not
/// occur in a short run at all.
struct Paths<'f> {
    file: &'f Table,
    /// By the name of a service or an endpoint.
    known: BTreeMap<String, Span>,
}

impl Paths<'_> {
    fn slowest(&mut self, service: &str) -> Span {
        let own = self.request(service);
        let endpoints = entries(get(self.file, &["config", "services", service, "endpoints"]));
        endpoints.map(|(endpoint, _)| self.request(&format!("{service}/{endpoint}"))).fold(own, Span::max)
    }

    fn request(&mut self, name: &str) -> Span {
        if let Some(time) = self.known.get(name) {
            return *time;
        }
        // Calls may form a cycle.
        self.known.insert(name.to_owned(), Span::ZERO);
        let (service, endpoint) = name.split_once('/').unwrap_or((name, ""));
        // A queue answers at once.
        let Some(service) = get(self.file, &["config", "services", service]) else { return Span::ZERO };
        let own = service.get("endpoints").and_then(|all| all.get(endpoint)).unwrap_or(service);
        let work = |setting| own.get(setting).or(service.get(setting)).and_then(percentile_90).unwrap_or_default();
        let stages = own.get("calls").and_then(Value::as_array).into_iter().flatten();
        let time = stages.fold(work("time") + work("wait"), |time, stage| time + self.stage(stage));
        self.known.insert(name.to_owned(), time);
        time
    }

    /// One call, or a list of calls at the same time.
    fn stage(&mut self, stage: &Value) -> Span {
        if let Some(calls) = stage.as_array() {
            return calls.iter().map(|call| self.stage(call)).max().unwrap_or_default();
        }
        let time = changes::targets(stage).iter().map(|name| self.request(name)).max().unwrap_or_default();
        stage.as_table().and_then(|call| parsed(call, &["timeout"])).map_or(time, |timeout: Span| timeout.min(time))
    }
}

fn percentile_90(latency: &Value) -> Option<Span> {
    let latency: Latency = latency.clone().try_into().ok()?;
    Some(latency.distribution().draw(u64::MAX / 10 * 9))
}
