#![doc = include_str!("README.md")]
//!
//! Reading order: `ring`, `object` (versions and their merge), `message`, `client`, `server/`, `properties/`.

mod bugs;
mod client;
mod config;
mod disk;
mod merkle;
mod message;
mod narrator;
mod object;
mod pattern;
mod products;
mod profile;
mod properties;
mod ring;
mod server;
mod studies;
pub mod testing;
mod tradeoffs;
mod vary;

pub use bugs::Bug;
pub use config::{Config, Conflicts, Join, ReadRepair, Timestamps};
pub use pattern::Quorum;
pub use profile::Profile;

faultlab_scenario::counters! {
    /// Requests that a coordinator refused because too few replicas were reachable
    UNAVAILABLE = "unavailable";
    /// Times another server was asked in place of a replica
    FALLBACKS = "fallbacks";
    /// Writes that a server kept for another one
    HINTS = "hints";
    /// Hints that were delivered
    HANDOFFS = "handoffs";
    /// Replicas that a read found out of date, and sent the newer version
    READ_REPAIRS = "read_repairs";
    /// Keys that anti-entropy sent
    TRANSFERS = "keys_transferred";
    /// Reads that found concurrent versions
    CONFLICTS = "conflicts";
    /// Tombstones that were purged
    PURGED = "tombstones_purged";
    /// Requests that a client repeated
    RETRIES = "retries";
    /// Servers that have joined the ring
    JOINS = "joins";
    /// Keys that joining servers have received
    STREAMED = "keys_streamed";
}
