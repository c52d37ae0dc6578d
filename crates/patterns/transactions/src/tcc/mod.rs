#![doc = include_str!("README.md")]
//!
//! Reading order:
//!
//! | file | what it contains |
//! |---|---|
//! | [`message`] | the messages between applications, the manager and participants |
//! | [`application`] | sends a try to each participant, and then asks for a decision |
//! | [`manager`] | decides once; the scan of its log that repeats calls is also its recovery |
//! | [`participant`] | reserves, confirms, cancels |
//! | [`barrier`](super::barrier) | distinguishes first calls from repeated, empty and late ones |
//! | [`disk`] | what survives a crash |
//! | [`properties`] | what must hold in every run |

mod application;
mod bugs;
mod config;
mod disk;
mod expiry;
mod liveness;
mod manager;
mod message;
mod narrator;
mod participant;
mod pattern;
mod properties;
mod studies;
pub mod testing;
mod tradeoffs;
mod vary;
mod words;

pub use bugs::Bug;
pub use config::{Config, Load, OnExpiry};
pub use pattern::Tcc;

faultlab_scenario::counters! {
    /// decisions of the manager to confirm
    CONFIRMATIONS = "confirmations";
    /// decisions of the manager to cancel
    CANCELLATIONS = "cancellations";
    /// transactions that the manager cancelled because they took too long
    TIMEOUTS = "timeouts";
    /// calls that the manager repeated because no answer had arrived
    CALLS_AGAIN = "calls_again";
    /// tries that a participant refused
    TRIES_REFUSED = "tries_refused";
    /// transactions with a try that was not answered in time
    TRIES_TIMED_OUT = "tries_timed_out";
    /// tries that arrived after their cancel and were rejected
    HANGING_TRIES = "hanging_tries";
    /// cancels that found no reservation, because their try was refused or had not arrived
    EMPTY_CANCELS = "empty_cancels";
    /// reservations that a participant found expired
    EXPIRIES = "expiries";
    /// confirms that failed because the reservation had been released
    BROKEN_PROMISES = "broken_promises";
    /// transactions whose application stopped waiting
    GIVEN_UP = "given_up";
}
