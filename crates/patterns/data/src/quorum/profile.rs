//! Three well-known stores. A profile fills in what a scenario leaves out. `products` gives the sources.

use super::{Config, Conflicts, ReadRepair, Timestamps};
use faultlab_core::engine::Span;
use serde::{Deserialize, Serialize};

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Amazon's Dynamo, as its paper of 2007 describes it.
    Dynamo,
    /// Apache Cassandra, with three replicas and the default consistency level of its Java driver.
    Cassandra,
    /// Riak KV, with a bucket that has no type.
    Riak,
}

impl Config {
    /// The defaults under a profile.
    pub fn of(profile: Option<Profile>) -> Self {
        let secs = Span::from_secs;
        let defaults = Self { profile, ..Self::default() };
        let dynamo = Self {
            sloppy: true,
            conflicts: Conflicts::Siblings,
            timestamps: Timestamps::Coordinator,
            read_repair: ReadRepair::Background,
            hint_window: Span::ZERO,
            ..defaults.clone()
        };
        match profile {
            None => defaults,
            Some(Profile::Dynamo) => dynamo,
            Some(Profile::Riak) => Self {
                conflicts: Conflicts::NewestSibling,
                anti_entropy: secs(15),
                exchanges: Some(1),
                reap_after: Some(secs(3)),
                ..dynamo
            },
            Some(Profile::Cassandra) => Self {
                r: 1,
                w: 1,
                retry: secs(2),
                give_up: secs(2),
                sync_every: secs(10),
                timeout: secs(2),
                suspect_after: secs(18),
                tombstone_grace: Some(secs(864_000)),
                anti_entropy: Span::ZERO,
                ..defaults
            },
        }
    }
}
