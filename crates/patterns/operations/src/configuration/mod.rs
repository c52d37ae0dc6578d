#![doc = include_str!("README.md")]
//!
//! Reading order: [`release`], [`message`], [`server`], [`instance`], [`properties`].

mod bugs;
mod config;
mod disk;
mod instance;
mod message;
mod narrator;
mod operator;
mod pattern;
mod products;
mod profile;
mod properties;
mod release;
mod server;
mod studies;
pub mod testing;
mod vary;

pub use bugs::Bug;
pub use config::{Config, Follow};
pub use pattern::{Configuration, Load};
pub use profile::Profile;

faultlab_scenario::counters! {
    /// Revisions that were released, rollbacks included
    RELEASED = "released";
    /// Changes that the centre refused
    REFUSED = "refused";
    /// Stages of a rollout that ended well
    STAGES = "stages";
    /// Revisions that the centre withdrew, because an instance was not well or did not report
    WITHDRAWN = "withdrawn";
    /// Times an instance took a revision over, the first one after each start included
    APPLIED = "applied";
    /// Times an instance kept its settings because it could not read the new ones
    UNREADABLE = "unreadable";
    /// Times an instance stopped because of its settings
    FAILURES = "failures";
    /// Questions that instances asked
    QUESTIONS = "questions";
    /// Questions of instances that were not answered in time
    TIMEOUTS = "question_timeouts";
    /// Starts with the settings in the file, because no server answered
    FROM_FILE = "starts_from_file";
    /// Starts without any settings, because no server answered and there was no file
    STRANDED = "starts_without_settings";
}
