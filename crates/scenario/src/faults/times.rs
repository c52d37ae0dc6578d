//! When the faults of a file begin, and how often they may.

use super::table::FaultTable;
use faultlab_core::engine::Span;

/// How many times the faults of one scenario may begin.
pub const MOST_FAULTS: usize = 10_000;

/// When a fault begins: once, or again and again, up to one more time than is allowed.
pub(crate) fn begin_times(fault: &FaultTable, duration: Span) -> impl Iterator<Item = Span> + use<> {
    let (every, until) = (fault.every, fault.until.unwrap_or(duration).min(duration));
    let next =
        move |at: &Span| every.filter(|every| !every.is_zero()).map(|every| *at + every).filter(|at| *at < until);
    std::iter::successors(Some(fault.at), next).take(MOST_FAULTS + 1)
}

/// How long after its time a fault may begin, if it waits for a moment in a run of this length.
pub(crate) fn longest_wait(fault: &FaultTable, duration: Span) -> Span {
    fault.upon.as_ref().map_or(Span::ZERO, |upon| upon.within.unwrap_or(duration) + upon.after)
}

/// How late after a fault's end the last node may start again.
pub(crate) fn latest_restart(fault: &FaultTable) -> Span {
    fault.restart_delay.map_or(Span::ZERO, |delay| delay.max)
}
