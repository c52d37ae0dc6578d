//! The patterns, in groups: one folder each, and one place in [`GROUPS`].
//!
//! A pattern knows the layers below and the components that it declares (a replicated registry holds
//! [`raft::Core`]); nothing below knows a pattern by name. A pattern is reached as `patterns::raft`, whatever its group.

pub mod basics;
pub mod consensus;
pub mod data;
pub mod discovery;
pub mod operations;
#[cfg(feature = "process")]
pub mod programs;
pub mod services;
pub mod transactions;

pub use basics::echo;
pub use consensus::{lock, raft};
pub use data::{crdt, failover, keyspace, log, quorum, replication, shards};
pub use discovery::{gossip, registry};
pub use operations::{configuration, operator};
pub use services::graph;
pub use transactions::{barrier, business, outbox, saga, tcc, two_phase_commit};

use crate::scenario::AnyPattern;

/// Patterns about one subject.
#[non_exhaustive]
pub struct Group {
    /// Its name, which is that of its folder.
    pub name: &'static str,
    /// Its subject, in a few words.
    pub about: &'static str,
    /// Its patterns, the simplest first.
    pub patterns: &'static [&'static dyn AnyPattern],
}

/// Every pattern by its group, in the order in which a newcomer should meet them.
pub static GROUPS: &[Group] = &[
    Group { name: "basics", about: "requests and replies", patterns: &[&echo::Echo] },
    Group { name: "consensus", about: "servers that agree", patterns: &[&raft::Raft, &lock::Lock] },
    Group {
        name: "data",
        about: "stores with several copies",
        patterns: &[&failover::Failover, &shards::Shards, &quorum::Quorum, &crdt::Crdt, &log::Log],
    },
    Group {
        name: "discovery",
        about: "how services find each other",
        patterns: &[&registry::Registry, &gossip::Gossip],
    },
    Group {
        name: "operations",
        about: "running a system, and changing it while it runs",
        patterns: &[&configuration::Configuration, &operator::ControlPlane],
    },
    Group { name: "services", about: "services that call each other", patterns: &[&graph::Services] },
    Group {
        name: "transactions",
        about: "changes in several databases that belong together",
        patterns: &[&two_phase_commit::TwoPhaseCommit, &tcc::Tcc, &saga::Saga, &outbox::Outbox],
    },
];

/// Every pattern, in the order of the groups.
pub static ALL: &[&dyn AnyPattern] = &[
    &echo::Echo,
    &raft::Raft,
    &lock::Lock,
    &failover::Failover,
    &shards::Shards,
    &quorum::Quorum,
    &crdt::Crdt,
    &log::Log,
    &registry::Registry,
    &gossip::Gossip,
    &configuration::Configuration,
    &operator::ControlPlane,
    &graph::Services,
    &two_phase_commit::TwoPhaseCommit,
    &tcc::Tcc,
    &saga::Saga,
    &outbox::Outbox,
];
