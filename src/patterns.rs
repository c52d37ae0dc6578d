//! The patterns that come with Faultlab. Each group of them has a feature with its name.
//!
//! [`against`](crate::against) has what a test of one of them needs.

use crate::scenario::AnyPattern;

pub use faultlab_scenario::Group;

/// The core of Raft, to replicate a state machine of your own.
#[cfg(feature = "consensus")]
pub mod raft {
    pub use faultlab_consensus::raft::{
        Bug, CatchUp, Change, Changes, Core, Reads, Settings, StateMachine, disk, message,
    };
}

/// Real programs as nodes. They start processes, so they are not among [`ALL`].
#[cfg(feature = "process")]
pub mod programs {
    pub use faultlab_programs::{Process, init, require_consent};
}

/// Every pattern by its group, in the order in which a newcomer should meet them.
pub static GROUPS: &[Group] = &[
    #[cfg(feature = "basics")]
    faultlab_basics::GROUP,
    #[cfg(feature = "consensus")]
    faultlab_consensus::GROUP,
    #[cfg(feature = "data")]
    faultlab_data::GROUP,
    #[cfg(feature = "discovery")]
    faultlab_discovery::GROUP,
    #[cfg(feature = "operations")]
    faultlab_operations::GROUP,
    #[cfg(feature = "services")]
    faultlab_services::GROUP,
    #[cfg(feature = "transactions")]
    faultlab_transactions::GROUP,
    #[cfg(feature = "security")]
    faultlab_security::GROUP,
    #[cfg(feature = "edge")]
    faultlab_edge::GROUP,
    #[cfg(feature = "physics")]
    faultlab_physics::GROUP,
];

/// Every pattern, in the order of the groups.
pub static ALL: &[&dyn AnyPattern] = &{
    // A `static` cannot use iterators.
    let mut all = [entry(GROUPS, 0); count(GROUPS)];
    let mut index = 0;
    while index < all.len() {
        all[index] = entry(GROUPS, index);
        index += 1;
    }
    all
};

/// How many patterns these groups have.
const fn count(groups: &[Group]) -> usize {
    match groups {
        [] => 0,
        [first, rest @ ..] => first.patterns.len() + count(rest),
    }
}

/// A reference to an entry of a group. A copy of the entry would make this crate compile the pattern's simulator again.
const fn entry(groups: &'static [Group], index: usize) -> &'static dyn AnyPattern {
    let (first, rest) = groups.split_first().expect("the index is below the count");
    if index < first.patterns.len() { &first.patterns[index] } else { entry(rest, index - first.patterns.len()) }
}
