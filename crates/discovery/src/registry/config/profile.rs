//! The registries of four well-known systems: their leases, intervals and ways.
//!
//! A profile fills in what a scenario leaves out; what is written down counts. Each figure says where it comes from. Where a
//! system has no setting that corresponds, the default of this pattern stays.

use super::{Config, Discovery, Kind};
use faultlab_core::engine::{Share, Span, SpanRange};
use serde::{Deserialize, Serialize};

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// etcd, with the leases of go-zero's discovery.
    Etcd,
    /// Consul, with TTL checks and blocking queries.
    Consul,
    /// Netflix's Eureka.
    Eureka,
    /// Alibaba's Nacos, with ephemeral instances.
    Nacos,
}

impl Config {
    /// The defaults under a profile.
    pub fn of(profile: Option<Profile>) -> Self {
        match profile {
            None => Self::default(),
            Some(Profile::Etcd) => etcd(),
            Some(Profile::Consul) => consul(),
            Some(Profile::Eureka) => eureka(),
            Some(Profile::Nacos) => nacos(),
        }
    }
}

fn etcd() -> Config {
    let (millis, secs) = (Span::from_millis, Span::from_secs);
    Config {
        profile: Some(Profile::Etcd),
        registry: Kind::Raft,
        registries: 3,
        // go-zero, core/discov: TimeToLive is 10 s. client/v3/lease.go: a keepalive every third of it.
        lease: secs(10),
        renew: None,
        // server/lease/lessor.go, runLoop: expired leases are looked for every 500 ms.
        sweep: millis(500),
        // embed/config.go: ticks of 100 ms, an election after 10 to 19 of them.
        heartbeat: millis(100),
        election_timeout: SpanRange::new(millis(1_000), millis(1_900)),
        discovery: Discovery::Watch,
        ..Config::default()
    }
}

fn consul() -> Config {
    let (millis, secs) = (Span::from_millis, Span::from_secs);
    Config {
        profile: Some(Profile::Consul),
        registry: Kind::Raft,
        registries: 3,
        // Each service chooses the TTL of its check, and the check is critical exactly when the TTL ends; 20 s is our choice.
        // (Consul doubles the TTL only of sessions, which hold locks.)
        lease: secs(20),
        renew: Some(secs(5)),
        sweep: secs(1),
        // hashicorp/raft's 1 s, times raft_multiplier, which is 5 unless production says 1.
        election_timeout: SpanRange::new(secs(5), secs(10)),
        heartbeat: millis(500),
        // agent/consul/rpc.go: defaultQueryTime, 300 s, and up to a sixteenth more.
        discovery: Discovery::Blocking,
        wait: secs(300),
        ..Config::default()
    }
}

fn eureka() -> Config {
    let secs = Span::from_secs;
    Config {
        profile: Some(Profile::Eureka),
        registry: Kind::Peers,
        registries: 3,
        // EurekaInstanceConfig: leaseExpirationDurationInSeconds 90, leaseRenewalIntervalInSeconds 30. A renewal adds the 90 s
        // twice, so a lease lasts 180 s; a comment in Lease.java says so.
        lease: secs(180),
        renew: Some(secs(30)),
        // EurekaServerConfig: evictionIntervalTimerInMs 60 s, renewalPercentThreshold 0.85, renewals of the last minute.
        sweep: secs(60),
        self_preservation: Some(Share::from_ppm(850_000)),
        preserve_window: secs(60),
        // responseCacheUpdateIntervalMs 30 s; EurekaClientConfig: registryFetchIntervalSeconds 30.
        response_cache: secs(30),
        discovery: Discovery::Poll,
        poll_every: secs(30),
        request_timeout: secs(5),
        ..Config::default()
    }
}

fn nacos() -> Config {
    let secs = Span::from_secs;
    Config {
        profile: Some(Profile::Nacos),
        registry: Kind::Peers,
        registries: 3,
        // Constants: DEFAULT_HEART_BEAT_INTERVAL 5 s; DEFAULT_HEART_BEAT_TIMEOUT 15 s, after which it is listed no longer.
        lease: secs(15),
        renew: Some(secs(5)),
        // ClientBeatCheckTaskV2 runs every 5 s.
        sweep: secs(5),
        // The server pushes each change to its subscribers. Long polls belong to Nacos' configuration service.
        discovery: Discovery::Watch,
        ..Config::default()
    }
}
