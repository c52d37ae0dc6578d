//! Four well-known centres: how instances learn of changes, and how long everything takes.
//!
//! A profile fills in what a scenario leaves out; what is written down counts. `products` gives the source of each value.

use super::config::{Config, Follow};
use faultlab_core::engine::{Span, SpanRange};
use serde::{Deserialize, Serialize};

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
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
                copy_every: millis(100),
                ping_every: secs(30),
                request_timeout: secs(10),
                ..defaults
            },
            Some(Profile::Consul) => {
                Self { follow: Follow::Blocking, wait: secs(300), reconnect: SpanRange::exactly(secs(5)), ..defaults }
            }
            Some(Profile::Nacos) => Self {
                follow: Follow::LongPoll,
                wait: millis(29_500),
                request_timeout: millis(500),
                reconnect: SpanRange::exactly(secs(2)),
                ..defaults
            },
            Some(Profile::Apollo) => Self {
                follow: Follow::LongPoll,
                wait: secs(60),
                pull_every: Some(secs(300)),
                copy_every: secs(1),
                reconnect: SpanRange::exactly(secs(1)),
                ..defaults
            },
        }
    }
}
