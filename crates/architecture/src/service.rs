//! One service. Most files say little: a name, and what it calls.

use crate::brief::{Brief, brief_settings};
use crate::calls::{Call, Limit, Stage};
use crate::healing::{Breaks, Directory, Healing};
use crate::operations::{Probe, Release, Scale, Shutdown};
use crate::{Cores, Database, Memory, OwnLoad, Platform, Rollout, ServiceProfile, Warmup};
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::Latency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

faultlab_scenario::settings! {
    /// A service.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
    #[serde(deny_unknown_fields, default)]
    pub struct Service with profiles {
        /// The product that answers requests, whose defaults apply to what is left out: "go-zero", "grpc-go" or "tomcat".
        #[serde(skip_serializing_if = "Option::is_none")]
        pub profile: Option<ServiceProfile>,
        /// How many instances there are.
        pub instances: u32,
        /// How many requests each instance works on at a time.
        pub workers: u32,
        /// How many more requests may wait at each instance.
        pub queue: u32,
        /// Which of the waiting requests is next: the "first" that came, or the "last".
        pub order: Order,
        /// Whether an instance drops requests whose callers will have given up before the answer arrives.
        pub drop_late: bool,
        /// How long an instance works on a request, calls not counted.
        pub time: Latency,
        /// How many cores each instance has, as in 2, 0.5 or "500m". Requests share them during their `time`. If left out, each worker has
        /// a core of its own.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub cores: Option<Cores>,
        /// How much CPU time each instance may use, as in "500m" for 50ms in every 100ms. Requests run at full speed until that is used up,
        /// and then all wait for the next period. Without `cores`, the machine has four, or as many as the limit.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub cpu_limit: Option<Cores>,
        /// How much memory each instance has, as in { limit = "512Mi", base = "200Mi", per_request = "1Mi" }: any amount.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub memory: Option<Brief<Memory>>,
        /// How long a request waits after its `time`, as for a disk. It needs no core, and holds its worker, except with the
        /// profiles "go-zero" and "grpc-go".
        #[serde(skip_serializing_if = "Option::is_none")]
        pub wait: Option<Latency>,
        /// The share of requests that fail.
        pub errors: Share,
        /// What a request calls after that, one after the other: the name of a service or queue, { to = "name", .. },
        /// { one_of = { a = 9, b = 1 } }, or a list of them to call at once.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        pub calls: Vec<Stage>,
        /// Requests that need something else, by name: a client or service calls them as "service/name".
        #[serde(skip_serializing_if = "BTreeMap::is_empty")]
        pub endpoints: BTreeMap<String, Endpoint>,
        /// Whether a worker waits for the calls of its request. Otherwise it works on other requests meanwhile.
        pub blocking: bool,
        /// Whether an instance stops working on a request when its caller cancels it.
        pub cancellable: bool,
        /// The weights of the instances for the balancer "weighted-round-robin", as in [5, 1, 1]. Further instances have the weight 1.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        pub weights: Vec<u32>,
        /// Whether an instance keeps answers, as in "60s" or { ttl = "60s", entries = 1_000 }. A request that it can answer from there needs
        /// no calls.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub cache: Option<Brief<Cache>>,
        /// Whether its `cache` begins as after a long time in service, with answers of random ages: false.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub aged_cache: Option<bool>,
        /// How many requests each instance accepts, as in "100/s" or { rate = "100/s", burst = 10 }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub limit: Option<Brief<Limit>>,
        /// The same for each caller.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub limit_per_caller: Option<Brief<Limit>>,
        /// How many connections each instance accepts, as in 100 or { most = 100, each = 10 }. Each caller keeps some until it stops.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub connections: Option<Brief<Connections>>,
        /// After which time an instance closes an idle connection of a caller's `pool`: never.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub idle_timeout: Option<Span>,
        /// How an instance refuses requests before its queue is full: "codel", "aimd", "vegas", "gradient" or "go-zero".
        #[serde(skip_serializing_if = "Option::is_none")]
        pub shed: Option<Shedding>,
        /// How long an instance takes to start.
        pub startup: SpanRange,
        /// For how long a starting instance keeps all its `cores` busy, counted from the beginning of its `startup`.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub startup_work: Option<Span>,
        /// How slow a new instance is at first, as in "30s" or { lasts = "30s", slow = 5 }. Those that run from the beginning are warm.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub warmup: Option<Brief<Warmup>>,
        /// How long it takes until callers know that an instance is ready or has stopped, beside the time that messages take.
        pub known_after: Span,
        /// How instances are probed, as in "10s" or { every = "10s", restart = true }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub probe: Option<Brief<Probe>>,
        /// How the number of instances follows their load, as in 20 or { max = 20, target = "80%" }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub scale: Option<Brief<Scale>>,
        /// When a new version comes, as in "20s" or { at = "20s", drain = "5s" }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub release: Option<Brief<Release>>,
        /// How a release replaces the instances, as in "recreate" or { max_surge = 1, max_unavailable = 0 }. It starts no release.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub rollout: Option<Brief<Rollout>>,
        /// After which time instances fail until they are restarted, as in { after = { mean = "10m" } }: never.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub breaks: Option<Breaks>,
        /// What is repaired by itself, as in { runbooks = { ill = { when = "errors > 50%", action = "restart" } } }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub healing: Option<Healing>,
        /// How many workers write the list of instances into a directory such as DNS, as in 2 or { workers = 2, compare = true }. If left
        /// out, the controller tells callers itself.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub directory: Option<Brief<Directory>>,
        /// What runs the instances: "kubernetes". A pod that exits then leaves its Service at once, a Service without a ready pod has no
        /// endpoints, and `shutdown` has its defaults.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub platform: Option<Platform>,
        /// How an instance stops when a release or an autoscaler removes it, as in "5s" or { pre_stop = "5s", grace = "30s" }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub shutdown: Option<Brief<Shutdown>>,
        /// The machine of each instance, as in [1, 1, 2]. If left out, the instances are spread over the machines of their zones.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        pub machines: Vec<u32>,
        /// The machine to which all its instances are pinned, also those that start later. They lie in the zone of that machine.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub machine: Option<u32>,
        /// Makes the first instance a primary and the others its replicas, as in { failover = "30s", reads = ["select"] }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub database: Option<Database>,
        /// Whether it keeps data, so that `impact` does not offer a second instance as a cure. If left out, `impact` goes by `database`
        /// and by names such as "postgres". It changes nothing in a run.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub stateful: Option<bool>,
        /// Requests that each instance begins by itself, as in { rate = "10/s", from = "20s", for = "10s", every = "1m" }. Clients then ask
        /// the service only if `ask` names it.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub load: Option<Brief<OwnLoad>>,
        /// What it was imported from, as in "Deployment/shop" or "compose/shop". `impact` words its cures for that. It changes nothing in
        /// a run.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub origin: Option<String>,
    }
}

impl Default for Service {
    fn default() -> Self {
        Self::of(None)
    }
}

impl Service {
    /// The defaults of a product; without one, ours.
    pub fn of(profile: Option<ServiceProfile>) -> Self {
        let ours = Self { profile, ..Self::ours() };
        match profile {
            None => ours,
            Some(ServiceProfile::GoZero) => {
                Self { queue: 10_000, blocking: false, shed: Some(Shedding::GoZero), ..ours }
            }
            Some(ServiceProfile::GrpcGo) => Self { queue: u32::MAX, blocking: false, ..ours },
            Some(ServiceProfile::Tomcat) => Self { workers: 200, queue: 8_192 - 200 + 100, cancellable: false, ..ours },
        }
    }

    /// The defaults where no product is named.
    fn ours() -> Self {
        Self {
            profile: None,
            instances: 1,
            workers: 10,
            queue: 100,
            order: Order::First,
            drop_late: false,
            time: SpanRange::exactly(Span::from_millis(1)).into(),
            cores: None,
            cpu_limit: None,
            memory: None,
            wait: None,
            errors: Share::NEVER,
            calls: Vec::new(),
            endpoints: BTreeMap::new(),
            blocking: true,
            cancellable: true,
            weights: Vec::new(),
            cache: None,
            aged_cache: None,
            limit: None,
            limit_per_caller: None,
            connections: None,
            idle_timeout: None,
            shed: None,
            startup: SpanRange::exactly(Span::from_secs(10)),
            startup_work: None,
            warmup: None,
            known_after: Span::ZERO,
            probe: None,
            scale: None,
            release: None,
            rollout: None,
            breaks: None,
            healing: None,
            directory: None,
            platform: None,
            shutdown: None,
            machines: Vec::new(),
            machine: None,
            database: None,
            stateful: None,
            load: None,
            origin: None,
        }
    }

    /// Its calls, and those of its endpoints.
    pub fn all_calls(&self) -> impl Iterator<Item = &Call> {
        let stages = self.calls.iter().chain(self.endpoints.values().flat_map(|endpoint| &endpoint.calls));
        stages.flat_map(Stage::calls)
    }

    /// The names of the services and queues that it calls, some of them more than once.
    pub fn called(&self) -> impl Iterator<Item = &str> {
        self.all_calls().flat_map(Call::targets).map(service_in)
    }

    /// How many instances there may be at once, those that start and stop included.
    pub fn places(&self) -> u32 {
        let most = self.scale.as_ref().map_or(self.instances, |scale| scale.0.max.max(self.instances));
        let most = self.healing.as_ref().map_or(most, |healing| healing.most().max(most));
        let (beyond, missing) = self.replacing().bounds(most);
        let surge = |release: &Brief<Release>| match release.0.step {
            Some(_) => most,
            None if self.needs_fresh_places() => most,
            // The successors of those that may be missing start while these still drain.
            None => part(most, beyond.max(missing)).max(1),
        };
        most.saturating_add(self.release.as_ref().map_or(0, surge))
    }

    /// The fewest instances that an autoscaler leaves.
    pub fn least(&self) -> u32 {
        self.scale.as_ref().and_then(|scale| scale.0.min).unwrap_or(self.instances)
    }

    /// Whether it may have no instance at all, and an activator holds its requests then.
    pub fn sleeps(&self) -> bool {
        self.scale.is_some() && self.least() == 0
    }

    /// Whether a controller starts and stops its instances.
    pub fn is_operated(&self) -> bool {
        let operated = self.probe.is_some() || self.scale.is_some() || self.release.is_some();
        operated || self.healing.is_some() || self.directory.is_some() || self.is_supervised()
    }

    /// Whether a request gives its worker back during its `wait`, as a goroutine gives back its thread.
    pub fn waits_without_worker(&self) -> bool {
        !self.blocking && matches!(self.profile, Some(ServiceProfile::GoZero | ServiceProfile::GrpcGo))
    }

    /// How many cores an instance can keep busy in the long run, if that is limited.
    pub fn cpu(&self) -> Option<Cores> {
        self.cores.into_iter().chain(self.cpu_limit).min_by_key(|cores| cores.thousandths())
    }
}

/// The service in a name such as "orders" or "orders/pay".
pub fn service_in(name: &str) -> &str {
    name.split_once('/').map_or(name, |(service, _)| service)
}

/// A share of a number, rounded up.
pub fn part(number: u32, share: Share) -> u32 {
    (u64::from(number) * u64::from(share.as_ppm())).div_ceil(1_000_000) as u32
}

/// Requests to a service that need something else than its others.
#[derive(Clone, Debug, PartialEq, Eq, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Endpoint {
    /// How long an instance works on a request: as long as the service says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time: Option<Latency>,
    /// How long a request waits after that without a core: as long as the service says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait: Option<Latency>,
    /// How many of these requests an instance has at once. It refuses more as overloaded, which leaves workers for other requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bulkhead: Option<u32>,
    /// The share of requests that fail: as the service says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub errors: Option<Share>,
    /// What a request calls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub calls: Vec<Stage>,
}

/// Which of the waiting requests is next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Order {
    /// The one that came first.
    First,
    /// The one that came last.
    Last,
}

brief_settings! {
    /// Answers that an instance keeps.
    pub struct Cache, as in "\"60s\" or { ttl = \"60s\", entries = 1_000 }" {
        /// How long an answer is used.
        ttl: Span = Span::from_secs(60);
        /// How many answers there is room for.
        entries: u32 = 10_000;
        /// By which random share the time differs from answer to answer, so that not all end at once.
        jitter: Share = Share::NEVER;
        /// Whether requests for the same key wait for the one that is fetching the answer.
        one_flight: bool = true;
        /// How long an answer is still given after its time while one request fetches a new one.
        stale: Span = Span::ZERO;
    }
}

brief_settings! {
    /// Connections, of which an instance accepts only so many.
    pub struct Connections, as in "100 or { most = 100, each = 10 }" {
        /// How many it accepts. A caller that gets none is refused.
        most: u32 = 100;
        /// How many each caller opens with its first request, and keeps until it stops.
        each: u32 = 10;
    }
}

/// How an instance refuses requests before its queue is full.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Shedding {
    /// CoDel: drops requests from the queue while all of them wait for too long.
    Codel,
    /// A limit of requests at once that grows by one and shrinks by a tenth.
    Aimd,
    /// A limit that follows the queue that the latency gives away.
    Vegas,
    /// A limit that follows the ratio of long and short latency.
    Gradient,
    /// go-zero's: by the busy share of the cores, or without `cores` of the workers, and what they could do lately.
    GoZero,
}
