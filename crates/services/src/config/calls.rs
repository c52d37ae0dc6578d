//! How services are called: `[config.calls]`, and what an entry of `calls` says differently.

use super::brief::{Brief, Short, brief_settings};
use super::profile::CallProfile;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_policy::calling::Choose;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{SeqAccess, Visitor, value::SeqAccessDeserializer};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;

/// Makes the two tables that say how a service is called: for all calls, and for one of them. serde cannot join tables that refuse
/// unknown keys.
macro_rules! call_settings {
    ($($(#[doc = $doc:literal])+ $field:ident: $kind:ty;)*) => {
        /// How services are called, by clients and by each other. What is left out has the default that its text names.
        #[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        pub struct CallSettings {
            $($(#[doc = $doc])+ #[serde(skip_serializing_if = "Option::is_none")] pub $field: Option<$kind>,)*
        }

        /// One call that a request needs.
        #[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
        #[serde(deny_unknown_fields)]
        pub struct Call {
            /// The service, or one of its endpoints: "orders" or "orders/pay".
            pub to: String,
            /// The share of requests that need it.
            #[serde(default = "always", skip_serializing_if = "is_always")]
            pub share: Share,
            /// How many times it is made, all at once.
            #[serde(default = "once", skip_serializing_if = "is_once")]
            pub times: u32,
            /// Whether the request goes on without it if it fails.
            #[serde(default, skip_serializing_if = "std::ops::Not::not")]
            pub optional: bool,
            $($(#[doc = $doc])+ #[serde(default, skip_serializing_if = "Option::is_none")] pub $field: Option<$kind>,)*
        }

        impl Call {
            /// A call of this service with the usual settings.
            pub fn to(name: impl Into<String>) -> Self {
                Self { to: name.into(), share: Share::ALWAYS, times: 1, optional: false, $($field: None,)* }
            }

            /// What it says about how it is made.
            pub fn settings(&self) -> CallSettings {
                CallSettings { $($field: self.$field.clone(),)* }
            }

            /// The same call, made in this way.
            pub(in super::super) fn with(self, settings: &CallSettings) -> Self {
                Self { $($field: settings.$field.clone(),)* ..self }
            }
        }

        impl CallSettings {
            /// These settings, and `others` for what they leave out.
            pub fn or(&self, others: &Self) -> Self {
                Self { $($field: self.$field.clone().or_else(|| others.$field.clone()),)* }
            }
        }
    };
}

call_settings! {
    /// The product whose defaults apply to what is left out: "go-zero", "grpc-go", "envoy", "istio" or "linkerd".
    profile: CallProfile;
    /// How long a caller waits for each answer: 1s.
    timeout: Span;
    /// How often a caller asks again: 0.
    retries: u32;
    /// How long it waits before it asks again, as in "25ms" or { first = "25ms", most = "1s" }: not at all. Each wait may be twice as
    /// long as the one before, and a random part of it is left out.
    backoff: Brief<Backoff>;
    /// The most retries as a share of the requests, as in "10%" or { share = "20%", least = "10/s" }: no bound.
    budget: Brief<Budget>;
    /// How many retries of a service a caller has under way at once, as in 3 or { least = 3, share = "20%" }: no bound.
    retries_at_once: Brief<RetriesAtOnce>;
    /// After how long a caller asks a second instance as well, and takes the first answer: never.
    hedge: Span;
    /// Which instance is asked: "first", "random", "round-robin" (the default), "least-of-two", "least", "p2c-ewma", "peak-ewma" or
    /// "ring-hash", which sends all requests for a key to the same instance.
    balancer: Balancing;
    /// After how many failures in a row a caller stops asking a service, as in 5 or { failures = 5, rest = "5s" }: never.
    breaker: Brief<Breaker>;
    /// A breaker that drops a growing share of the requests while a service fails: "google" or "go-zero".
    throttle: Throttling;
    /// After how many failures in a row a caller leaves out an instance, as in 5 or { failures = 5, rest = "30s", most = "10%" }: never.
    eject: Brief<Ejection>;
    /// How many calls of a service a caller has open at once; it fails the others immediately: no bound.
    at_once: u32;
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
    /// The calls.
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
}

impl Balancing {
    /// The policy; `None` for the one that looks at keys.
    pub fn choose(self) -> Option<Choose> {
        Some(match self {
            Self::First => Choose::First,
            Self::Random => Choose::Random,
            Self::RoundRobin => Choose::RoundRobin,
            Self::LeastOfTwo => Choose::LeastOf(2),
            Self::Least => Choose::Least,
            Self::P2cEwma => Choose::P2cEwma,
            Self::PeakEwma => Choose::PeakEwma,
            Self::RingHash => return None,
        })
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
        /// The longest first wait. Each later one is twice as long.
        first: Span = Span::from_millis(25);
        /// The longest wait of all.
        most: Span = Span::from_secs(10);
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
    /// When a caller stops asking a service.
    pub struct Breaker, as in "5 or { failures = 5, rest = \"5s\" }" {
        /// After so many failures in a row.
        failures: u32 = 5;
        /// How long it does not ask. Then one request tries whether the service works again.
        rest: Span = Span::from_secs(5);
    }
}

brief_settings! {
    /// When a caller leaves out an instance.
    pub struct Ejection, as in "5 or { failures = 5, rest = \"30s\", most = \"10%\" }" {
        /// After so many failures of it in a row.
        failures: u32 = 5;
        /// How long it is left out the first time; n times as long the n-th time.
        rest: Span = Span::from_secs(30);
        /// The share of instances that are left out at most.
        most: Share = Share::from_ppm(100_000);
        /// Whether one may be left out although it is more than that share.
        always_one: bool = true;
        /// Whether an instance is also left out if it fails far more of its requests than the others.
        by_rate: bool = false;
    }
}

brief_settings! {
    /// How often something is let through.
    pub struct Limit, as in "\"100/s\" or { rate = \"100/s\", burst = 10 }" {
        /// So often in the long run.
        rate: Rate = Rate::per_second(100);
        /// So many at once.
        burst: u32 = 10;
    }
}
