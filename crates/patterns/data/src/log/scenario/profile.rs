//! The defaults of Kafka. `products` gives their sources.

use super::config::{Config, Isolation, Rebalance};
use faultlab_core::engine::Span;
use serde::{Deserialize, Serialize};

/// A product whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Apache Kafka of October 2024, before version 4, with a topic of three replicas. Kafka's own default is a single replica.
    Kafka,
}

impl Config {
    /// The defaults under a profile.
    pub fn of(profile: Option<Profile>) -> Self {
        let (millis, secs) = (Span::from_millis, Span::from_secs);
        match profile {
            None => Self::default(),
            Some(Profile::Kafka) => Self {
                profile,
                min_insync_replicas: 1,
                eligible_leaders: false,
                replica_lag: secs(30),
                fetch_wait: millis(500),
                flush_every: secs(30),
                heartbeat: secs(2),
                session_timeout: secs(9),
                request_timeout: secs(30),
                retry_backoff: millis(100),
                delivery_timeout: secs(120),
                transaction_timeout: secs(60),
                transaction_version: 1,
                isolation: Isolation::ReadUncommitted,
                rebalance: Rebalance::Eager,
                group_heartbeat: secs(3),
                group_session_timeout: secs(45),
                rebalance_timeout: secs(300),
                ..Self::default()
            },
        }
    }
}
