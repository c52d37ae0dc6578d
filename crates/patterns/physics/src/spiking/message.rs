//! What cores tell each other. A spike is only the address of its neuron: the receiver holds the synapses.

use faultlab_core::actor::Protocol;
use std::fmt;
use std::sync::Arc;

/// The number of a step of biological time, from 0.
pub type Step = u64;

/// The neurons that fired in one step, in ascending order.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Fired(pub Arc<[u32]>);

impl fmt::Debug for Fired {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.len() {
            0..=4 => write!(f, "{:?}", self.0),
            many => write!(f, "[{many} neurons]"),
        }
    }
}

/// The messages. An *interval* is as many steps as the synaptic delay has.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// Through the routers: these neurons of a core fired in this step. A step without spikes has no packet.
    Spikes { core: usize, step: Step, fired: Fired },
    /// Through the routers: a core has finished an interval, in which it sent `count` spikes. It may overtake them.
    Done { core: usize, interval: u64, count: u64 },
    /// Directly to a core: the sender lacks some of its spikes from this interval.
    Missing { interval: u64 },
    /// The answer: the spikes of each step of this interval, and of some that follow it.
    Replay { interval: u64, steps: Vec<Fired> },
}

impl Msg {
    pub(super) fn spikes(&self) -> u64 {
        match self {
            Self::Spikes { fired, .. } => fired.0.len() as u64,
            Self::Replay { steps, .. } => steps.iter().map(|fired| fired.0.len() as u64).sum(),
            Self::Done { .. } | Self::Missing { .. } => 0,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// A core computes its next step.
    Step,
    /// A core asks for the spikes that it waits for.
    Retry,
    /// A router has passed on its first packet.
    Forward,
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = ();
    type Ret = ();
    type Disk = ();

    fn kind(&self) -> &'static str {
        match self {
            Self::Spikes { .. } => "spikes",
            Self::Done { .. } => "done",
            Self::Missing { .. } => "missing",
            Self::Replay { .. } => "replay",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["spikes", "done", "missing", "replay"]
    }

    fn size(&self) -> u32 {
        16 + 4 * self.spikes() as u32
    }

    fn is_work(timer: &Timer) -> bool {
        *timer == Timer::Forward
    }
}
