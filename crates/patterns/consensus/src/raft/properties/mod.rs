//! The properties that every run must have, checked from outside.
//!
//! [`watch`] shows the cores of any actors that embed them to the watchers:
//!
//! | file | what it checks |
//! |---|---|
//! | [`Safety`] | elections, logs and commits: the paper's figure 3 |
//! | [`Snapshots`] | whether a snapshot equals the entries that it replaces |
//! | [`members`] | changes of the members |
//! | [`Leadership`] | elections while nothing goes wrong |
//! | [`Operator`] | what the operator is told |
//! | `liveness` | what clients, followers and the operator wait for while nothing goes wrong |
//! | `rules` | single steps: what every correct Raft does with an input |
//! | [`answers`] | what the clients of the key-value service receive |
//!
//! `history` translates the requests of clients for [`Linearizable`](faultlab_check::Linearizable), which judges them without
//! looking at the servers. `quiescence` says what a cluster still waits for, and `replay` what a log comes to.

pub mod answers;
pub(super) mod history;
mod leadership;
pub(super) mod liveness;
pub mod members;
mod operator;
pub(super) mod quiescence;
mod replay;
pub(super) mod rules;
mod safety;
mod snapshots;
mod tail;
pub mod watch;
pub(super) mod watchers;

pub use leadership::Leadership;
pub use operator::Operator;
pub use safety::Safety;
pub use snapshots::Snapshots;
