//! A service mesh: proxies that make the calls of services.
//!
//! Timeouts, retries, balancers and breakers are code that runs somewhere. In a *library* it runs in the service that calls. In a mesh it runs in a
//! proxy, and the service only talks to that: a *sidecar* of its own, a *node proxy* that instances on one machine share, or a *gateway* for
//! all. The policies are the same, and so are their settings. What differs:
//!
//! - **Latency and work.** Each call passes through one more program. A shared proxy is one more queue.
//! - **Retries multiply** if the service repeats a call and its proxy does too: three attempts at both places are nine.
//! - **Failures.** A sidecar can die alone: its instance runs and cannot call any service. A gateway takes all callers with it.
//! - **The control plane** tells proxies which instances there are. While it is down they use the last list. A proxy that starts gets none, so no
//!   new instance comes into service.
//!
//! [`expanded`] turns the settings into more services: a proxy is an instance like any other, whose requests need one call. So queues,
//! limits, faults and properties hold for proxies too.

pub mod control;

use super::config::brief::Brief;
use super::config::calls::{Call, CallSettings, Stage};
use super::config::mesh::{Mesh, MeshProfile, Placing};
use super::config::{Config, Endpoint, Service};
use faultlab_core::engine::Span;
use faultlab_scenario::SettingProblem;
use std::borrow::Cow;

/// The name of the proxies that several services share.
pub const SHARED: &str = "mesh-proxy";

/// The service whose instances have these sidecars.
pub fn owner(name: &str) -> Option<&str> {
    name.strip_suffix("-proxy").filter(|_| name != SHARED)
}

/// The mesh of a graph, if it has proxies.
pub fn proxies(config: &Config) -> Option<&Mesh> {
    config.mesh.as_ref().map(|mesh| &mesh.0).filter(|mesh| mesh.place != Placing::Library)
}

/// Whether a service of an expanded graph consists of proxies.
pub fn is_proxy(config: &Config, name: &str) -> bool {
    let name = name.split('/').next().unwrap_or_default();
    proxies(config).is_some() && (name == SHARED || owner(name).is_some())
}

/// The graph with its proxies as services. Those who call services call a proxy, and it calls the service.
pub fn expanded(config: &Config) -> Cow<'_, Config> {
    let Some(Brief(mesh)) = &config.mesh else { return Cow::Borrowed(config) };
    let mut graph = config.clone();
    graph.calls.profile = graph.calls.profile.or(mesh.profile.map(MeshProfile::calls));
    if mesh.place == Placing::Library {
        return Cow::Owned(graph);
    }
    let direct = to_proxy(mesh, &graph.calls);
    for (name, table) in &config.services {
        let shared = mesh.place != Placing::Sidecar;
        let proxy = if shared { SHARED.to_owned() } else { format!("{name}-proxy") };
        let count = if shared { mesh.proxies } else { table.places() };
        let mut endpoints = Vec::new();
        let service = graph.services.get_mut(name).expect("it is a copy");
        let own = service.calls.iter_mut().chain(service.endpoints.values_mut().flat_map(|it| &mut it.calls));
        for call in own.flat_map(|stage| &mut stage.0) {
            let endpoint = format!("{name}.{}", endpoints.len());
            let to_proxy = Call {
                to: format!("{proxy}/{endpoint}"),
                share: call.0.share,
                times: call.0.times,
                optional: call.0.optional,
                ..direct.clone()
            };
            let from_proxy = std::mem::replace(&mut call.0, to_proxy);
            let from_proxy = Call { share: direct.share, times: 1, optional: false, ..from_proxy };
            endpoints.push((endpoint, Endpoint { calls: vec![Stage(vec![Brief(from_proxy)])], ..Endpoint::default() }));
        }
        if !endpoints.is_empty() {
            let service = graph.services.entry(proxy).or_insert_with(|| proxy_service(mesh, count));
            service.endpoints.extend(endpoints);
            // Gateways run where their callers do, so these learn when one is gone.
            if mesh.place == Placing::Gateway && table.platform.is_some() {
                service.platform = table.platform;
                service.known_after = service.known_after.max(table.known_after);
            }
        }
    }
    Cow::Owned(graph)
}

/// How a service calls its proxy.
fn to_proxy(mesh: &Mesh, calls: &CallSettings) -> Call {
    const MOST: Span = Span::from_secs(10);
    let calls = calls.with_profile();
    let each = calls.attempt_timeout().min(MOST);
    let all = each.times(u64::from(calls.retries.unwrap_or(0).min(10)) + 1).min(MOST);
    let all = all.min(calls.total_timeout.unwrap_or(MOST));
    let own = mesh.direct.or(&CallSettings { timeout: Some(all), ..CallSettings::default() });
    Call::to("").with(&own)
}

/// So many proxies.
fn proxy_service(mesh: &Mesh, instances: u32) -> Service {
    Service {
        instances,
        workers: mesh.workers,
        queue: 10_000,
        time: faultlab_core::engine::SpanRange::exactly(mesh.time).into(),
        blocking: false,
        startup: mesh.startup,
        ..Service::default()
    }
}

/// What is wrong with a mesh.
pub fn problems(config: &Config) -> Vec<SettingProblem> {
    let Some(mesh) = proxies(config) else { return Vec::new() };
    let mut found = Vec::new();
    if mesh.workers == 0 || mesh.proxies == 0 {
        let message = "a mesh without proxies, or with proxies that do no work, passes nothing on";
        found.push(SettingProblem::at(["config", "mesh"], message, "choose at least 1 for `workers` and `proxies`"));
    }
    for name in config.services.keys().filter(|name| is_proxy(config, name)) {
        let message = format!("`{name}` has a name that the proxies of the mesh need");
        found.push(SettingProblem::at(
            ["config", "services", name],
            message,
            "let it end in something else than `-proxy`",
        ));
    }
    found
}
