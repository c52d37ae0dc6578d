//! The settings of a core.

use super::bugs::Bug;
use super::membership::{CatchUp, Changes};
use super::progress::Limits;
use faultlab_core::engine::{Share, Span, SpanRange};
use serde::{Deserialize, Serialize};

/// How reads are answered.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// Through the log: each read takes a place among the commands.
    Log,
    /// The leader notes what is committed, asks a majority whether it still leads, and answers when both are settled.
    #[default]
    ReadIndex,
    /// The leader answers at once for as long as a majority has promised not to elect another leader. Fast, but correct
    /// only while clocks run at about the same rate (section 6.4.1 of the dissertation). Needs `check_quorum`.
    Lease,
    /// Any server answers at once from its own state. Fast, but wrong: the answer may be arbitrarily old.
    Local,
}

/// The settings of a core.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Settings {
    /// How long a server waits for a leader before it wants to become one; drawn anew each time.
    pub election_timeout: SpanRange,
    /// How often a leader sends heartbeats.
    pub heartbeat: Span,
    /// Whether a server asks for pre-votes before it raises its term.
    pub pre_vote: bool,
    /// Whether a leader steps down when a majority has not answered for an election timeout.
    pub check_quorum: bool,
    /// How reads are answered.
    pub reads: Reads,
    /// Whether followers answer reads too, after asking the leader how far they must have come.
    pub follower_reads: bool,
    /// How much faster or slower than true time a server's clock may run, at most: leases are shortened accordingly.
    pub clock_drift: Share,
    /// How long a leader leads without an answer from a majority, exactly; without it, it looks every longest election
    /// timeout whether a majority has answered since the last look.
    pub leader_lease: Option<Span>,
    /// How the voters change.
    pub changes: Changes,
    /// When a newcomer has caught up.
    pub catch_up: CatchUp,
    /// How long the steps are in which a server measures time; `None` if it measures exactly.
    pub tick: Option<Span>,
    /// How many entries one message may carry.
    pub max_batch: u32,
    /// How many appends may be under way to a follower.
    pub max_inflight: u32,
    /// How many bytes they may have together; the one that exceeds it is still sent.
    pub max_inflight_bytes: u64,
    /// How many entries are applied between two snapshots; 0 for no snapshots.
    pub snapshot_after: u64,
    /// How many entries before a snapshot stay in the log, for followers that are a little behind.
    pub snapshot_keep: u64,
    /// How long taking or installing a snapshot keeps a server busy.
    pub snapshot_work: Span,
    /// The planted bug.
    pub bug: Option<Bug>,
}

impl Settings {
    /// How long until a leader looks again whether a majority still answers.
    pub(super) fn quorum_timeout(&self) -> Span {
        match (self.leader_lease, self.tick) {
            (Some(lease), _) => lease,
            // Servers that count ticks look every least election timeout, as etcd's do.
            (None, Some(_)) => self.election_timeout.min,
            (None, None) => self.election_timeout.max,
        }
    }

    /// How much may be under way to a follower.
    pub(super) fn limits(&self) -> Limits {
        Limits { appends: self.max_inflight, bytes: self.max_inflight_bytes }
    }
}
