//! Servers that agree: on a log, on a leader, on who may use something now.

pub mod lock;
mod old_names;
pub mod raft;

use faultlab_scenario::{AnyPattern, Group};

/// The patterns of this crate.
pub static GROUP: Group = Group::new("consensus", "servers that agree", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 2] = [&raft::Raft, &lock::Lock];
