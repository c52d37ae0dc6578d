//! Four well-known centres: how instances learn of changes, and how long everything takes.
//!
//! A profile fills in what a scenario leaves out; what is written down counts. Each figure says where it comes from. Where a system has no
//! setting that corresponds, the default of this pattern stays.

use super::config::{Config, Follow};
use faultlab_core::engine::{Span, SpanRange};
use serde::{Deserialize, Serialize};

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Profile {
    /// etcd, watched as Kubernetes' API server does.
    Etcd,
    /// Consul, with blocking queries.
    Consul,
    /// The configuration service of Alibaba's Nacos 1, with long polls. Nacos 2 pushes.
    Nacos,
    /// Ctrip's Apollo, with long polls and a regular pull.
    Apollo,
}

impl Config {
    /// The defaults under a profile.
    pub fn of(profile: Option<Profile>) -> Self {
        let (millis, secs) = (Span::from_millis, Span::from_secs);
        let defaults = Self { profile, ..Self::default() };
        match profile {
            None => defaults,
            Some(Profile::Etcd) => Self {
                follow: Follow::Watch,
                // embed/config.go: a follower learns with the next heartbeat, after 100 ms at most, what is committed.
                copy_every: millis(100),
                // Kubernetes, storagebackend/factory/etcd3.go: keepaliveTime 30 s, keepaliveTimeout 10 s.
                ping_every: secs(30),
                request_timeout: secs(10),
                ..defaults
            },
            Some(Profile::Consul) => Self {
                follow: Follow::Blocking,
                // agent/consul/rpc.go: defaultQueryTime 300 s. Up to a sixteenth more is added at random, which this leaves out.
                wait: secs(300),
                // api/watch/plan.go: retryInterval 5 s. It grows with each failure, up to 180 s.
                reconnect: SpanRange::exactly(secs(5)),
                ..defaults
            },
            Some(Profile::Nacos) => Self {
                follow: Follow::LongPoll,
                // The client waits for 30 s (CONFIG_LONG_POLL_TIMEOUT). LongPollingService answers half a second earlier.
                wait: millis(29_500),
                request_timeout: millis(500),
                // Constants: CONFIG_RETRY_TIME 2 s.
                reconnect: SpanRange::exactly(secs(2)),
                ..defaults
            },
            Some(Profile::Apollo) => Self {
                follow: Follow::LongPoll,
                // BizConfig: DEFAULT_LONG_POLLING_TIMEOUT 60 s. The client would wait for 90 s.
                wait: secs(60),
                // ConfigUtil: refreshInterval 5 minutes.
                pull_every: Some(secs(300)),
                // BizConfig: a server looks for release messages in the database every second.
                copy_every: secs(1),
                // RemoteConfigLongPollService: 1 s after the first failure. It doubles with each one, up to 120 s.
                reconnect: SpanRange::exactly(secs(1)),
                ..defaults
            },
        }
    }
}
