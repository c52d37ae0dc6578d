//! The settings of single policies: balancers, retries, breakers, ejection and rate limits.

use super::brief::{Short, brief_settings, number_or_text};
use faultlab_core::engine::{Factor, Rate, Share, Span};
use faultlab_policy::calling::{self, Choose, Jitter, Rates, Recent};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

/// Why an attempt has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Failure {
    /// The connection was refused: the instance is down, or not ready. It has not seen the request.
    Refused,
    /// The connection was reset: the instance crashed or stopped while it had the request.
    Reset,
    /// No answer came in time.
    Timeout,
    /// The instance turned the request down: it is full, sheds load or has reached a limit (HTTP 503 or 429).
    Overloaded,
    /// The application has failed, or a call that it needs (HTTP 500).
    Error,
}

impl Failure {
    pub const ALL: &'static [Self] = &[Self::Refused, Self::Reset, Self::Timeout, Self::Overloaded, Self::Error];
}

/// A set of kinds of failure. A file has it as a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(from = "Vec<Failure>", into = "Vec<Failure>")]
pub struct Failures(u8);

impl Failures {
    pub const ALL: Self = Self((1 << Failure::ALL.len()) - 1);

    pub fn of(kinds: &[Failure]) -> Self {
        Self(kinds.iter().fold(0, |bits, kind| bits | 1 << *kind as u8))
    }

    pub fn contains(self, kind: Failure) -> bool {
        self.0 & 1 << kind as u8 != 0
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }
}

impl From<Vec<Failure>> for Failures {
    fn from(kinds: Vec<Failure>) -> Self {
        Self::of(&kinds)
    }
}

impl From<Failures> for Vec<Failure> {
    fn from(set: Failures) -> Self {
        Failure::ALL.iter().copied().filter(|kind| set.contains(*kind)).collect()
    }
}

impl JsonSchema for Failures {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        Vec::<Failure>::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        Vec::<Failure>::json_schema(generator)
    }
}

/// Which instance is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Balancing {
    /// The first that is ready.
    First,
    /// A random one.
    Random,
    /// One after the other.
    RoundRobin,
    /// Of two random ones the one with fewer open requests.
    LeastOfTwo,
    /// The one with the fewest open requests.
    Least,
    /// Of two random ones the one that answers sooner and has fewer open requests: go-zero.
    P2cEwma,
    /// Of two random ones the one with the lower peak latency, weighted by its open requests: Linkerd.
    PeakEwma,
    /// The one that owns the key of the request.
    RingHash,
    /// The same by Maglev's table, which spreads keys more evenly than a ring.
    Maglev,
    /// One after the other, each as often as the service's `weights` say: nginx.
    WeightedRoundRobin,
    /// A random one for as long as the connection lasts: HTTP/2 behind a balancer of connections, such as kube-proxy.
    PerConnection,
}

impl Balancing {
    /// The policy; `None` for those that go by keys, weights or connections.
    pub fn choose(self) -> Option<Choose> {
        Some(match self {
            Self::First => Choose::First,
            Self::Random => Choose::Random,
            Self::RoundRobin => Choose::RoundRobin,
            Self::LeastOfTwo => Choose::LeastOf(2),
            Self::Least => Choose::Least,
            Self::P2cEwma => Choose::P2cEwma,
            Self::PeakEwma => Choose::PeakEwma,
            Self::RingHash | Self::Maglev | Self::WeightedRoundRobin | Self::PerConnection => return None,
        })
    }

    /// Whether the key of a request chooses the instance.
    pub fn is_by_key(self) -> bool {
        matches!(self, Self::RingHash | Self::Maglev)
    }
}

/// A breaker that drops a share of the requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Throttling {
    /// That of Google's book on site reliability: at most twice as many requests as were accepted.
    Google,
    /// That of go-zero.
    GoZero,
}

brief_settings! {
    /// How long a caller waits before it asks again.
    pub struct Backoff, as in "\"25ms\" or { first = \"25ms\", most = \"1s\" }" {
        /// The first wait.
        first: Span = Span::from_millis(25);
        /// The longest wait of all.
        most: Span = Span::from_secs(10);
        /// Whether a random part of each wait is left out, so that callers do not come back together.
        jitter: bool = false;
        /// How many times as long each wait is as the one before: 2.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schemars(with = "Option<f64>")]
        factor: Option<Factor> = None;
    }
}

impl Backoff {
    pub fn policy(self) -> calling::Backoff {
        let jitter = if self.jitter { Jitter::Full } else { Jitter::None };
        let percent = self.factor.map_or(200, |factor| (factor.as_thousandths() / 10).try_into().unwrap_or(u32::MAX));
        calling::Backoff::exponential(self.first, self.most).with_factor(percent).with_jitter(jitter)
    }
}

brief_settings! {
    /// How many retries a caller makes at most.
    pub struct Budget, as in "\"10%\" or { share = \"20%\", least = \"10/s\" }" {
        /// As a share of its requests.
        share: Share = Share::from_ppm(100_000);
        /// So many are made in any case.
        least: Rate = Rate::per_second(0);
        /// So many can be saved up.
        burst: u32 = 10;
    }
}

brief_settings! {
    /// How many retries a caller has under way at once.
    pub struct RetriesAtOnce, as in "3 or { least = 3, share = \"20%\" }" {
        /// So many in any case.
        least: u32 = 3;
        /// More if they are at most this share of the calls under way.
        share: Share = Share::NEVER;
    }
}

brief_settings! {
    /// The connections that a caller keeps to a service.
    #[derive(Hash)]
    pub struct Pool, as in "10 or { size = 10, wait = \"30s\", lifetime = \"30m\" }" {
        /// How many there may be.
        size: u32 = 10;
        /// How long a call waits for a free one before it fails, or "none". The `timeout` begins after this wait.
        #[serde(with = "super::timeout")]
        #[schemars(with = "super::timeout::Written")]
        wait: Span = Span::from_secs(30);
        /// From which age on a connection is not used again: never.
        #[serde(skip_serializing_if = "Option::is_none")]
        lifetime: Option<Span> = None;
        /// After which time the caller closes an idle connection: never.
        #[serde(skip_serializing_if = "Option::is_none")]
        idle_timeout: Option<Span> = None;
        /// How long it takes the caller to notice that the service has closed an idle connection, or "none" if it never does. A request
        /// that is sent meanwhile is reset.
        #[serde(with = "super::timeout")]
        #[schemars(with = "super::timeout::Written")]
        notices_after: Span = Span::from_millis(2);
        /// Whether a connection is closed after an error of the application, such as that of a read-only replica.
        close_on_error: bool = false;
    }
}

brief_settings! {
    /// When a caller stops asking a service. With `failure_rate` or `slow_call` it counts rates, as resilience4j does.
    #[schemars(extend("patternProperties" = { "^cooldown$": { "type": "string" } }))]
    pub struct Breaker, as in "5, { failures = 5, rest = \"5s\" } or { failure_rate = \"50%\" }" {
        /// After so many failures in a row, unless it counts rates.
        failures: u32 = 5;
        /// How long it does not ask, also written `cooldown`. Then one request, or its `probes`, try whether the service works again.
        #[serde(alias = "cooldown")]
        rest: Span = Span::from_secs(5);
        /// At which share of failed calls it opens: 50%, if it counts rates.
        #[serde(skip_serializing_if = "Option::is_none")]
        failure_rate: Option<Share> = None;
        /// Above which time a call is slow. It counts when it has ended.
        #[serde(skip_serializing_if = "Option::is_none")]
        slow_call: Option<Span> = None;
        /// At which share of slow calls it opens: 100%.
        #[serde(skip_serializing_if = "Option::is_none")]
        slow_rate: Option<Share> = None;
        /// Which calls the rates are about: the last 100, or those of a time such as "10s".
        #[serde(skip_serializing_if = "Option::is_none")]
        window: Option<BreakerWindow> = None;
        /// How many calls the rates need: 100, or a full window of calls.
        #[serde(skip_serializing_if = "Option::is_none")]
        least: Option<u32> = None;
        /// How many calls try after the cooldown. Their rates decide whether it closes: 10.
        #[serde(skip_serializing_if = "Option::is_none")]
        probes: Option<u32> = None;
    }
}

impl Breaker {
    /// Whether it counts rates, and not failures in a row.
    pub fn counts_rates(&self) -> bool {
        self.failure_rate.is_some() || self.slow_call.is_some()
    }

    pub fn policy(self) -> calling::Breaker {
        if !self.counts_rates() {
            return calling::Breaker::new(self.failures, self.rest);
        }
        let mut rates = Rates::default();
        rates.failures = self.failure_rate.unwrap_or(rates.failures);
        rates.slow = self.slow_call.map(|above| (above, self.slow_rate.unwrap_or(Share::ALWAYS)));
        rates.least = self.least.unwrap_or(rates.least);
        rates.window = match self.window {
            Some(BreakerWindow::Calls(calls)) => Recent::Calls(calls),
            Some(BreakerWindow::Time(time)) => Recent::Time(time),
            None => rates.window,
        };
        let breaker = calling::Breaker::by_rates(rates, self.rest);
        match self.probes {
            Some(probes) => breaker.with_probes(probes),
            None => breaker,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BreakerWindow {
    /// The last so many.
    Calls(u32),
    Time(Span),
}

impl FromStr for BreakerWindow {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match (text.parse::<u32>(), text.parse::<Span>()) {
            (Ok(calls), _) if calls > 0 => Ok(Self::Calls(calls)),
            (_, Ok(time)) if !time.is_zero() => Ok(Self::Time(time)),
            _ => Err(format!("`{text}` is no window: write a number of calls such as 100, or a time such as \"10s\"")),
        }
    }
}

impl fmt::Display for BreakerWindow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Calls(calls) => calls.fmt(f),
            Self::Time(time) => time.fmt(f),
        }
    }
}

number_or_text! { BreakerWindow, as in "a number of calls such as 100, or a time such as \"10s\"" }

/// When a caller leaves out an instance. What is left out has the default of the call's `profile`, or the one that its text names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(extend("patternProperties" = { "^cooldown$": { "type": "string" } }))]
pub struct Ejection {
    /// After so many failures of it in a row: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failures: Option<u32>,
    /// How long it is left out the first time, also written `cooldown`: 30s. The n-th time it is n times as long.
    #[serde(alias = "cooldown", skip_serializing_if = "Option::is_none")]
    pub rest: Option<Span>,
    /// How long it is left out at most: 5m.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub longest: Option<Span>,
    /// The share of instances that are left out at most: 10%.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub most: Option<Share>,
    /// Whether one may be left out although it is more than that share: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub always_one: Option<bool>,
    /// Whether an instance is also left out if it fails far more of its requests than the others: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by_rate: Option<bool>,
    /// How often the caller compares rates and takes instances back. If left out, it compares every 10s, and an instance returns as soon
    /// as its rest is over.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub every: Option<Span>,
    /// If less than this share of the instances is left, all are asked again: 50%. With "0%" calls fail when none is left.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub panic: Option<Share>,
    /// Whether one failure of an instance that has returned leaves it out again, for twice as long: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probation: Option<bool>,
}

impl Ejection {
    /// These settings, and `others` for what they leave out.
    pub fn or(self, others: Self) -> Self {
        Self {
            failures: self.failures.or(others.failures),
            rest: self.rest.or(others.rest),
            longest: self.longest.or(others.longest),
            most: self.most.or(others.most),
            always_one: self.always_one.or(others.always_one),
            by_rate: self.by_rate.or(others.by_rate),
            every: self.every.or(others.every),
            panic: self.panic.or(others.panic),
            probation: self.probation.or(others.probation),
        }
    }

    pub fn policy(self) -> calling::Ejection {
        let mut rules = calling::Ejection::default();
        rules.in_a_row = self.failures.unwrap_or(rules.in_a_row);
        rules.first = self.rest.unwrap_or(rules.first);
        rules.most = self.longest.unwrap_or(rules.most);
        rules.share = self.most.unwrap_or(rules.share);
        rules.always_one = self.always_one.unwrap_or(rules.always_one);
        rules.every = self.every.unwrap_or(rules.every);
        rules.returns_at_look = self.every.is_some();
        rules.panic = self.panic.unwrap_or(rules.panic);
        rules.probation = self.probation.unwrap_or(rules.probation);
        if self.by_rate != Some(true) {
            rules.deviations = 0;
        }
        rules
    }
}

impl Short for Ejection {
    const EXPECTS: &'static str = "5, { failures = 5, rest = \"30s\", most = \"10%\" }, or {} for the defaults";

    fn read(text: &str) -> Result<Self, String> {
        let failures =
            text.parse().map_err(|_| format!("`{text}` is neither of its forms: write {}", Self::EXPECTS))?;
        Ok(Self { failures: Some(failures), ..Self::default() })
    }

    fn write(&self) -> Option<String> {
        let failures = self.failures.filter(|_| *self == Self { failures: self.failures, ..Self::default() })?;
        Some(failures.to_string())
    }
}

brief_settings! {
    /// How often something is let through.
    pub struct Limit, as in "\"100/s\" or { rate = \"100/s\", burst = 10 }" {
        /// The rate that is let through in the long run.
        rate: Rate = Rate::per_second(100);
        /// So many at once. In a leaky bucket so many may wait.
        burst: u32 = 10;
        /// The rule: "token-bucket", "leaky-bucket", which spaces requests evenly, or "coarse-bucket", which fills once a second.
        kind: LimitKind = LimitKind::TokenBucket;
    }
}

/// The rule of a rate limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LimitKind {
    /// Tokens come evenly. A request takes one, or is refused.
    TokenBucket,
    /// Requests wait for their turn, and are refused if too many wait: nginx's `limit_req`.
    LeakyBucket,
    /// The tokens of a second all come at its beginning: go-zero's `TokenLimiter`.
    CoarseBucket,
}
