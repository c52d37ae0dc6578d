#![doc = include_str!("README.md")]
//!
//! Reading order:
//!
//! | file | what it contains |
//! |---|---|
//! | [`txn`] | transaction numbers that never repeat, decisions, reasons |
//! | [`disk`] | the logs, and which of their records are forced |
//! | [`message`] | the messages |
//! | [`locks`] | which transaction may use which account, and which one waits for which |
//! | [`participant`] | keeps books and locks, and carries out decisions |
//! | [`vote`] | votes yes or no |
//! | [`doubt`] | what to do between vote and decision: cooperative termination, and the conclusions of three-phase commit |
//! | [`coordinator`] | collects locks and votes |
//! | [`outcome`] | decides, informs all participants, answers their questions, recovers |
//! | [`client`] | sends requests, and repeats them |
//! | [`bugs`] | the bugs that can be planted |
//! | [`properties`] | what must hold in every run |
//!
//! Accounts, books and transfers are the [business](super::business) that all patterns of distributed transactions share.

mod blocking;
mod bugs;
mod claims;
mod client;
mod config;
mod coordinator;
mod disk;
mod doubt;
mod liveness;
pub mod locks;
mod lookahead;
pub mod message;
mod narrator;
mod outcome;
mod participant;
mod pattern;
mod properties;
mod show;
mod stalls;
mod studies;
pub mod testing;
mod tradeoffs;
pub mod txn;
mod vary;
mod vote;

pub use bugs::Bug;
pub use config::{Config, Load, Phases, Termination};
pub use pattern::TwoPhaseCommit;

faultlab_scenario::counters! {
    /// transactions committed
    COMMITS = "commits";
    /// transactions aborted
    ABORTS = "aborts";
    /// transactions aborted because locks or votes took too long
    TIMEOUTS = "timeouts";
    /// log records that a node had to wait for
    FORCED_WRITES = "forced_writes";
    /// times a transaction waited for a lock
    LOCK_WAITS = "lock_waits";
    /// times a transaction was refused a lock
    LOCK_REFUSALS = "lock_refusals";
    /// time for which participants held or waited for locks, summed over all transactions, in microseconds
    LOCK_TIME_US = "lock_time_us";
    /// time for which running participants were in doubt, summed over all transactions, in microseconds
    IN_DOUBT_US = "in_doubt_us";
    /// questions that participants in doubt asked
    INQUIRIES = "inquiries";
    /// decisions that participants made without the coordinator, with three phases
    CONCLUDED = "concluded";
    /// transactions that a participant aborted because no request to vote arrived
    IDLE_ABORTS = "idle_aborts";
    /// times a coordinator sent its decision again
    RESENDS = "resends";
    /// requests that a client repeated
    RETRIES = "retries";
    /// transactions that a client gave up without an answer
    GIVEN_UP = "given_up";
}
