//! Changes in several databases that belong together.
//!
//! All patterns but [`queue`] carry out the same [`business`], so that their costs can be compared. [`barrier`] tells their calls
//! apart when these are repeated, late or lost.

pub mod barrier;
pub mod business;
pub mod outbox;
pub mod queue;
pub mod saga;
pub mod tcc;
pub mod two_phase_commit;

use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("transactions", "changes in several databases that belong together", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 5] =
    [&two_phase_commit::TwoPhaseCommit, &tcc::Tcc, &saga::Saga, &outbox::Outbox, &queue::Queue];
