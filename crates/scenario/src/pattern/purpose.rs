//! What a property is for: a promise of the system, or a check of the simulation.

use faultlab_check::{Kind, NO_PANIC, Property};

/// What a property is for. Summaries list the guarantees, and name the others only if they do not hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// What the system promises its users. Settings and faults may break it.
    Guarantee,
    /// That the model follows its own rules. Only a bug in the pattern's code breaks it.
    SelfCheck,
    /// That the run tested something: an operation succeeded, each fault had an effect.
    Coverage,
}

impl Purpose {
    /// The purpose of a property, in a pattern with these [self-checks](super::Pattern::SELF_CHECKS).
    pub fn of(property: &Property, self_checks: &[&str]) -> Self {
        if property.name == NO_PANIC.name || self_checks.contains(&property.name) {
            Self::SelfCheck
        } else if property.kind == Kind::Sometimes {
            Self::Coverage
        } else {
            Self::Guarantee
        }
    }

    /// The purpose as a word.
    pub fn word(self) -> &'static str {
        match self {
            Self::Guarantee => "guarantee",
            Self::SelfCheck => "self-check",
            Self::Coverage => "coverage",
        }
    }
}
