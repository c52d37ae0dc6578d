//! Stores that keep copies of their data on several servers, and what each of them can lose.
//!
//! The key-value stores share a [`keyspace`]: the same operations, load and audit, so that they can be compared. [`replication`] is the
//! stream from a primary to its replicas.

pub mod cache;
pub mod crdt;
pub mod failover;
pub mod keyspace;
pub mod log;
mod narration;
pub mod quorum;
pub mod replication;
pub mod shards;

use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("data", "stores with several copies", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 6] =
    [&failover::Failover, &shards::Shards, &quorum::Quorum, &crdt::Crdt, &log::Log, &cache::Cache];
