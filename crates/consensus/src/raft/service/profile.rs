//! Raft as two well-known systems run it: their timers, limits and defaults.
//!
//! A profile fills in what a scenario leaves out; what is written down counts. The figures are those of etcd's main branch
//! (2026-08, with etcd-io/raft v3) and of HashiCorp's raft (`DefaultConfig` of its main branch); each line below says
//! where it stands there. Where a system has no setting that corresponds, the default of this pattern stays.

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
}

fn etcd() -> Config {
    let millis = Span::from_millis;
    Config {
        profile: Some(Profile::Etcd),
        // embed/config.go: the tick is `--heartbeat-interval`, and all timeouts are whole ticks.
        tick: Some(millis(100)),
        heartbeat: millis(100),
        // `--election-timeout` is 10 ticks; raft.go, resetRandomizedElectionTimeout: 10 to 19 of them.
        election_timeout: SpanRange::new(millis(1_000), millis(1_900)),
        // embed/config.go and bootstrap.go: both on. The quorum is checked every 10 ticks.
        pre_vote: true,
        check_quorum: true,
        // etcdserver: linearizable reads are ReadOnlySafe, and every member answers them.
        reads: Reads::ReadIndex,
        follower_reads: true,
        // raft/confchange: joint consensus; server.go, readyPercentThreshold: a learner needs nine tenths.
        changes: Changes::Joint,
        catch_up: CatchUp::NineTenths,
        // etcdserver/raft.go: messages of 1 MiB, 4096 / 8 of them under way. Entries here are some 40 bytes.
        max_batch: 26_214,
        max_inflight: 512,
        max_inflight_bytes: 512 << 20,
        // server.go: DefaultSnapshotCount, DefaultSnapshotCatchUpEntries.
        snapshot_after: 10_000,
        snapshot_keep: 5_000,
        // client/v3 and v3rpc: requests take up to 5 s and twice the election timeout (ReqTimeout).
        request_timeout: millis(1_000),
        op_timeout: millis(7_000),
        ..Config::default()
    }
}

fn hashicorp() -> Config {
    let millis = Span::from_millis;
    Config {
        profile: Some(Profile::Hashicorp),
        // config.go: HeartbeatTimeout 1 s; raft.go, randomTimeout: between one and two of them.
        election_timeout: SpanRange::new(millis(1_000), millis(2_000)),
        // replication.go: a heartbeat every tenth to fifth of HeartbeatTimeout; here always the tenth.
        heartbeat: millis(100),
        // config.go: PreVoteDisabled is false, LeaderLeaseTimeout 500 ms.
        pre_vote: true,
        check_quorum: true,
        leader_lease: Some(millis(500)),
        // raft.go, VerifyLeader: a round of heartbeats. Consul's default mode relies on the lease instead: `reads = "lease"`.
        reads: Reads::ReadIndex,
        follower_reads: false,
        // configuration.go: one server at a time. AddVoter gives the vote at once.
        changes: Changes::Single,
        catch_up: CatchUp::Never,
        // config.go: MaxAppendEntries; net_transport.go: rpcMaxPipeline, two calls under way.
        max_batch: 64,
        max_inflight: 2,
        // config.go: SnapshotThreshold, TrailingLogs. SnapshotInterval, 120 s, is not modelled: the threshold decides.
        snapshot_after: 8_192,
        snapshot_keep: 10_240,
        request_timeout: millis(1_000),
        op_timeout: millis(10_000),
        ..Config::default()
    }
}
