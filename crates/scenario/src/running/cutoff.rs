//! Runs that end as soon as the caller knows enough.

/// When a run ends before its duration is over. Its report then says [`End::EventLimit`](faultlab_core::sim::End::EventLimit).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cutoff {
    /// After so many events, unless the scenario's own limit is lower.
    pub events: u64,
    /// After the events of the moment at which this breaks. So it is known what else breaks at the same moment.
    pub violation: Awaited,
}

/// The violation that ends a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Awaited {
    /// The run goes on after each violation.
    Nothing,
    /// The first violation of any property.
    Any,
    Property(&'static str),
}

impl Awaited {
    /// Whether a violation of this property ends the run.
    pub(super) fn is(self, property: &str) -> bool {
        match self {
            Self::Nothing => false,
            Self::Any => true,
            Self::Property(awaited) => awaited == property,
        }
    }
}
