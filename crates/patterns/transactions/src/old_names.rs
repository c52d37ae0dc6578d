//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

pub use crate::two_phase_commit::message::Timer as Alarm;
