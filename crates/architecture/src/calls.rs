//! How services are called: `[config.calls]`, and what an entry of `calls` says differently.

use super::brief::{Brief, Short};
use super::profile::CallProfile;
use faultlab_core::engine::{Share, Span};
use faultlab_policy::calling::{self, Jitter};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{SeqAccess, Visitor, value::SeqAccessDeserializer};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

pub use super::policies::*;

/// Makes the two tables that say how a service is called: for all calls, and for one of them. serde cannot join tables that refuse
/// unknown keys.
macro_rules! call_settings {
    ($($(#[$doc:meta])+ $field:ident: $kind:ty;)*) => {
        /// How services are called, by clients and by each other. What is left out has the default that its text names.
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        pub struct CallSettings {
            $($(#[$doc])+ #[serde(skip_serializing_if = "Option::is_none")] pub $field: Option<$kind>,)*
        }

        /// One call that a request needs.
        #[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
        #[serde(deny_unknown_fields)]
        pub struct Call {
            /// The service, one of its endpoints, or a queue: "orders" or "orders/pay".
            #[serde(default, skip_serializing_if = "String::is_empty")]
            pub to: String,
            /// In place of `to`: several of them with weights, of which each call takes one, as in { v1 = 90, v2 = 10 }.
            #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
            pub one_of: BTreeMap<String, u32>,
            /// The share of requests that need it. A request that needs it does so in each of its retries.
            #[serde(default = "always", skip_serializing_if = "is_always")]
            pub share: Share,
            /// How many times it is made, all at once.
            #[serde(default = "once", skip_serializing_if = "is_once")]
            pub times: u32,
            /// Whether the request goes on without it if it fails.
            #[serde(default, skip_serializing_if = "std::ops::Not::not")]
            pub optional: bool,
            $($(#[$doc])+ #[serde(default, skip_serializing_if = "Option::is_none")] pub $field: Option<$kind>,)*
        }

        impl Call {
            /// A call of this service with the usual settings.
            pub fn to(name: impl Into<String>) -> Self {
                let one_of = BTreeMap::new();
                Self { to: name.into(), one_of, share: Share::ALWAYS, times: 1, optional: false, $($field: None,)* }
            }

            /// What it says about how it is made.
            pub fn settings(&self) -> CallSettings {
                CallSettings { $($field: self.$field,)* }
            }

            /// The same call, made in this way.
            pub fn with(self, settings: &CallSettings) -> Self {
                Self { $($field: settings.$field,)* ..self }
            }
        }

        impl CallSettings {
            /// These settings, and `others` for what they leave out.
            pub fn or(&self, others: &Self) -> Self {
                Self { $($field: self.$field.or(others.$field),)* }
            }
        }
    };
}

call_settings! {
    /// The product whose defaults apply to what is left out: "go-zero", "grpc-go", "envoy", "istio" or "linkerd".
    profile: CallProfile;
    /// How long a caller waits for the answer to each attempt, or "none": 1s, or `total_timeout` if that is set.
    #[serde(with = "super::timeout::optional")]
    #[schemars(with = "Option<super::timeout::Written>")]
    timeout: Span;
    /// How long the whole call may take, with all its retries and the waits between them: no bound.
    #[serde(with = "super::timeout::optional")]
    #[schemars(with = "Option<super::timeout::Written>")]
    total_timeout: Span;
    /// How often a caller asks again: 0.
    retries: u32;
    /// After which kinds of failure it asks again: ["refused", "reset", "timeout", "overloaded", "error"].
    retry_on: Failures;
    /// Whether a retry avoids the instance that has just failed: false.
    retry_elsewhere: bool;
    /// How long it waits before it asks again, as in "25ms" or { first = "25ms", most = "1s" }: not at all.
    backoff: Brief<Backoff>;
    /// The most retries as a share of the requests, as in "10%" or { share = "20%", least = "10/s" }: no bound.
    budget: Brief<Budget>;
    /// How many retries of a service a caller has under way at once, as in 3 or { least = 3, share = "20%" }: no bound.
    retries_at_once: Brief<RetriesAtOnce>;
    /// After how long a caller asks a second instance as well, and takes the first answer: never.
    hedge: Span;
    /// Which instance is asked: "first", "random", "round-robin" (the default), "least-of-two", "least", "p2c-ewma", "peak-ewma",
    /// "weighted-round-robin", "per-connection", or "ring-hash" and "maglev", which send all requests for a key to the same instance.
    balancer: Balancing;
    /// After which time the balancer "per-connection" connects anew, and so chooses an instance anew: never.
    max_connection_age: Span;
    /// Within which time the share of a new instance grows from a tenth to that of the others: at once.
    slow_start: Span;
    /// Whether a caller skips an instance whose connection has failed, and how long it waits between its tries to connect again, as in
    /// "1s" or { first = "1s", most = "2m" }: it skips none.
    reconnect: Brief<Backoff>;
    /// When a caller stops asking a service: after failures in a row, as in 5 or { failures = 5, rest = "5s" }, or at a rate of failed
    /// or slow calls, as in { failure_rate = "50%", slow_call = "2s" }: never.
    breaker: Brief<Breaker>;
    /// A breaker that drops a growing share of the requests while a service fails: "google" or "go-zero".
    throttle: Throttling;
    /// After how many failures in a row a caller leaves out an instance, as in 5 or { failures = 5, rest = "30s", most = "10%" }: never.
    /// {} takes the defaults of the `profile`.
    eject: Brief<Ejection>;
    /// Which kinds of failure count for `eject`, as in ["refused", "timeout"]: all. The others count as successes.
    eject_on: Failures;
    /// How many calls of a service a caller has open at once; it fails the others immediately: no bound.
    at_once: u32;
    /// With how many open requests a caller passes over an instance, as long as another has fewer: never.
    at_once_each: u32;
    /// The connections that a caller keeps to a service, as in 10 or { size = 10, wait = "30s", lifetime = "30m" }: a new one for each
    /// request. A connection carries one request at a time, and stays with its instance.
    pool: Brief<Pool>;
    /// How often a caller asks a service at most, as in "100/s" or { rate = "100/s", burst = 10 }: no bound.
    limit: Brief<Limit>;
    /// Whether a call ends when the request that needs it has no time left, here and in every service behind: false.
    deadline: bool;
    /// Whether a caller tells an instance that it no longer needs the answer: false.
    cancel: bool;
    /// Whether a caller prefers instances in its own zone: false.
    own_zone: bool;
}

fn always() -> Share {
    Share::ALWAYS
}

fn is_always(share: &Share) -> bool {
    *share == Share::ALWAYS
}

fn once() -> u32 {
    1
}

fn is_once(times: &u32) -> bool {
    *times == 1
}

impl CallSettings {
    /// These settings, and those of their profile for what they leave out.
    pub fn with_profile(&self) -> Self {
        let Some(profile) = self.profile else { return *self };
        let mut all = self.or(&profile.call_settings());
        // A product's limit for the whole call must not cut short the attempt that the file asks for.
        if self.total_timeout.is_none() {
            all.total_timeout = all.total_timeout.map(|total| total.max(self.timeout.unwrap_or(total)));
        }
        // gRPC has one deadline for all attempts, whichever of the two settings the file uses for it.
        if self.is_grpc() {
            all.timeout = self.timeout.or(self.total_timeout).or(all.timeout);
            all.total_timeout = all.total_timeout.or(all.timeout.filter(|timeout| *timeout < Span::MAX));
        }
        // Istio retries at the same instance where keys choose it.
        if all.balancer.is_some_and(Balancing::is_by_key) {
            all.retry_elsewhere = self.retry_elsewhere;
        }
        all.eject = self.eject.map(|Brief(own)| Brief(own.or(profile.ejection())));
        all
    }

    pub fn is_grpc(&self) -> bool {
        matches!(self.profile, Some(CallProfile::GoZero | CallProfile::GrpcGo))
    }

    /// The waits between tries to connect. Those of gRPC grow and spread in its own way.
    pub fn waits_to_reconnect(&self) -> Option<calling::Backoff> {
        let Brief(backoff) = self.reconnect?;
        if !self.is_grpc() {
            return Some(backoff.policy());
        }
        let waits = Backoff { factor: backoff.factor.or("1.6".parse().ok()), ..backoff }.policy();
        Some(if backoff.jitter { waits } else { waits.with_jitter(Jitter::Around(Share::from_ppm(200_000))) })
    }

    /// How long a caller waits for the answer to one attempt.
    pub fn attempt_timeout(&self) -> Span {
        let timeout = self.timeout.or(self.total_timeout).unwrap_or(Span::from_secs(1));
        timeout.min(self.total_timeout.unwrap_or(Span::MAX))
    }
}

impl Call {
    /// The services, endpoints or queues that it may go to.
    pub fn targets(&self) -> impl Iterator<Item = &str> {
        let one = self.one_of.is_empty().then_some(self.to.as_str());
        one.into_iter().chain(self.one_of.keys().map(String::as_str))
    }

    /// Whether it may go to this service or to one of its endpoints.
    pub fn reaches(&self, service: &str) -> bool {
        self.targets().any(|name| crate::service_in(name) == service)
    }
}

impl Short for Call {
    const EXPECTS: &'static str = "the name of a service, or a table such as { to = \"inventory\", retries = 2 }";

    fn read(text: &str) -> Result<Self, String> {
        Ok(Self::to(text))
    }

    fn write(&self) -> Option<String> {
        (*self == Self::to(&*self.to)).then(|| self.to.clone())
    }
}

/// Calls that are made at once: one, or a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stage(pub Vec<Brief<Call>>);

impl Stage {
    pub fn calls(&self) -> impl Iterator<Item = &Call> {
        self.0.iter().map(|call| &call.0)
    }
}

struct OneOrMany;

impl<'de> Visitor<'de> for OneOrMany {
    type Value = Stage;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, or a list of them to call at once", Call::EXPECTS)
    }

    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<Stage, E> {
        Ok(Stage(vec![Brief(Call::to(text))]))
    }

    fn visit_map<A: serde::de::MapAccess<'de>>(self, map: A) -> Result<Stage, A::Error> {
        let call = Call::deserialize(serde::de::value::MapAccessDeserializer::new(map))?;
        Ok(Stage(vec![Brief(call)]))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, calls: A) -> Result<Stage, A::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(calls)).map(Stage)
    }
}

impl<'de> Deserialize<'de> for Stage {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(OneOrMany)
    }
}

impl Serialize for Stage {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &*self.0 {
            [one] => one.serialize(serializer),
            many => many.serialize(serializer),
        }
    }
}

impl JsonSchema for Stage {
    fn schema_name() -> Cow<'static, str> {
        "Stage".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let one = generator.subschema_for::<Brief<Call>>();
        json_schema!({ "anyOf": [one, { "type": "array", "items": one }] })
    }
}
