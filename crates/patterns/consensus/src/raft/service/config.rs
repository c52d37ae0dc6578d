//! The settings of the pattern, as a scenario writes them.

use super::profile::Profile;
use crate::raft::{Bug, CatchUp, Changes, Reads, Settings};
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::SettingProblem;
use serde::Serialize;

faultlab_scenario::settings! {
/// Settings of a Raft cluster and its clients. The defaults are the paper's, with pre-votes and quorum checks on, unless
/// `profile` names a system whose defaults apply.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config with profiles {
    /// The system whose timers, limits and defaults apply to settings that are left out: `etcd` or `hashicorp`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<Profile>,
    /// How many servers there are.
    #[schemars(range(min = 1, max = 99))]
    pub nodes: u32,
    /// How many of them, the last ones, are not members until they are added.
    #[schemars(range(max = 98))]
    pub standby: u32,
    /// How long a follower waits for its leader before it starts an election. Should be at least ten round trips,
    /// with a wide range, or votes are split again and again.
    pub election_timeout: SpanRange,
    /// How often a leader sends heartbeats.
    pub heartbeat: Span,
    /// Whether a server checks that it could win before it starts an election.
    pub pre_vote: bool,
    /// Whether a leader steps down when a majority has not answered for an election timeout.
    pub check_quorum: bool,
    /// How reads are answered: `read-index`, `log`, `lease` (fast, but relies on clocks) or `local` (fast, but
    /// returns stale data).
    pub reads: Reads,
    /// Whether followers answer reads too, after asking the leader for its commit index. Needs `reads = "read-index"`
    /// or `"lease"`.
    pub follower_reads: bool,
    /// The largest clock drift that leases tolerate. Leases are shortened accordingly. With more drift,
    /// lease reads may be stale.
    pub clock_drift: Share,
    /// How long a leader continues without an answer from a majority, exactly. If left out, it checks once per longest election
    /// timeout whether a majority has answered since the last check. Also limits leases.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader_lease: Option<Span>,
    /// How the members change: `joint` (any number at once, through a joint membership) or `single` (one at a time).
    pub changes: Changes,
    /// When a new server gets its vote: after catching up (`rounds` or `nine-tenths`), or at once (`never`).
    pub catch_up: CatchUp,
    /// The tick with which servers measure time. If left out, they measure exactly.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tick: Option<Span>,
    /// How many entries one message may carry.
    #[schemars(range(min = 1))]
    pub max_batch: u32,
    /// How many unconfirmed appends a leader may send to a follower. HashiCorp's implementation allows 2,
    /// etcd 512.
    #[schemars(range(min = 1))]
    pub max_inflight: u32,
    /// The total size of these appends in bytes. The append that exceeds the limit is still sent.
    #[schemars(range(min = 1))]
    pub max_inflight_bytes: u64,
    /// How many entries a server applies between two snapshots; 0 for no snapshots. etcd's default.
    pub snapshot_after: u64,
    /// How many entries before a snapshot stay in the log, for followers that are slightly behind. etcd's
    /// default.
    pub snapshot_keep: u64,
    /// How long taking or installing a snapshot keeps a server busy. With a `profile`, a server goes on serving while it takes one.
    pub snapshot_work: Span,
    /// How long a client waits for a server's answer before it asks another.
    pub request_timeout: Span,
    /// How long a client waits before it asks again when no leader is known.
    pub retry_pause: SpanRange,
    /// How long a client tries before it gives up.
    pub op_timeout: Span,
    /// The planted bug, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bug: Option<Bug>,
}
}

impl Default for Config {
    fn default() -> Self {
        Self {
            profile: None,
            nodes: 5,
            standby: 0,
            election_timeout: SpanRange::new(Span::from_millis(150), Span::from_millis(300)),
            heartbeat: Span::from_millis(50),
            pre_vote: true,
            check_quorum: true,
            reads: Reads::ReadIndex,
            follower_reads: false,
            clock_drift: Share::from_ppm(10_000),
            leader_lease: None,
            changes: Changes::Joint,
            catch_up: CatchUp::Rounds,
            tick: None,
            max_batch: 64,
            max_inflight: 256,
            max_inflight_bytes: 1 << 20,
            snapshot_after: 10_000,
            snapshot_keep: 5_000,
            snapshot_work: Span::ZERO,
            request_timeout: Span::from_millis(200),
            retry_pause: SpanRange::new(Span::from_millis(10), Span::from_millis(50)),
            op_timeout: Span::from_secs(2),
            bug: None,
        }
    }
}

/// Those of the service's own defaults.
impl Default for Settings {
    fn default() -> Self {
        Config::default().settings()
    }
}

impl Config {
    /// How many servers take part in the beginning: the first ones.
    pub fn voters(&self) -> usize {
        self.nodes.saturating_sub(self.standby).max(1) as usize
    }

    /// How long a client may wait under a leader that works, besides the delays of messages and disks. It may have to ask every
    /// server, and the leader notices at a heartbeat that an append was lost.
    pub fn answers_within(&self) -> Span {
        self.request_timeout.max(self.retry_pause.max).times(u64::from(self.nodes)) + self.heartbeat.times(6)
    }

    /// What cannot work.
    pub fn problems(&self) -> Vec<SettingProblem> {
        let zero = |name, span: Span| {
            let message = format!("`{name}` is zero, and must be longer");
            span.is_zero().then(|| SettingProblem::config(name, message, "write a length of time such as \"50ms\""))
        };
        let eager = (self.election_timeout.min <= self.heartbeat).then(|| {
            let message = format!(
                "`election_timeout` begins at {}, which is not longer than `heartbeat`, {}: followers would abandon a healthy leader",
                self.election_timeout.min, self.heartbeat
            );
            SettingProblem::config("election_timeout", message, "make it at least three heartbeats long")
        });
        let hasty = (self.op_timeout < self.request_timeout).then(|| {
            let message = format!(
                "`op_timeout` is {}, shorter than `request_timeout`, {}: clients would give up before they could ask again",
                self.op_timeout, self.request_timeout
            );
            SettingProblem::config("op_timeout", message, "make it several times as long as `request_timeout`")
        });
        let idle = (self.standby >= self.nodes.max(1)).then(|| {
            let message = format!(
                "`standby` is {}, but there are only {} servers: the cluster would have no members",
                self.standby, self.nodes
            );
            SettingProblem::config("standby", message, "make `standby` smaller than `nodes`")
        });
        let trusting = (self.reads == Reads::Lease && !self.check_quorum).then(|| {
            let message =
                "`reads = \"lease\"` without `check_quorum`: servers could elect another leader during the lease";
            SettingProblem::config("reads", message, "write check_quorum = true, or choose another value for `reads`")
        });
        let unused = (self.follower_reads && !matches!(self.reads, Reads::ReadIndex | Reads::Lease)).then(|| {
            let message = "`follower_reads` needs a leader that confirms its commit index";
            SettingProblem::config("follower_reads", message, "write reads = \"read-index\" or \"lease\"")
        });
        let long = self.leader_lease.filter(|lease| *lease > self.election_timeout.min).map(|lease| {
            let message = format!(
                "`leader_lease` is {lease}, longer than the least `election_timeout`, {}: another leader could be elected before this one steps down",
                self.election_timeout.min
            );
            SettingProblem::config("leader_lease", message, "make it shorter")
        });
        let problems = [
            SettingProblem::unless_within(["config", "nodes"], self.nodes.into(), 1, 99),
            idle,
            trusting,
            unused,
            long,
            self.leader_lease.and_then(|lease| zero("leader_lease", lease)),
            self.tick.and_then(|tick| zero("tick", tick)),
            eager,
            zero("heartbeat", self.heartbeat),
            SettingProblem::unless_within(["config", "max_batch"], self.max_batch.into(), 1, u32::MAX.into()),
            SettingProblem::unless_within(["config", "max_inflight"], self.max_inflight.into(), 1, u32::MAX.into()),
            SettingProblem::unless_within(["config", "max_inflight_bytes"], self.max_inflight_bytes, 1, u64::MAX),
            zero("request_timeout", self.request_timeout),
            zero("retry_pause", self.retry_pause.min),
            hasty,
        ];
        problems.into_iter().flatten().collect()
    }

    /// The settings of each server's core.
    pub fn settings(&self) -> Settings {
        Settings {
            election_timeout: self.election_timeout,
            heartbeat: self.heartbeat,
            pre_vote: self.pre_vote,
            check_quorum: self.check_quorum,
            reads: self.reads,
            follower_reads: self.follower_reads,
            clock_drift: self.clock_drift,
            leader_lease: self.leader_lease,
            changes: self.changes,
            catch_up: self.catch_up,
            tick: self.tick,
            max_batch: self.max_batch,
            max_inflight: self.max_inflight,
            max_inflight_bytes: self.max_inflight_bytes,
            snapshot_after: self.snapshot_after,
            snapshot_keep: self.snapshot_keep,
            snapshot_work: self.snapshot_work,
            bug: self.bug,
        }
    }
}
