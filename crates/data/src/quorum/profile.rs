//! Three well-known stores. A profile fills in what a scenario leaves out. Where no source is named, the default of this pattern stays.

use super::{Config, Conflicts, ReadRepair, Timestamps};
use faultlab_core::engine::Span;
use serde::{Deserialize, Serialize};

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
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
        // The paper: (N, R, W) is commonly (3, 2, 2). Only stand-ins keep hints, and read repair follows the answer.
        let dynamo = Self {
            sloppy: true,
            conflicts: Conflicts::Siblings,
            timestamps: Timestamps::Coordinator,
            read_repair: ReadRepair::Background,
            hint_window: Span::ZERO,
            ..defaults
        };
        match profile {
            None => defaults,
            Some(Profile::Dynamo) => dynamo,
            // Bucket properties: n_val 3, r and w quorum, allow_mult false. app.config: anti_entropy_tick 15 s.
            Some(Profile::Riak) => Self { conflicts: Conflicts::NewestSibling, anti_entropy: secs(15), ..dynamo },
            Some(Profile::Cassandra) => Self {
                // The driver's reference.conf: consistency LOCAL_ONE, request timeout 2 s, timestamps from the client.
                r: 1,
                w: 1,
                retry: secs(2),
                give_up: secs(2),
                // cassandra.yaml: commitlog_sync periodic, every 10 s; write_request_timeout 2 s; max_hint_window 3 h.
                sync_every: secs(10),
                timeout: secs(2),
                // A phi of 8 with gossip every second convicts after 8 ln 10 seconds.
                suspect_after: secs(18),
                // Table option gc_grace_seconds. Repair runs only when an operator starts it.
                tombstone_grace: Some(secs(864_000)),
                anti_entropy: Span::ZERO,
                ..defaults
            },
        }
    }
}
