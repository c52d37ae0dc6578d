//! The usual cures for a failure, as changes of the user's file.

use super::experiment::Experiment;
use super::loss::{Loss, Part};
use super::targets::{Affected, Fault, Scope, Target};
use super::{headroom, timeouts};
use crate::changes::{self, belongs, get, keyed_calls, lists_of_calls, merged, parsed};
use crate::what_if::{Subject, key_of};
use faultlab_core::engine::Span;
use faultlab_scenario::Document;
use toml::{Table, Value};

/// How long a failover is assumed to take. Few databases are quicker.
const FAILOVER: Span = Span::from_secs(5);

/// The timeout of a call for which the file names none.
const DEFAULT_TIMEOUT: Span = Span::from_secs(1);

/// The name of the cure that adds more than one instance to a service.
const SEVERAL: &str = "more instances";

/// A change of the system that may help against a failure.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Cure {
    /// What it is, such as `a breaker`.
    pub name: &'static str,
    /// Lines of TOML, which `--set` takes too.
    pub changes: Vec<String>,
    /// What it takes in a real system, or what it assumes.
    pub caveat: Option<String>,
    /// If the system was imported: the same change for the files that it came from.
    pub manifests: Vec<String>,
    /// What it sets in the calls to the target.
    pub(super) calls: Vec<Setting>,
    /// The services that get another instance, each with their new number.
    pub(super) enlarged: Vec<(String, usize)>,
    /// For how long the instances of the target sleep before they stop, and after which time they are killed.
    pub(super) shutdown: Option<(Span, Span)>,
    /// Whether it is tried only after another cure was refused for the harm that it does.
    pub(super) is_fallback: bool,
}

/// A setting of a call.
pub(super) type Setting = (&'static str, Value);

impl Cure {
    /// The timeout that it gives each attempt, if it sets one.
    pub fn timeout(&self) -> Option<Span> {
        self.calls.iter().find(|(name, _)| *name == "timeout")?.1.as_str()?.parse().ok()
    }

    /// Whether it only adds instances or time to stop. That makes no other failure worse.
    pub(super) fn is_harmless(&self) -> bool {
        self.calls.is_empty() && self.caveat.is_none() && (!self.enlarged.is_empty() || self.shutdown.is_some())
    }

    /// The text that adds it to a scenario, at the end of the file.
    pub fn pasted(&self) -> String {
        format!("[[change]]\n{}", self.changes.join("\n"))
    }
}

/// The cures that apply to this failure, the simplest first. An optional call is the last, since it changes what users get.
pub(super) fn of(experiment: &Experiment, target: &Target, fault: Fault, loss: &Loss) -> Vec<Cure> {
    let file = &experiment.subject.written;
    let attempt = timeouts::of(experiment, target);
    let timeout: Setting = ("timeout", attempt.to_string().into());
    let with_calls = |name, settings: &[Setting]| {
        let settings = [std::slice::from_ref(&timeout), settings].concat();
        Cure { name, changes: calls(file, target, &settings), calls: settings, ..Cure::default() }
    };
    let with_retry = |name, attempt: Span| {
        let settings = [vec![("timeout", attempt.to_string().into())], retry_elsewhere(file, target, attempt)].concat();
        let caveat = Some(retry_caveat(file, target).to_owned());
        Cure { name, changes: calls(file, target, &settings), calls: settings, caveat, ..Cure::default() }
    };
    let elsewhere = with_retry("a retry on another instance", attempt);
    // A shorter timeout can turn a slow service into an outage, and a crash needs none. A longer one can make every retry late.
    let as_now = present_timeout(file, target).filter(|present| *present != attempt);
    let as_now = as_now.map(|present| with_retry("a retry on another instance, with the present timeout", present));
    let mut cures = match fault {
        Fault::Peak => Vec::new(),
        Fault::Rollout => vec![pre_stop(experiment, &target.name), elsewhere],
        _ => {
            let mut cures = vec![with_calls("a timeout", &[])];
            if loss.retries > 0 {
                let changes = vec!["config.calls.budget = \"10%\"".to_owned()];
                cures.push(Cure { name: "a retry budget", changes, ..Cure::default() });
            }
            cures.push(with_calls("a breaker", &[("breaker", 5.into())]));
            cures.push(more_deliveries(experiment, loss));
            cures.extend(redundancy(experiment, target, elsewhere, as_now));
            // A caller that can do without the answer has no reason to wait longer than it does now.
            let brief = present_timeout(file, target).map_or(attempt, |present| present.min(attempt));
            cures.extend(optional(file, target, ("timeout", brief.to_string().into())));
            cures
        }
    };
    cures.retain(|cure| !cure.changes.is_empty());
    cures
}

/// Queues that give messages up go on delivering them for twice as long as the fault lasts.
fn more_deliveries(experiment: &Experiment, loss: &Loss) -> Cure {
    let change = |part: &Part| {
        let queue = get(&experiment.subject.complete, &["config", "queues", &part.name])?.as_table()?;
        let pause: Span = parsed(queue, &["redeliver_after"])?;
        let more = experiment.lasts.times(2).as_nanos().checked_div(pause.as_nanos())?.max(1);
        let deliveries = queue.get("deliveries")?.as_integer()?.unsigned_abs() + more;
        Some(format!("config.queues.{}.deliveries = {deliveries}", Document::key(&part.name)))
    };
    Cure { name: "more deliveries", changes: loss.parts.iter().filter_map(change).collect(), ..Cure::default() }
}

/// The cures in which another instance does the work of the one that has failed.
fn redundancy(experiment: &Experiment, target: &Target, elsewhere: Cure, as_now: Option<Cure>) -> Vec<Cure> {
    let file = &experiment.subject.written;
    let more = more_instances(experiment, target);
    if target.is_service() {
        return vec![more];
    }
    let is_primary = |service: &&Affected| service.is_database && !service.is_whole() && target.index == 0;
    let is_slow = |service: &&Affected| {
        let failover = get(file, &["config", "services", &service.name, "database", "failover"]);
        failover.and_then(|time| time.as_str()?.parse::<Span>().ok()).is_none_or(|time| time > FAILOVER)
    };
    let primaries: Vec<&Affected> = target.services.iter().filter(is_primary).filter(is_slow).collect();
    let changes = primaries.iter().map(|service| failover(file, &service.name)).collect();
    let quick = Cure { name: "a quick failover", changes, caveat: caveat(&primaries), ..Cure::default() };
    // A pool keeps its connections to the former primary, which is read-only when it comes back.
    let closing = closing_pools(&experiment.subject, target);
    let with_closing = |name, cure: &Cure| {
        let is_both = !closing.is_empty() && cure.caveat.is_some();
        is_both.then(|| Cure { name, changes: [&cure.changes[..], &closing].concat(), ..cure.clone() })
    };
    let combined = [
        with_closing("a quick failover, and pools that reconnect after an error", &quick),
        with_closing("a replica with failover, and pools that reconnect after an error", &more),
    ];
    let mut cures = vec![quick];
    if target.services.iter().any(|service| service.is_database && !service.is_whole()) {
        cures.push(Cure { name: "pools that reconnect after an error", changes: closing, ..Cure::default() });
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
        let changes = vec![format!("{} = {}", key_of(name, "instances"), running + 1)];
        cures.push(Cure { name: "another replica", changes, ..Cure::default() });
    }
    let has_replica_only = target.services.iter().all(|service| service.is_stateful);
    let names = match more.name {
        SEVERAL => ["more instances, and a retry on them", "more instances, and a retry with the present timeout"],
        _ => ["another instance, and a retry on it", "another instance, and a retry with the present timeout"],
    };
    let with_retry = |name, retry: Cure, is_fallback| {
        let changes = [more.changes.clone(), retry.changes].concat();
        let caveat = [more.caveat.clone(), retry.caveat].into_iter().flatten().reduce(|all, next| all + " " + &next);
        Cure { name, changes, calls: retry.calls, caveat, is_fallback, ..more.clone() }
    };
    cures.push(more.clone());
    if !more.changes.is_empty() && !has_replica_only {
        let retries = [(names[0], Some(elsewhere), false), (names[1], as_now, true)];
        // Nobody calls the consumer of a queue, so there may be nothing to retry.
        let retries = retries.into_iter().filter_map(|(name, retry, is_fallback)| {
            Some(with_retry(name, retry.filter(|retry| !retry.changes.is_empty())?, is_fallback))
        });
        cures.extend(retries);
    }
    cures.extend(combined.into_iter().flatten());
    cures
}

/// The changes with which pools close a connection to one of the target's stores after an error.
fn closing_pools(subject: &Subject, target: &Target) -> Vec<String> {
    let closing = |(key, pool): (String, &Value)| {
        let mut pool =
            pool.as_table().cloned().unwrap_or_else(|| Table::from_iter([("size".to_owned(), pool.clone())]));
        let closed_before = pool.insert("close_on_error".to_owned(), true.into()) == Some(true.into());
        (!closed_before).then(|| format!("{key} = {{ pool = {} }}", Value::from(pool)))
    };
    let stores = target.services.iter().filter(|service| service.is_stateful);
    stores.flat_map(|store| subject.pools(&store.name)).filter_map(closing).collect()
}

fn retry_elsewhere(file: &Table, target: &Target, attempt: Span) -> Vec<Setting> {
    let profile = in_force(file, target, "profile").and_then(Value::as_str);
    let mut settings = vec![("retries", 1.into())];
    // Most products retry only a refused connection.
    if profile.is_some() || in_force(file, target, "retry_on").is_some() {
        settings.push(("retry_on", vec!["refused", "reset", "timeout", "overloaded", "error"].into()));
    }
    if profile == Some("linkerd") {
        // It balances a retry like any request, and has no bound on the instances that it leaves out. Only the timeout of the
        // whole call ends its last attempt.
        settings.extend([("total_timeout", attempt.times(3).to_string().into()), ("eject", Table::new().into())]);
        // The retries of its annotations wait, and have no budget.
        let backoff = toml::toml! { first = "25ms" most = "250ms" jitter = true };
        let budget = toml::toml! { share = "100%" least = "1000000/s" burst = 10000000 };
        settings.extend([("backoff", backoff.into()), ("budget", budget.into())]);
    } else {
        settings.extend([("retry_elsewhere", true.into()), ("eject", eject())]);
    }
    // Without this, `timeout` is the deadline of the whole call, and no retry follows a timeout.
    if is_grpc(file, target) && in_force(file, target, "total_timeout").is_none() {
        settings.push(("total_timeout", attempt.times(2).to_string().into()));
    }
    settings
}

fn is_grpc(file: &Table, target: &Target) -> bool {
    matches!(in_force(file, target, "profile").and_then(Value::as_str), Some("grpc-go" | "go-zero"))
}

/// What the name of a retry does not tell. The ejection may do more good than the retry itself.
fn retry_caveat(file: &Table, target: &Target) -> &'static str {
    match is_grpc(file, target) {
        true => {
            "A retry policy of gRPC does not do this. A timeout for each attempt, a retry on another instance, and leaving out \
             an instance that keeps failing (`eject`) all need your own code or a proxy."
        }
        false => {
            "This includes `eject`, which leaves out an instance that keeps failing. The retry alone may not be enough."
        }
    }
}

fn optional(file: &Table, target: &Target, timeout: Setting) -> Option<Cure> {
    let service =
        target.services.first().filter(|service| target.scope.instances().is_some() && !service.is_stateful)?;
    // Its callers would drop their messages, and tell users that all is well.
    if get(file, &["config", "queues", &service.name]).is_some() {
        return None;
    }
    // A caller that calls nothing else, or that chooses as a gateway does, would have nothing left to answer with.
    let is_needed = |(.., list): &(&str, String, &Value)| {
        let (own, others): (Vec<_>, Vec<_>) =
            changes::calls(list).into_iter().partition(|it| reaches(it, &service.name));
        !own.is_empty() && others.is_empty() || own.iter().any(|call| call.get("one_of").is_some())
    };
    let calls = vec![timeout, ("retries", 0.into()), ("optional", true.into())];
    (!lists_of_calls(file).iter().any(is_needed)).then(|| Cure {
        name: "an optional call",
        changes: in_services(file, &service.name, &calls),
        caveat: Some(format!(
            "This is a cure only if its callers can really do without the answer of {}.",
            service.name
        )),
        calls,
        ..Cure::default()
    })
}

/// An instance that is told to stop goes on serving until its callers know.
fn pre_stop(experiment: &Experiment, service: &str) -> Cure {
    let time = |keys: &[&str]| parsed(&experiment.subject.complete, &[&["config", "services", service], keys].concat());
    let known_after: Span = time(&["known_after"]).unwrap_or_default();
    let sleep = Span::from_secs(known_after.as_nanos().div_ceil(1_000_000_000).max(1) + 4);
    // The sleep counts towards the grace period, and requests keep the time that they had to finish, or get what they need.
    let present = time(&["shutdown", "grace"]).unwrap_or(Span::from_secs(30));
    let slowest = experiment.healthy.graph().and_then(|graph| graph.service(service)?.total.p99).unwrap_or_default();
    let needed = Span::from_secs(slowest.times(2).as_nanos().div_ceil(1_000_000_000));
    let grace = sleep + present.max(needed);
    let change = format!("{} = {{ pre_stop = \"{sleep}\", grace = \"{grace}\" }}", key_of(service, "shutdown"));
    Cure {
        name: if needed > present {
            "time to finish before an instance stops"
        } else {
            "a sleep before an instance stops"
        },
        changes: vec![change],
        shutdown: Some((sleep, grace)),
        ..Cure::default()
    }
}

/// Ejection that may leave out one instance of two.
fn eject() -> Value {
    Table::from_iter([("failures".to_owned(), 5.into()), ("most".to_owned(), "50%".into())]).into()
}

/// The timeout of the calls to the target, unless it is that of a product or there is none.
fn present_timeout(file: &Table, target: &Target) -> Option<Span> {
    match in_force(file, target, "timeout") {
        Some(written) => written.as_str()?.parse().ok(),
        None => in_force(file, target, "profile").is_none().then_some(DEFAULT_TIMEOUT),
    }
}

/// A service that keeps data gets a replica. A second instance behind the same name would be another database.
fn more_instances(experiment: &Experiment, target: &Target) -> Cure {
    let file = &experiment.subject.written;
    let places = experiment.subject.count(&format!("{}s", target.scope.name())).filter(|_| target.scope.is_place());
    let mut cure = Cure { name: "another instance", ..Cure::default() };
    let mut stores = Vec::new();
    for service in &target.services {
        let Affected { name, running, is_stateful, .. } = service;
        let setting = |setting: &str| get(file, &["config", "services", name, setting]);
        // In a zone or on a machine, only services need more that have no instance elsewhere, or too few for the load.
        let for_load =
            places.filter(|_| !is_stateful).and_then(|it| headroom::instances_needed(experiment, service, it));
        let needs_more = target.scope.instances().is_some() || service.is_whole() || for_load.is_some();
        if get(file, &["config", "services", name]).is_none() || !needs_more || *is_stateful && *running > 1 {
            continue;
        }
        let instances = for_load.unwrap_or(running + 1);
        if instances > running + 1 {
            cure.name = SEVERAL;
        }
        cure.changes.push(format!("{} = {instances}", key_of(name, "instances")));
        if *is_stateful {
            cure.changes.push(failover(file, name));
            stores.push(service);
            continue;
        }
        cure.enlarged.push((name.clone(), instances));
        if let Some(scale) = setting("scale") {
            // The autoscaler must not take it away again.
            let max = scale.get("max").unwrap_or(scale).as_integer().unwrap_or(0).max(instances as i64);
            let bounds = [("min".to_owned(), (instances as i64).into()), ("max".to_owned(), max.into())];
            cure.changes.push(format!(
                "{} = {}",
                key_of(name, "scale"),
                merged(Some(scale), &Table::from_iter(bounds).into())
            ));
        }
    }
    if cure.enlarged.is_empty() {
        cure.name = "a replica with failover";
    }
    Cure { caveat: caveat(&stores), ..cure }
}

fn failover(file: &Table, service: &str) -> String {
    let quick = Table::from_iter([("failover".to_owned(), FAILOVER.to_string().into())]).into();
    format!(
        "{} = {}",
        key_of(service, "database"),
        merged(get(file, &["config", "services", service, "database"]), &quick)
    )
}

fn caveat(stores: &[&Affected]) -> Option<String> {
    let names: Vec<&str> = stores.iter().map(|store| store.name.as_str()).collect();
    (!names.is_empty()).then(|| {
        format!(
            "There is data in {}, so this needs replication and a failover, which a higher number of pods does not give. That it \
             takes {FAILOVER} is an assumption: many databases need 30s or more.",
            names.join(", ")
        )
    })
}

/// The changes that give all calls to the target these settings.
fn calls(file: &Table, target: &Target, settings: &[Setting]) -> Vec<String> {
    let all = |[outer, table]: [&str; 2]| {
        let line = |(name, value): &Setting| {
            format!("{outer}.{table}.{name} = {}", merged(get(file, &[outer, table, name]), value))
        };
        settings.iter().map(line).collect::<Vec<_>>()
    };
    let ([service], Scope::Instance { .. } | Scope::Service { .. }) = (&target.services[..], target.scope) else {
        return all(["config", "calls"]);
    };
    let mut changes = in_services(file, &service.name, settings);
    let asked = get(file, &["workload", "ask"]).and_then(Value::as_table);
    if asked.map_or(changes.is_empty(), |asked| asked.keys().any(|name| belongs(name, &service.name))) {
        changes.extend(all(["workload", "call"]));
    }
    changes
}

/// The same for the calls that services and their endpoints make. Each line names its call, so that several cures can be pasted.
fn in_services(file: &Table, service: &str, settings: &[Setting]) -> Vec<String> {
    let settings: Table = settings.iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect();
    let settings = Value::from(settings);
    keyed_calls(file, service).into_iter().map(|(key, _)| format!("{key} = {settings}")).collect()
}

/// The calls to a target, each with the name of its caller; none if it is a zone or a machine.
pub(super) fn callers<'f>(file: &'f Table, target: &Target) -> Vec<(&'f str, &'f Value)> {
    let service = target.services.first().filter(|_| target.scope.instances().is_some());
    service.map_or(Vec::new(), |service| calls_of(file, &service.name))
}

/// The same for a service.
pub(super) fn calls_of<'f>(file: &'f Table, service: &str) -> Vec<(&'f str, &'f Value)> {
    let call = |(caller, _, list)| Some((caller, changes::calls(list).into_iter().find(|it| reaches(it, service))?));
    lists_of_calls(file).into_iter().filter_map(call).collect()
}

/// What the file says about a setting of the calls to a target.
pub(super) fn in_force<'f>(file: &'f Table, target: &Target, setting: &str) -> Option<&'f Value> {
    let callers = callers(file, target);
    let of_clients = get(file, &["workload", "call"]).filter(|_| callers.is_empty());
    let common = ["calls", "mesh"].into_iter().filter_map(|table| get(file, &["config", table]));
    callers.into_iter().map(|(_, call)| call).chain(of_clients).chain(common).find_map(|table| table.get(setting))
}

fn reaches(call: &Value, service: &str) -> bool {
    changes::targets(call).iter().any(|name| belongs(name, service))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cure_changes_the_calls_to_a_service_and_its_endpoints_and_no_others() {
        let file = toml::toml! {
            [config.services]
            shop = { calls = ["db2", ["db/read", { to = "db", retries = 2 }]] }
            mail = { calls = ["db2"] }
        };
        let changes = in_services(&file, "db", &[("breaker", 5.into())]);
        let expected = toml::toml! {
            [config.services]
            shop = { calls = ["db2", [{ to = "db/read", breaker = 5 }, { to = "db", retries = 2, breaker = 5 }]] }
            mail = { calls = ["db2"] }
        };
        assert_eq!(changes::applied(file, &changes), Ok(expected));
    }
}
