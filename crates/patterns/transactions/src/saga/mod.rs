#![doc = include_str!("README.md")]
//!
//! Reading order:
//!
//! | file | what it contains |
//! |---|---|
//! | [`slip`] | the steps of a saga and their order: steps that can fail come first |
//! | [`message`] | the messages between applications, the orchestrator and participants |
//! | [`orchestrator`] | calls one participant after the other, and continues from its log |
//! | `choreography` | the same without an orchestrator: each participant passes the saga to the next |
//! | [`participant`] | takes a step, compensates it, or makes it final |
//! | [`barrier`](super::barrier) | distinguishes first calls from repeated, empty and late ones |
//! | [`application`] | starts a saga, and asks how it ended |
//! | [`disk`] | what survives a crash |
//! | [`properties`] | what must hold in every run |

mod answers;
mod application;
mod bugs;
mod choreography;
mod config;
pub mod disk;
mod liveness;
pub mod message;
mod narrator;
mod odds;
mod orchestrator;
pub mod participant;
mod pattern;
mod policies;
mod properties;
pub mod slip;
mod studies;
pub mod testing;
mod tradeoffs;
mod vary;
mod words;

pub use bugs::Bug;
pub use config::{Concurrency, Config, Coordination, Isolation, Load, Order};
pub use pattern::Saga;

faultlab_scenario::counters! {
    /// sagas that were started
    SAGAS_STARTED = "sagas_started";
    /// sagas that completed all steps
    SAGAS_DONE = "sagas_done";
    /// sagas that ended without effect
    SAGAS_COMPENSATED = "sagas_compensated";
    /// sagas that turned back
    SAGAS_TURNED_BACK = "sagas_turned_back";
    /// steps that were requested, not counting repetitions
    STEPS_TRIED = "steps_tried";
    /// steps that failed permanently
    STEPS_FAILED = "steps_failed";
    /// steps with an unknown outcome that made a saga turn back
    STEPS_UNKNOWN = "steps_unknown";
    /// compensations that were requested, not counting repetitions
    COMPENSATIONS = "compensations";
    /// compensations that arrived before their step
    EMPTY_COMPENSATIONS = "empty_compensations";
    /// steps that arrived after their compensation and were rejected
    HANGING_STEPS = "hanging_steps";
    /// calls that were repeated because no answer had arrived
    CALLS_AGAIN = "calls_again";
    /// calls that failed temporarily
    CALLS_FAILED = "calls_failed";
    /// sagas whose application stopped waiting
    GIVEN_UP = "given_up";
}
