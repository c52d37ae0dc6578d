//! The workloads: which operations there are, how they are drawn, and the client that turns them into requests.

mod client;
mod consumer;
mod generator;
mod operation;
mod topology;

pub(super) use client::{Client, Event};
pub(super) use generator::{Generator, KeyDistribution};
pub(super) use operation::{Answer, Function, Op};
pub(super) use topology::Topology;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "WorkloadKind")]
pub enum Kind {
    Echo,
    UniqueIds,
    Broadcast,
    GSet,
    GCounter,
    PnCounter,
    LinKv,
    TxnListAppend,
    TxnRwRegister,
    Kafka,
    Lock,
    JobQueue,
}

impl Kind {
    /// Whether it is judged by what clients read after a quiet time.
    pub fn has_last_reads(self) -> bool {
        matches!(self, Self::Broadcast | Self::GSet | Self::GCounter | Self::PnCounter | Self::Kafka | Self::JobQueue)
    }

    pub fn has_transactions(self) -> bool {
        matches!(self, Self::TxnListAppend | Self::TxnRwRegister)
    }

    /// Whether `keys` and the settings beside it choose the keys of its operations.
    pub fn has_keys(self) -> bool {
        self.has_transactions() || self == Self::Kafka
    }

    /// What its clients can be asked.
    pub(super) fn functions(self) -> &'static [Function] {
        use Function::*;
        match self {
            Self::Echo => &[Echo],
            Self::UniqueIds => &[Generate],
            Self::Broadcast => &[Broadcast, Read],
            Self::GSet | Self::GCounter | Self::PnCounter => &[Add, Read],
            Self::LinKv => &[Read, Write, Cas],
            Self::TxnListAppend | Self::TxnRwRegister => &[Txn],
            Self::Kafka => &[Send, Poll, Assign, Crash],
            Self::Lock => &[Acquire, Release],
            Self::JobQueue => &[Enqueue, Take, Abandon, Acknowledge],
        }
    }
}

/// Who reads the messages about a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Audience {
    /// The author of a node that Maelstrom can run too, who wants to know where the two differ.
    Maelstrom,
    /// Someone who tests a server, and may never have heard of Maelstrom.
    Servers,
}

impl Audience {
    pub(super) fn of(kind: Kind, has_driver: bool) -> Self {
        let is_in_maelstrom = !matches!(kind, Kind::Lock | Kind::JobQueue);
        if is_in_maelstrom && !has_driver { Self::Maelstrom } else { Self::Servers }
    }

    /// A remark about Maelstrom, or nothing for those whom it does not concern.
    pub(super) fn aside(self, remark: &str) -> &str {
        if self == Self::Maelstrom { remark } else { "" }
    }
}
