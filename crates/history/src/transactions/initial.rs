//! Registers that begin with a value instead of nothing.
//!
//! Many databases create their rows before the first transaction, so reads show a value that no transaction wrote.

use super::history::{Action, History, Key, Status, Workload};
use crate::history::{BadHistory, Datum};
use faultlab_core::engine::ordered::OrderedSet;

/// Takes reads of the initial value for what they are.
///
/// # Errors
/// If the objects of the history cannot begin with this value.
pub(super) fn begin_with(history: &mut History, initial: &Datum) -> Result<(), BadHistory> {
    let value = match (history.workload, initial) {
        (_, Datum::Nil) => return Ok(()),
        (Workload::ListAppend, Datum::List(items)) if items.is_empty() => return Ok(()),
        (Workload::Register, Datum::Int(value)) => *value,
        (Workload::ListAppend, _) => {
            let message = format!("lists of transactions begin empty, not as `{initial}`");
            return Err(BadHistory::whole(message, "leave the initial value out"));
        }
        (Workload::Register, _) => {
            let message = format!("a register of transactions holds integers, not `{initial}`");
            return Err(BadHistory::whole(message, "give an integer, or leave the initial value out"));
        }
    };
    let took_effect = history.transactions.iter().filter(|transaction| transaction.status != Status::Failed);
    let ops = took_effect.flat_map(|transaction| &transaction.ops);
    let written: OrderedSet<Key> = ops.filter(|op| op.action.written() == Some(value)).map(|op| op.key).collect();
    for op in history.transactions.iter_mut().flat_map(|transaction| &mut transaction.ops) {
        op.action = match op.action {
            // Where a transaction wrote the same value, a read shows the one or the other.
            Action::Value(seen) if seen == value && written.contains(&op.key) => Action::Unread,
            Action::Value(seen) if seen == value => Action::Nothing,
            // A register that always has a value never shows nil: the answer was not recorded.
            Action::Nothing => Action::Unread,
            _ => continue,
        };
    }
    Ok(())
}

/// The value that all reads show which no write explains, if it is one value.
pub(super) fn unexplained(history: &History) -> Option<i64> {
    let ops = || history.transactions.iter().flat_map(|transaction| &transaction.ops);
    let written: OrderedSet<(Key, i64)> = ops().filter_map(|op| Some((op.key, op.action.written()?))).collect();
    let seen = ops().filter_map(|op| if let Action::Value(value) = op.action { Some((op.key, value)) } else { None });
    let mut strange = seen.filter(|read| !written.contains(read)).map(|(_, value)| value);
    let first = strange.next()?;
    strange.all(|value| value == first).then_some(first)
}
