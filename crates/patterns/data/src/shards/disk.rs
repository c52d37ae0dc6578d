//! What survives a crash, and the part of it that a primary replicates.

use super::map::Map;
use crate::keyspace::{Key, Op, Value};
use crate::replication::log::{Contents, Log, LogWrite, Position, Values};
use crate::replication::persistence::FileWrite;
use crate::replication::received::Received;
use faultlab_consensus::raft::disk::{RaftDisk, RaftWrite};
use faultlab_core::actor::Durable;
use faultlab_core::engine::NodeId;
use std::fmt;
use std::sync::Arc;

/// Names a batch. Later batches have greater names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BatchId {
    /// The version of the layout with its migration.
    pub(super) version: u32,
    /// Where the log of the source ended.
    pub(super) position: Position,
}

/// Keys on their way to another shard.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Batch {
    pub(super) id: BatchId,
    pub(super) values: Values,
}

/// The data of a shard. It includes the state of a migration, so that a new primary can continue it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Dataset {
    pub(super) values: Values,
    /// The batch that the target has not confirmed yet.
    pub(super) outgoing: Option<Arc<Batch>>,
    /// The latest batch that has arrived.
    pub(super) imported: BatchId,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    Write(Op),
    Export(Arc<Batch>),
    Exported,
    Import(Arc<Batch>),
}

impl From<Op> for Change {
    fn from(op: Op) -> Self {
        Self::Write(op)
    }
}

impl Contents for Dataset {
    type Change = Change;

    fn apply(&mut self, change: &Change) {
        match change {
            Change::Write(op) => self.values.apply(op),
            Change::Export(batch) => {
                self.values.retain(|key, _| !batch.values.contains_key(key));
                self.outgoing = Some(batch.clone());
            }
            Change::Exported => self.outgoing = None,
            Change::Import(batch) => {
                self.values.extend(batch.values.clone());
                self.imported = batch.id;
            }
        }
    }

    fn value(&self, key: Key) -> Option<Value> {
        self.values.value(key)
    }

    fn op(change: &Change) -> Option<Op> {
        if let Change::Write(op) = change { Some(*op) } else { None }
    }
}

/// The disk of any node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub(super) log: Log<Dataset>,
    /// Server: what it loads after a restart, unless its persistence is "always".
    pub(super) saved: Log<Dataset>,
    pub(super) received: Received,
    /// Server: nodes.conf in Redis. It is empty before the first start.
    pub(super) map: Arc<Map>,
    /// Server: the epoch of its latest vote.
    pub(super) voted: u64,
    /// Controller: the log of the map.
    pub(super) raft: RaftDisk<Map>,
    /// Client: how often it has started.
    pub(super) starts: u32,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Log(LogWrite<Dataset>),
    Received(NodeId, u64),
    Map(Arc<Map>),
    Vote(u64, NodeId),
    Raft(RaftWrite<Map>),
    Start,
    File(FileWrite),
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Log(write) => self.log.apply(write),
            Write::Received(client, number) => self.received.insert(*client, *number),
            Write::Map(map) => self.map = map.clone(),
            Write::Vote(epoch, _) => self.voted = *epoch,
            Write::Raft(write) => self.raft.apply(write),
            Write::Start => self.starts += 1,
            Write::File(write) => write.apply(&mut self.log, &mut self.saved),
        }
    }

    fn fits(&self, write: &Write) -> bool {
        match write {
            Write::Log(write) => self.log.fits(write),
            Write::Raft(write) => self.raft.fits(write),
            _ => true,
        }
    }
}

impl fmt::Debug for Batch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "batch {} {:?}", self.id.position, self.values)
    }
}

impl fmt::Debug for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Write(op) => op.fmt(f),
            Self::Export(batch) => write!(f, "export {batch:?}"),
            Self::Exported => write!(f, "the batch has arrived"),
            Self::Import(batch) => write!(f, "import {batch:?}"),
        }
    }
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Log(write) => write.fmt(f),
            Self::Received(client, number) => write!(f, "request {number} of {client}"),
            Self::Map(map) => map.fmt(f),
            Self::Vote(epoch, candidate) => write!(f, "vote for {candidate} in epoch {epoch}"),
            Self::Raft(write) => write.fmt(f),
            Self::Start => write!(f, "start"),
            Self::File(write) => write.fmt(f),
        }
    }
}
