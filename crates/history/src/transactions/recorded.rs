//! Transactions in histories of any format: operations whose values are lists of small [`operations`].
//!
//! Everything else is as in Jepsen's own notation ([`edn`](super::edn)), and is checked by the same [`Builder`].

use super::builder::{Builder, Event, Phase};
use super::history::{History, Workload};
use super::operations;
use crate::history::{self, BadHistory};
use faultlab_core::engine::trace::Outcome;

/// The transactions of a history.
///
/// # Errors
/// The first operation that is no transaction of the workload, with its line.
pub(super) fn transactions(recorded: &history::History, workload: Workload) -> Result<History, BadHistory> {
    let mut events = Vec::with_capacity(recorded.events as usize);
    for operation in &recorded.operations {
        events.push((operation.invoked, Phase::Invoke, operation, &operation.input));
        if let Some(end) = &operation.completion {
            let phase = match end.outcome {
                Outcome::Ok => Phase::Ok,
                Outcome::Failed => Phase::Fail,
                Outcome::Unknown => Phase::Info,
            };
            events.push((end.at, phase, operation, &end.value));
        }
    }
    events.sort_unstable_by_key(|(at, ..)| at.order);
    let mut builder = Builder::new(Some(workload));
    for (at, phase, operation, value) in events {
        let ops = operations::read(Some(value), at.line, phase, &mut builder)?;
        let time = recorded.timed.then(|| i64::try_from(at.time.as_nanos()).unwrap_or(i64::MAX));
        builder.event(Event { line: at.line, phase, process: i64::from(operation.process), index: None, time, ops })?;
    }
    builder.finish()
}
