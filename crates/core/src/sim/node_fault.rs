//! What can be wrong with single nodes: how they crash, their speed, their disk, their clock.
//!
//! A node fault belongs to the machine, not to the process: a crash does not end it, and a node that is down has it too.

use crate::actor::ProcessFault;
use crate::engine::Text;
use crate::engine::survival::OnCrash;
use crate::engine::trace::Impairment;
use crate::engine::{Drift, Factor, NodeId, Share, SignedSpan, Span, SpanRange};
use crate::text;

/// What a fault does to single nodes while it lasts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeFault {
    /// Nodes crash as in [`Action::Crash`](super::fault::Action::Crash), with circumstances.
    Crash {
        /// Whether the disk is lost as well: the node starts again as if it were new.
        wipe: bool,
        /// How long after the fault's end a node starts again, drawn for each.
        restart_delay: SpanRange,
    },
    /// Everything takes a multiple of its time.
    Slow(Slowness),
    /// The disk makes no progress: syncs that run or begin meanwhile go on when the fault ends.
    Stall,
    /// Syncs report success and make nothing durable; the first sync that begins and ends after the fault makes up for it.
    LyingSync,
    /// A write fails, and the node stops at once. It starts again when the fault ends.
    DiskFull,
    /// A sync fails when it ends, and the node stops at once. It starts again when the fault ends.
    DiskError,
    /// The clock is set forwards or backwards once, and right again when the fault ends.
    ClockStep(SignedSpan),
    /// The clock runs wrong by so much more.
    ClockDrift(Drift),
    /// The program fails requests, if its protocol [can](crate::actor::Protocol::FAILS_REQUESTS).
    Errors {
        /// Which share of them.
        share: Share,
        /// Whether they fail at once, and not after the work on them.
        fast: bool,
    },
    /// Something happens to the process of a node that runs a real program.
    Process(ProcessFault),
}

/// How many times as long things take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Slowness {
    /// Handling inputs, and [work beside it](crate::actor::Protocol::is_work) that begins meanwhile.
    pub work: Factor,
    /// Disk syncs that begin meanwhile.
    pub disk: Factor,
}

/// How single nodes differ from perfect machines throughout a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSettings {
    /// How long a server is busy with one input, on top of what its handler asks for.
    pub work: Span,
    /// What a crash leaves of writes that were not durable.
    pub on_crash: OnCrash,
    /// Whether sends and replies wait until the writes before them are durable.
    pub barrier: bool,
    /// Nodes whose syncs report success and make nothing durable.
    pub lying: Vec<NodeId>,
    /// Nodes whose clock is off, or runs wrong; for the same node the last one counts.
    pub clocks: Vec<(NodeId, SignedSpan, Drift)>,
}

impl Default for NodeSettings {
    fn default() -> Self {
        Self { work: Span::ZERO, on_crash: OnCrash::Lose, barrier: true, lying: Vec::new(), clocks: Vec::new() }
    }
}

impl NodeFault {
    /// A description of the fault's effect: `slow n1 (the leader): work x10, disk x1`.
    pub(super) fn describe(&self, whom: &Text) -> Text {
        match self {
            Self::Crash { wipe, restart_delay } => {
                let wiped = wipe.then(|| text!("wipe the disk"));
                let late = (!restart_delay.max.is_zero()).then(|| text!("restart {restart_delay} late"));
                Text::join([text!("crash {whom}")].into_iter().chain(wiped).chain(late), ", ")
            }
            Self::Slow(slowness) => match (slowness.work, slowness.disk) {
                (work, Factor::ONE) => text!("slow {whom}: work x{work}"),
                (Factor::ONE, disk) => text!("slow {whom}: disk x{disk}"),
                (work, disk) => text!("slow {whom}: work x{work}, disk x{disk}"),
            },
            Self::Stall => text!("stall the disk of {whom}"),
            Self::LyingSync => text!("syncs lie on {whom}"),
            Self::DiskFull => text!("fill the disk of {whom}"),
            Self::DiskError => text!("fail the syncs of {whom}"),
            Self::ClockStep(by) => text!("set the clock of {whom} by {by}"),
            Self::ClockDrift(drift) => text!("let the clock of {whom} drift by {drift}"),
            Self::Errors { share, fast: false } => text!("fail {share} of the requests to {whom}"),
            Self::Errors { share, fast: true } => text!("fail {share} of the requests to {whom} at once"),
            Self::Process(fault) => fault.describe(whom),
        }
    }

    /// Its kind in a word: the key under which scenario files have it.
    pub(super) fn word(&self) -> &'static str {
        match self {
            Self::Crash { .. } => "crash",
            Self::Slow(_) => "slow",
            Self::Stall => "stall",
            Self::LyingSync => "lying_sync",
            Self::DiskFull => "disk_full",
            Self::DiskError => "disk_error",
            Self::ClockStep(_) => "clock_step",
            Self::ClockDrift(_) => "clock_drift",
            Self::Errors { .. } => "errors",
            Self::Process(fault) => fault.word(),
        }
    }

    /// What its targets are marked with while the fault lasts.
    pub(super) fn impairment(&self) -> Option<Impairment> {
        match self {
            Self::Crash { .. } | Self::ClockStep(_) | Self::Process(_) => None,
            Self::Slow(_) => Some(Impairment::Slow),
            Self::Stall => Some(Impairment::DiskStalled),
            Self::LyingSync => Some(Impairment::SyncLies),
            Self::DiskFull => Some(Impairment::DiskFull),
            Self::DiskError => Some(Impairment::DiskError),
            Self::ClockDrift(_) => Some(Impairment::ClockDrift),
            Self::Errors { .. } => Some(Impairment::Errors),
        }
    }
}
