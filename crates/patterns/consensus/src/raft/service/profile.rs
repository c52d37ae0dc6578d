//! Raft as two well-known systems run it: their timers, limits and defaults.
//!
//! A profile fills in what a scenario leaves out; what is written down counts.
//! `scenario/products.rs` gives the source of each value.

use super::config::Config;
use crate::raft::{CatchUp, Changes, Reads};
use faultlab_core::engine::{Span, SpanRange};
use serde::{Deserialize, Serialize};

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// etcd's server.
    Etcd,
    /// HashiCorp's raft library.
    Hashicorp,
}

impl Config {
    /// The defaults under a profile.
    pub fn of(profile: Option<Profile>) -> Self {
        match profile {
            None => Self::default(),
            Some(Profile::Etcd) => etcd(),
            Some(Profile::Hashicorp) => hashicorp(),
        }
    }

    /// Whether its servers are those of [`Core::like_hashicorp`](crate::raft::Core::like_hashicorp).
    pub(crate) fn is_like_hashicorp(&self) -> bool {
        self.profile == Some(Profile::Hashicorp)
    }

    /// Whether its servers go on while they take a snapshot. Those of both products do.
    pub(crate) fn has_background_snapshots(&self) -> bool {
        self.profile.is_some()
    }
}

fn etcd() -> Config {
    let millis = Span::from_millis;
    Config {
        profile: Some(Profile::Etcd),
        tick: Some(millis(100)),
        heartbeat: millis(100),
        election_timeout: SpanRange::new(millis(1_000), millis(1_900)),
        pre_vote: true,
        check_quorum: true,
        reads: Reads::ReadIndex,
        follower_reads: true,
        changes: Changes::Single,
        catch_up: CatchUp::NineTenths,
        max_batch: 26_214,
        max_inflight: 512,
        max_inflight_bytes: 512 << 20,
        snapshot_after: 10_000,
        snapshot_keep: 5_000,
        request_timeout: millis(1_000),
        op_timeout: millis(7_000),
        ..Config::default()
    }
}

fn hashicorp() -> Config {
    let millis = Span::from_millis;
    Config {
        profile: Some(Profile::Hashicorp),
        election_timeout: SpanRange::new(millis(1_000), millis(2_000)),
        heartbeat: millis(100),
        pre_vote: true,
        check_quorum: true,
        leader_lease: Some(millis(500)),
        reads: Reads::ReadIndex,
        follower_reads: false,
        changes: Changes::Single,
        catch_up: CatchUp::Never,
        max_batch: 64,
        max_inflight: 2,
        snapshot_after: 8_192,
        snapshot_keep: 10_240,
        request_timeout: millis(1_000),
        op_timeout: millis(10_000),
        ..Config::default()
    }
}
