//! What the world of a lesson is built with, and the worlds that several lessons share.

pub(crate) mod erased;
pub mod raft;
pub mod shop;
pub(crate) mod small;
