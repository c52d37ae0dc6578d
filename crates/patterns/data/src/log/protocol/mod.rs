//! What nodes send to each other and keep on their disks.

pub(super) mod disk;
pub(super) mod metadata;
pub(super) mod operation;
pub(super) mod records;
pub(super) mod set;
pub(super) mod words;

use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::NodeId;
use metadata::{Incarnation, Metadata};
use records::{Batch, BatchId, Entry, Position};
use set::Set;
use std::sync::Arc;

/// The number of a partition of the topic, from 0.
pub(super) type Partition = u32;
/// The place of a record in a partition, from 0.
pub(super) type Offset = u64;
/// The number of a leader's term in a partition, or of a producer's session or transaction.
pub(super) type Epoch = u64;
/// For some partitions, the offset of the next record to process.
pub(super) type Offsets = Vec<(Partition, Offset)>;
/// Orders the requests of a consumer to join: its incarnation, and their number in it.
pub(super) type Ticket = (Incarnation, u32);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A broker registers with the controller, or extends its session.
    Heartbeat(Incarnation),
    /// A leader asks the controller to replace the in-sync replicas of this version.
    AlterIsr {
        partition: Partition,
        version: u32,
        isr: Set,
    },
    /// A client asks the controller for metadata that is newer than this version.
    Describe(u32),
    Metadata(Arc<Metadata>),
    /// A batch for the leader. It is the `oldest` if all earlier batches of its sender are acknowledged.
    Produce {
        partition: Partition,
        batch: Batch,
        oldest: bool,
    },
    /// The offset of the batch, or why it has none.
    Produced {
        partition: Partition,
        batch: BatchId,
        result: Result<Offset, Error>,
    },
    /// A follower asks for what follows its log, and so confirms what it has.
    Fetch {
        partition: Partition,
        epoch: Epoch,
        from: Position,
    },
    Fetched {
        partition: Partition,
        epoch: Epoch,
        from: Position,
        result: Fetched,
    },
    /// A producer asks the coordinator for a step of a transaction. Its first operation names its session.
    Transact {
        session: OpId,
        step: Step,
    },
    /// The epoch of the producer's transaction, whether it has begun, and whether the one before it was committed.
    Status {
        session: OpId,
        epoch: Epoch,
        open: bool,
        committed: bool,
    },
    /// A later session has the transactional id.
    Fenced {
        session: OpId,
    },
    /// A consumer asks a leader for records.
    Poll {
        partition: Partition,
        from: Offset,
    },
    /// The leader's answer.
    Records(Delivery),
    /// A consumer commits offsets and asks for partitions in the next generation.
    Join {
        ticket: Ticket,
        generation: u32,
        offsets: Offsets,
    },
    /// The partitions of a consumer, with their committed offsets.
    Assign {
        ticket: Ticket,
        generation: u32,
        offsets: Offsets,
    },
    /// A consumer commits offsets and extends its session.
    Commit {
        generation: u32,
        offsets: Offsets,
    },
    /// This generation is ending. If the consumer is `expelled`, its partitions have other owners already.
    Rejoin {
        generation: u32,
        expelled: bool,
    },
}

/// Why a broker does not acknowledge a batch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Error {
    NotLeader,
    NotEnoughReplicas,
    /// An earlier batch of the producer is missing.
    OutOfOrder,
    /// The log has a later epoch, batch or marker of the producer.
    Stale,
}

/// What a follower gets.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fetched {
    /// The next entries, and the leader's high watermark.
    Entries(Vec<Entry>, Offset),
    /// The logs differ. This is where the follower's last epoch, or the latest before it, ends in the leader's log.
    Diverged(Position),
}

/// A step of a transactional producer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Step {
    Init,
    Begin { epoch: Epoch, partitions: Set },
    End { epoch: Epoch, commit: bool },
}

/// What a consumer may see of the offsets `from..next`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Delivery {
    pub(crate) partition: Partition,
    pub(crate) from: Offset,
    pub(crate) next: Offset,
    pub(crate) entries: Vec<Entry>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Broker, consumer: extend the session.
    Heartbeat,
    /// Controller, coordinator: this node has been silent for too long.
    Session(NodeId),
    /// Follower: fetch again.
    Fetch(Partition),
    /// Leader: this follower has not caught up for too long.
    Lag(Partition, NodeId),
    /// Broker: the page cache goes to the disk.
    Flush,
    /// Producer: send a batch that is not full.
    Linger(Partition),
    /// Producer: repeat the batches in flight.
    Retry(Partition),
    /// Producer: the oldest operation has taken too long.
    GiveUp,
    /// Producer: repeat the request to the coordinator.
    Step,
    /// Coordinator: abort the open transaction of this id, or repeat its markers.
    Transaction(u32),
    /// Coordinator: go on without the consumers that have not joined.
    Rebalance,
    /// Consumer: ask for records again.
    Poll,
    /// Consumer: the application has released the revoked partitions.
    Revoked,
}

/// The bytes of a message without records, and those of a record.
const HEADER_BYTES: usize = 64;
const RECORD_BYTES: usize = 100;

impl Protocol for Msg {
    type Timer = Timer;
    type Op = operation::Op;
    type Ret = operation::Answer;
    type Disk = disk::Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Heartbeat(_) => "heartbeat",
            Self::AlterIsr { .. } => "alter-isr",
            Self::Describe(_) | Self::Metadata(_) => "metadata",
            Self::Produce { .. } => "produce",
            Self::Produced { .. } => "ack",
            Self::Fetch { .. } => "fetch",
            Self::Fetched { .. } => "entries",
            Self::Transact { .. } | Self::Status { .. } | Self::Fenced { .. } => "transaction",
            Self::Poll { .. } | Self::Records(_) => "poll",
            Self::Join { .. } | Self::Assign { .. } | Self::Commit { .. } | Self::Rejoin { .. } => "group",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["heartbeat", "alter-isr", "metadata", "produce", "ack", "fetch", "entries", "transaction", "poll", "group"]
    }

    fn size(&self) -> u32 {
        let records = match self {
            Self::Produce { batch, .. } => batch.records().len(),
            Self::Fetched { result: Fetched::Entries(entries, _), .. } | Self::Records(Delivery { entries, .. }) => {
                records::count(entries)
            }
            _ => 0,
        };
        u32::try_from(records.saturating_mul(RECORD_BYTES).saturating_add(HEADER_BYTES)).unwrap_or(u32::MAX)
    }
}
