//! Servers that agree: on a log, on a leader, on who may use something now.

pub mod lock;
pub mod paxos;
pub mod raft;
pub mod redlock;

use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("consensus", "servers that agree", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 4] = [&raft::Raft, &paxos::Paxos, &lock::Lock, &redlock::Redlock];
