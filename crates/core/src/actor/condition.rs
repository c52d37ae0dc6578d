//! What faults do to a machine, for programs that model their own work.

use crate::engine::{Share, Span};

const SECOND: Span = Span::from_secs(1);

/// The condition of a node's machine: see [`Actor::on_condition`](super::Actor::on_condition).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Condition {
    /// The share of requests that its program must fail.
    pub errors: Share,
    /// Whether they fail at once, and not after the work on them.
    pub fast: bool,
    /// How long the work of a second takes.
    pub second: Span,
    pub is_disk_full: bool,
    pub syncs_fail: bool,
    /// Whether its syncs report success and make nothing durable.
    pub syncs_lie: bool,
    /// Whether it is paused, or its disk stalls.
    pub is_held_up: bool,
}

impl Default for Condition {
    fn default() -> Self {
        Self {
            errors: Share::NEVER,
            fast: false,
            second: SECOND,
            is_disk_full: false,
            syncs_fail: false,
            syncs_lie: false,
            is_held_up: false,
        }
    }
}

impl Condition {
    /// How long a piece of work takes on this machine.
    pub fn takes(&self, work: Span) -> Span {
        let nanos = u128::from(work.as_nanos()) * u128::from(self.second.as_nanos()) / u128::from(SECOND.as_nanos());
        Span::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
    }
}
