//! The settings that give up a guarantee, and their cures.

use crate::config::calls::{Balancing, Call, CallSettings, Stage};
use crate::config::{Config, Load, Order, Service, service_in};
use crate::context::Propagation;
use faultlab_check::intern;
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::{Document, Latency, Tradeoff};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

const LIMIT_RETRIES: &str =
    "a `budget` for retries; a service near its limit may also need `drop_late = true`, or callers that do not retry";

const BUDGET: &str = "calls.budget = \"10%\"";

/// A budget for retries that allows more than this hardly bounds the load.
const LARGEST_BUDGET: Share = Share::from_ppm(200_000);

/// Through how many services the time of a request is followed. Calls may form a cycle.
const DEPTH: u32 = 2;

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
    let retries_at_proxy = crate::mesh::proxies(config).is_some_and(|mesh| mesh.direct.retries > Some(0));
    let never_moves = |own: &CallSettings| {
        own.balancer == Some(Balancing::PerConnection) && own.or(calls).max_connection_age.is_none()
    };
    let has_database = services().any(|service| service.database.is_some());
    let keeps_old_primary = |own: &CallSettings| {
        has_database && own.pool.is_some_and(|pool| pool.0.lifetime.is_none() && !pool.0.close_on_error)
    };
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
        large_budgets(config),
        Tradeoff::when(retries_freely(&load.call), &["call.retries"])
            .gives_up(&["it-recovers"], "the retries of clients multiply the load, which can keep a service overloaded")
            .cure("calls.budget = \"10%\"; this budget in `[config]` bounds the retries of clients too"),
        Tradeoff::when(retries_at_proxy, &["mesh.direct.retries"])
            .gives_up(&["it-recovers"], "a service repeats the calls to its proxy, which multiplies the load")
            .cure("mesh.direct.retries = 0; leave retries to the proxy, with a `budget`"),
        when_any(call_keys(config, "hedge", |own| own.hedge.is_some() && lacks_budget(own)))
            .gives_up(&["it-recovers"], "while a service is slow every call is hedged, which doubles its load")
            .cure("no `hedge`, or a `budget`, which bounds hedges too"),
        long_queues(config, load),
        endless_calls(config),
        when_any(
            call_keys(config, "balancer", never_moves).into_iter().chain([("call.balancer", never_moves(&load.call))]),
        )
        .gives_up(&["it-recovers"], "callers keep their connections, so an instance that returns or is new stays idle")
        .cure("a `balancer` that chooses for each request; `max_connection_age` also moves connections, but can spread them unevenly"),
        when_any(call_keys(config, "pool", keeps_old_primary))
            .gives_up(&["it-recovers"], "after a failover, pooled connections keep sending writes to the old primary")
            .cure("`close_on_error = true` or a `lifetime` in the `pool`"),
        of_each("services", &config.services, "probe.deep", "a shallow probe does not wait", |_, service| {
            service.probe?.0.deep.then(|| "false".to_owned())
        })
        .gives_up(&["it-recovers"], "a deep probe fails under load, so busy instances are taken out or restarted"),
        of_each("services", &config.services, "connections", "or fewer for `each` caller", |name, service| {
            let limit = service.connections?.0;
            let callers = services().filter(|caller| caller.called().any(|called| called == name));
            let needed: u64 = callers.map(|caller| u64::from(caller.places()) * u64::from(limit.each)).sum();
            (needed > u64::from(limit.most)).then(|| format!("{{ most = {needed}, each = {} }}", limit.each))
        })
        .gives_up(&["it-recovers"], "callers that start last get no connection, and fail their requests"),
        of_each("queues", &config.queues, "prefetch", "one message for each worker", |_, queue| {
            let workers = config.services.get(queue.consuming_service())?.workers;
            (queue.prefetch? > workers).then(|| workers.to_string())
        })
        .gives_up(&["it-recovers"], "messages can wait at a consumer until they time out, and are delivered again"),
        of_each("queues", &config.queues, "timeout", "it must outlast the slowest work", |_, queue| {
            let usual = usual_time(config, &queue.consumer, DEPTH);
            (queue.timeout < usual.times(4)).then(|| format!("\"{}\"", usual.times(10)))
        })
        .gives_up(&["it-recovers"], "a message whose work takes longer is delivered again and again"),
        of_each("queues", &config.queues, "timeout", "it need only outlast the slowest work", |_, queue| {
            let enough = usual_time(config, &queue.consumer, DEPTH).times(10).max(Span::from_secs(1));
            (queue.timeout > enough.times(4)).then(|| format!("\"{enough}\""))
        })
        .gives_up(&["it-recovers"], "a delivery that is lost keeps its place in `prefetch` for that long"),
        of_each("services", &config.services, "database.failover", "it needs a replica", |_, service| {
            (service.database.as_ref()?.failover == Span::MAX).then(|| "\"5s\"".to_owned())
        })
        .gives_up(&["it-recovers"], "no replica takes the place of a primary that is gone"),
        of_each("services", &config.services, "release.converts", "keep data readable for both", |_, service| {
            service.release?.0.converts.then(|| "false".to_owned())
        })
        .gives_up(&["it-recovers"], "after a rollback the old version cannot read what the new one has stored"),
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
        Tradeoff::when(services().any(has_runbooks), &["services.*.healing.runbooks"])
            .gives_up(&["it-recovers"], "a runbook can act on healthy instances, and cause the errors that trigger it")
            .cure("a `limit` or a `pause` in `healing`, or a narrower `when`"),
        Tradeoff::when(services().any(|service| service.breaks.is_some()), &["services.*.breaks"])
            .gives_up(&["it-recovers"], "instances break by themselves, and fail until they are restarted")
            .cure("a runbook or a deep probe that restarts them sooner"),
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

/// A tradeoff of one setting of services or queues. For each that is weak, `cure` gives a better value.
fn of_each<T>(
    table: &str,
    entries: &BTreeMap<String, T>,
    setting: &str,
    remark: &str,
    cure: impl Fn(&str, &T) -> Option<String>,
) -> Tradeoff {
    let mut keys = Vec::new();
    let mut cures = Vec::new();
    // A key cannot spell a name that has a dot.
    for (name, entry) in entries.iter().filter(|(name, _)| !name.contains('.')) {
        let Some(value) = cure(name, entry) else { continue };
        keys.push((intern(&format!("{table}.{name}.{setting}")), true));
        cures.push(format!("{table}.{name}.{setting} = {value}"));
    }
    when_any(keys).cure(intern(&format!("{}; {remark}", cures.join(", "))))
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

/// Budgets that allow many retries. That of a call replaces the shared one, so each needs its own cure.
fn large_budgets(config: &Config) -> Tradeoff {
    let is_large = |own: &CallSettings| own.budget.is_some_and(|budget| budget.0.share > LARGEST_BUDGET);
    let retries = |own: &CallSettings| own.or(&config.calls).with_profile().retries > Some(0);
    let mut lists = Vec::new();
    for (name, service) in &config.services {
        let table = format!("services.{}", Document::key(name));
        let endpoints = service.endpoints.iter();
        lists.extend(endpoints.map(|(name, it)| (format!("{table}.endpoints.{}", Document::key(name)), &it.calls)));
        lists.push((table, &service.calls));
    }
    let all =
        || lists.iter().flat_map(|(table, stages)| stages.iter().flat_map(Stage::calls).map(move |it| (table, it)));
    let uses_shared =
        retries(&config.calls) || all().any(|(_, call)| call.budget.is_none() && retries(&call.settings()));
    let is_shared = is_large(&config.calls) && uses_shared;
    let is_weak = |own: &CallSettings| is_large(own) && retries(own);
    let own = all().filter(|(_, call)| is_weak(&call.settings()));
    let own = own.map(|(table, call)| format!("{table}.calls.{}.budget = \"10%\"", Document::key(&call.to)));
    let cures: BTreeSet<String> = own.chain(is_shared.then(|| BUDGET.to_owned())).collect();
    let [_, of_services, of_endpoints] = call_keys(config, "budget", is_weak);
    when_any([("calls.budget", is_shared), of_services, of_endpoints])
        .gives_up(&["it-recovers"], "a large budget lets retries keep a service overloaded after the fault")
        .cure(intern(&Vec::from_iter(cures).join(", ")))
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
    let called = config.services.values().flat_map(Service::all_calls).flat_map(Call::targets);
    let targets: Vec<&str> = called.chain(load.ask.keys().map(String::as_str)).collect();
    let remark = "a short queue refuses what would be answered too late";
    of_each("services", &config.services, "queue", remark, |name, service| {
        let patience = shortest.get(name).unwrap_or(&of_clients).as_nanos();
        let own = targets.iter().filter(|target| service_in(target) == name);
        let fastest = own.map(|target| usual_time(config, target, DEPTH)).min();
        let time = fastest.unwrap_or_else(|| usual_time(config, name, DEPTH)).as_nanos();
        let in_time = u128::from(patience) * u128::from(service.workers) / u128::from(time.max(1));
        let answers_late_ones = service.order == Order::First && !service.drop_late && patience < u64::MAX;
        (answers_late_ones && (2..u128::from(service.queue)).contains(&in_time)).then(|| (in_time / 2).to_string())
    })
    .gives_up(&["it-recovers"], "requests can wait in the queue until their callers have given up")
}

/// How long a request usually holds a worker of a service or an endpoint, with the calls that it always waits for.
fn usual_time(config: &Config, target: &str, depth: u32) -> Span {
    let Some(service) = config.services.get(service_in(target)) else { return Span::ZERO };
    let endpoint = target.split_once('/').and_then(|(_, name)| service.endpoints.get(name));
    let median = |latency: &Latency| latency.distribution().draw(1 << 63);
    let wait = endpoint.and_then(|endpoint| endpoint.wait.as_ref()).or(service.wait.as_ref());
    let work = endpoint.and_then(|endpoint| endpoint.time.as_ref()).unwrap_or(&service.time);
    let mut time = median(work) + wait.filter(|_| !service.waits_without_worker()).map_or(Span::ZERO, median);
    if depth > 0 && service.blocking && service.cache.is_none() {
        for stage in endpoint.map_or(&service.calls, |endpoint| &endpoint.calls) {
            let certain = stage.calls().filter(|call| call.share == Share::ALWAYS);
            time = certain.map(|call| time + usual_time(config, &call.to, depth - 1)).fold(time, Span::max);
        }
    }
    time
}

/// Calls without a timeout.
fn endless_calls(config: &Config) -> Tradeoff {
    let calls = &config.calls;
    let all = || config.services.values().flat_map(Service::all_calls);
    let is_endless = |own: &CallSettings| own.or(calls).with_profile().attempt_timeout() == Span::MAX;
    // A key stands for the timeouts of all calls in a list, so it must not name or remove one that is finite.
    let none_is_finite = all().all(|call| call.timeout.is_none_or(|timeout| timeout == Span::MAX));
    let [_, of_services, of_endpoints] =
        call_keys(config, "timeout", |own| none_is_finite && own.timeout.is_some() && is_endless(own));
    let shared = if calls.timeout.is_none() && calls.profile.is_some() { "calls.profile" } else { "calls.timeout" };
    // The cure must leave room for the slowest healthy answer.
    let targets = all().flat_map(Call::targets).chain(config.services.keys().map(String::as_str));
    let slowest = targets.map(|target| usual_time(config, target, DEPTH)).fold(Span::ZERO, Span::max);
    let seconds = slowest.times(5).as_nanos().div_ceil(1_000_000_000).max(1);
    when_any([(shared, is_endless(calls)), of_services, of_endpoints])
        .gives_up(&["it-recovers"], "a call without a timeout holds its worker for as long as no answer comes")
        .cure(intern(&format!("calls.timeout = \"{seconds}s\"; a call with its own `timeout` needs it there")))
}

fn has_runbooks(service: &Service) -> bool {
    service.healing.as_ref().is_some_and(|healing| !healing.runbooks.is_empty())
}

fn releases_errors(service: &Service) -> bool {
    service.release.as_ref().is_some_and(|release| release.0.errors != Default::default())
}
