//! What the system promises about readings and about setpoints, and how good the twin is.

mod accuracy;
mod convergence;
mod readings;
mod setpoints;

pub(super) use accuracy::Accuracy;
pub(super) use convergence::{Convergence, is_quiescent};
pub(super) use readings::Readings;
pub(super) use setpoints::Setpoints;
