//! What products do unless they are told otherwise. `config/products` of the pattern `services` names the source of each value.

use super::brief::Brief;
use super::calls::{Backoff, Balancing, Budget, CallSettings, Ejection, Failure, Failures, RetriesAtOnce, Throttling};
use super::operations::{Probe, Scale};
use faultlab_core::engine::{Rate, Share, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A product that calls services.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CallProfile {
    /// go-zero's RPC client: grpc-go with 2 s, an adaptive breaker, and two random instances compared by latency and load.
    GoZero,
    /// grpc-go: one instance for all requests until its connection fails, and no timeout. Deadlines and cancellation travel. Retries need a
    /// service config.
    GrpcGo,
    /// Envoy: 15 s for the whole call, 1,024 requests and three retries at once. Retries and ejection must be switched on.
    Envoy,
    /// Istio: two retries at another instance if the connection is refused, and neither limits nor a timeout. Ejection must be switched on.
    Istio,
    /// Linkerd: two random instances compared by peak latency, and a budget for retries. Retries and ejection must be switched on.
    Linkerd,
}

impl CallProfile {
    /// The settings that differ from ours.
    pub fn call_settings(self) -> CallSettings {
        // A proxy resets the stream of an attempt that it gives up. It passes on no deadline that a service must obey.
        let proxy = CallSettings { cancel: Some(true), ..CallSettings::default() };
        let backoff =
            Backoff { first: Span::from_millis(25), most: Span::from_millis(250), jitter: true, factor: None };
        match self {
            Self::GoZero => CallSettings {
                timeout: Some(Span::from_secs(2)),
                balancer: Some(Balancing::P2cEwma),
                throttle: Some(Throttling::GoZero),
                ..Self::GrpcGo.call_settings()
            },
            Self::GrpcGo => CallSettings {
                timeout: Some(Span::MAX),
                // The status UNAVAILABLE, which retry policies usually name.
                retry_on: Some(Failures::of(&[Failure::Refused, Failure::Reset])),
                balancer: Some(Balancing::First),
                reconnect: Some(Brief(Backoff {
                    first: Span::from_secs(1),
                    most: Span::from_secs(120),
                    ..Backoff::default()
                })),
                deadline: Some(true),
                cancel: Some(true),
                ..CallSettings::default()
            },
            Self::Envoy => CallSettings {
                total_timeout: Some(Span::from_secs(15)),
                backoff: Some(Brief(backoff)),
                at_once: Some(1_024),
                retries_at_once: Some(Brief(RetriesAtOnce::default())),
                ..proxy
            },
            Self::Istio => CallSettings {
                timeout: Some(Span::MAX),
                retries: Some(2),
                retry_on: Some(Failures::of(&[Failure::Refused])),
                retry_elsewhere: Some(true),
                backoff: Some(Brief(backoff)),
                balancer: Some(Balancing::LeastOfTwo),
                ..proxy
            },
            Self::Linkerd => CallSettings {
                timeout: Some(Span::MAX),
                budget: Some(Brief(Budget {
                    share: Share::from_ppm(200_000),
                    least: Rate::per_second(10),
                    burst: 100,
                })),
                balancer: Some(Balancing::PeakEwma),
                ..proxy
            },
        }
    }

    /// How the product ejects instances once `eject` switches that on, where it differs from ours.
    pub fn ejection(self) -> Ejection {
        let every = Some(Span::from_secs(10));
        let no_panic = Some(Share::NEVER);
        let ours = Ejection::default();
        match self {
            Self::GoZero => ours,
            Self::GrpcGo => Ejection { failures: Some(0), by_rate: Some(true), every, panic: no_panic, ..ours },
            Self::Envoy => Ejection { every, by_rate: Some(true), always_one: Some(false), ..ours },
            Self::Istio => Ejection { every, always_one: Some(false), panic: no_panic, ..ours },
            Self::Linkerd => Ejection {
                failures: Some(7),
                rest: Some(Span::from_secs(1)),
                longest: Some(Span::from_secs(60)),
                most: Some(Share::ALWAYS),
                panic: no_panic,
                probation: Some(true),
                ..ours
            },
        }
    }
}

/// A program or library that answers requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ServiceProfile {
    /// go-zero's servers: 10,000 requests, and a shedder that begins when the CPU is busy for 90 % of its time. A request that waits
    /// for its calls needs no CPU (`rest/config.go`, `core/load/adaptiveshedder.go`).
    GoZero,
    /// grpc-go's servers: any number of requests (`MaxConcurrentStreams` in `server.go`). One that waits for its calls needs no
    /// CPU.
    GrpcGo,
    /// Tomcat, as in Spring Boot: a thread for each of 200 requests until it is answered, 8,192 connections, and 100 more that wait for
    /// one (`maxThreads`, `maxConnections` and `acceptCount`). A thread goes on when its caller has given up.
    Tomcat,
}

/// A product that probes instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ProbeProfile {
    /// Kubernetes: every 10 s, 1 s, out after three failures and back after one success (`core/v1/defaults.go`).
    Kubernetes,
    /// HAProxy: every 2 s, out after three failures and back after two successes (`inter`, `fall` and `rise`).
    Haproxy,
    /// The load balancers of AWS: every 30 s, 5 s, out after two failures and back after five successes (`CreateTargetGroup`).
    Aws,
}

impl Probe {
    /// The defaults of a product; without one, those of Kubernetes.
    pub fn of(profile: Option<ProbeProfile>) -> Self {
        let (every, timeout, failures, successes) = match profile {
            None | Some(ProbeProfile::Kubernetes) => (10, 1, 3, 1),
            Some(ProbeProfile::Haproxy) => (2, 2, 3, 2),
            Some(ProbeProfile::Aws) => (30, 5, 2, 5),
        };
        let every = Span::from_secs(every);
        let timeout = Span::from_secs(timeout);
        Self { profile, every, timeout, failures, successes, restart: false, deep: false }
    }
}

/// An autoscaler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ScaleProfile {
    /// Kubernetes' HorizontalPodAutoscaler: looks every 15 s, and removes nothing before 300 s (`autoscaling/v2/defaults.go`).
    Kubernetes,
    /// Knative's: looks every 2 s at the average of a minute, and at that of six seconds when a surge comes (`config-autoscaler`).
    Knative,
}

impl Scale {
    /// The defaults of a product; without one, those of Kubernetes.
    pub fn of(profile: Option<ScaleProfile>) -> Self {
        let (target, every, window) = match profile {
            None | Some(ScaleProfile::Kubernetes) => (800_000, 15, 300),
            Some(ScaleProfile::Knative) => (700_000, 2, 60),
        };
        let every = Span::from_secs(every);
        let window = Span::from_secs(window);
        Self {
            profile,
            max: 10,
            min: None,
            target: Share::from_ppm(target),
            on: None,
            backlog: None,
            every,
            window,
            lag: Span::ZERO,
            tolerance: None,
            up: None,
            down: None,
        }
    }
}
