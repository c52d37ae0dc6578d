//! What servers, controllers, clients and the operator send.

use super::disk::{Batch, BatchId, Dataset, Disk, Write};
use super::map::{Layout, Map};
use crate::keyspace::{Answer, Op};
use crate::replication::Replicated;
use crate::replication::log::{Log, LogWrite, Position, Term};
use crate::replication::message::{Call, Stream};
use crate::replication::persistence::FileWrite;
use crate::replication::received::Received;
use faultlab_consensus::raft::disk::{RaftDisk, RaftWrite};
use faultlab_consensus::raft::message::{CoreTimer, Message};
use faultlab_core::actor::{Embeds, Protocol};
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_scenario::kit::client;
use std::fmt;
use std::sync::Arc;

/// What each ping and pong carries.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Gossip {
    pub(super) map: Arc<Map>,
    /// The latest epoch of an election that the sender knows: currentEpoch in Redis.
    pub(super) epoch: u64,
    pub(super) position: Position,
    /// The servers that the sender has marked as PFAIL.
    pub(super) suspects: Vec<NodeId>,
}

/// A message. A server merges the map in a message before it reads the rest.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    Call(Call),
    Stream(Arc<Map>, Stream<Dataset>),
    /// A client asks for the map: CLUSTER SLOTS.
    Slots,
    Map(Arc<Map>),
    Ping(Gossip),
    Pong(Gossip),
    /// A majority of the primaries suspects this server.
    Fail(NodeId),
    /// A replica wants to replace the primary of this term, in a new epoch.
    RequestVote(Term, u64),
    Vote(u64),
    /// To the owners of the map: a migration begins or ends.
    Reshard(Layout),
    /// From the source of a migration to its target.
    Restore(Arc<Map>, Arc<Batch>),
    Restored(BatchId),
    /// To the controllers: the time on the server's clock, and where its log ends.
    Renew(LocalTime, Position),
    /// The server may serve for one lease from this time on.
    Lease(Arc<Map>, LocalTime),
    Raft(Message<Map>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Tick,
    Election,
    Renew,
    Client(client::Timer),
    Raft(CoreTimer),
    Save,
}

impl Msg {
    pub(super) fn map(&self) -> Option<&Arc<Map>> {
        match self {
            Self::Stream(map, _) | Self::Map(map) | Self::Restore(map, _) | Self::Lease(map, _) => Some(map),
            Self::Ping(gossip) | Self::Pong(gossip) => Some(&gossip.map),
            _ => None,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Call(call) => call.kind(),
            Self::Stream(_, stream) => stream.kind(),
            Self::Slots | Self::Map(_) => "map",
            Self::Ping(_) | Self::Pong(_) => "gossip",
            Self::Fail(_) => "fail",
            Self::RequestVote(..) => "request-vote",
            Self::Vote(_) => "vote",
            Self::Reshard(_) => "reshard",
            Self::Restore(..) => "restore",
            Self::Restored(_) => "restored",
            Self::Renew(..) | Self::Lease(..) => "lease",
            Self::Raft(_) => "raft",
        }
    }

    fn kinds() -> Vec<&'static str> {
        let data = ["request", "response", "replicate", "ack", "restore", "restored"];
        let control = ["map", "gossip", "fail", "request-vote", "vote", "reshard", "lease", "raft"];
        data.into_iter().chain(control).collect()
    }
}

impl Replicated for Msg {
    type Contents = Dataset;

    const SAVE: Timer = Timer::Save;

    fn saved(disk: &Disk) -> &Log<Dataset> {
        &disk.saved
    }

    fn write_file(write: FileWrite) -> Write {
        Write::File(write)
    }

    fn log(disk: &Disk) -> &Log<Dataset> {
        &disk.log
    }

    fn received(disk: &Disk) -> &Received {
        &disk.received
    }

    fn write(write: LogWrite<Dataset>) -> Write {
        Write::Log(write)
    }

    /// A replica that has an entry also has the map under which it was written.
    fn stream(disk: &Disk, stream: Stream<Dataset>) -> Self {
        Self::Stream(disk.map.clone(), stream)
    }

    fn call(call: Call) -> Self {
        Self::Call(call)
    }
}

impl Embeds<Message<Map>> for Msg {
    fn message(inner: Message<Map>) -> Self {
        Self::Raft(inner)
    }

    fn timer(inner: CoreTimer) -> Timer {
        Timer::Raft(inner)
    }

    fn disk(disk: &mut Disk) -> &mut RaftDisk<Map> {
        &mut disk.raft
    }

    fn write(inner: RaftWrite<Map>) -> Write {
        Write::Raft(inner)
    }
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        Self::Client(timer)
    }
}

impl fmt::Display for Gossip {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "in epoch {}", self.epoch)?;
        self.suspects.iter().try_for_each(|suspect| write!(f, ", PFAIL {suspect}"))
    }
}

impl fmt::Debug for Msg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Call(call) => call.fmt(f),
            Self::Stream(_, stream) => stream.fmt(f),
            Self::Slots => write!(f, "request the map"),
            Self::Map(map) => map.fmt(f),
            Self::Ping(gossip) => write!(f, "ping {gossip}"),
            Self::Pong(gossip) => write!(f, "pong {gossip}"),
            Self::Fail(server) => write!(f, "FAIL {server}"),
            Self::RequestVote(term, epoch) => write!(f, "request a vote in epoch {epoch} to replace {}", term.primary),
            Self::Vote(epoch) => write!(f, "vote in epoch {epoch}"),
            Self::Reshard(layout) => write!(f, "reshard to {layout:?}"),
            Self::Restore(_, batch) => write!(f, "restore {batch:?}"),
            Self::Restored(id) => write!(f, "restored batch {}", id.position),
            Self::Renew(_, position) => write!(f, "renew the lease; the log ends at {position}"),
            Self::Lease(_, from) => write!(f, "lease from {from}"),
            Self::Raft(message) => message.fmt(f),
        }
    }
}
