//! What primaries, replicas and clients send.

use super::log::{Contents, Entry, Log, Position};
use crate::keyspace::{Answer, Op};
use faultlab_core::engine::NodeId;
use std::fmt;
use std::sync::Arc;

/// A message between a primary and a replica.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Stream<C: Contents> {
    /// Where the primary's log ends, and its last entries. A heartbeat has none.
    Entries(Position, Vec<Entry<C>>),
    FullCopy(Arc<Log<C>>),
    /// The replica has what it was sent. Its log ends here.
    Ack(Position),
    /// The replica needs what follows this position: PSYNC in Redis.
    Resync(Position),
}

/// A message between a client and a server. Each attempt has a number of its own.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Call {
    /// An operation. After [`Reply::Ask`] it names the migration.
    Request(u64, Op, Option<u32>),
    Response(u64, Reply),
}

/// What a server answers. It has executed the request only in the first case.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Reply {
    Done(Answer),
    /// This server is responsible for the key.
    Moved(NodeId),
    /// The client must ask this server once, because of the migration with this number.
    Ask(NodeId, u32),
    /// The client may try again later. The word is the error of Redis.
    Refused(&'static str),
}

impl<C: Contents> Stream<C> {
    /// Where the sender's log ends.
    pub(crate) fn position(&self) -> Position {
        match self {
            Self::Entries(position, _) | Self::Ack(position) | Self::Resync(position) => *position,
            Self::FullCopy(log) => log.position(),
        }
    }

    pub(crate) fn kind(&self) -> &'static str {
        match self {
            Self::Entries(..) | Self::FullCopy(_) => "replicate",
            Self::Ack(_) | Self::Resync(_) => "ack",
        }
    }
}

impl Call {
    pub(crate) fn kind(&self) -> &'static str {
        match self {
            Self::Request(..) => "request",
            Self::Response(..) => "response",
        }
    }
}

impl<C: Contents> fmt::Debug for Stream<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Entries(end, entries) => match &entries[..] {
                [] => write!(f, "the log ends at {end}"),
                [entry] => write!(f, "replicate {entry:?}"),
                _ => write!(f, "replicate {} entries up to {end}", entries.len()),
            },
            Self::FullCopy(log) => write!(f, "full copy up to {}", log.position()),
            Self::Ack(position) => write!(f, "ack {position}"),
            Self::Resync(position) => write!(f, "resync from {position}"),
        }
    }
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(number, op, None) => write!(f, "request {number} {op}"),
            Self::Request(number, op, Some(_)) => write!(f, "request {number} ASKING {op}"),
            Self::Response(number, Reply::Done(answer)) => write!(f, "response {number} {answer}"),
            Self::Response(number, Reply::Moved(to)) => write!(f, "response {number} MOVED to {to}"),
            Self::Response(number, Reply::Ask(to, _)) => write!(f, "response {number} ASK {to}"),
            Self::Response(number, Reply::Refused(why)) => write!(f, "response {number} {why}"),
        }
    }
}
