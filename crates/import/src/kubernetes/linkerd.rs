//! Linkerd's timeouts, retries and ejection: in ServiceProfiles, and in the annotations of Services and routes.
//!
//! All of them belong to the Service that a caller names. Those of the backends to which its calls are routed do not count.

use super::matching::{self, Reach, Rule};
use super::{Manifests, Object, annotation, pods, services};
use crate::declared::{Entry, Inventory, Route, is_path_of_probes};
use crate::document::{Node, SHADOWED};
use crate::numbers::{clamped, duration, percent};
use crate::policy::Failure::{Error, Overloaded, Refused, Reset, Timeout};
use crate::policy::{
    Brief, Budget, CallProfile, CallSettings, Ejection, Failure, any_of, backoff_of_envoy, failures_of_status,
};
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use faultlab_core::engine::{Rate, Span};
use std::rc::Rc;

pub(super) const REPLACED: &str = "Linkerd follows the ServiceProfile in its place";

/// Only the budget and the timeout end the retries of a ServiceProfile. A scenario needs a number.
const RETRIES: u32 = 10;

/// Only their limit ends the retries of annotations. A scenario cannot take the budget out of the profile `linkerd`.
const NO_BUDGET: u64 = 1_000_000;

/// Linkerd saves up the retries of ten seconds.
fn retry_budget(percentage: u64, per_second: u64) -> Budget {
    let least = per_second.min(NO_BUDGET);
    Budget { share: percent(percentage), least: Rate::per_second(least), burst: least.max(1) as u32 * 10 }
}

/// The ServiceProfiles that all callers follow.
pub(super) fn in_force(manifests: &Manifests) -> impl Iterator<Item = &Object> {
    manifests.all("ServiceProfile").filter(|object| {
        let home = object.node.text_at("metadata.namespace");
        object.node.ignore(if !object.name.contains(".svc.") {
            "Linkerd needs the full name of a Service, as in shop.default.svc.cluster.local"
        } else if home.is_some() && home != object.name.split('.').nth(1) {
            "a profile only for the callers of one namespace is not simulated"
        } else if ["spec.routes", "spec.dstOverrides"].iter().all(|path| object.node.items_at(path).is_empty()) {
            "a profile without routes has no effect"
        } else if let Some(reason) = manifests.service(&object.host(&object.name)).and_then(passed_by) {
            reason
        } else {
            return true;
        });
        false
    })
}

/// Why the calls of a Service follow none of its settings.
fn passed_by(service: &Object) -> Option<&'static str> {
    if service.node.text_at("spec.clusterIP") == Some("None") {
        return Some("callers of a headless Service ask its pods, and Linkerd has no such settings for those");
    }
    is_opaque(service).then_some("Linkerd takes the port of the Service for plain TCP, and sees no requests")
}

/// Linkerd knows two values of `appProtocol`. Any other one, even `grpc`, switches off all that it does with requests.
pub(super) fn is_opaque(service: &Object) -> bool {
    let Some(port) = services::main_port(service) else { return false };
    if let Some(protocol) = port.text_at("appProtocol") {
        return !matches!(&*protocol.to_lowercase(), "http" | "kubernetes.io/h2c");
    }
    let ports = annotation(&service.node, "config.linkerd.io/opaque-ports").and_then(|ports| ports.text());
    let number = |text: &str| text.trim().parse::<u16>().ok();
    let own = port.at("port").and_then(Node::peek).and_then(number);
    services::has_own_protocol(port)
        || ports.unwrap_or("25,587,3306,4444,5432,6379,9300,11211").split(',').any(|range| {
            let (first, last) = range.split_once('-').unwrap_or((range, range));
            number(first).is_some() && (number(first)..=number(last)).contains(&own)
        })
}

pub(super) fn profiles(manifests: &Manifests, inventory: &mut Inventory) {
    for object in in_force(manifests) {
        let host = object.host(&object.name);
        let mut rules: Vec<Rule> = Vec::new();
        for node in object.node.items_at("spec.routes") {
            if rules.last().is_some_and(|rule| rule.reach == Reach::All) {
                node.ignore(SHADOWED);
                continue;
            }
            let policy = of_profile(node, object.node.at("spec.retryBudget"));
            let takes_all = matches!(node.text_at("condition.pathRegex"), Some(".*" | "/.*"))
                && node.at("condition").is_some_and(|condition| condition.entries().len() == 1);
            let reach = if takes_all { Reach::All } else { Reach::Path };
            rules.push(Rule { node, reach, entry: Entry::to(host.clone(), policy) });
        }
        // Generated profiles list all routes, and people add settings to those that matter.
        let is_of_probes = |rule: &Rule| rule.node.text_at("condition.pathRegex").is_some_and(is_path_of_probes);
        rules
            .extract_if(.., |rule| is_of_probes(rule))
            .for_each(|rule| rule.node.ignore("its path seems to be for probes or metrics, so calls do not take it"));
        rules.order_by_key(|rule| rule.entry.policy == CallSettings::default());
        let backend = |backend: &Rc<Node>| {
            let authority = backend.text_at("authority")?.split(':').next()?;
            Some((object.host(authority), pods::thousandths(backend.at("weight")?)?))
        };
        let to = object.node.items_at("spec.dstOverrides").iter().filter_map(backend).collect();
        let policy = matching::of_calls(&rules).map(|rule| rule.entry.policy).unwrap_or_default();
        inventory.routes.push(route(object, to, policy));
    }
}

/// Without other destinations, calls go to the Service itself.
fn route(object: &Object, mut to: Vec<(String, u64)>, policy: CallSettings) -> Route {
    let host = object.host(&object.name);
    if to.is_empty() {
        to.push((host.clone(), 1));
    }
    Route { mesh: Some(CallProfile::Linkerd), source: Rc::clone(&object.node), host, to, policy }
}

fn of_profile(route: &Node, budget: Option<&Node>) -> CallSettings {
    let timeout =
        CallSettings { total_timeout: route.length_at("timeout").filter(|it| !it.is_zero()), ..Default::default() };
    if route.flag_at("isRetryable") != Some(true) {
        return timeout;
    }
    let budget = budget.map(|budget| {
        let ratio = budget.at("retryRatio").and_then(|ratio| ratio.parsed(|text| text.parse::<f64>().ok()));
        if ratio > Some(1.0) {
            budget.ignore_at("retryRatio", "a simulated budget allows at most one retry for each call");
        }
        let percent = (ratio.unwrap_or(0.2) * 100.0).round() as u64;
        retry_budget(percent, budget.number_at("minRetriesPerSecond").unwrap_or(10))
    });
    CallSettings { retries: Some(RETRIES), budget: budget.map(Brief), ..timeout }
}

/// Adds the policies of the Services that have no route yet.
pub(super) fn services(manifests: &Manifests, inventory: &mut Inventory) {
    let profiled: OrderedSet<String> = in_force(manifests).map(|profile| profile.host(&profile.name)).collect();
    let routes = inventory.routes.iter().filter(|route| route.mesh == Some(CallProfile::Linkerd));
    let routed: OrderedSet<String> = routes.map(|route| route.host.clone()).collect();
    for object in manifests.all("Service") {
        let host = object.host(&object.name);
        if profiled.contains(&host) {
            ignore_annotations(&object.node, REPLACED);
        } else if !routed.contains(&host) {
            let policy = policy(Some(object), None);
            inventory.routes.extend((policy != CallSettings::default()).then(|| route(object, Vec::new(), policy)));
        }
    }
}

fn ignore_annotations(owner: &Node, reason: &'static str) {
    let annotations = owner.at("metadata.annotations").map_or(&[][..], Node::entries).iter();
    annotations.filter(|(key, _)| key.contains(".linkerd.io/")).for_each(|(_, value)| value.ignore(reason));
}

/// How a Service is called, perhaps by a rule of a route. Any timeout of a route replaces all those of the Service, and so
/// does any of its settings for retries.
pub(super) fn policy(service: Option<&Object>, rule: Option<(&Object, &Node)>) -> CallSettings {
    let route = rule.map(|(route, _)| &*route.node);
    let owners = || route.into_iter().chain(service.map(|service| &*service.node));
    if let Some(reason) = service.and_then(passed_by) {
        owners().for_each(|owner| ignore_annotations(owner, reason));
        return CallSettings::default();
    }
    let first_with = |group: &str, keys: &[&str]| {
        owners().find(|owner| keys.iter().any(|key| annotation(owner, &format!("{group}.linkerd.io/{key}")).is_some()))
    };
    let request = |owner: &Node| length(owner, "timeout.linkerd.io/request");
    let total_timeout = route
        .and_then(request)
        .or_else(|| rule?.1.length_at("timeouts.request").filter(|timeout| !timeout.is_zero()))
        .or_else(|| request(first_with("timeout", &["request", "response", "idle"])?));
    for path in ["timeouts.backendRequest", "retry"] {
        rule.inspect(|(_, rule)| rule.ignore_at(path, "Linkerd does not follow it; it has annotations for retries"));
    }
    let protocol = if rule.is_some_and(|(route, _)| route.kind == "GRPCRoute") { "grpc" } else { "http" };
    let unused = owners().filter(|_| protocol == "http").filter_map(|it| annotation(it, "retry.linkerd.io/grpc"));
    unused.for_each(|conditions| conditions.ignore("it acts only if a GRPCRoute has the Service as its parent"));
    let retries = first_with("retry", &[protocol, "limit", "timeout"]).and_then(|owner| retries(owner, protocol));
    CallSettings {
        total_timeout,
        eject: service.and_then(|service| accrual(&service.node)).map(Brief),
        ..retries.unwrap_or_default()
    }
}

fn retries(owner: &Node, protocol: &str) -> Option<CallSettings> {
    let conditions = annotation(owner, &format!("retry.linkerd.io/{protocol}"));
    let kinds = |text: &str| (!text.contains(' ')).then(|| text.to_lowercase().split(',').flat_map(retried).collect());
    let mut failures = conditions.map_or(Some(Vec::new()), |conditions| conditions.parsed(kinds))?;
    let timeout = length(owner, "retry.linkerd.io/timeout");
    if timeout.is_some() {
        failures.push(Timeout);
        annotation(owner, "retry.linkerd.io/timeout")?
            .ignore("it limits the last attempt too here, and not in Linkerd");
    }
    Some(CallSettings {
        timeout,
        retry_on: Some(any_of(&failures)?),
        // Linkerd takes 0 for a limit that is not set.
        retries: annotation(owner, "retry.linkerd.io/limit").and_then(|limit| limit.number()).map(clamped).max(Some(1)),
        backoff: Some(backoff_of_envoy(Span::from_millis(25))),
        budget: Some(Brief(retry_budget(100, NO_BUDGET))),
        ..Default::default()
    })
}

/// The failures of a condition such as `5xx` or `502-504`. The proxy beside a program that is down answers 502, or `unavailable` in gRPC.
fn retried(condition: &str) -> Vec<Failure> {
    let (first, last) = match condition {
        "5xx" => ("500", "599"),
        "gateway-error" | "unavailable" => ("502", "504"),
        other => other.split_once('-').filter(|(first, _)| first.len() == 3).unwrap_or((other, other)),
    };
    let codes = [("500", Error), ("502", Refused), ("502", Reset), ("503", Overloaded)];
    let within = codes.into_iter().filter(|(code, _)| (first..=last).contains(code)).map(|(_, kind)| kind);
    within.chain(failures_of_status(first).iter().copied()).collect()
}

fn accrual(service: &Node) -> Option<Ejection> {
    const KEY: &str = "balancer.linkerd.io/failure-accrual";
    let mode = annotation(service, KEY)?;
    if mode.one_of(&["consecutive", "unified"])? == "unified" {
        mode.ignore("only failures in a row eject an instance here, and not its rate of success");
    }
    Some(Ejection {
        failures: annotation(service, &format!("{KEY}-consecutive-max-failures"))
            .and_then(|most| most.number())
            .map(clamped),
        rest: length(service, &format!("{KEY}-consecutive-min-penalty")),
        longest: length(service, &format!("{KEY}-consecutive-max-penalty")),
        ..Ejection::default()
    })
}

/// Linkerd takes a whole number with one unit, so it refuses `1.5s` and `1m30s`.
fn length(owner: &Node, key: &str) -> Option<Span> {
    let is_valid = |text: &str| text.trim_end_matches(char::is_alphabetic).parse::<u64>().is_ok();
    let length = annotation(owner, key)?.parsed(|text| duration(text).filter(|_| is_valid(text)))?;
    (!length.is_zero()).then_some(length)
}
