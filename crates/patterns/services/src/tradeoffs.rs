//! The settings that give up a guarantee, and their cures.

use crate::config::calls::{CallSettings, Stage};
use crate::config::{Config, Load, Order, Service, service_in};
use crate::context::Propagation;
use faultlab_check::intern;
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::Tradeoff;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

const LIMIT_RETRIES: &str =
    "a `budget` for retries; a service near its limit may also need `drop_late = true`, or callers that do not retry";

const BUDGET: &str = "calls.budget = \"10%\"";

pub(super) fn of(config: &Config, load: &Load) -> Vec<Tradeoff> {
    let calls = &config.calls;
    let tracing = config.tracing.as_ref();
    let samplers = [
        ("tracing.share", tracing.and_then(|tracing| tracing.share).is_some_and(|share| share < Share::ALWAYS)),
        ("tracing.most", tracing.is_some_and(|tracing| tracing.most.is_some())),
        ("tracing.adaptive", tracing.is_some_and(|tracing| tracing.adaptive.is_some())),
    ];
    let services = || config.services.values();
    let deletes_in_use =
        services().any(|service| service.directory.as_ref().is_some_and(|directory| !directory.0.spare));
    let lacks_budget = |own: &CallSettings| own.or(calls).with_profile().budget.is_none();
    let retries_freely = |own: &CallSettings| own.retries > Some(0) && lacks_budget(own);
    let [_, of_services, of_endpoints] = call_keys(config, "retries", retries_freely);
    let reconnects_late = calls.with_profile().reconnect.is_some_and(|wait| wait.0.most > Span::from_secs(1));
    vec![
        Tradeoff::when(deletes_in_use, &["services.*.directory.spare"])
            .gives_up(&["some-instance-is-asked", "it-recovers"], "the clean-up may delete the plan that is in use")
            .cure("spare = true in the `directory`; compare = true makes it rarer"),
        Tradeoff::when(retries_freely(calls), &["calls.retries", "calls.budget"])
            .gives_up(
                &["it-recovers"],
                "retries multiply the load, which can keep a service overloaded after the fault",
            )
            .cure(LIMIT_RETRIES)
            .for_example(BUDGET),
        when_any([of_services, of_endpoints])
            .gives_up(
                &["it-recovers"],
                "the retries of a call multiply the load, which can keep its target overloaded after the fault",
            )
            .cure(LIMIT_RETRIES)
            .for_example(BUDGET),
        Tradeoff::when(retries_freely(&load.call), &["call.retries"])
            .gives_up(&["it-recovers"], "the retries of clients multiply the load, which can keep a service overloaded")
            .cure("calls.budget = \"10%\"; this budget in `[config]` bounds the retries of clients too"),
        when_any(call_keys(config, "hedge", |own| own.hedge.is_some() && lacks_budget(own)))
            .gives_up(&["it-recovers"], "while a service is slow every call is hedged, which doubles its load")
            .cure("no `hedge`, or a `budget`, which bounds hedges too"),
        long_queues(config, load),
        when_any([(if calls.reconnect.is_some() { "calls.reconnect" } else { "calls.profile" }, reconnects_late)])
            .gives_up(&["it-recovers"], "a caller waits ever longer before it reconnects, which may outlast the run")
            .cure("calls.reconnect = { first = \"1s\", most = \"1s\" }; or a longer `duration`"),
        when_any(call_keys(config, "eject", |own| own.eject.is_some()))
            .gives_up(&["it-recovers"], "an instance that works again stays ejected, which may outlast the run")
            .cure("a longer `duration`, or a shorter `cooldown`"),
        when_any(call_keys(config, "throttle", |own| own.throttle.is_some()))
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
        when_any(samplers)
            .gives_up(&["bad-requests-leave-traces"], "a trace is dropped before it is known whether its request fails")
            .cure("sample with `tail` alone"),
        Tradeoff::when(config.on_call.as_ref().is_some_and(|on_call| on_call.signals.len() < 3), &["on_call.signals"])
            .gives_up(&["the-cause-is-found-in-time"], "with fewer signals the alert or the search takes longer")
            .cure("on_call.signals = [\"metrics\", \"logs\", \"traces\"]"),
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

/// A tradeoff of those keys that are marked as weak. It applies if there is one.
fn when_any(keys: impl IntoIterator<Item = (&'static str, bool)>) -> Tradeoff {
    // Like the texts of `intern`, each list lives for ever, but only once.
    static LISTS: Mutex<BTreeMap<Vec<&str>, &[&str]>> = Mutex::new(BTreeMap::new());
    let weak: Vec<&'static str> = keys.into_iter().filter_map(|(key, is_weak)| is_weak.then_some(key)).collect();
    let mut lists = LISTS.lock().unwrap_or_else(PoisonError::into_inner);
    let list = *lists.entry(weak.clone()).or_insert_with(|| &*weak.leak());
    Tradeoff::when(!list.is_empty(), list)
}

/// The keys of a setting for all calls, for those of services and for those of endpoints, and whether each is weak.
fn call_keys(config: &Config, setting: &str, is_weak: impl Fn(&CallSettings) -> bool) -> [(&'static str, bool); 3] {
    let any = |stages: &[Stage]| stages.iter().flat_map(Stage::calls).any(|call| is_weak(&call.settings()));
    let mut endpoints = config.services.values().flat_map(|service| service.endpoints.values());
    [
        ("calls", is_weak(&config.calls)),
        ("services.*.calls", config.services.values().any(|service| any(&service.calls))),
        ("services.*.endpoints.*.calls", endpoints.any(|endpoint| any(&endpoint.calls))),
    ]
    .map(|(table, is_weak)| (intern(&format!("{table}.{setting}")), is_weak))
}

/// Queues that hold more requests than their service can answer within the timeout of its callers.
fn long_queues(config: &Config, load: &Load) -> Tradeoff {
    let timeout = |own: &CallSettings| own.or(&config.calls).with_profile().attempt_timeout();
    let of_clients = timeout(&load.call);
    let mut shortest: BTreeMap<&str, Span> = BTreeMap::new();
    for call in config.services.values().flat_map(Service::all_calls) {
        for name in call.targets().map(service_in) {
            let known = shortest.entry(name).or_insert(of_clients);
            *known = timeout(&call.settings()).min(*known);
        }
    }
    let mut keys = Vec::new();
    let mut cures = Vec::new();
    for (name, service) in &config.services {
        let patience = shortest.get(name.as_str()).unwrap_or(&of_clients).as_nanos();
        let median = service.time.distribution().draw(1 << 63).as_nanos();
        let in_time = u128::from(patience) * u128::from(service.workers) / u128::from(median.max(1));
        let answers_late_ones = service.order == Order::First && !service.drop_late && patience < u64::MAX;
        // A key cannot spell a name that has a dot.
        if answers_late_ones && (2..u128::from(service.queue)).contains(&in_time) && !name.contains('.') {
            keys.push((intern(&format!("services.{name}.queue")), true));
            cures.push(format!("services.{name}.queue = {}", in_time / 2));
        }
    }
    when_any(keys)
        .gives_up(&["it-recovers"], "requests can wait in the queue until their callers have given up")
        .cure(intern(&format!("{}; a short queue refuses what would be answered too late", cures.join(", "))))
}

fn releases_errors(service: &Service) -> bool {
    service.release.as_ref().is_some_and(|release| release.0.errors != Default::default())
}
