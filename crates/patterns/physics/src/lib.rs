//! Networks that physics or biology sets the rules for.

pub mod quantum;
pub mod spiking;

use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("physics", "networks that physics or biology sets the rules for", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 2] = [&quantum::Quantum, &spiking::Spiking];
