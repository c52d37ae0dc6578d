//! What survives a crash.

use super::metadata::{Incarnation, Metadata};
use super::records::{Entry, ReplicaLog};
use super::set::Set;
use super::{Epoch, Offset, Partition, Ticket};
use faultlab_core::actor::{Durable, OpId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use std::sync::Arc;

/// The disk of any node. Each kind of node uses its own part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Brokers and consumers.
    pub(crate) incarnation: Incarnation,
    /// Brokers, by partition.
    logs: Vec<ReplicaLog>,
    /// The controller.
    pub(crate) metadata: Option<Arc<Metadata>>,
    /// The coordinator, like all that follows.
    pub(crate) transactions: OrderedMap<u32, Transaction>,
    /// The latest session of each producer.
    pub(crate) sessions: OrderedMap<NodeId, OpId>,
    /// With transaction version 1: the first transaction of each id after its latest timeout.
    pub(crate) fences: OrderedMap<u32, Epoch>,
    pub(crate) group: Generation,
    offsets: OrderedMap<Partition, Offset>,
}

/// The state of a transactional id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transaction {
    /// The producer that may use the id, and its session.
    pub(crate) owner: NodeId,
    pub(crate) session: OpId,
    pub(crate) epoch: Epoch,
    pub(crate) phase: Phase,
    pub(crate) partitions: Set,
    /// The latest decision.
    pub(crate) commit: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Phase {
    #[default]
    Empty,
    Open,
    /// The decision is made, and some partitions may lack its marker.
    Decided,
}

/// The consumer group between two rebalances.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Generation {
    pub(crate) number: u32,
    pub(crate) members: Vec<Member>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Member {
    pub(crate) node: NodeId,
    pub(crate) ticket: Ticket,
    /// The partitions that it owned when it joined. It must give up those that are not assigned to it.
    pub(crate) owned: Set,
    pub(crate) assigned: Set,
}

impl Generation {
    pub(crate) fn member(&self, node: NodeId) -> Option<Member> {
        self.members.iter().find(|member| member.node == node).copied()
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    Start(LocalTime),
    Append {
        partition: Partition,
        entry: Entry,
        watermark: Offset,
    },
    Truncate(Partition, Offset),
    /// Changes nothing, and makes all earlier writes durable.
    Flush,
    Metadata(Arc<Metadata>),
    Transaction(u32, Transaction),
    Generation(Generation),
    Commit(Partition, Offset),
    Fence(u32, Epoch),
}

impl Disk {
    pub(crate) fn log(&self, partition: Partition) -> &ReplicaLog {
        static EMPTY: ReplicaLog = ReplicaLog { entries: Vec::new(), checkpoint: 0 };
        self.logs.get(partition as usize).unwrap_or(&EMPTY)
    }

    /// The offset from which the next owner of a partition reads.
    pub(crate) fn committed(&self, partition: Partition) -> Offset {
        self.offsets.get(&partition).copied().unwrap_or(0)
    }

    fn log_mut(&mut self, partition: Partition) -> &mut ReplicaLog {
        if self.logs.len() <= partition as usize {
            self.logs.resize_with(partition as usize + 1, ReplicaLog::default);
        }
        &mut self.logs[partition as usize]
    }
}

impl Durable for Disk {
    type Write = Change;

    fn apply(&mut self, change: &Change) {
        match change {
            Change::Start(now) if self.incarnation.starts == 0 => {
                self.incarnation = Incarnation { formatted: *now, starts: 1 }
            }
            Change::Start(_) => self.incarnation.starts += 1,
            Change::Append { partition, entry, watermark } => {
                let log = self.log_mut(*partition);
                log.entries.push(entry.clone());
                log.checkpoint = *watermark;
            }
            Change::Truncate(partition, offset) => self.log_mut(*partition).truncate(*offset),
            Change::Flush => {}
            Change::Metadata(metadata) => self.metadata = Some(metadata.clone()),
            Change::Transaction(id, transaction) => {
                self.sessions.insert(transaction.owner, transaction.session);
                self.transactions.insert(*id, *transaction);
            }
            Change::Fence(id, epoch) => {
                self.fences.insert(*id, *epoch);
            }
            Change::Generation(generation) => self.group = generation.clone(),
            Change::Commit(partition, offset) => {
                self.offsets.insert(*partition, *offset);
            }
        }
    }

    /// Recovery ends a log at its first gap.
    fn fits(&self, change: &Change) -> bool {
        let Change::Append { partition, entry, .. } = change else { return true };
        entry.offset == self.log(*partition).end().offset
    }
}
