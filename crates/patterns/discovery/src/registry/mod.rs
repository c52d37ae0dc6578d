#![doc = include_str!("README.md")]
//!
//! # The code
//!
//! | folder | what it contains |
//! |---|---|
//! | `catalog` | names, the list of instances, numbered changes and leases, as plain data: [`name`], [`store`], [`revision`], [`lease`] |
//! | [`server`] | a registry, wherever it stores the list |
//! | [`instance`] | an instance from start to end, and the health [`checker`] that probes it |
//! | [`client`] | a client that calls instances, its [`cache`], and how it follows the list ([`discovery`]) |
//! | [`automation`] | DNS records that are kept by machines, and how AWS lost one in October 2025 |
//! | [`properties`] | what must hold in every run |
//! | `config` | the settings ([`Config`]), and those of four real systems ([`Profile`]) |
//! | `scenario` | the pattern as scenario files use it: the [`layout`] of a cluster, the [`workload`], published results |
//!
//! [`message`] and [`disk`] are what all nodes send and store; `words` says how messages read.
//! [`Bug`] lists the bugs that can be planted. Registries that share a log embed
//! [Raft's core](faultlab_consensus::raft::Core) with the catalogue as the state machine, and are checked by Raft's properties as well.

mod automation;
mod bugs;
mod catalog;
mod client;
mod config;
mod counters;
mod disk;
mod instance;
pub mod message;
mod narrator;
mod properties;
mod protocol;
mod scenario;
mod server;
pub mod stage;
pub mod testing;
mod words;

pub use automation::Automation;
pub use bugs::Bug;
pub use catalog::{lease, name, revision, store};
pub use client::{cache, discovery};
pub use config::{Checks, Config, Deep, Discovery, Kind, Profile};
pub use instance::{checker, probe};
pub use scenario::{Registry, layout, workload};
pub use server::{peers, preservation, waiting, watch};
