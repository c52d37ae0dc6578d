//! Servers that agree: on a log, on a leader, on who may use something now.

pub mod lock;
pub mod raft;
