//! How a call is made, as far as the files say it. What they leave out has the default of the pattern.

use crate::numbers::clamped;
use crate::write::{concise, table, value};
use faultlab_architecture::brief::Brief;
use faultlab_core::engine::Span;
use toml::{Table, Value};

pub(super) use faultlab_architecture::calls::{Backoff, Breaker, Budget, Ejection, Limit, Pool, RetriesAtOnce};

pub(super) const NO_TIMEOUT: Span = Span::MAX;

/// How a call is made. The fields are those of `[config.calls]`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Policy {
    pub(super) profile: Option<&'static str>,
    /// Of one attempt.
    pub(super) timeout: Option<Span>,
    pub(super) total_timeout: Option<Span>,
    pub(super) retries: Option<u64>,
    pub(super) retry_on: Option<Failures>,
    pub(super) retry_elsewhere: Option<bool>,
    pub(super) backoff: Option<Backoff>,
    pub(super) budget: Option<Budget>,
    pub(super) retries_at_once: Option<RetriesAtOnce>,
    pub(super) balancer: Option<&'static str>,
    pub(super) slow_start: Option<Span>,
    pub(super) at_once: Option<u64>,
    pub(super) at_once_each: Option<u64>,
    pub(super) pool: Option<Pool>,
    pub(super) limit: Option<Limit>,
    pub(super) breaker: Option<Breaker>,
    pub(super) eject: Option<Ejection>,
    pub(super) eject_on: Option<Failures>,
    /// Whether a sidecar retries each of these attempts too, which a scenario cannot say.
    pub(super) hides_retries: bool,
}

/// What a port speaks, where that decides which statuses its answers have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Http,
    Grpc,
}

/// Kinds of failures: whether each of [`FAILURES`] is among them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Failures([bool; 5]);

const FAILURES: [&str; 5] = ["refused", "reset", "timeout", "overloaded", "error"];

impl Failures {
    pub(super) const ALL: Self = Self([true; 5]);

    /// The kinds with these names; none if there is no name.
    pub(super) fn named(names: &[&str]) -> Option<Self> {
        (!names.is_empty()).then(|| Self(FAILURES.map(|kind| names.contains(&kind))))
    }

    /// The same if timeouts come as answers with the status 503. None if nothing is left.
    pub(super) fn with_timeouts_as_answers(self) -> Option<Self> {
        let [refused, reset, _, overloaded, error] = self.0;
        Some(Self([refused, reset, overloaded, overloaded, error])).filter(|kinds| kinds.0.contains(&true))
    }

    /// The kinds that an answer with this status of HTTP or gRPC stands for. A service never answers that it was silent or unreachable.
    pub(super) fn of_status(status: &str) -> &'static [&'static str] {
        match status {
            "503" | "429" | "unavailable" | "resource-exhausted" => &["overloaded"],
            "500" | "internal" => &["error"],
            _ => &[],
        }
    }

    /// The kinds that a `retry_on` of Envoy or Istio means, such as `connect-failure,503`. None if it names none that is simulated.
    pub(super) fn of_envoy(conditions: &str, protocol: Option<Protocol>) -> Option<Self> {
        // An answer of gRPC has the HTTP status 200, whatever has failed.
        let is_grpc = protocol == Some(Protocol::Grpc);
        let kinds = |condition: &str| -> &'static [&'static str] {
            match condition.trim() {
                "connect-failure" | "reset-before-request" => &["refused"],
                "reset" => &["refused", "reset", "timeout"],
                "gateway-error" | "5xx" if is_grpc => &["refused", "reset", "timeout"],
                "gateway-error" => &["refused", "reset", "timeout", "overloaded"],
                "5xx" => &FAILURES,
                status if protocol.is_some() && is_grpc == status.starts_with(char::is_numeric) => &[],
                status => Self::of_status(status),
            }
        };
        Self::named(&conditions.split(',').flat_map(kinds).copied().collect::<Vec<_>>())
    }

    /// The kinds that a `next_upstream` of nginx names.
    pub(super) fn of_nginx(conditions: &str) -> Option<Vec<&'static str>> {
        let mut kinds = Vec::new();
        for condition in conditions.split_whitespace() {
            match condition {
                "off" => return Some(Vec::new()),
                "on" => kinds.push("refused"),
                "error" => kinds.extend(["refused", "reset"]),
                "timeout" => kinds.push("timeout"),
                "invalid_header" | "non_idempotent" => {}
                status => kinds.extend(Self::of_status(status.strip_prefix("http_")?)),
            }
        }
        Some(kinds)
    }

    /// What counts for `max_fails` of nginx: an attempt without an answer, and an answer that is `retried`.
    pub(super) fn counted_by_nginx(retried: Option<Self>) -> Self {
        let [.., overloaded, error] = retried.map_or([false; 5], |kinds| kinds.0);
        Self([true, true, true, overloaded, error])
    }

    fn written(self) -> Value {
        FAILURES
            .into_iter()
            .zip(self.0)
            .filter_map(|(kind, is_named)| is_named.then_some(kind))
            .collect::<Vec<_>>()
            .into()
    }
}

impl Policy {
    /// These settings, and `others` for what they leave out.
    pub(super) fn or(self, others: Self) -> Self {
        Self {
            profile: self.profile.or(others.profile),
            timeout: self.timeout.or(others.timeout),
            total_timeout: self.total_timeout.or(others.total_timeout),
            retries: self.retries.or(others.retries),
            retry_on: self.retry_on.or(others.retry_on),
            retry_elsewhere: self.retry_elsewhere.or(others.retry_elsewhere),
            backoff: self.backoff.or(others.backoff),
            budget: self.budget.or(others.budget),
            retries_at_once: self.retries_at_once.or(others.retries_at_once),
            balancer: self.balancer.or(others.balancer),
            slow_start: self.slow_start.or(others.slow_start),
            at_once: self.at_once.or(others.at_once),
            at_once_each: self.at_once_each.or(others.at_once_each),
            pool: self.pool.or(others.pool),
            limit: self.limit.or(others.limit),
            breaker: self.breaker.or(others.breaker),
            eject: self.eject.or(others.eject),
            eject_on: self.eject_on.or(others.eject_on),
            hides_retries: self.hides_retries || others.hides_retries,
        }
    }

    /// The settings of a program whose calls pass a sidecar with these rules. Each of its attempts is a whole call to that.
    pub(super) fn through(self, sidecar: Self) -> Self {
        if sidecar.profile.is_none() {
            return self.or(sidecar);
        }
        let shortest = |times: &[Option<Span>]| times.iter().flatten().min().copied();
        let is_retried = sidecar.retries > Some(0);
        if self.retries > Some(0) {
            let of_sidecar = if is_retried { sidecar.total_timeout } else { sidecar.total_timeout.or(sidecar.timeout) };
            let of_retries = Self { retry_on: self.profile.is_none().then_some(Failures::ALL), ..Self::default() };
            let Self { profile, balancer, slow_start, at_once, pool, eject, .. } = sidecar;
            let others = Self { profile, balancer, slow_start, at_once, pool, eject, ..of_retries };
            return Self { timeout: shortest(&[self.timeout, of_sidecar]), hides_retries: is_retried, ..self }
                .or(others);
        }
        if !is_retried {
            return Self { timeout: shortest(&[self.timeout, sidecar.timeout]), ..self }.or(sidecar);
        }
        let own = self.timeout.filter(|timeout| *timeout != NO_TIMEOUT);
        let total_timeout = shortest(&[own, self.total_timeout, sidecar.total_timeout]);
        let Self { at_once, pool, limit, breaker, .. } = self;
        Self { total_timeout, at_once, pool, limit, breaker, ..Self::default() }.or(sidecar)
    }

    /// Sets the limits of a proxy that speaks HTTP/1: a request has a connection or waits for one, and is refused if too many wait.
    pub(super) fn limit_connections(&mut self, connections: u64, waiting: Option<u64>) {
        let held = waiting.map(|waiting| connections.saturating_add(waiting));
        self.at_once = [self.at_once, held].into_iter().flatten().min();
        if self.at_once.is_none_or(|most| most > connections) {
            // A proxy balances each request, and a pool only each new connection. So these are never used again.
            let lifetime = Some(Span::from_micros(1));
            self.pool = Some(Pool { size: clamped(connections).max(1), wait: NO_TIMEOUT, lifetime, ..Pool::default() });
        }
    }

    /// Keeps the part of an upstream's limits and retries that belongs to some of its servers. They have `part` of the weight `whole`.
    pub(super) fn keep_part_of_limits(&mut self, servers: u64, part: u64, whole: u64) {
        let share = |all: u64| (u128::from(all) * u128::from(part)).div_ceil(whole.max(1).into()).max(1) as u64;
        let each = self.at_once_each;
        let own = |all: u64| each.map_or(share(all), |each| each.saturating_mul(servers).min(all));
        match &mut self.pool {
            Some(pool) => {
                pool.size = clamped(own(pool.size.into()));
                self.at_once = self.at_once.map(share);
            }
            None => self.at_once = self.at_once.map(own),
        }
        if self.retry_elsewhere == Some(true) {
            self.retries = self.retries.map(|retries| retries.min(servers - 1));
        }
        // While these servers are out, the proxy has others.
        if let Some(eject) = self.eject.as_mut().filter(|_| self.eject_on.is_some()) {
            eject.panic = Some(crate::numbers::percent(1));
        }
        self.at_once_each = each.filter(|_| servers > 1);
        if let Some(limit) = &mut self.limit {
            limit.rate = crate::numbers::rate(share(limit.rate.as_millihertz())).parse().unwrap_or(limit.rate);
            limit.burst = clamped(share(limit.burst.into()));
        }
    }

    /// Whether a file or a product says how long the caller waits.
    pub(super) fn has_timeout(&self) -> bool {
        self.profile.is_some() || self.timeout.is_some() || self.total_timeout.is_some()
    }

    /// The settings as a scenario has them, such as `retries = 2`.
    pub(super) fn written(&self) -> Vec<String> {
        self.settings().iter().map(|(key, value)| format!("{key} = {value}")).collect()
    }

    pub(super) fn settings(&self) -> Table {
        // An attempt ends with its call. One that has no timeout of its own must not get the default.
        let attempt = [self.timeout, self.total_timeout].into_iter().flatten().min();
        let if_retried = |value: Option<Value>| value.filter(|_| self.retries != Some(0));
        let is_by_key = matches!(self.balancer, Some("ring-hash" | "maglev"));
        let backoff = self.backoff.filter(|waits| !waits.first.is_zero());
        let pool = self.pool.map(|pool| Pool { wait: pool.wait.max(SHORTEST_TIMEOUT), ..pool });
        let eject = self.eject.map(|eject| {
            let [rest, longest, every] = [eject.rest, eject.longest, eject.every].map(above_zero);
            Ejection { rest, longest, every, ..eject }
        });
        table([
            ("profile", self.profile.map(value)),
            ("timeout", attempt.map(timeout)),
            ("total_timeout", self.total_timeout.map(timeout)),
            ("retries", self.retries.map(clamped).map(value)),
            ("retry_on", if_retried(self.retry_on.map(Failures::written))),
            ("retry_elsewhere", if_retried(self.retry_elsewhere.map(value))),
            ("backoff", if_retried(backoff.map(|it| concise(Brief(it), &["first"])))),
            ("budget", if_retried(self.budget.map(|it| concise(it, &["share", "burst"])))),
            ("retries_at_once", if_retried(self.retries_at_once.map(|it| concise(Brief(it), &["least"])))),
            ("balancer", self.balancer.map(value)),
            ("slow_start", above_zero(self.slow_start).filter(|_| !is_by_key).map(value)),
            ("at_once", self.at_once.filter(|most| *most > 0).map(clamped).map(value)),
            ("at_once_each", self.at_once_each.map(clamped).map(value)),
            ("pool", pool.map(|it| concise(it, &["size", "wait"]))),
            ("limit", self.limit.map(|it| concise(it, &["rate", "burst"]))),
            ("breaker", self.breaker.map(|it| concise(it, &["rest"]))),
            ("eject", eject.map(value)),
            ("eject_on", eject.and(self.eject_on).map(Failures::written)),
        ])
    }
}

/// Envoy's backoff, which is at most ten times as long as its base.
pub(super) fn backoff_of_envoy(base: Span) -> Backoff {
    Backoff { first: base, most: base.times(10), jitter: true, factor: None }
}

/// No answer comes sooner than a millisecond, and a scenario refuses a timeout that none can meet.
const SHORTEST_TIMEOUT: Span = Span::from_millis(1);

fn timeout(time: Span) -> Value {
    if time == NO_TIMEOUT { "none".into() } else { value(time.max(SHORTEST_TIMEOUT)) }
}

/// Products take 0 for a time that is not set, and a scenario refuses it.
fn above_zero(time: Option<Span>) -> Option<Span> {
    time.filter(|time| !time.is_zero())
}
