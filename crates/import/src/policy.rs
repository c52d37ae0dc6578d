//! How a call is made, as far as the files say it. What they leave out has the default of the pattern.

use faultlab_core::engine::{Rate, Share, Span};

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
    pub(super) retries_at_once: Option<Budget>,
    pub(super) balancer: Option<&'static str>,
    pub(super) slow_start: Option<Span>,
    pub(super) at_once: Option<u64>,
    pub(super) at_once_each: Option<u64>,
    pub(super) pool: Option<Pool>,
    pub(super) limit: Option<Limit>,
    pub(super) breaker: Option<Breaker>,
    pub(super) eject: Option<Ejection>,
    /// Whether a sidecar retries each of these attempts too, which a scenario cannot say.
    pub(super) hides_retries: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Backoff {
    pub(super) first: Span,
    pub(super) most: Option<Span>,
    pub(super) jitter: bool,
}

/// A bound on retries: so many in any case, and more up to a share of the calls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Budget {
    pub(super) least: u64,
    pub(super) percent: u64,
}

/// The connections that a caller keeps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Pool {
    pub(super) size: u64,
    pub(super) wait: Option<Span>,
    pub(super) lifetime: Option<Span>,
    pub(super) idle_timeout: Option<Span>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Limit {
    pub(super) rate: Rate,
    pub(super) burst: u64,
    pub(super) kind: Option<&'static str>,
}

/// A breaker that counts rates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Breaker {
    pub(super) failure_percent: u64,
    /// From which time on a call is slow, and at how many percent of such calls it opens.
    pub(super) slow: Option<(Span, u64)>,
    pub(super) window: Window,
    pub(super) least: u64,
    pub(super) rest: Span,
    pub(super) probes: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Window {
    Calls(u64),
    Time(Span),
}

/// When a caller leaves out an instance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Ejection {
    /// With 0, no number of failures in a row ejects.
    pub(super) failures: Option<u64>,
    pub(super) rest: Option<Span>,
    pub(super) longest: Option<Span>,
    pub(super) every: Option<Span>,
    pub(super) most_percent: Option<u64>,
    pub(super) panic_percent: Option<u64>,
    pub(super) always_one: Option<bool>,
    pub(super) by_rate: Option<bool>,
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

    fn written(self) -> String {
        let named = FAILURES.iter().zip(self.0).filter(|(_, is_named)| *is_named);
        format!("[{}]", named.map(|(kind, _)| format!("\"{kind}\"")).collect::<Vec<_>>().join(", "))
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
            self.pool = Some(Pool { size: connections, wait: Some(NO_TIMEOUT), lifetime, ..Pool::default() });
        }
    }

    /// Keeps the part of an upstream's limits and retries that belongs to some of its servers. They have `part` of the weight `whole`.
    pub(super) fn keep_part_of_limits(&mut self, servers: u64, part: u64, whole: u64) {
        let share = |all: u64| (u128::from(all) * u128::from(part)).div_ceil(whole.max(1).into()).max(1) as u64;
        let each = self.at_once_each;
        let own = |all: u64| each.map_or(share(all), |each| each.saturating_mul(servers).min(all));
        match &mut self.pool {
            Some(pool) => {
                pool.size = own(pool.size);
                self.at_once = self.at_once.map(share);
            }
            None => self.at_once = self.at_once.map(own),
        }
        if self.retry_elsewhere == Some(true) {
            self.retries = self.retries.map(|retries| retries.min(servers - 1));
        }
        self.at_once_each = each.filter(|_| servers > 1);
        if let Some(limit) = &mut self.limit {
            limit.rate = crate::numbers::rate(share(limit.rate.as_millihertz())).parse().unwrap_or(limit.rate);
            limit.burst = share(limit.burst);
        }
    }

    /// Whether a file or a product says how long the caller waits.
    pub(super) fn has_timeout(&self) -> bool {
        self.profile.is_some() || self.timeout.is_some() || self.total_timeout.is_some()
    }

    /// The settings as a scenario has them, such as `retries = 2`.
    pub(super) fn written(&self) -> Vec<String> {
        // An attempt ends with its call. One that has no timeout of its own must not get the default.
        let attempt = [self.timeout, self.total_timeout].into_iter().flatten().min();
        let is_retried = self.retries != Some(0);
        let if_retried = |value: Option<String>| value.filter(|_| is_retried);
        let is_by_key = matches!(self.balancer, Some("ring-hash" | "maglev"));
        pairs([
            ("profile", self.profile.map(quoted)),
            ("timeout", attempt.map(timeout)),
            ("total_timeout", self.total_timeout.map(timeout)),
            ("retries", self.retries.map(number)),
            ("retry_on", if_retried(self.retry_on.map(Failures::written))),
            ("retry_elsewhere", if_retried(self.retry_elsewhere.map(|flag| flag.to_string()))),
            ("backoff", if_retried(self.backoff.filter(|waits| !waits.first.is_zero()).map(Backoff::written))),
            ("budget", if_retried(self.budget.map(Budget::per_second))),
            ("retries_at_once", if_retried(self.retries_at_once.map(Budget::at_once))),
            ("balancer", self.balancer.map(quoted)),
            ("slow_start", above_zero(self.slow_start).filter(|_| !is_by_key)),
            ("at_once", self.at_once.filter(|most| *most > 0).map(number)),
            ("at_once_each", self.at_once_each.map(number)),
            ("pool", self.pool.map(Pool::written)),
            ("limit", self.limit.map(Limit::written)),
            ("breaker", self.breaker.map(Breaker::written)),
            ("eject", self.eject.map(Ejection::written)),
        ])
    }
}

impl Backoff {
    /// Envoy's, which is at most ten times as long as its base.
    pub(super) fn of_envoy(base: Span) -> Self {
        Self { first: base, most: Some(base.times(10)), jitter: true }
    }

    fn written(self) -> String {
        let jitter = self.jitter.then(|| "true".to_owned());
        brief(pairs([("first", Some(quoted(self.first))), ("most", self.most.map(quoted)), ("jitter", jitter)]))
    }
}

impl Budget {
    /// Linkerd saves up the retries of ten seconds.
    fn per_second(self) -> String {
        let least = self.least.min(1_000_000);
        table(&pairs([
            ("share", Some(percent(self.percent))),
            ("least", (least > 0).then(|| format!("\"{least}/s\""))),
            ("burst", Some(number(least.max(1) * 10))),
        ]))
    }

    fn at_once(self) -> String {
        brief(pairs([
            ("least", Some(number(self.least))),
            ("share", (self.percent > 0).then(|| percent(self.percent))),
        ]))
    }
}

impl Pool {
    fn written(self) -> String {
        brief(pairs([
            ("size", Some(number(self.size.max(1)))),
            ("wait", self.wait.map(timeout)),
            ("lifetime", above_zero(self.lifetime)),
            ("idle_timeout", above_zero(self.idle_timeout)),
        ]))
    }
}

impl Limit {
    pub(super) fn written(self) -> String {
        let burst = number(self.burst.max(1));
        table(&pairs([("rate", Some(quoted(self.rate))), ("burst", Some(burst)), ("kind", self.kind.map(quoted))]))
    }
}

impl Breaker {
    fn written(self) -> String {
        let window = match self.window {
            Window::Calls(calls) => number(calls.max(1)),
            Window::Time(time) => quoted(time.max(Span::from_secs(1))),
        };
        table(&pairs([
            ("failure_rate", Some(percent(self.failure_percent.max(1)))),
            ("slow_call", self.slow.map(|(time, _)| quoted(time))),
            ("slow_rate", self.slow.map(|(_, rate)| percent(rate.max(1)))),
            ("window", Some(window)),
            ("least", Some(number(self.least))),
            ("rest", Some(quoted(self.rest))),
            ("probes", Some(number(self.probes.max(1)))),
        ]))
    }
}

impl Ejection {
    fn written(self) -> String {
        table(&pairs([
            ("failures", self.failures.map(number)),
            ("rest", above_zero(self.rest)),
            ("longest", above_zero(self.longest)),
            ("every", above_zero(self.every)),
            ("most", self.most_percent.map(percent)),
            ("panic", self.panic_percent.map(percent)),
            ("always_one", self.always_one.map(|flag| flag.to_string())),
            ("by_rate", self.by_rate.map(|flag| flag.to_string())),
        ]))
    }
}

pub(super) fn pairs<const N: usize>(fields: [(&str, Option<String>); N]) -> Vec<String> {
    fields.into_iter().filter_map(|(key, value)| Some(format!("{key} = {}", value?))).collect()
}

/// An inline table of TOML.
pub(super) fn table(pairs: &[String]) -> String {
    if pairs.is_empty() { "{}".to_owned() } else { format!("{{ {} }}", pairs.join(", ")) }
}

/// The same, or only its first value if there is no other.
fn brief(pairs: Vec<String>) -> String {
    let only = pairs[0].split_once(" = ").filter(|_| pairs.len() == 1);
    only.map_or_else(|| table(&pairs), |(_, value)| value.to_owned())
}

pub(super) fn quoted(value: impl std::fmt::Display) -> String {
    format!("\"{value}\"")
}

fn above_zero(time: Option<Span>) -> Option<String> {
    time.filter(|time| !time.is_zero()).map(quoted)
}

/// No answer comes sooner than a millisecond, and a scenario refuses a timeout that none can meet.
fn timeout(time: Span) -> String {
    if time == NO_TIMEOUT { quoted("none") } else { quoted(time.max(Span::from_millis(1))) }
}

pub(super) fn number(number: u64) -> String {
    number.min(u64::from(u32::MAX)).to_string()
}

pub(super) fn percent(percent: u64) -> String {
    quoted(Share::from_ppm(percent.min(100) as u32 * 10_000))
}
