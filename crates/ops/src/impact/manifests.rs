//! A cure in the words of the files that a system was imported from. The setting `origin` of each service names them.

use super::cures::{self, Cure};
use super::targets::Target;
use crate::what_if::Subject;
use faultlab_architecture::CallProfile;
use faultlab_architecture::calls::CallSettings;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedSet;

/// The changes for the user's own files. Each begins with a comment that says where it belongs.
pub(super) fn of(file: &Subject, target: &Target, cure: &Cure) -> Vec<String> {
    let mut changes: Vec<String> =
        cure.enlarged.iter().filter_map(|(name, count)| instances(file, name, *count)).collect();
    let origin = origin(file, &target.name).filter(|(kind, _)| is_workload(kind));
    if let Some(((sleep, grace), (kind, name))) = cure.shutdown.zip(origin) {
        let [sleep, grace] = [sleep, grace].map(|time| millis(time).div_ceil(1_000));
        changes.push(format!(
            "# {kind} {name}, in spec.template.spec\nterminationGracePeriodSeconds: {grace}\n\
             # and in its container\nlifecycle: {{preStop: {{sleep: {{seconds: {sleep}}}}}}}"
        ));
    }
    if cure.calls != CallSettings::default()
        && target.services.iter().any(|service| self::origin(file, &service.name).is_some())
    {
        changes.extend(calls(file, target, cure));
    }
    changes
}

/// The kind and the name of what a service was imported from.
fn origin<'f>(file: &'f Subject, service: &str) -> Option<(&'f str, &'f str)> {
    file.service(service)?.origin.as_ref()?.split_once('/')
}

/// The kinds of Kubernetes begin with a capital.
fn is_workload(kind: &str) -> bool {
    kind.starts_with(char::is_uppercase)
}

fn instances(file: &Subject, service: &str, count: usize) -> Option<String> {
    let (kind, name) = origin(file, service)?;
    let most = file.service(service)?.scale.map(|scale| scale.0.max as usize);
    Some(match (kind, most) {
        ("compose", _) => format!(
            "# the compose file; replicas cannot share a container_name or a port of the host\n\
             services: {{{name}: {{deploy: {{replicas: {count}}}}}}}"
        ),
        ("DaemonSet", _) => format!("# DaemonSet {name} has a pod on each node, so it needs another node"),
        ("Pod", _) => format!("# Pod {name} needs a Deployment\nspec: {{replicas: {count}}}"),
        _ if !is_workload(kind) => {
            format!("# run {count} instances of {name}, and give its callers all their addresses")
        }
        (_, Some(most)) => format!(
            "# the HorizontalPodAutoscaler of {kind} {name}\nspec: {{minReplicas: {count}, maxReplicas: {}}}",
            most.max(count)
        ),
        _ => format!("# {kind} {name}\nspec: {{replicas: {count}}}"),
    })
}

/// What a cure asks of the calls to a service.
struct Wanted<'w> {
    service: &'w str,
    /// Of one attempt.
    timeout: Span,
    /// How many retries there are to be, if that changes.
    retries: Option<u32>,
    /// How many the files state.
    retries_before: Option<u32>,
}

/// The settings of the calls to the target, for the product that makes them.
fn calls(file: &Subject, target: &Target, cure: &Cure) -> Vec<String> {
    let is_one = target.scope.instances().is_some();
    let service = if is_one { &target.services[0].name } else { "each service" };
    let callers = cures::callers(file, target);
    let before = cures::in_force(file, target);
    let names: OrderedSet<&str> = callers.iter().map(|(name, _)| *name).collect();
    let names: Vec<&str> = names.into_iter().collect();
    let who = if names.is_empty() { format!("the callers of {service}") } else { names.join(", ") };

    let wanted = Wanted {
        service,
        timeout: cure.timeout().unwrap_or_default(),
        retries: cure.calls.retries,
        retries_before: before.retries,
    };
    // A proxy sees no requests in the protocol of a database.
    let profile = before.profile.filter(|_| !is_one || !target.services[0].is_stateful);
    // What the product has no setting for is left to the code.
    let mut left = Vec::new();
    let retry = "one retry on another instance, and no requests for 30s to an instance that has failed five in a row";
    let retry = cure.calls.eject.map(|_| retry.to_owned());
    let mut changes = match profile {
        Some(CallProfile::Istio) => istio(&wanted),
        Some(CallProfile::Envoy) => envoy(&wanted),
        Some(CallProfile::Linkerd) => linkerd(&wanted),
        Some(CallProfile::GoZero) => {
            left.extend(retry);
            vec![format!(
                "# the configuration of {who}, in the client of {service}\nTimeout: {}",
                millis(wanted.timeout)
            )]
        }
        _ => {
            left.push(format!("a timeout of {} for each attempt", wanted.timeout));
            left.extend(retry);
            Vec::new()
        }
    };
    if is_one && callers.is_empty() && !changes.is_empty() {
        changes.push(format!(
            "# This acts in the caller's proxy, so users must reach {service} through a gateway of the mesh."
        ));
    }
    left.extend(cure.calls.breaker.map(|it| format!("a breaker that opens after {} failures", it.0.failures)));
    left.extend(cure.is_optional.then(|| format!("an answer without {service}")));
    changes.extend((!left.is_empty()).then(|| format!("# in the code of {who}: {}", left.join(", "))));
    changes
}

/// The conditions of Envoy for a retry after any failure: the first for HTTP, the others for gRPC.
const ANY_FAILURE: &str = "5xx,unavailable,internal";

fn istio(Wanted { service, timeout, retries, retries_before }: &Wanted) -> Vec<String> {
    // The `timeout` of a route bounds all attempts together. Without a word on retries, a route has two.
    let route = match (retries, retries_before.unwrap_or(2)) {
        (Some(0), _) | (None, 0) => format!("timeout: {timeout}\nretries: {{attempts: 0}}"),
        (Some(count), _) => {
            format!("retries: {{attempts: {count}, perTryTimeout: {timeout}, retryOn: \"{ANY_FAILURE}\"}}")
        }
        (None, count) => format!("retries: {{attempts: {count}, perTryTimeout: {timeout}}}  # keep its retryOn"),
    };
    let mut changes =
        vec![format!("# the VirtualService of {service}, in each route of spec.http; {NOT_TCP}\n{route}")];
    if retries.is_some_and(|count| count > 0) {
        changes.push(format!(
            "# the DestinationRule of {service}, in spec.trafficPolicy\n\
             outlierDetection: {{consecutive5xxErrors: 5, maxEjectionPercent: 50}}"
        ));
    }
    changes
}

const NOT_TCP: &str = "plain TCP needs this in the code";

fn envoy(Wanted { service, timeout, retries, retries_before }: &Wanted) -> Vec<String> {
    const PREVIOUS_HOSTS: &str =
        "type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate";
    // Envoy takes only seconds.
    let timeout = format!("{}.{:03}s", millis(*timeout) / 1_000, millis(*timeout) % 1_000);
    let route = format!("# Envoy, in the route to {service}");
    match (retries, retries_before.unwrap_or(0)) {
        (Some(0), _) | (None, 0) => vec![format!("{route}\ntimeout: {timeout}")],
        (None, _) => vec![format!("{route}, in retry_policy\nper_try_timeout: {timeout}")],
        (Some(count), _) => vec![
            format!(
                "{route}\nretry_policy:\n  retry_on: {ANY_FAILURE}\n  num_retries: {count}\n  per_try_timeout: {timeout}\n  \
                 retry_host_predicate:\n  - name: envoy.retry_host_predicates.previous_hosts\n    \
                 typed_config: {{\"@type\": {PREVIOUS_HOSTS}}}"
            ),
            format!(
                "# Envoy, in the cluster of {service}\noutlier_detection: {{consecutive_5xx: 5, max_ejection_percent: 50}}"
            ),
        ],
    }
}

fn linkerd(Wanted { service, timeout, retries, retries_before }: &Wanted) -> Vec<String> {
    let annotations = match (retries, retries_before.unwrap_or(0)) {
        (Some(0), _) | (None, 0) => format!("timeout.linkerd.io/request: {timeout}"),
        (None, _) => format!("retry.linkerd.io/timeout: {timeout}"),
        (Some(count), _) => format!(
            "retry.linkerd.io/http: 5xx\nretry.linkerd.io/grpc: unavailable,internal # only with a GRPCRoute\n\
             retry.linkerd.io/limit: \"{count}\"\nretry.linkerd.io/timeout: {timeout}\n\
             timeout.linkerd.io/request: {}\nbalancer.linkerd.io/failure-accrual: consecutive",
            timeout.times(3)
        ),
    };
    vec![format!("# the Service of {service}, in metadata.annotations; {NOT_TCP}\n{annotations}")]
}

fn millis(time: Span) -> u64 {
    time.as_nanos() / 1_000_000
}
