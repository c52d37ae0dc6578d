//! The settings that give up a guarantee, and their cures.

use crate::config::calls::{Call, Stage};
use crate::config::{Config, Service};
use crate::context::Propagation;
use faultlab_scenario::Tradeoff;

const LIMIT_RETRIES: &str =
    "a `budget` for retries; a service near its limit may also need `drop_late = true`, or callers that do not retry";

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let calls = &config.calls;
    let tracing = config.tracing.as_ref();
    let samples =
        tracing.is_some_and(|tracing| tracing.share.is_some() || tracing.most.is_some() || tracing.adaptive.is_some());
    let services = || config.services.values();
    let deletes_in_use =
        services().any(|service| service.directory.as_ref().is_some_and(|directory| !directory.0.spare));
    let retries_freely = |call: &Call| {
        let all = call.settings().or(calls);
        call.retries > Some(0) && all.profile.is_none() && all.budget.is_none()
    };
    let retrying = || services().flat_map(Service::all_calls).filter(|call| retries_freely(call));
    let direct =
        services().flat_map(|service| &service.calls).flat_map(Stage::calls).filter(|call| retries_freely(call));
    let retry_keys: &[&str] = match direct.count() {
        0 => &["services.*.endpoints.*.calls.retries"],
        count if count == retrying().count() => &["services.*.calls.retries"],
        _ => &["services.*.calls.retries", "services.*.endpoints.*.calls.retries"],
    };
    vec![
        Tradeoff::when(deletes_in_use, &["services.*.directory.spare"])
            .gives_up(&["some-instance-is-asked", "it-recovers"], "the clean-up may delete the plan that is in use")
            .cure("spare = true in the `directory`; compare = true makes it rarer"),
        Tradeoff::when(
            calls.profile.is_none() && calls.retries > Some(0) && calls.budget.is_none(),
            &["calls.retries", "calls.budget"],
        )
        .gives_up(&["it-recovers"], "retries multiply the load, which can keep a service overloaded after the fault")
        .cure(LIMIT_RETRIES),
        Tradeoff::when(retrying().next().is_some(), retry_keys)
            .gives_up(
                &["it-recovers"],
                "the retries of a call multiply the load, which can keep its target overloaded after the fault",
            )
            .cure(LIMIT_RETRIES),
        Tradeoff::when(calls.profile.is_none() && calls.eject.is_some(), &["calls.eject"])
            .gives_up(&["it-recovers"], "an instance that works again stays ejected, which may outlast the run")
            .cure("a longer `duration`, or a shorter `cooldown`"),
        Tradeoff::when(calls.throttle.is_some(), &["calls.throttle"])
            .gives_up(
                &["it-recovers"],
                "a caller goes on to hold requests back for as long as it remembers the failures",
            )
            .cure("a longer `duration`, or a `breaker` in its place"),
        Tradeoff::when(services().any(|service| service.breaks.is_some()), &["services.*.breaks"])
            .gives_up(&["it-recovers"], "instances break by themselves, and fail until they are restarted")
            .cure("a runbook or a probe that restarts them sooner"),
        Tradeoff::when(services().any(releases_errors), &["services.*.release.errors"])
            .gives_up(&["it-recovers"], "the new version fails requests until it is rolled back")
            .cure("a `canary` whose checks notice these errors"),
        Tradeoff::when(samples, &["tracing"])
            .gives_up(&["bad-requests-leave-traces"], "a trace is dropped before it is known whether its request fails")
            .cure("sample with `tail` alone"),
        Tradeoff::when(tracing.is_some_and(|tracing| tracing.headers == Propagation::None), &["tracing.headers"])
            .gives_up(&["bad-requests-leave-traces"], "without headers, each service begins a trace of its own")
            .cure("headers = \"w3c\" in `tracing`"),
        Tradeoff::when(tracing.is_some_and(|tracing| !tracing.services.is_empty()), &["tracing.services"])
            .gives_up(&["bad-requests-leave-traces"], "a service that passes on other headers cuts the trace in two")
            .cure("the same `headers` in all services"),
        Tradeoff::when(tracing.is_some_and(|tracing| tracing.tail.is_some()), &["tracing.tail"])
            .gives_up(
                &["bad-requests-leave-traces"],
                "the collector decides before a request has ended, if that takes long or many traces wait",
            )
            .cure("a `tail` that waits for the slowest request, and has `room` for all traces of that time"),
    ]
}

fn releases_errors(service: &Service) -> bool {
    service.release.as_ref().is_some_and(|release| release.0.errors != Default::default())
}
