//! The usual cures for a failure, as changes of the user's file.

use super::experiment::{Experiment, Loss};
use super::targets::{Scope, Target};
use crate::changes::get;
use faultlab_core::engine::Span;
use faultlab_scenario::Document;
use toml::{Table, Value};

/// A change of the system that may help against a failure.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Cure {
    /// What it is, such as `a breaker`.
    pub name: &'static str,
    /// Lines of TOML, which `--set` takes too.
    pub changes: Vec<String>,
    /// The services that get another instance.
    pub(super) enlarged: Vec<String>,
}

/// A setting of a call.
type Setting = (&'static str, Value);

/// The cures that apply to this failure, the simplest first. An optional call is the last, since it changes what users get.
pub(super) fn of(experiment: &Experiment, target: &Target, loss: &Loss) -> Vec<Cure> {
    let file = &experiment.subject.written;
    let timeout: Setting = ("timeout", timeout(experiment, target).to_string().into());
    let calls = |settings: &[Setting]| calls(file, target, &[std::slice::from_ref(&timeout), settings].concat());
    let cure = |name, changes| Cure { name, changes, enlarged: Vec::new() };
    let mut cures = vec![cure("a timeout", calls(&[]))];
    if loss.retries > 0 {
        cures.push(cure("a retry budget", vec!["config.calls.budget = \"10%\"".to_owned()]));
    }
    cures.push(cure("a breaker", calls(&[("breaker", 5.into())])));
    let more = more_instances(file, target);
    let elsewhere = calls(&[("retries", 1.into()), ("retry_elsewhere", true.into()), ("eject", eject())]);
    let has_others = target.services.iter().any(|(_, running)| *running > 1);
    if has_others && !target.is_service() {
        cures.push(cure("a retry on another instance", elsewhere.clone()));
    }
    let both = [more.changes.clone(), elsewhere].concat();
    let both = Cure { name: "another instance, and a retry on it", changes: both, enlarged: more.enlarged.clone() };
    let can_fail_over = !more.changes.is_empty() && !target.is_service();
    cures.push(more);
    cures.extend(can_fail_over.then_some(both));
    if target.scope != Scope::Zone {
        let service = &target.services[0].0;
        // A caller that calls nothing else, such as a gateway, would have nothing left to answer with.
        let is_needed = |(_, calls): &(String, &Value)| targets(calls).iter().all(|name| belongs(name, service));
        if !lists(file).iter().any(is_needed) {
            let settings = [timeout.clone(), ("retries", 0.into()), ("optional", true.into())];
            cures.push(cure("an optional call", in_services(file, service, &settings)));
        }
    }
    cures.retain(|cure| !cure.changes.is_empty());
    cures
}

/// Ejection that may leave out one instance of two.
fn eject() -> Value {
    Table::from_iter([("failures".to_owned(), 5.into()), ("most".to_owned(), "50%".into())]).into()
}

/// A round time that healthy calls to the target hardly ever need: at least twice their 99th percentile.
fn timeout(experiment: &Experiment, target: &Target) -> Span {
    let services = experiment.healthy.graph().into_iter().flat_map(|graph| graph.services());
    let affected = services.filter(|service| target.services.iter().any(|(name, _)| *name == service.name));
    let needed = affected.filter_map(|service| service.total.p99).max().unwrap_or(Span::ZERO).times(2);
    let mut round = (1..8).flat_map(|power| [1, 2, 5].map(|digit| Span::from_millis(digit * 10_u64.pow(power))));
    round.find(|round| *round >= needed).unwrap_or(needed)
}

fn more_instances(file: &Table, target: &Target) -> Cure {
    let mut cure = Cure { name: "another instance", changes: Vec::new(), enlarged: Vec::new() };
    for (name, running) in &target.services {
        let is_listed = get(file, &["config", "services", name]).is_some();
        // In a zone, only services without an instance elsewhere need one.
        if is_listed && (target.scope != Scope::Zone || *running == 1) {
            cure.changes.push(format!("config.services.{}.instances = {}", Document::key(name), running + 1));
            cure.enlarged.push(name.clone());
        }
    }
    cure
}

/// The changes that give all calls to the target these settings.
fn calls(file: &Table, target: &Target, settings: &[Setting]) -> Vec<String> {
    let all =
        |table: &str| settings.iter().map(|(name, value)| format!("{table}.{name} = {value}")).collect::<Vec<_>>();
    if target.scope == Scope::Zone {
        return all("config.calls");
    }
    let service = &target.services[0].0;
    let mut changes = in_services(file, service, settings);
    let asked = get(file, &["workload", "ask"]).and_then(Value::as_table);
    if asked.map_or(changes.is_empty(), |asked| asked.keys().any(|name| belongs(name, service))) {
        changes.extend(all("workload.call"));
    }
    changes
}

/// The same for the calls that services and their endpoints make.
fn in_services(file: &Table, service: &str, settings: &[Setting]) -> Vec<String> {
    let line = |(key, calls): (String, &Value)| format!("{key} = {}", changed(calls, service, settings));
    lists(file).into_iter().filter(|(_, calls)| reaches(calls, service)).map(line).collect()
}

/// The `calls` of all services and endpoints that have any, each with its key.
fn lists(file: &Table) -> Vec<(String, &Value)> {
    let mut lists = Vec::new();
    for (name, service) in entries(get(file, &["config", "services"])) {
        let path = format!("config.services.{}", Document::key(name));
        lists.extend(service.get("calls").map(|calls| (format!("{path}.calls"), calls)));
        for (name, endpoint) in entries(service.get("endpoints")) {
            lists.extend(
                endpoint.get("calls").map(|calls| (format!("{path}.endpoints.{}.calls", Document::key(name)), calls)),
            );
        }
    }
    lists.retain(|(_, calls)| !targets(calls).is_empty());
    lists
}

/// Whether any call is made by only a share of the requests.
pub(super) fn has_shares(file: &Table) -> bool {
    fn has_share(calls: &Value) -> bool {
        calls.as_array().map_or(calls.get("share").is_some(), |list| list.iter().any(has_share))
    }
    lists(file).iter().any(|(_, calls)| has_share(calls))
}

/// What a call, or a list of calls, may go to.
fn targets(calls: &Value) -> Vec<&str> {
    match calls {
        Value::Array(list) => list.iter().flat_map(targets).collect(),
        Value::Table(call) => {
            let one_of = entries(call.get("one_of")).map(|(name, _)| name.as_str());
            call.get("to").and_then(Value::as_str).into_iter().chain(one_of).collect()
        }
        name => name.as_str().into_iter().collect(),
    }
}

fn reaches(calls: &Value, service: &str) -> bool {
    targets(calls).iter().any(|name| belongs(name, service))
}

/// The calls, with these settings for those that go to the service.
fn changed(calls: &Value, service: &str, settings: &[Setting]) -> Value {
    let mut call = match calls {
        _ if !reaches(calls, service) => return calls.clone(),
        Value::Array(list) => {
            return list.iter().map(|call| changed(call, service, settings)).collect::<Vec<_>>().into();
        }
        Value::Table(call) => call.clone(),
        name => Table::from_iter([("to".to_owned(), name.clone())]),
    };
    call.extend(settings.iter().map(|(name, value)| ((*name).to_owned(), value.clone())));
    call.into()
}

fn entries(table: Option<&Value>) -> impl Iterator<Item = (&String, &Value)> {
    table.and_then(Value::as_table).into_iter().flatten()
}

/// Whether a name such as `orders/pay` is the service or one of its endpoints.
fn belongs(name: &str, service: &str) -> bool {
    name.split('/').next() == Some(service)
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
        assert_eq!(changes.len(), 1);
        assert_eq!(crate::changes::applied(file, &changes), Ok(expected));
    }
}
