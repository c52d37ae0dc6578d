//! The registries of four well-known systems: their leases, intervals and ways.
//!
//! A profile fills in what a scenario leaves out; what is written down counts.
//! `scenario/products.rs` gives the source of each value.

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
    /// Alibaba's Nacos since version 2, with ephemeral instances that live by their connection.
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

    /// Whether a registry sees the connection of an instance close when its process exits or crashes.
    pub(crate) fn notices_exits(&self) -> bool {
        self.profile == Some(Profile::Nacos)
    }

    /// Whether its servers use HashiCorp's raft library.
    pub(crate) fn is_like_hashicorp(&self) -> bool {
        self.profile == Some(Profile::Consul)
    }

    /// What a new leader adds to every lease besides its full length, so that the holder has time to find that leader.
    pub(crate) fn grace_after_election(&self) -> Span {
        if self.profile == Some(Profile::Etcd) { self.election_timeout.min } else { Span::ZERO }
    }
}

fn etcd() -> Config {
    let (millis, secs) = (Span::from_millis, Span::from_secs);
    Config {
        profile: Some(Profile::Etcd),
        registry: Kind::Raft,
        registries: 3,
        lease: secs(10),
        renew: None,
        sweep: millis(500),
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
        lease: secs(20),
        renew: Some(secs(5)),
        sweep: secs(1),
        election_timeout: SpanRange::new(secs(5), secs(10)),
        heartbeat: millis(500),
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
        lease: secs(180),
        renew: Some(secs(30)),
        sweep: secs(60),
        self_preservation: Some(Share::from_ppm(850_000)),
        preserve_window: secs(60),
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
        lease: secs(25),
        renew: Some(secs(5)),
        sweep: secs(3),
        request_timeout: secs(3),
        discovery: Discovery::Watch,
        ..Config::default()
    }
}
