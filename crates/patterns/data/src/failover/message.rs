//! What servers, monitors and clients send, and what they keep on their disks.

use crate::keyspace::{Answer, Key, Op};
use crate::replication::Replicated;
use crate::replication::log::{Log, LogWrite, Position, Term, Values};
use crate::replication::message::{Call, Reply, Stream};
use crate::replication::persistence::FileWrite;
use crate::replication::received::Received;
use faultlab_core::actor::{Durable, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::client;
use std::fmt;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    Call(Call),
    Stream(Stream<Values>),
    /// A client asks a monitor for the primary.
    Lookup,
    Primary(Term),
    /// A monitor tests a server, and names the primary. This also promotes and demotes servers.
    Probe(Term),
    /// The primary that a server knows, and its fence.
    Status(Term, u64),
    /// A monitor wants to lead the failover of this epoch.
    RequestVote(u64),
    /// The latest vote of a monitor: the epoch and the candidate.
    Vote(u64, NodeId),
    /// The leader of this epoch asks where a server's log ends.
    Survey(u64),
    Surveyed(u64, Position),
    /// A read that a replica may answer, if its log has reached this position.
    Read(u64, Key, Position),
    /// The replica has not reached it.
    Behind(u64),
    /// A response, and where the server's log ended then.
    ResponseAt(u64, Reply, Position),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Tick,
    Client(client::Timer),
    Save,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub(super) log: Log<Values>,
    /// Server: what it loads after a restart, unless its persistence is "always".
    pub(super) saved: Log<Values>,
    pub(super) received: Received,
    /// Server and monitor: the latest primary that it knows.
    pub(super) term: Term,
    /// Server: it rejects the primaries of all epochs before this one.
    pub(super) fence: u64,
    /// Monitor: the epoch and the candidate of its latest vote.
    pub(super) vote: (u64, NodeId),
    /// Client: how often it has started.
    pub(super) starts: u32,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Log(LogWrite<Values>),
    Received(NodeId, u64),
    Term(Term),
    Fence(u64),
    Vote(u64, NodeId),
    Start,
    File(FileWrite),
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match *write {
            Write::Log(ref write) => self.log.apply(write),
            Write::Received(client, number) => self.received.insert(client, number),
            Write::Term(term) => self.term = term,
            Write::Fence(epoch) => self.fence = epoch,
            Write::Vote(epoch, candidate) => self.vote = (epoch, candidate),
            Write::Start => self.starts += 1,
            Write::File(write) => write.apply(&mut self.log, &mut self.saved),
        }
    }

    fn fits(&self, write: &Write) -> bool {
        if let Write::Log(write) = write { self.log.fits(write) } else { true }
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
            Self::Stream(stream) => stream.kind(),
            Self::Lookup | Self::Primary(_) => "lookup",
            Self::Probe(_) => "probe",
            Self::Status(..) => "status",
            Self::RequestVote(_) => "request-vote",
            Self::Vote(..) => "vote",
            Self::Survey(_) => "survey",
            Self::Surveyed(..) => "position",
            Self::Read(..) => "request",
            Self::Behind(_) | Self::ResponseAt(..) => "response",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec![
            "request",
            "response",
            "replicate",
            "ack",
            "lookup",
            "probe",
            "status",
            "request-vote",
            "vote",
            "survey",
            "position",
        ]
    }
}

impl Replicated for Msg {
    type Contents = Values;

    const SAVE: Timer = Timer::Save;

    fn saved(disk: &Disk) -> &Log<Values> {
        &disk.saved
    }

    fn write_file(write: FileWrite) -> Write {
        Write::File(write)
    }

    fn log(disk: &Disk) -> &Log<Values> {
        &disk.log
    }

    fn received(disk: &Disk) -> &Received {
        &disk.received
    }

    fn write(write: LogWrite<Values>) -> Write {
        Write::Log(write)
    }

    fn stream(_: &Disk, stream: Stream<Values>) -> Self {
        Self::Stream(stream)
    }

    fn call(call: Call) -> Self {
        Self::Call(call)
    }
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        Self::Client(timer)
    }
}

impl fmt::Debug for Msg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Call(call) => call.fmt(f),
            Self::Stream(stream) => stream.fmt(f),
            Self::Lookup => write!(f, "which server is the primary?"),
            Self::Primary(term) => write!(f, "the primary is {term}"),
            Self::Probe(term) => write!(f, "probe: the primary is {term}"),
            Self::Status(term, fence) if *fence > term.epoch => write!(f, "status: fenced for epoch {fence}"),
            Self::Status(term, _) => write!(f, "status: the primary is {term}"),
            Self::RequestVote(epoch) => write!(f, "request a vote in epoch {epoch}"),
            Self::Vote(0, _) => write!(f, "no vote"),
            Self::Vote(epoch, candidate) => write!(f, "vote for {candidate} in epoch {epoch}"),
            Self::Survey(epoch) => write!(f, "survey for epoch {epoch}"),
            Self::Surveyed(epoch, position) => write!(f, "position {position} for epoch {epoch}"),
            Self::Read(number, key, position) if position.offset == 0 => {
                Call::Request(*number, Op::Get(*key), None).fmt(f)
            }
            Self::Read(number, key, position) => write!(f, "request {number} {} at {position} or later", Op::Get(*key)),
            Self::Behind(number) => write!(f, "response {number} behind"),
            Self::ResponseAt(number, reply, position) => {
                write!(f, "{:?} at {position}", Call::Response(*number, reply.clone()))
            }
        }
    }
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Log(write) => write.fmt(f),
            Self::Received(client, number) => write!(f, "request {number} of {client}"),
            Self::Term(term) => write!(f, "primary {term}"),
            Self::Fence(epoch) => write!(f, "fence for epoch {epoch}"),
            Self::Vote(epoch, candidate) => write!(f, "vote for {candidate} in epoch {epoch}"),
            Self::Start => write!(f, "start"),
            Self::File(write) => write.fmt(f),
        }
    }
}
