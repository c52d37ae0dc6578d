//! The settings of version 0.1.0. Programs build them with all their fields, so they cannot grow. Each converts to its present form.

#![allow(missing_docs)]

use crate::bugs::Bug;
use crate::config::brief::Brief;
use crate::config::calls::{self, Budget, RetriesAtOnce, Throttling};
use crate::config::operations::{self, Probe, Ramp, Release};
use crate::config::tracing::{OnCall, Tracing};
use crate::config::{self, Cache, CallProfile, Connections, Order, Popularity, ScaleProfile, ServiceProfile, Shedding};
use crate::healing::settings::{Breaks, Directory, Healing};
use crate::mesh::settings::{self as mesh, MeshProfile, Placing};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Rate, Share, Span, SpanRange};
use faultlab_policy::calling::Choose;
use faultlab_policy::scaling::Hpa;
use faultlab_scenario::{Class, Latency, Pace, SettingProblem};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// A released type that has grown since.
pub(super) trait Released {
    type Now;

    fn now(&self) -> Self::Now;

    /// Leaves out what is new.
    fn from_now(now: &Self::Now) -> Self;
}

impl<T: Released> Released for Option<T> {
    type Now = Option<T::Now>;

    fn now(&self) -> Self::Now {
        self.as_ref().map(T::now)
    }

    fn from_now(now: &Self::Now) -> Self {
        now.as_ref().map(T::from_now)
    }
}

impl<T: Released> Released for Vec<T> {
    type Now = Vec<T::Now>;

    fn now(&self) -> Self::Now {
        self.iter().map(T::now).collect()
    }

    fn from_now(now: &Self::Now) -> Self {
        now.iter().map(T::from_now).collect()
    }
}

impl<T: Released> Released for Brief<T> {
    type Now = Brief<T::Now>;

    fn now(&self) -> Self::Now {
        Brief(self.0.now())
    }

    fn from_now(now: &Self::Now) -> Self {
        Self(T::from_now(&now.0))
    }
}

impl<T: Released> Released for BTreeMap<String, T> {
    type Now = BTreeMap<String, T::Now>;

    fn now(&self) -> Self::Now {
        self.iter().map(|(name, value)| (name.clone(), value.now())).collect()
    }

    fn from_now(now: &Self::Now) -> Self {
        now.iter().map(|(name, value)| (name.clone(), T::from_now(value))).collect()
    }
}

/// Whether all that is `written` was `kept`. A short form may have become a table.
fn is_kept(written: &Value, kept: &Value) -> bool {
    match (written, kept) {
        (Value::Object(written), Value::Object(_)) => written.iter().all(|(key, value)| is_kept(value, &kept[key])),
        (Value::Array(written), Value::Array(kept)) => written.iter().zip(kept).all(|(one, other)| is_kept(one, other)),
        _ => written == kept || kept.is_object(),
    }
}

/// Lets a released type be read and written as its present form. Settings that it cannot hold are refused.
macro_rules! written_as {
    ($name:ident, $now:ty) => {
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                self.now().serialize(serializer)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let written = <$now>::deserialize(deserializer)?;
                let kept = Self::from_now(&written);
                let value = |now: &$now| serde_json::to_value(now).unwrap_or_default();
                let newer = "these settings are newer than `graph::Services`: use `patterns::services::Services`";
                is_kept(&value(&written), &value(&kept.now()))
                    .then_some(kept)
                    .ok_or_else(|| serde::de::Error::custom(newer))
            }
        }

        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                <$now>::schema_name()
            }

            fn json_schema(generator: &mut SchemaGenerator) -> Schema {
                <$now>::json_schema(generator)
            }
        }
    };
}

/// Makes a released struct: the fields that are as they were, and those whose types have grown. `$rest` has the new fields.
macro_rules! released {
    (
        $(#[$attribute:meta])* $name:ident from $module:ident, $rest:expr;
        { $($same:ident: $kind:ty),* } { $($grown:ident: $grown_kind:ty),* }
    ) => {
        $(#[$attribute])*
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub struct $name { $(pub $same: $kind,)* $(pub $grown: $grown_kind,)* }

        #[allow(clippy::needless_update, clippy::clone_on_copy)]
        impl Released for $name {
            type Now = $module::$name;

            fn now(&self) -> Self::Now {
                $module::$name { $($same: self.$same.clone(),)* $($grown: self.$grown.now(),)* ..$rest }
            }

            fn from_now(now: &Self::Now) -> Self {
                Self { $($same: now.$same.clone(),)* $($grown: Released::from_now(&now.$grown),)* }
            }
        }

        written_as!($name, $module::$name);
    };
    ($(#[$attribute:meta])* $name:ident from $module:ident $same:tt $grown:tt) => {
        released!($(#[$attribute])* $name from $module, $module::$name::default(); $same $grown);

        impl Default for $name {
            fn default() -> Self {
                Self::from_now(&$module::$name::default())
            }
        }
    };
}

/// Makes a released struct that has the settings of a call beside its own fields.
macro_rules! released_call {
    ($name:ident, [$($rest:tt)*], { $($own:ident: $kind:ty),* }) => {
        released! {
            $name from calls $($rest)*
            {
                $($own: $kind,)* profile: Option<CallProfile>, timeout: Option<Span>, retries: Option<u32>,
                budget: Option<Brief<Budget>>, retries_at_once: Option<Brief<RetriesAtOnce>>, hedge: Option<Span>,
                throttle: Option<Throttling>, at_once: Option<u32>, deadline: Option<bool>, cancel: Option<bool>,
                own_zone: Option<bool>
            }
            {
                backoff: Option<Brief<Backoff>>, balancer: Option<Balancing>, breaker: Option<Brief<Breaker>>,
                eject: Option<Brief<Ejection>>, limit: Option<Brief<Limit>>
            }
        }
    };
}

released_call!(CallSettings, [], {});
released_call!(Call, [, calls::Call::to("");], { to: String, share: Share, times: u32, optional: bool });
released!(#[derive(Copy)] Backoff from calls { first: Span, most: Span } {});
released!(#[derive(Copy)] Breaker from calls { failures: u32, rest: Span } {});
released!(#[derive(Copy)] Limit from calls { rate: Rate, burst: u32 } {});
released!(Endpoint from config { time: Option<Latency>, errors: Option<Share> } { calls: Vec<Stage> });
released! {
    Config from config
    { zones: u32, tracing: Option<Tracing>, on_call: Option<OnCall>, bug: Option<Bug> }
    { services: BTreeMap<String, Service>, calls: CallSettings, mesh: Option<Brief<Mesh>> }
}
released! {
    Load from config
    { clients: u32, pace: Pace, ask: BTreeMap<String, u32>, keys: u32, popularity: Popularity } { call: CallSettings }
}
released! {
    #[non_exhaustive] Mesh from mesh
    { profile: Option<MeshProfile>, place: Placing, time: Span, workers: u32, proxies: u32, startup: SpanRange }
    { direct: CallSettings }
}
released! {
    #[derive(Copy)] Scale from operations
    {
        profile: Option<ScaleProfile>, max: u32, min: Option<u32>, target: Share, every: Span, window: Span, lag: Span,
        tolerance: Option<Share>, up: Option<Brief<Ramp>>, down: Option<Brief<Ramp>>
    }
    {}
}
released! {
    Service from config
    {
        profile: Option<ServiceProfile>, instances: u32, workers: u32, queue: u32, order: Order, drop_late: bool,
        time: Latency, errors: Share, blocking: bool, cache: Option<Brief<Cache>>, connections: Option<Brief<Connections>>,
        shed: Option<Shedding>, startup: SpanRange, known_after: Span, probe: Option<Brief<Probe>>,
        release: Option<Brief<Release>>, breaks: Option<Breaks>, healing: Option<Healing>,
        directory: Option<Brief<Directory>>
    }
    {
        calls: Vec<Stage>, endpoints: BTreeMap<String, Endpoint>, limit: Option<Brief<Limit>>,
        limit_per_caller: Option<Brief<Limit>>, scale: Option<Brief<Scale>>
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stage(pub Vec<Brief<Call>>);

impl Released for Stage {
    type Now = calls::Stage;

    fn now(&self) -> Self::Now {
        calls::Stage(self.0.now())
    }

    fn from_now(now: &Self::Now) -> Self {
        Self(Released::from_now(&now.0))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Balancing {
    First,
    Random,
    RoundRobin,
    LeastOfTwo,
    Least,
    P2cEwma,
    PeakEwma,
    RingHash,
}

const BALANCINGS: [(Balancing, calls::Balancing); 8] = [
    (Balancing::First, calls::Balancing::First),
    (Balancing::Random, calls::Balancing::Random),
    (Balancing::RoundRobin, calls::Balancing::RoundRobin),
    (Balancing::LeastOfTwo, calls::Balancing::LeastOfTwo),
    (Balancing::Least, calls::Balancing::Least),
    (Balancing::P2cEwma, calls::Balancing::P2cEwma),
    (Balancing::PeakEwma, calls::Balancing::PeakEwma),
    (Balancing::RingHash, calls::Balancing::RingHash),
];

impl Released for Balancing {
    type Now = calls::Balancing;

    fn now(&self) -> Self::Now {
        BALANCINGS[*self as usize].1
    }

    fn from_now(now: &Self::Now) -> Self {
        BALANCINGS.iter().find(|(_, other)| other == now).map_or(Self::RoundRobin, |(released, _)| *released)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ejection {
    pub failures: u32,
    pub rest: Span,
    pub most: Share,
    pub always_one: bool,
    pub by_rate: bool,
}

impl Released for Ejection {
    type Now = calls::Ejection;

    fn now(&self) -> Self::Now {
        calls::Ejection {
            failures: Some(self.failures),
            rest: Some(self.rest),
            most: Some(self.most),
            always_one: Some(self.always_one),
            by_rate: Some(self.by_rate),
            ..calls::Ejection::default()
        }
    }

    fn from_now(now: &Self::Now) -> Self {
        let rules = now.policy();
        let by_rate = rules.deviations > 0;
        Self { failures: rules.in_a_row, rest: rules.first, most: rules.share, always_one: rules.always_one, by_rate }
    }
}

impl Default for Ejection {
    fn default() -> Self {
        Self::from_now(&calls::Ejection::default())
    }
}

written_as!(Stage, calls::Stage);
written_as!(Balancing, calls::Balancing);
written_as!(Ejection, calls::Ejection);

#[doc(hidden)]
impl CallProfile {
    pub fn settings(self) -> CallSettings {
        CallSettings::from_now(&self.defaults())
    }
}

impl CallSettings {
    pub fn or(&self, others: &Self) -> Self {
        Self::from_now(&self.now().or(&others.now()))
    }
}

impl Call {
    pub fn to(name: impl Into<String>) -> Self {
        Self::from_now(&calls::Call::to(name))
    }

    pub fn settings(&self) -> CallSettings {
        CallSettings::from_now(&self.now().settings())
    }
}

impl Stage {
    pub fn calls(&self) -> impl Iterator<Item = &Call> {
        self.0.iter().map(|call| &call.0)
    }
}

impl Balancing {
    pub fn choose(self) -> Option<Choose> {
        self.now().choose()
    }
}

impl Service {
    pub fn places(&self) -> u32 {
        self.now().places()
    }

    pub fn least(&self) -> u32 {
        self.now().least()
    }

    pub fn sleeps(&self) -> bool {
        self.now().sleeps()
    }

    pub fn is_operated(&self) -> bool {
        self.now().is_operated()
    }
}

impl Scale {
    pub fn tolerated(&self) -> Share {
        self.now().tolerated()
    }

    pub fn hpa(&self, least: u32, most: u32) -> Hpa {
        self.now().hpa(least, most)
    }
}

impl Load {
    pub fn problems(&self) -> Vec<SettingProblem> {
        self.now().problems()
    }

    pub fn vary(&mut self, class: Class, rng: &mut Stream) {
        let mut now = self.now();
        now.vary(class, rng);
        *self = Self::from_now(&now);
    }
}
