//! The patterns. Each group is a crate, and has a feature with its name.
//!
//! A pattern is reached as `patterns::raft`, whatever its group, and `services` also as `patterns::architecture`. It uses the layers below and the components that it declares; a
//! replicated registry, for example, holds the core of Raft. Nothing below the groups knows a pattern by name.

#[cfg(feature = "basics")]
#[doc(inline)]
pub use faultlab_basics::{self as basics, echo, ids};
#[cfg(feature = "consensus")]
#[doc(inline)]
pub use faultlab_consensus::{self as consensus, lock, paxos, raft, redlock};
#[cfg(feature = "data")]
#[doc(inline)]
pub use faultlab_data::{self as data, cache, crdt, failover, keyspace, log, quorum, replication, shards};
#[cfg(feature = "discovery")]
#[doc(inline)]
pub use faultlab_discovery::{self as discovery, gossip, registry};
#[cfg(feature = "edge")]
#[doc(inline)]
pub use faultlab_edge::{self as edge, federated, twin};
#[cfg(feature = "operations")]
#[doc(inline)]
pub use faultlab_operations::{self as operations, configuration, operator};
#[cfg(feature = "physics")]
#[doc(inline)]
pub use faultlab_physics::{self as physics, quantum, spiking};
#[cfg(feature = "process")]
#[doc(inline)]
pub use faultlab_programs as programs;
#[doc(inline)]
pub use faultlab_scenario::Group;
#[cfg(feature = "security")]
#[doc(inline)]
pub use faultlab_security::{self as security, bft, chain, trust};
#[cfg(feature = "services")]
#[doc(inline)]
pub use faultlab_services::{self as architecture, self as services};
#[cfg(feature = "transactions")]
#[doc(inline)]
pub use faultlab_transactions::{self as transactions, barrier, business, outbox, queue, saga, tcc, two_phase_commit};

use crate::scenario::AnyPattern;

/// Every pattern by its group, in the order in which a newcomer should meet them.
pub static GROUPS: &[Group] = &[
    #[cfg(feature = "basics")]
    basics::GROUP,
    #[cfg(feature = "consensus")]
    consensus::GROUP,
    #[cfg(feature = "data")]
    data::GROUP,
    #[cfg(feature = "discovery")]
    discovery::GROUP,
    #[cfg(feature = "operations")]
    operations::GROUP,
    #[cfg(feature = "services")]
    architecture::GROUP,
    #[cfg(feature = "transactions")]
    transactions::GROUP,
    #[cfg(feature = "security")]
    security::GROUP,
    #[cfg(feature = "edge")]
    edge::GROUP,
    #[cfg(feature = "physics")]
    physics::GROUP,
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
