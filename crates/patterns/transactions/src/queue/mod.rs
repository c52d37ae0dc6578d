#![doc = include_str!("README.md")]
//!
//! Reading order: `message`, `broker`, `worker`, `properties`.

mod broker;
mod config;
mod message;
mod narrator;
mod pattern;
mod properties;
pub mod testing;
mod waits;
mod worker;

pub use config::{Bug, Config, Load, Order};
pub use pattern::Queue;

faultlab_scenario::counters! {
    /// Times that a worker processed a message with success, duplicates included
    PROCESSED = "processed";
    /// Deliveries of a message after its first
    REDELIVERED = "redelivered";
    /// Messages that the broker gave up after `max_deliveries`
    DEAD_LETTERS = "dead_letters";
    /// Requests that a producer repeated because no answer arrived in time
    RETRIES = "retries";
    /// Messages that a producer gave up without an answer
    GIVEN_UP = "given_up";
}
