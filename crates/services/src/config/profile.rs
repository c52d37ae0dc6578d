//! What products do unless they are told otherwise. The numbers are those of their sources and documentation in 2026.

use super::brief::Brief;
use super::calls::{Backoff, Balancing, Budget, CallSettings, Ejection, RetriesAtOnce, Throttling};
use super::operations::{Probe, Scale};
use super::{Service, Shedding};
use faultlab_core::engine::{Rate, Share, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A product that calls services.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CallProfile {
    /// go-zero's RPC client: two random instances compared by latency and load, an adaptive breaker, 2 s
    /// (`zrpc/config.go`, `zrpc/internal/balancer/p2c`, `core/breaker/googlebreaker.go`).
    GoZero,
    /// grpc-go: one instance for all requests, and no timeout (`balancer/pickfirst`). Retries need a service config.
    GrpcGo,
    /// Envoy: 1,024 requests and three retries at once, 15 s, and instances are ejected after five failures in a row, if a tenth of
    /// them is at least one (`circuit_breaker.proto`, `outlier_detection.proto`).
    Envoy,
    /// Istio: two retries on each hop, and neither limits nor a timeout (`pilot/pkg/networking/core/route/retry`).
    Istio,
    /// Linkerd: two random instances compared by peak latency, a budget for retries, and an instance is left out after seven
    /// failures in a row (`linkerd2-proxy`, `tower`'s `peak_ewma` and `tps_budget`). Retries must be switched on.
    Linkerd,
}

impl CallProfile {
    /// The settings that differ from ours.
    pub fn settings(self) -> CallSettings {
        let ours = CallSettings::default();
        match self {
            Self::GoZero => CallSettings {
                timeout: Some(Span::from_secs(2)),
                balancer: Some(Balancing::P2cEwma),
                throttle: Some(Throttling::GoZero),
                ..ours
            },
            Self::GrpcGo => CallSettings { timeout: Some(Span::MAX), balancer: Some(Balancing::First), ..ours },
            Self::Envoy => CallSettings {
                timeout: Some(Span::from_secs(15)),
                at_once: Some(1_024),
                retries_at_once: Some(Brief(RetriesAtOnce::default())),
                eject: Some(Brief(Ejection { by_rate: true, always_one: false, ..Ejection::default() })),
                ..ours
            },
            Self::Istio => CallSettings {
                timeout: Some(Span::MAX),
                retries: Some(2),
                backoff: Some(Brief(Backoff { first: Span::from_millis(25), most: Span::from_millis(250) })),
                balancer: Some(Balancing::LeastOfTwo),
                ..ours
            },
            Self::Linkerd => CallSettings {
                timeout: Some(Span::MAX),
                budget: Some(Brief(Budget {
                    share: Share::from_ppm(200_000),
                    least: Rate::per_second(10),
                    burst: 100,
                })),
                balancer: Some(Balancing::PeakEwma),
                eject: Some(Brief(Ejection {
                    failures: 7,
                    rest: Span::from_secs(1),
                    most: Share::ALWAYS,
                    ..Ejection::default()
                })),
                ..ours
            },
        }
    }
}

/// A program or library that answers requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ServiceProfile {
    /// go-zero's servers: 10,000 requests, and a shedder that begins when the processor is busy for 90 % of its time. A request that waits
    /// for its calls needs no processor (`rest/config.go`, `core/load/adaptiveshedder.go`).
    GoZero,
    /// grpc-go's servers: any number of requests (`MaxConcurrentStreams` in `server.go`). One that waits for its calls needs no
    /// processor.
    GrpcGo,
    /// Tomcat, as in Spring Boot: a thread for each of 200 requests until it is answered, 8,192 connections, and 100 more that wait for
    /// one (`maxThreads`, `maxConnections` and `acceptCount`).
    Tomcat,
}

impl Service {
    /// The defaults of a product; without one, ours.
    pub(super) fn of(profile: Option<ServiceProfile>) -> Self {
        let ours = Self { profile, ..Self::ours() };
        match profile {
            None => ours,
            Some(ServiceProfile::GoZero) => {
                Self { queue: 10_000, blocking: false, shed: Some(Shedding::GoZero), ..ours }
            }
            Some(ServiceProfile::GrpcGo) => Self { queue: u32::MAX, blocking: false, ..ours },
            Some(ServiceProfile::Tomcat) => Self { workers: 200, queue: 8_192 - 200 + 100, ..ours },
        }
    }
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
    pub(super) fn of(profile: Option<ProbeProfile>) -> Self {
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
    pub(super) fn of(profile: Option<ScaleProfile>) -> Self {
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
            every,
            window,
            lag: Span::ZERO,
            tolerance: None,
            up: None,
            down: None,
        }
    }
}
