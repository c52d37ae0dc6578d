//! What the key-value stores have in common: operations, the workload, and the properties that clients can check.
//!
//! Stores can be compared only if they get the same operations and the same judge. The notation and the recorded history are those of
//! the key-value service of `raft`.
//!
//! | file | what it contains |
//! |---|---|
//! | `operation` | [`Op`] and [`Answer`], and how scenario files write them |
//! | `workload` | [`Load`]: the table `[workload]`, and the operations that it generates |
//! | `ledger` | which reads are stale and which writes are lost |
//! | `audit` | [`Audit`]: the monitor that records the history and judges each [`Guarantee`] |
//! | `narrator` | what clients are told, in plain words |

mod audit;
mod ledger;
pub(crate) mod narrator;
mod operation;
mod workload;

pub use audit::{Audit, Guarantee};
pub use ledger::Tally;
pub use operation::{Answer, Key, Op, Value};
pub use workload::{Load, Mix, Operations};

/// The guarantees that are judged by what clients were told, whatever the disks did. `no-write-is-lost` sees only the final values, so
/// later writes hide a loss from it.
pub(crate) const SEEN_BY_CLIENTS: &[&str] = &["values-were-written", "no-read-is-stale", "linearizable"];
