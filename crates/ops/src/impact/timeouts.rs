//! The timeout that a cure gives the calls to a target.

use super::experiment::Experiment;
use super::targets::Target;
use faultlab_architecture::calls::Call;
use faultlab_architecture::{Config, Endpoint};
use faultlab_core::engine::Span;
use faultlab_report::graph::Kind;
use faultlab_scenario::Latency;
use std::collections::BTreeMap;

/// A round time that healthy calls to the target hardly ever need: at least twice their 99th percentile, and twice its slowest kind of
/// request. A tight timeout turns any overload into an outage, so it is longer if two attempts still end in time.
pub(super) fn of(experiment: &Experiment, target: &Target) -> Span {
    // A queue has a timeout of its own for its consumer.
    let services = experiment.healthy.graph().into_iter().flat_map(|graph| {
        let calls = graph.calls.iter().filter(|call| graph.nodes[call.from].kind != Kind::Queue);
        calls.map(|call| &graph.nodes[call.to])
    });
    let affected = services.filter(|service| target.services.iter().any(|own| own.name == service.name));
    let mut paths = Paths { config: &experiment.subject.config, known: BTreeMap::new() };
    let times = affected.map(|service| service.total.p99.unwrap_or_default().max(paths.slowest(&service.name)));
    let needed = times.max().unwrap_or_default().times(2);
    let of_clients = experiment.subject.load.call.timeout;
    let late_after = experiment.standards.0.values().map(|standard| standard.late_after).chain(of_clients).min();
    let needed = needed.max(late_after.unwrap_or_default() / 5);
    let mut round = (1..8).flat_map(|power| [1, 2, 5].map(|digit| Span::from_millis(digit * 10_u64.pow(power))));
    round.find(|round| *round >= needed).unwrap_or(needed)
}

/// How long requests take by the settings, if they make every call that they may. A rare slow path shows in no percentile, and may not
/// occur in a short run at all.
struct Paths<'f> {
    config: &'f Config,
    /// By the name of a service or an endpoint.
    known: BTreeMap<String, Span>,
}

impl Paths<'_> {
    fn slowest(&mut self, service: &str) -> Span {
        let own = self.request(service);
        let endpoints = self.config.services.get(service).into_iter().flat_map(|service| &service.endpoints);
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
        let Some(service) = self.config.services.get(service) else { return Span::ZERO };
        let (time, wait, stages) = match service.endpoints.get(endpoint) {
            Some(Endpoint { time, wait, calls, .. }) => (time.as_ref(), wait.as_ref(), calls),
            None => (None, None, &service.calls),
        };
        let work = [time.or(Some(&service.time)), wait.or(service.wait.as_ref())].into_iter().flatten();
        let mut time = work.map(percentile_90).fold(Span::ZERO, |sum, time| sum + time);
        for stage in stages {
            time = time + stage.calls().map(|call| self.call(call)).max().unwrap_or_default();
        }
        self.known.insert(name.to_owned(), time);
        time
    }

    fn call(&mut self, call: &Call) -> Span {
        let time = call.targets().map(|name| self.request(name)).max().unwrap_or_default();
        time.min(call.timeout.unwrap_or(Span::MAX))
    }
}

fn percentile_90(latency: &Latency) -> Span {
    latency.distribution().draw(u64::MAX / 10 * 9)
}
