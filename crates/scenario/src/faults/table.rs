//! `[[fault]]`: a fault on a timetable.
//!
//! The doc comments below are what an editor and `faultlab explain` show.

use super::kinds::clocks::{self, ClockDriftTable, ClockStepTable};
use super::kinds::cuts::{self, OneWayTable};
use super::kinds::errors::{self, ErrorsTable};
use super::kinds::links::{self, BandwidthTable, ClogTable, DegradeTable};
use super::kinds::messages::{self, CorruptTable, DelayTable, PickTable};
use super::kinds::nodes::{self, SlowTable};
use super::kinds::phases::{self, PhasesTable};
use super::kinds::processes::{self, CorruptFileTable};
use super::kinds::{FaultKind, disks, load};
use super::upon::UponTable;
use crate::tables::select::Selector;
use faultlab_core::engine::Factor;
use faultlab_core::engine::{Span, SpanRange};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A fault: exactly one of those that `faultlab explain faults` lists, such as `partition` or `crash`.
// A drawn plan has hundreds, so the tables of links, which are large, are boxed.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FaultTable {
    /// When it begins.
    pub at: Span,
    /// How long it lasts. Default: to the end of the run.
    #[serde(rename = "for")]
    pub lasts: Option<Span>,
    /// For a fault that repeats: the time from one beginning to the next.
    pub every: Option<Span>,
    /// When it stops repeating. Default: at the end of the run.
    pub until: Option<Span>,
    /// The moment that it waits for from `at` on: { received = "vote", nth = 2 }, { sent = "commit" } or { write = true }.
    /// The fault begins right after it, and "there" is the node where it happens: crash = "there". `nth` counts on all
    /// servers together, or only on those in `on`. `after` is how long after the moment the fault begins, `within` how
    /// long it waits at most. Real programs have more moments: { log = "ready" }, { bytes = "COMMIT" } and
    /// { call = "rename", file = "*.db" }. Default: the fault begins at `at`.
    pub upon: Option<Box<UponTable>>,
    /// Groups of nodes that cannot reach each other: [["n1"], "rest"]. Nodes in no group reach all others. "rest" is
    /// all servers that no group names.
    pub partition: Option<Vec<Selector>>,
    /// Links that lose all messages, while the other direction works: { from = "n1", to = "n3" }.
    pub one_way: Option<Box<OneWayTable>>,
    /// Nodes that reach all others, while the other servers are split into two halves that cannot reach each other:
    /// the first half by number, and the second. Clients reach all servers.
    pub bridge: Option<Selector>,
    /// Servers that reach only their two neighbours, in the order of their numbers; the last is a neighbour of the
    /// first. It takes at least four. All other nodes reach each other.
    pub ring: Option<Selector>,
    /// A random partition for each phase of the protocol, such as each step of each round: { delay = "0s..10s" }. Only
    /// for patterns with phases, such as `bft`.
    pub partition_by_phase: Option<Box<PhasesTable>>,
    /// Links with other latency, loss, duplication or reordering: { from = "n1", to = "n3", loss = "30%" }.
    pub degrade: Option<Box<DegradeTable>>,
    /// Links that hold their messages until the fault ends, and then deliver all at once: { from = "n1", to = "n3" }.
    pub clog: Option<Box<ClogTable>>,
    /// Links with a limited bandwidth: { from = "n1", to = "n3", rate = "1MB/s", queue = "64KB" }.
    pub bandwidth: Option<Box<BandwidthTable>>,
    /// Single messages that are lost: { kind = "append", from = "n1", to = "n3", count = 2 }.
    pub drop: Option<Box<PickTable>>,
    /// Single messages that take longer: { kind = "append", nth = 3, by = "200ms" }.
    pub delay: Option<Box<DelayTable>>,
    /// Single messages that arrive twice: { kind = "request", every = 10 }.
    pub duplicate: Option<Box<PickTable>>,
    /// Single messages that arrive twice, the second time later by this much: { kind = "request", nth = 3, by = "2s" }.
    pub late_copy: Option<Box<DelayTable>>,
    /// Messages that are corrupted. A checksum detects it, and the receiver drops them: { from = "n1", to = "n3",
    /// share = "5%" }.
    pub corrupt: Option<Box<CorruptTable>>,
    /// Messages that are corrupted without being detected: { to = "server", share = "1%" }. Only for patterns whose
    /// messages can be corrupted.
    pub corrupt_silently: Option<Box<CorruptTable>>,
    /// Nodes that lose their memory and all writes that are not durable. They restart when the fault ends; without
    /// `for` they stay down.
    pub crash: Option<Selector>,
    /// With `crash`: whether the disk is lost too, so that the node restarts empty. Default false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wipe: bool,
    /// With `crash`: how long after the end of the fault a node restarts, drawn for each node: "0s..2s". Default
    /// "0s".
    pub restart_delay: Option<SpanRange>,
    /// Real programs that get SIGTERM, as in a deployment. Their files stay. They start again when they have ended, and not before the
    /// end of `for`. Only for the pattern `process`.
    pub terminate: Option<Selector>,
    /// With `terminate`: how long a program has to end, before it gets SIGKILL. Default "2s".
    pub grace: Option<Span>,
    /// Real programs that get SIGKILL. Their files stay, also what was not synced, and their connections are reset. They start again
    /// after 100 ms, and not before the end of `for`. Only for the pattern `process`.
    pub kill: Option<Selector>,
    /// Real programs that stand still until the end of `for`, as after SIGSTOP or in a long garbage collection. Unlike in a `pause`,
    /// their kernel still accepts connections and takes their bytes. Only for the pattern `process`.
    pub suspend: Option<Selector>,
    /// Real programs whose open connections are reset, as by a proxy or a firewall. Only for the pattern `process`.
    pub reset: Option<Selector>,
    /// With `reset`: only the connections with this service or node. Default: those with any.
    pub peer: Option<String>,
    /// With `reset`: only the connections that have this port at one end. Default: those with any.
    pub port: Option<u16>,
    /// A file of a real program that is damaged: { who = "db", file = "data/*.wal" }. Only for the pattern `process`.
    pub corrupt_file: Option<Box<CorruptFileTable>>,
    /// Nodes that handle nothing until the fault ends.
    pub pause: Option<Selector>,
    /// Nodes that are slower by a factor: { who = "n1", work = 1.3, disk = 5 }.
    pub slow: Option<SlowTable>,
    /// Nodes that answer requests with an error: { who = "shop", share = "50%" }. Only for the pattern `services`.
    pub errors: Option<Box<ErrorsTable>>,
    /// Nodes whose disk makes no progress. Their syncs continue when the fault ends.
    pub stall: Option<Selector>,
    /// Nodes whose syncs report success and make nothing durable. A crash loses everything since the last real sync.
    /// The first sync that ends after the fault makes all earlier writes durable.
    pub lying_sync: Option<Selector>,
    /// Nodes whose writes fail. A node stops at its first failed write, as in a crash, and restarts when the fault
    /// ends. A real program gets ENOSPC instead.
    pub disk_full: Option<Selector>,
    /// Nodes whose syncs fail. A node stops at its first failed sync, as in a crash, and restarts when the fault
    /// ends. A real program gets EIO instead, and the data that it wanted to sync is gone.
    pub disk_error: Option<Selector>,
    /// Clocks that jump: { who = "n1", by = "-2s" }. With `for` they jump back at the end. Timers are not affected.
    pub clock_step: Option<ClockStepTable>,
    /// Clocks that run fast or slow, and the timers of their nodes with them: { who = "n1", by = "10%" }.
    pub clock_drift: Option<ClockDriftTable>,
    /// Clients that send so many times as many operations: 5, or 1.3. In a closed loop, where each client waits for its
    /// answer, the time to think is divided by this number. Surges that overlap multiply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<f64>", range(min = 1.001, max = 1000))]
    pub surge: Option<Factor>,
}

impl FaultTable {
    /// A fault that does nothing yet.
    pub(crate) fn at(at: Span, lasts: Span) -> Self {
        Self { at, lasts: Some(lasts), ..Self::default() }
    }

    /// Removes the fault for a control run. It keeps its times and its place in the list, so deadlines stay as they are, and the other
    /// faults keep their numbers, and with them their random targets.
    pub(crate) fn remove(&mut self) {
        let Self { at, lasts, every, until, restart_delay, .. } = *self;
        *self = Self { at, lasts, every, until, restart_delay, upon: self.upon.take(), ..Self::default() };
    }

    pub(crate) fn is_removed(&self) -> bool {
        self.kinds().next().is_none()
    }

    /// The kinds that this fault names: one, if it is right.
    pub(crate) fn kinds(&self) -> impl Iterator<Item = &'static FaultKind> + use<> {
        self.listed().filter(|(given, _)| *given).map(|(_, kind)| kind)
    }

    /// Every kind, in the order of the fields.
    pub(crate) fn all_kinds() -> impl Iterator<Item = &'static FaultKind> {
        Self::default().listed().map(|(_, kind)| kind)
    }
}

/// Lists all kinds of faults. A new field of [`FaultTable`] does not compile until its kind is named here.
macro_rules! kinds {
    ($($field:ident: $kind:path,)*) => {
        impl FaultTable {
            /// Each kind, and whether this fault names it.
            fn listed(&self) -> impl Iterator<Item = (bool, &'static FaultKind)> + use<> {
                let Self { at: _, lasts: _, every: _, until: _, upon: _, wipe: _, restart_delay: _, grace: _, peer: _, port: _, $($field),* } = self;
                [$(($field.is_some(), &$kind)),*].into_iter()
            }
        }
    };
}

kinds! {
    partition: cuts::PARTITION,
    one_way: cuts::ONE_WAY,
    bridge: cuts::BRIDGE,
    ring: cuts::RING,
    partition_by_phase: phases::PARTITION_BY_PHASE,
    degrade: links::DEGRADE,
    clog: links::CLOG,
    bandwidth: links::BANDWIDTH,
    drop: messages::DROP,
    delay: messages::DELAY,
    duplicate: messages::DUPLICATE,
    late_copy: messages::LATE_COPY,
    corrupt: messages::CORRUPT,
    corrupt_silently: messages::CORRUPT_SILENTLY,
    crash: nodes::CRASH,
    terminate: processes::TERMINATE,
    kill: processes::KILL,
    suspend: processes::SUSPEND,
    reset: processes::RESET,
    corrupt_file: processes::CORRUPT_FILE,
    pause: nodes::PAUSE,
    slow: nodes::SLOW,
    errors: errors::ERRORS,
    stall: disks::STALL,
    lying_sync: disks::LYING_SYNC,
    disk_full: disks::DISK_FULL,
    disk_error: disks::DISK_ERROR,
    clock_step: clocks::CLOCK_STEP,
    clock_drift: clocks::CLOCK_DRIFT,
    surge: load::SURGE,
}
