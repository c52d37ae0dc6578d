//! Running a system, and changing it while it runs.

pub mod configuration;
pub mod operator;
