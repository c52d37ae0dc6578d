#![doc = include_str!("README.md")]
//!
//! Reading order:
//!
//! | file | what it contains |
//! |---|---|
//! | [`message`] | the messages between applications, banks and the broker |
//! | [`bank`] | commits and publishes, and consumes what other banks publish |
//! | [`broker`] | stores events, and delivers each at least once |
//! | [`application`] | repeats a request under one number until it is answered |
//! | [`disk`] | what survives a crash: outbox, inbox, queue |
//! | [`properties`] | what must hold in every run |

mod application;
mod bank;
mod broker;
mod bugs;
mod config;
mod disk;
pub mod known;
mod liveness;
mod message;
mod narrator;
mod pattern;
mod properties;
mod studies;
pub mod testing;
mod tradeoffs;
mod vary;
mod words;

pub use bugs::Bug;
pub use config::{Config, Consuming, Load, Publishing};
pub use pattern::Outbox;

faultlab_scenario::counters! {
    /// times an event was sent to the broker
    PUBLISHED = "published";
    /// of these, repetitions because the broker had not answered
    PUBLISHED_AGAIN = "published_again";
    /// events that the broker received more than once
    PUBLISHED_TWICE = "published_twice";
    /// times the broker repeated an event that was not acknowledged
    DELIVERED_AGAIN = "delivered_again";
    /// events that took effect at their consumer
    CONSUMED = "consumed";
    /// repeated events that a consumer found in its inbox and ignored
    DUPLICATES_IGNORED = "duplicates_ignored";
    /// transfers whose application stopped waiting
    GIVEN_UP = "given_up";
}
