//! What the page and the chart of a call graph share: where everything stands, and how each service looks in a slice.

mod layout;

pub(crate) use layout::{BOX, Layout};

use faultlab_core::engine::{Share, Text};
use faultlab_core::sim::names::family;
use faultlab_core::text;
use faultlab_report::graph::{CallGraph, Effect, Health, Kind};
use serde::Serialize;

/// How loudly a service is drawn. Each tone has its own colour, border and sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Tone {
    Healthy,
    /// It suffers from another's trouble.
    Affected,
    /// It has a trouble that did little harm.
    Trouble,
    /// It has a trouble, and is among the causes.
    Cause,
}

impl Tone {
    pub(crate) fn of(graph: &CallGraph, node: usize, slice: usize) -> Self {
        let cause = graph.causes.iter().find(|cause| cause.service == node);
        match graph.nodes[node].health[slice] {
            Health::Healthy => Self::Healthy,
            Health::Affected => Self::Affected,
            // A limit that refuses only a batch job does what it is there for.
            Health::Rejecting if cause.is_some_and(|cause| cause.effect == Effect::Background) => Self::Trouble,
            _ if cause.is_some() => Self::Cause,
            _ => Self::Trouble,
        }
    }
}

/// The few words below the name of a service.
pub(crate) fn caption(graph: &CallGraph, node: usize, slice: usize) -> Text {
    let service = &graph.nodes[node];
    let numbers = &service.slices[slice];
    let failed = numbers.errors.sum();
    let percent = |share: Share| (share.as_ppm() + 5_000) / 10_000;
    let waiting = percent(numbers.occupied).saturating_sub(percent(numbers.busy));
    match service.health[slice] {
        Health::Affected if failed > 0 => text!("{}% failed", (failed * 100 / numbers.ended()).max(1)),
        Health::Healthy if failed > 0 => text!("{failed} failed"),
        Health::Healthy if service.kind == Kind::Users => text!("no failures"),
        Health::Healthy if service.kind == Kind::Queue => text!("{} waiting", numbers.queue),
        // Workers that wait for calls do no work, but they take no other request either.
        Health::Healthy if waiting >= 50 => text!("{waiting}% wait for calls"),
        Health::Healthy => text!("{}% busy", percent(numbers.busy)),
        health => health.word().into(),
    }
}

/// The place of a service, or of one of its instances, in a list of services; after all of them if it is not there.
pub(crate) fn rank(services: &[&str], name: &str) -> usize {
    let place = |name: &str| services.iter().position(|service| *service == name);
    place(name).or_else(|| place(family(name)?)).unwrap_or(usize::MAX)
}
