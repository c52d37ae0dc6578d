#![doc = include_str!("README.md")]
//!
//! # The code
//!
//! | folder | what it contains |
//! |---|---|
//! | [`core`](mod@core) | the consensus, without anything around it: [`Core`] replicates any [`StateMachine`], and any actor can embed it |
//! | `service` | a key-value service that uses it: [`Server`], [`Client`], the operator ([`admin`]), [`Store`], and the settings ([`Config`], [`Profile`]) |
//! | [`properties`] | what must hold in every run |
//! | `narrator` | a run in plain words |
//! | `scenario` | the pattern as scenario files use it: [`workload`], the settings that a sweep varies, published results |
//!
//! Start with [`core`](mod@core): it maps each file to a section of the paper. [`Bug`] lists the bugs that can be planted. Each is a single
//! `if` at the rule that it breaks. [`stage`] runs scripted conversations between the servers.

mod core;
mod counters;
mod narrator;
pub mod properties;
mod scenario;
mod service;
pub mod stage;
pub mod testing;

pub use self::core::bugs::Bug;
pub use self::core::membership::{CatchUp, Change, Changes};
pub use self::core::{Core, Reads, Settings, StateMachine, disk, membership, message, snapshot};
pub use properties::{answers, members, watch};
pub use scenario::timetable::{Handover, Reconfigure};
pub use scenario::{Raft, workload};
pub use service::client::Client;
pub use service::config::Config;
pub use service::profile::Profile;
pub use service::server::{Answer, Disk, Msg, Op, Reply, Server, Timer, Write};
pub use service::store::{Command, Key, Output, Query, Store, Value};
pub use service::{admin, client, server};
