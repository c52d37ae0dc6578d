//! What a nemesis can do.

use crate::faults::aimed::{late_copy, late_message, some_call, some_moment, some_packet};
use crate::faults::kinds::clocks::{ClockDriftTable, ClockStepTable};
use crate::faults::kinds::cuts::OneWayTable;
use crate::faults::kinds::links::{ClogTable, DegradeTable, ReleaseSetting};
use crate::faults::kinds::nodes::SlowTable;
use crate::faults::spread::log_uniform;
use crate::faults::table::FaultTable;
use crate::faults::upon::UponTable;
use crate::tables::select::{Selector, every_node};
use faultlab_core::engine::Factor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Drift, Share, SignedSpan, Span, SpanRange};
use faultlab_core::sim::fault::Targets;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A kind of random fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// Nodes are cut off from the other servers.
    Partition,
    /// Nodes are cut off from all others, clients included.
    Isolate,
    /// Nodes crash, and restart when the fault ends.
    Crash,
    /// Nodes crash and restart within 5 ms, as under a supervisor.
    Restart,
    /// All servers crash at once and restart when the fault ends. Harms a majority, so it needs `keep_majority =
    /// false`.
    Blackout,
    /// Nodes handle nothing.
    Pause,
    /// Disk syncs take 2 to 50 times as long.
    SlowDisk,
    /// Disks make no progress.
    Stall,
    /// Disks are full: a node that writes stops, and restarts when the fault ends.
    DiskFull,
    /// Syncs fail: a node that syncs stops, and restarts when the fault ends.
    DiskError,
    /// Clocks jump by up to 2 s, forwards or backwards, and jump back at the end.
    ClockStep,
    /// Clocks run up to 10 % fast or slow.
    ClockDrift,
    /// Nodes receive no messages, but their own arrive.
    Deaf,
    /// Messages of the nodes are lost, but they receive those of others.
    Mute,
    /// Messages to and from nodes take between 2 and 400 ms.
    SlowLinks,
    /// Between 5 and 50 % of the messages to and from nodes are lost.
    LossyLinks,
    /// Messages to and from nodes are held, and delivered in a random order when the fault ends.
    Clog,
    /// On each link from nodes one message of a random kind takes 50 ms to 5 s longer.
    LateMessage,
    /// On each link from nodes one message of a random kind arrives twice, the second time 50 ms to 5 s late.
    LateCopy,
    /// A node crashes at the moment when it receives a message of a random kind or writes, and restarts within 5 ms.
    CrashUpon,
    /// Each server reaches only its two neighbours. Needs four servers and `keep_majority = false`.
    Ring,
    /// Real programs get SIGTERM, and start again when the fault ends.
    Terminate,
    /// Real programs get SIGKILL, and start again when the fault ends.
    Kill,
    /// A real program gets SIGKILL at the moment when it has sent something or changed a file, and starts again after 100 ms.
    KillUpon,
    /// The connections of real programs are reset.
    Reset,
    /// The machine of a real program loses power while that waits for a sync, when most is at stake. It is back after 5 ms.
    SyncCrash,
    /// Like `sync-crash`, but right after the program has removed, replaced or cut a file. That may be rare, so the fault waits until all faults end.
    UnlinkCrash,
    /// A real program is paused at the moment when it has sent something, so in the middle of its work.
    PauseUpon,
    /// Real programs stand still as after SIGSTOP, while their kernel goes on.
    Suspend,
}

/// The longest restart.
const QUICK: Span = Span::from_millis(5);
/// How late single messages come.
const LATE: SpanRange = SpanRange { min: Span::from_millis(50), max: Span::from_secs(5) };

impl Kind {
    /// Whether a server that it targets cannot serve meanwhile.
    pub(crate) fn harms(self) -> bool {
        use Kind::*;
        !matches!(self, SlowDisk | ClockStep | ClockDrift | SlowLinks | LossyLinks | LateMessage | LateCopy | Reset)
    }

    pub(crate) fn needs_programs(self) -> bool {
        use Kind::*;
        matches!(self, Terminate | Kill | KillUpon | Reset | SyncCrash | UnlinkCrash | PauseUpon | Suspend)
    }

    /// The fault, and when it is over. `messages` are the kinds of messages.
    pub(crate) fn fault(
        self,
        at: Span,
        lasts: Span,
        who: Selector,
        messages: &[&'static str],
        rng: &mut Stream,
    ) -> (FaultTable, Span) {
        let lasts = if self == Self::Restart { lasts.min(QUICK) } else { lasts };
        let mut fault = FaultTable::at(at, lasts);
        match self {
            Self::Partition => fault.partition = Some(vec![who, Selector(Targets::Rest)]),
            Self::Isolate => fault.partition = Some(vec![who, Selector(Targets::Named(vec!["*".into()]))]),
            Self::Crash | Self::Restart => fault.crash = Some(who),
            Self::Blackout => fault.crash = Some(Selector(Targets::All)),
            Self::Ring => fault.ring = Some(who),
            Self::Pause => fault.pause = Some(who),
            Self::SlowDisk => {
                fault.slow = Some(SlowTable { who, work: Factor::ONE, disk: Factor::whole(2 + rng.below(49) as u32) })
            }
            Self::Stall => fault.stall = Some(who),
            Self::DiskFull => fault.disk_full = Some(who),
            Self::DiskError => fault.disk_error = Some(who),
            Self::ClockStep => {
                let by = signed(log_uniform(SpanRange::new(Span::from_millis(1), Span::from_secs(2)), rng), rng);
                fault.clock_step = Some(ClockStepTable { who, by });
            }
            Self::ClockDrift => {
                let by = Drift::from_ppm(rng.below(200_001) as i32 - 100_000);
                fault.clock_drift = Some(ClockDriftTable { who, by });
            }
            Self::Deaf => fault.one_way = Some(Box::new(OneWayTable { from: every_node(), to: who })),
            Self::Mute => fault.one_way = Some(Box::new(OneWayTable { from: who, to: every_node() })),
            Self::SlowLinks => {
                let late = log_uniform(SpanRange::new(Span::from_millis(2), Span::from_millis(200)), rng);
                let latency = Some(SpanRange::new(late, late.times(2)).into());
                fault.degrade = Some(Box::new(DegradeTable { latency, ..DegradeTable::of(who) }));
            }
            Self::LossyLinks => {
                let loss = Some(Share::from_ppm(50_000 + rng.below(450_001) as u32));
                fault.degrade = Some(Box::new(DegradeTable { loss, ..DegradeTable::of(who) }));
            }
            Self::Clog => {
                let (from, to, release) = (who, every_node(), ReleaseSetting::Random);
                fault.clog = Some(Box::new(ClogTable { from, to, both_ways: true, release }));
            }
            Self::LateMessage => {
                late_message(&mut fault, log_uniform(LATE, rng), messages, rng);
                fault.delay.as_mut().expect("it was drawn").from = who;
            }
            Self::LateCopy => {
                late_copy(&mut fault, log_uniform(LATE, rng), messages, rng);
                fault.late_copy.as_mut().expect("it was drawn").from = who;
            }
            Self::Terminate => fault.terminate = Some(who),
            Self::Kill => fault.kill = Some(who),
            Self::Suspend => fault.suspend = Some(who),
            Self::Reset => {
                fault.reset = Some(who);
                fault.lasts = None;
                return (fault, Span::ZERO);
            }
            Self::KillUpon => {
                let mut upon = UponTable { on: who, ..some_moment(lasts, &["tcp_data"], rng) };
                upon.sent = upon.received.take();
                fault.upon = Some(Box::new(upon));
                fault.kill = Some(Selector(Targets::there()));
                // With an end, also a service that has `restart = false` starts again.
                fault.lasts = Some(QUICK);
            }
            Self::PauseUpon => {
                let within = Span::from_nanos(lasts.as_nanos() / 4);
                fault.upon = Some(Box::new(UponTable { on: who, ..some_packet(within, rng) }));
                fault.pause = Some(Selector(Targets::there()));
                fault.lasts = Some(Span::from_nanos(lasts.as_nanos() - within.as_nanos()));
            }
            Self::CrashUpon | Self::SyncCrash | Self::UnlinkCrash => {
                let moment = match self {
                    Self::SyncCrash => some_call("fsync", lasts, rng),
                    Self::UnlinkCrash => some_call("unlink|rename|truncate", lasts, rng),
                    _ => some_moment(lasts, messages, rng),
                };
                let upon = UponTable { on: who, ..moment };
                (fault.upon, fault.lasts) = (Some(Box::new(upon)), Some(QUICK));
                fault.crash = Some(Selector(Targets::there()));
                // So long a wait must not keep other faults away.
                return (fault, if self == Self::UnlinkCrash { QUICK } else { lasts + QUICK });
            }
        }
        (fault, lasts)
    }
}

/// Forwards or backwards by the toss of a coin.
fn signed(span: Span, rng: &mut Stream) -> SignedSpan {
    if rng.below(2) == 0 { SignedSpan::forwards(span) } else { SignedSpan::backwards(span) }
}
