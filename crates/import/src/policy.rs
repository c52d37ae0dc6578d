//! What the rules of proxies and meshes mean for the settings of a call.

use crate::numbers::{self, clamped};
use faultlab_architecture::calls::Failure::{Error, Overloaded, Refused, Reset, Timeout};
use faultlab_core::engine::Span;

pub(super) use faultlab_architecture::CallProfile;
pub(super) use faultlab_architecture::brief::Brief;
pub(super) use faultlab_architecture::calls::{
    Backoff, Balancing, Breaker, Budget, CallSettings, Ejection, Failure, Failures, Limit, Pool, RetriesAtOnce,
};

pub(super) const NO_TIMEOUT: Span = Span::MAX;

/// What a port speaks, where that decides which statuses its answers have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Http,
    Grpc,
}

/// These kinds as a setting, which must name at least one.
pub(super) fn any_of(kinds: &[Failure]) -> Option<Failures> {
    (!kinds.is_empty()).then(|| Failures::of(kinds))
}

/// The same kinds if timeouts come as answers with the status 503. None if nothing is left.
pub(super) fn with_timeouts_as_answers(kinds: Failures) -> Option<Failures> {
    let mut all = Failure::ALL.to_vec();
    all.retain(|kind| kinds.contains(if *kind == Timeout { Overloaded } else { *kind }));
    any_of(&all)
}

/// The kinds that an answer with this status of HTTP or gRPC stands for. A service never answers that it was silent or unreachable.
pub(super) fn failures_of_status(status: &str) -> &'static [Failure] {
    match status {
        "503" | "429" | "unavailable" | "resource-exhausted" => &[Overloaded],
        "500" | "internal" => &[Error],
        _ => &[],
    }
}

/// The kinds that a `retry_on` of Envoy or Istio means, such as `connect-failure,503`. None if it names none that is simulated.
pub(super) fn failures_of_envoy(conditions: &str, protocol: Option<Protocol>) -> Option<Failures> {
    // An answer of gRPC has the HTTP status 200, whatever has failed.
    let is_grpc = protocol == Some(Protocol::Grpc);
    let kinds = |condition: &str| -> &'static [Failure] {
        match condition.trim() {
            "connect-failure" | "reset-before-request" => &[Refused],
            "reset" => &[Refused, Reset, Timeout],
            "gateway-error" | "5xx" if is_grpc => &[Refused, Reset, Timeout],
            "gateway-error" => &[Refused, Reset, Timeout, Overloaded],
            "5xx" => Failure::ALL,
            status if protocol.is_some() && is_grpc == status.starts_with(char::is_numeric) => &[],
            status => failures_of_status(status),
        }
    };
    any_of(&conditions.split(',').flat_map(kinds).copied().collect::<Vec<_>>())
}

/// The kinds that a `next_upstream` of nginx names.
pub(super) fn failures_of_nginx(conditions: &str) -> Option<Vec<Failure>> {
    let mut kinds = Vec::new();
    for condition in conditions.split_whitespace() {
        match condition {
            "off" => return Some(Vec::new()),
            "on" => kinds.push(Refused),
            "error" => kinds.extend([Refused, Reset]),
            "timeout" => kinds.push(Timeout),
            "invalid_header" | "non_idempotent" => {}
            status => kinds.extend(failures_of_status(status.strip_prefix("http_")?)),
        }
    }
    Some(kinds)
}

/// What counts for `max_fails` of nginx: an attempt without an answer, and an answer that is `retried`.
pub(super) fn counted_by_nginx(retried: Option<Failures>) -> Failures {
    let mut kinds = vec![Refused, Reset, Timeout];
    kinds.extend(retried.into_iter().flat_map(Vec::from));
    kinds.into()
}

/// Whether a sidecar retries each of a program's own attempts too, which a scenario cannot say.
pub(super) fn hides_retries(own: CallSettings, sidecar: CallSettings) -> bool {
    sidecar.profile.is_some() && sidecar.retries > Some(0) && own.retries > Some(0)
}

/// The settings of a program whose calls pass a sidecar with these rules. Each of its attempts is a whole call to that.
pub(super) fn through(own: CallSettings, sidecar: CallSettings) -> CallSettings {
    if sidecar.profile.is_none() {
        return own.or(&sidecar);
    }
    let shortest = |times: &[Option<Span>]| times.iter().flatten().min().copied();
    let is_retried = sidecar.retries > Some(0);
    if own.retries > Some(0) {
        let of_sidecar = if is_retried { sidecar.total_timeout } else { sidecar.total_timeout.or(sidecar.timeout) };
        let retry_on = own.profile.is_none().then_some(Failures::ALL);
        let CallSettings { profile, balancer, slow_start, at_once, pool, eject, .. } = sidecar;
        let kept = CallSettings { profile, balancer, slow_start, at_once, pool, eject, retry_on, ..Default::default() };
        return CallSettings { timeout: shortest(&[own.timeout, of_sidecar]), ..own }.or(&kept);
    }
    if !is_retried {
        return CallSettings { timeout: shortest(&[own.timeout, sidecar.timeout]), ..own }.or(&sidecar);
    }
    let attempt = own.timeout.filter(|timeout| *timeout != NO_TIMEOUT);
    let total_timeout = shortest(&[attempt, own.total_timeout, sidecar.total_timeout]);
    let CallSettings { at_once, pool, limit, breaker, .. } = own;
    CallSettings { total_timeout, at_once, pool, limit, breaker, ..Default::default() }.or(&sidecar)
}

/// Sets the limits of a proxy that speaks HTTP/1: a request has a connection or waits for one, and is refused if too many wait.
pub(super) fn limit_connections(policy: &mut CallSettings, connections: u64, waiting: Option<u64>) {
    let held = waiting.map(|waiting| clamped(connections.saturating_add(waiting)));
    policy.at_once = [policy.at_once, held].into_iter().flatten().min();
    let size = clamped(connections);
    if policy.at_once.is_none_or(|most| most > size) {
        // A proxy balances each request, and a pool only each new connection. So these are never used again.
        let lifetime = Some(Span::from_micros(1));
        policy.pool = Some(Brief(Pool { size: size.max(1), wait: NO_TIMEOUT, lifetime, ..Pool::default() }));
    }
}

/// Keeps the part of an upstream's limits and retries that belongs to some of its servers. They have `part` of the weight `whole`.
pub(super) fn keep_part_of_limits(policy: &mut CallSettings, servers: u32, part: u64, whole: u64) {
    let share = |all: u64| (u128::from(all) * u128::from(part)).div_ceil(whole.max(1).into()).max(1) as u64;
    let count = |all: u32| clamped(share(all.into()));
    let each = policy.at_once_each;
    let own = |all: u32| each.map_or(count(all), |each| each.saturating_mul(servers).min(all));
    match &mut policy.pool {
        Some(Brief(pool)) => {
            pool.size = own(pool.size);
            policy.at_once = policy.at_once.map(count);
        }
        None => policy.at_once = policy.at_once.map(own),
    }
    if policy.retry_elsewhere == Some(true) {
        policy.retries = policy.retries.map(|retries| retries.min(servers - 1));
    }
    // While these servers are out, the proxy has others.
    if let Some(Brief(eject)) = policy.eject.as_mut().filter(|_| policy.eject_on.is_some()) {
        eject.panic = Some(numbers::percent(1));
    }
    policy.at_once_each = each.filter(|_| servers > 1);
    if let Some(Brief(limit)) = &mut policy.limit {
        limit.rate = numbers::rate(share(limit.rate.as_millihertz()));
        limit.burst = count(limit.burst);
    }
}

/// Whether a file or a product says how long the caller waits.
pub(super) fn has_timeout(policy: CallSettings) -> bool {
    policy.profile.is_some() || policy.timeout.is_some() || policy.total_timeout.is_some()
}

/// The settings without those that have no effect, and without values that a scenario refuses.
pub(super) fn effective(mut policy: CallSettings) -> CallSettings {
    /// No answer comes sooner than a millisecond, and a scenario refuses a timeout that none can meet.
    const SHORTEST: Span = Span::from_millis(1);
    // Products take 0 for a time that is not set, and a scenario refuses it.
    let above_zero = |time: Option<Span>| time.filter(|time| !time.is_zero());
    // An attempt ends with its call. One that has no timeout of its own must not get the default.
    policy.timeout = [policy.timeout, policy.total_timeout].into_iter().flatten().min().map(|it| it.max(SHORTEST));
    policy.total_timeout = policy.total_timeout.map(|total| total.max(SHORTEST));
    if policy.retries == Some(0) {
        policy.retry_on = None;
        policy.retry_elsewhere = None;
        policy.backoff = None;
        policy.budget = None;
        policy.retries_at_once = None;
    }
    policy.backoff.take_if(|waits| waits.0.first.is_zero());
    policy.slow_start = above_zero(policy.slow_start).filter(|_| !policy.balancer.is_some_and(Balancing::is_by_key));
    policy.at_once.take_if(|most| *most == 0);
    if let Some(Brief(pool)) = &mut policy.pool {
        pool.wait = pool.wait.max(SHORTEST);
    }
    match &mut policy.eject {
        Some(Brief(it)) => [it.rest, it.longest, it.every] = [it.rest, it.longest, it.every].map(above_zero),
        None => policy.eject_on = None,
    }
    policy
}

/// Envoy's backoff, which is at most ten times as long as its base.
pub(super) fn backoff_of_envoy(base: Span) -> Brief<Backoff> {
    Brief(Backoff { first: base, most: base.times(10), jitter: true, factor: None })
}
