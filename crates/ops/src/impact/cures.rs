//! The usual cures for a failure, as changes of the user's file.

use super::experiment::Experiment;
use super::loss::{Loss, Part};
use super::targets::{Affected, Fault, Scope, Target};
use super::{headroom, timeouts};
use crate::changes::{Intervention, Key, get, merged};
use crate::what_if::{Subject, whole_seconds};
use faultlab_architecture::brief::Brief;
use faultlab_architecture::calls::{Backoff, Budget, Call, CallSettings, Ejection, Failures, Pool};
use faultlab_architecture::operations::Scale;
use faultlab_architecture::{CallProfile, Database, Route, Shutdown, service_in};
use faultlab_core::engine::{Rate, Share, Span, Text};
use faultlab_core::text;
use toml::{Table, Value};

/// How long a failover is assumed to take. Few databases are quicker.
const FAILOVER: Span = Span::from_secs(5);

/// The name of the cure that adds more than one instance to a service.
const SEVERAL: &str = "more instances";

/// A change of the system that may help against a failure.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Cure {
    /// What it is, such as `a breaker`.
    pub name: &'static str,
    pub(super) interventions: Vec<Intervention>,
    /// What it takes in a real system, or what it assumes.
    pub caveat: Option<Text>,
    /// If the system was imported: the same change for the files that it came from.
    pub manifests: Vec<String>,
    /// What it sets in the calls to the target.
    pub(super) calls: CallSettings,
    /// Whether it lets requests go on without these calls.
    pub(super) is_optional: bool,
    /// The services that get another instance, each with their new number.
    pub(super) enlarged: Vec<(String, usize)>,
    /// For how long the instances of the target sleep before they stop, and after which time they are killed.
    pub(super) shutdown: Option<(Span, Span)>,
    /// Whether it is tried only after another cure was refused for the harm that it does.
    pub(super) is_fallback: bool,
}

impl Cure {
    /// Lines of TOML, which `--set` takes too.
    pub fn changes(&self) -> Vec<String> {
        self.interventions.iter().map(Intervention::line).collect()
    }

    /// The timeout that it gives each attempt, if it sets one.
    pub fn timeout(&self) -> Option<Span> {
        self.calls.timeout
    }

    /// Whether it only adds instances or time to stop. That makes no other failure worse.
    pub(super) fn is_harmless(&self) -> bool {
        self.calls == CallSettings::default()
            && self.caveat.is_none()
            && (!self.enlarged.is_empty() || self.shutdown.is_some())
    }

    /// The text that adds it to a scenario, at the end of the file.
    pub fn pasted(&self) -> String {
        format!("[[change]]\n{}", self.changes().join("\n"))
    }
}

/// The cures that apply to this failure, the simplest first. An optional call is the last, since it changes what users get.
pub(super) fn of(experiment: &Experiment, target: &Target, fault: Fault, loss: &Loss) -> Vec<Cure> {
    let file = &experiment.subject;
    let attempt = timeouts::of(experiment, target);
    let timeout = CallSettings { timeout: Some(attempt), ..CallSettings::default() };
    let with_calls =
        |name, calls| Cure { name, interventions: of_calls(file, target, &calls), calls, ..Cure::default() };
    let with_retry = |name, attempt: Span| Cure {
        caveat: Some(retry_caveat(file, target).into()),
        ..with_calls(name, retry_elsewhere(&in_force(file, target), attempt))
    };
    let elsewhere = with_retry("a retry on another instance", attempt);
    // A shorter timeout can turn a slow service into an outage, and a crash needs none. A longer one can make every retry late.
    let as_now = present_timeout(file, target).filter(|present| *present != attempt);
    let as_now = as_now.map(|present| with_retry("a retry on another instance, with the present timeout", present));
    let mut cures = match fault {
        Fault::Peak => Vec::new(),
        Fault::Rollout => vec![pre_stop(experiment, &target.name), elsewhere],
        _ => {
            let mut cures = vec![with_calls("a timeout", timeout)];
            if loss.retries > 0 {
                let interventions = vec![Key::of(&["config", "calls", "budget"]).set(Share::from_ppm(100_000))];
                cures.push(Cure { name: "a retry budget", interventions, ..Cure::default() });
            }
            cures.push(with_calls("a breaker", CallSettings { breaker: Some(Brief::default()), ..timeout }));
            cures.push(more_deliveries(experiment, loss));
            cures.extend(redundancy(experiment, target, elsewhere, as_now));
            // A caller that can do without the answer has no reason to wait longer than it does now.
            let brief = present_timeout(file, target).map_or(attempt, |present| present.min(attempt));
            cures.extend(optional(file, target, brief));
            cures
        }
    };
    cures.retain(|cure| !cure.interventions.is_empty());
    cures
}

/// Queues that give messages up go on delivering them for twice as long as the fault lasts.
fn more_deliveries(experiment: &Experiment, loss: &Loss) -> Cure {
    let change = |part: &Part| {
        let queue = experiment.subject.config.queues.get(&part.name)?;
        let more = experiment.lasts.times(2).as_nanos().checked_div(queue.redeliver_after.as_nanos())?.max(1);
        let deliveries = u64::from(queue.deliveries?) + more;
        Some(Key::of(&["config", "queues", &part.name, "deliveries"]).set(deliveries))
    };
    Cure { name: "more deliveries", interventions: loss.parts.iter().filter_map(change).collect(), ..Cure::default() }
}

/// The cures in which another instance does the work of the one that has failed.
fn redundancy(experiment: &Experiment, target: &Target, elsewhere: Cure, as_now: Option<Cure>) -> Vec<Cure> {
    let file = &experiment.subject;
    let more = more_instances(experiment, target);
    if target.is_service() {
        return vec![more];
    }
    let is_primary = |service: &&Affected| service.is_database && !service.is_whole() && target.index == 0;
    let is_slow = |service: &&Affected| database(file, &service.name).failover > FAILOVER;
    let primaries: Vec<&Affected> = target.services.iter().filter(is_primary).filter(is_slow).collect();
    let interventions = primaries.iter().map(|service| failover(file, &service.name)).collect();
    let quick = Cure { name: "a quick failover", interventions, caveat: caveat(&primaries), ..Cure::default() };
    // A pool keeps its connections to the former primary, which is read-only when it comes back.
    let closing = closing_pools(&experiment.subject, target);
    let with_closing = |name, cure: &Cure| {
        let is_both = !closing.is_empty() && cure.caveat.is_some();
        is_both.then(|| Cure { name, interventions: [&cure.interventions[..], &closing].concat(), ..cure.clone() })
    };
    let combined = [
        with_closing("a quick failover, and pools that reconnect after an error", &quick),
        with_closing("a replica with failover, and pools that reconnect after an error", &more),
    ];
    let mut cures = vec![quick];
    if target.services.iter().any(|service| service.is_database && !service.is_whole()) {
        cures.push(Cure { name: "pools that reconnect after an error", interventions: closing, ..Cure::default() });
    }
    // Only a replica has the data of another instance, and it takes no writes.
    let has_others =
        |service: &Affected| !service.is_whole() && (!service.is_stateful || service.is_database && target.index > 0);
    if target.services.iter().any(has_others) {
        cures.push(elsewhere.clone());
        cures.extend(as_now.clone());
    }
    if let [Affected { name, running, is_database: true, .. }] = &target.services[..]
        && target.index > 0
    {
        let interventions = vec![Key::service(name, &["instances"]).set(running + 1)];
        cures.push(Cure { name: "another replica", interventions, ..Cure::default() });
    }
    let has_replica_only = target.services.iter().all(|service| service.is_stateful);
    let names = match more.name {
        SEVERAL => ["more instances, and a retry on them", "more instances, and a retry with the present timeout"],
        _ => ["another instance, and a retry on it", "another instance, and a retry with the present timeout"],
    };
    let with_retry = |name, retry: Cure, is_fallback| {
        let interventions = [more.interventions.clone(), retry.interventions].concat();
        let caveat =
            [more.caveat.clone(), retry.caveat].into_iter().flatten().reduce(|all, next| Text::join([all, next], " "));
        Cure { name, interventions, calls: retry.calls, caveat, is_fallback, ..more.clone() }
    };
    cures.push(more.clone());
    if !more.interventions.is_empty() && !has_replica_only {
        let retries = [(names[0], Some(elsewhere), false), (names[1], as_now, true)];
        // Nobody calls the consumer of a queue, so there may be nothing to retry.
        let retries = retries.into_iter().filter_map(|(name, retry, is_fallback)| {
            Some(with_retry(name, retry.filter(|retry| !retry.interventions.is_empty())?, is_fallback))
        });
        cures.extend(retries);
    }
    cures.extend(combined.into_iter().flatten());
    cures
}

/// The changes with which pools close a connection to one of the target's stores after an error.
fn closing_pools(subject: &Subject, target: &Target) -> Vec<Intervention> {
    let closing = |(key, pool): (Key, Pool)| {
        let closing = subject.concise(&key.join(&["pool"]), &Pool { close_on_error: true, ..pool });
        (!pool.close_on_error).then(|| key.set(Table::from_iter([("pool".to_owned(), closing)])))
    };
    let stores = target.services.iter().filter(|service| service.is_stateful);
    stores.flat_map(|store| subject.pools(&store.name)).filter_map(closing).collect()
}

/// What calls with the `present` settings need to make a second attempt at another instance.
fn retry_elsewhere(present: &CallSettings, attempt: Span) -> CallSettings {
    // Most products retry only a refused connection.
    let is_selective = present.profile.is_some() || present.retry_on.is_some();
    let retry_on = is_selective.then_some(Failures::ALL);
    let retry = CallSettings { timeout: Some(attempt), retries: Some(1), retry_on, ..CallSettings::default() };
    if present.profile == Some(CallProfile::Linkerd) {
        // It balances a retry like any request, and has no bound on the instances that it leaves out. Only the timeout of the
        // whole call ends its last attempt. The retries of its annotations wait, and have no budget.
        return CallSettings {
            total_timeout: Some(attempt.times(3)),
            eject: Some(Brief::default()),
            backoff: Some(Brief(Backoff { most: Span::from_millis(250), jitter: true, ..Backoff::default() })),
            budget: Some(Brief(Budget { share: Share::ALWAYS, least: Rate::per_second(1_000_000), burst: 10_000_000 })),
            ..retry
        };
    }
    CallSettings {
        // Without this, `timeout` is the deadline of the whole call, and no retry follows a timeout.
        total_timeout: (present.is_grpc() && present.total_timeout.is_none()).then(|| attempt.times(2)),
        retry_elsewhere: Some(true),
        // It may leave out one instance of two.
        eject: Some(Brief(Ejection { failures: Some(5), most: Some(Share::from_ppm(500_000)), ..Ejection::default() })),
        ..retry
    }
}

/// What the name of a retry does not tell. The ejection may do more good than the retry itself.
fn retry_caveat(file: &Subject, target: &Target) -> &'static str {
    match in_force(file, target).is_grpc() {
        true => {
            "A retry policy of gRPC does not do this. A timeout for each attempt, a retry on another instance, and leaving out \
             an instance that keeps failing (`eject`) all need your own code or a proxy."
        }
        false => {
            "This includes `eject`, which leaves out an instance that keeps failing. The retry alone may not be enough."
        }
    }
}

fn optional(file: &Subject, target: &Target, timeout: Span) -> Option<Cure> {
    let service =
        target.services.first().filter(|service| target.scope.instances().is_some() && !service.is_stateful)?;
    // Its callers would drop their messages, and tell users that all is well.
    if file.config.queues.contains_key(&service.name) {
        return None;
    }
    // A caller that calls nothing else, or that chooses as a gateway does, would have nothing left to answer with.
    let is_needed = |route: Route| {
        let (own, others): (Vec<_>, Vec<_>) = route.calls().partition(|call| call.reaches(&service.name));
        !own.is_empty() && others.is_empty() || own.iter().any(|call| !call.one_of.is_empty())
    };
    let calls = CallSettings { timeout: Some(timeout), retries: Some(0), ..CallSettings::default() };
    (!file.config.routes().any(is_needed)).then(|| Cure {
        name: "an optional call",
        interventions: in_services(file, &service.name, &Call { optional: true, ..Call::to("").with(&calls) }),
        is_optional: true,
        caveat: Some(text!("This is a cure only if its callers can really do without the answer of {}.", service.name)),
        calls,
        ..Cure::default()
    })
}

/// An instance that is told to stop goes on serving until its callers know.
fn pre_stop(experiment: &Experiment, service: &str) -> Cure {
    let settings = experiment.subject.service(service);
    let known_after = settings.map_or(Span::ZERO, |it| it.known_after);
    let sleep = Span::from_secs(known_after.as_nanos().div_ceil(1_000_000_000).max(1) + 4);
    // The sleep counts towards the grace period, and requests keep the time that they had to finish, or get what they need.
    let present = settings.and_then(|it| it.shutdown).unwrap_or_default().0.grace;
    let slowest = experiment.healthy.graph().and_then(|graph| graph.service(service)?.total.p99).unwrap_or_default();
    let needed = whole_seconds(slowest.times(2));
    let grace = sleep + present.max(needed);
    let change = experiment.subject.set(service, "shutdown", &Shutdown { pre_stop: sleep, grace });
    Cure {
        name: if needed > present {
            "time to finish before an instance stops"
        } else {
            "a sleep before an instance stops"
        },
        interventions: vec![change],
        shutdown: Some((sleep, grace)),
        ..Cure::default()
    }
}

/// The timeout of the calls to the target, unless it is that of a product or there is none.
fn present_timeout(file: &Subject, target: &Target) -> Option<Span> {
    let calls = in_force(file, target);
    let timeout = calls.timeout.or_else(|| calls.profile.is_none().then(|| calls.attempt_timeout()));
    timeout.filter(|timeout| *timeout < Span::MAX)
}

/// A service that keeps data gets a replica. A second instance behind the same name would be another database.
fn more_instances(experiment: &Experiment, target: &Target) -> Cure {
    let file = &experiment.subject;
    let places = experiment.subject.places(target.scope.name()).filter(|_| target.scope.is_place());
    let mut cure = Cure { name: "another instance", ..Cure::default() };
    let mut stores = Vec::new();
    for service in &target.services {
        let Affected { name, running, is_stateful, .. } = service;
        let Some(settings) = file.service(name) else { continue };
        // In a zone or on a machine, only services need more that have no instance elsewhere, or too few for the load.
        let for_load =
            places.filter(|_| !is_stateful).and_then(|it| headroom::instances_needed(experiment, service, it));
        let needs_more = target.scope.instances().is_some() || service.is_whole() || for_load.is_some();
        if !needs_more || *is_stateful && *running > 1 {
            continue;
        }
        let instances = for_load.unwrap_or(running + 1);
        if instances > running + 1 {
            cure.name = SEVERAL;
        }
        cure.interventions.push(Key::service(name, &["instances"]).set(instances));
        if *is_stateful {
            cure.interventions.push(failover(file, name));
            stores.push(service);
            continue;
        }
        cure.enlarged.push((name.clone(), instances));
        if let Some(Brief(scale)) = settings.scale {
            // The autoscaler must not take it away again.
            let least = instances as u32;
            let scale = Scale { min: Some(least), max: scale.max.max(least), ..scale };
            cure.interventions.push(file.set(name, "scale", &scale));
        }
    }
    if cure.enlarged.is_empty() {
        cure.name = "a replica with failover";
    }
    Cure { caveat: caveat(&stores), ..cure }
}

fn database(file: &Subject, service: &str) -> Database {
    file.service(service).and_then(|settings| settings.database.clone()).unwrap_or_default()
}

fn failover(file: &Subject, service: &str) -> Intervention {
    file.set(service, "database", &Database { failover: FAILOVER, ..database(file, service) })
}

fn caveat(stores: &[&Affected]) -> Option<Text> {
    let names: Vec<&str> = stores.iter().map(|store| store.name.as_str()).collect();
    (!names.is_empty()).then(|| {
        text!(
            "There is data in {}, so this needs replication and a failover, which a higher number of pods does not give. That it \
             takes {FAILOVER} is an assumption: many databases need 30s or more.",
            names.join(", ")
        )
    })
}

/// The changes that give all calls to the target these settings.
fn of_calls(file: &Subject, target: &Target, settings: &CallSettings) -> Vec<Intervention> {
    let all = |[outer, table]: [&str; 2]| {
        let change = |(name, value): (String, Value)| {
            let key = [outer, table, &name];
            Key::of(&key).set(merged(get(&file.written, &key), &value))
        };
        Table::try_from(settings).expect("settings are a table").into_iter().map(change).collect::<Vec<_>>()
    };
    let ([service], Scope::Instance { .. } | Scope::Service { .. }) = (&target.services[..], target.scope) else {
        return all(["config", "calls"]);
    };
    let mut changes = in_services(file, &service.name, &Call::to("").with(settings));
    let asked = &file.load.ask;
    if asked.keys().any(|name| service_in(name) == service.name) || asked.is_empty() && changes.is_empty() {
        changes.extend(all(["workload", "call"]));
    }
    changes
}

/// The same for the calls that services and their endpoints make. Each line names its call, so that several cures can be pasted.
fn in_services(file: &Subject, service: &str, settings: &Call) -> Vec<Intervention> {
    file.keyed_calls(service).into_iter().map(|(key, _)| key.set(settings)).collect()
}

/// The calls to a target, each with the name of its caller; none if it is a zone or a machine.
pub(super) fn callers<'f>(file: &'f Subject, target: &Target) -> Vec<(&'f str, &'f Call)> {
    let service = target.services.first().filter(|_| target.scope.instances().is_some());
    service.map_or(Vec::new(), |service| file.callers(&service.name))
}

/// What the file says about the calls to a target. Where these differ, the first counts.
pub(super) fn in_force(file: &Subject, target: &Target) -> CallSettings {
    let own = callers(file, target).into_iter().map(|(_, call)| call.settings()).reduce(|first, next| first.or(&next));
    let said = own.as_ref().unwrap_or(&file.load.call).or(&file.config.calls);
    let of_mesh = file.config.mesh.as_ref().and_then(|mesh| Some(mesh.0.profile?.calls()));
    CallSettings { profile: said.profile.or(of_mesh), ..said }
}
