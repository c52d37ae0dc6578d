//! Running a system, and changing it while it runs.

pub mod configuration;
pub mod operator;

use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("operations", "running a system, and changing it while it runs", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 2] = [&configuration::Configuration, &operator::ControlPlane];
