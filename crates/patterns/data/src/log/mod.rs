#![doc = include_str!("README.md")]
//!
//! Reading order: `protocol`, `broker`, `controller`, `producer`, `coordinator`, `consumer`, `properties`.

mod broker;
mod consumer;
mod controller;
mod coordinator;
mod narrator;
mod producer;
mod properties;
mod protocol;
mod scenario;
mod studies;
pub mod testing;

pub use protocol::operation::{Answer, Op};
pub use scenario::Log;
pub use scenario::bugs::Bug;
pub use scenario::config::{Acks, Config, Isolation, Rebalance};
pub use scenario::load::Load;
pub use scenario::profile::Profile;

faultlab_scenario::counters! {
    /// Records that a leader acknowledged to a producer
    ACKNOWLEDGED = "records_acknowledged";
    /// Records that consumers processed, repetitions included
    CONSUMED = "records_consumed";
    /// Offsets that followers removed from their logs
    TRUNCATED = "offsets_truncated";
    /// Times a partition got another leader
    ELECTIONS = "elections";
    /// Elections of a replica that was not in sync
    UNCLEAN = "unclean_elections";
    /// Times a replica left the in-sync replicas
    SHRINKS = "isr_shrinks";
    /// Times a producer repeated its batches after a timeout or an error
    RETRIES = "retries";
    /// Repeated batches that a leader recognised and did not append again
    DEDUPLICATED = "duplicates_dropped";
    /// Transactions that the coordinator committed
    COMMITS = "commits";
    /// Transactions that the coordinator aborted
    ABORTS = "aborts";
    /// Times a producer learned that another one has taken its transactional id
    FENCED = "producers_fenced";
    /// Rounds of rebalancing in the consumer group
    REBALANCES = "rebalances";
    /// Partitions that consumers stopped reading because of a rebalance
    REVOKED = "partitions_revoked";
    /// Sessions of consumers that expired
    EXPIRED = "consumers_expired";
}
