#![doc = include_str!("README.md")]
//!
//! Reading order: `types/` (the data types, which know no network), `message`, `replica/`, `properties/`.

mod bugs;
mod client;
mod config;
mod disk;
mod message;
mod narrator;
mod operation;
mod pattern;
mod products;
mod properties;
mod replica;
mod study;
pub mod testing;
mod tradeoffs;
mod types;

pub use bugs::Bug;
pub use config::{Config, Data, Profile, Replication};
pub use operation::{Answer, Op};
pub use pattern::Crdt;
pub use types::{Document, Identity, Update};

faultlab_scenario::counters! {
    /// Updates that replicas made for their clients
    UPDATES = "updates";
    /// Bytes of states, deltas and operations that replicas sent
    BYTES = "replicated_bytes";
    /// Whole states that replicas sent
    STATES = "states_sent";
    /// Changes that arrived before an update that they depend on
    HELD_BACK = "held_back";
    /// Such changes that were dropped because too many waited
    OVERFLOWS = "held_back_dropped";
    /// Requests that a client repeated
    RETRIES = "retries";
}
