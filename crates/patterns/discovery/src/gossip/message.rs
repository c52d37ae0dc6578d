//! What members send each other, what the operator asks of them, and what they keep on their disks.

use super::view::{Name, Record, Status, View};
use faultlab_core::actor::{Durable, OpId, Protocol};
use faultlab_core::engine::NodeId;
use std::fmt;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Rumour {
    pub(super) about: NodeId,
    pub(super) record: Record,
    /// The member whose own detector raised this suspicion, if that is known.
    pub(super) accuser: Option<NodeId>,
}

impl Rumour {
    pub(super) fn new(about: NodeId, record: Record) -> Self {
        Self { about, record, accuser: None }
    }

    pub(super) fn accusation(about: NodeId, record: Record, accuser: NodeId) -> Self {
        Self { about, record: record.with(Status::Suspect), accuser: Some(accuser) }
    }
}

/// Names a probe. All its messages carry this, so a helper needs no memory.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Probe {
    pub(super) origin: NodeId,
    pub(super) target: NodeId,
    pub(super) number: u32,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// Asks the target of a probe for an answer.
    Ping(Probe, Vec<Rumour>),
    /// Asks a helper to ping the target.
    PingRequest(Probe, Vec<Rumour>),
    Ack(Probe, Vec<Rumour>),
    /// The helper has no answer either.
    Nack(Probe),
    Heartbeat(Vec<Rumour>),
    /// Rumours, unasked or as the answer to a pull.
    Push(Vec<Rumour>),
    /// Asks for rumours, and may bring some.
    Pull(Vec<Rumour>),
    /// The sender knew these rumours already.
    Known(Vec<Rumour>),
    /// The sender's whole view. It asks for the receiver's.
    Sync(View),
    SyncReply(View),
    /// The sender's tag, for the catalog.
    Report(u16),
    /// Bully election: the sender will lead unless the receiver objects.
    Challenge,
    /// Bully election: a higher member is alive.
    Objection,
    /// Ring election: the highest member so far.
    Candidate(NodeId),
    /// The sender has won the election.
    Elected,
    /// The operator asks for a change.
    Command(OpId, Command),
    /// The member has made the change.
    Done(OpId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Period,
    /// The target of the probe has not answered directly.
    Indirect,
    /// The target has not answered this helper.
    Nack(Probe),
    /// The heartbeat of this member is overdue.
    Silence(NodeId),
    /// This suspect has not refuted in time.
    Suspicion(NodeId),
    Gossip,
    Sync,
    Reconnect,
    Catalog,
    /// A member that leaves has had time to say so.
    Depart,
    /// Compare the leader with the view.
    Election,
    /// No higher member has objected.
    Victory,
    /// Operator: repeat this command.
    Retry(OpId),
}

/// What the operator asks of a member.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Command {
    pub(super) member: NodeId,
    pub(super) change: Change,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Change {
    Join,
    Leave,
    /// Stop without telling the others.
    Kill,
    Tag(u16),
}

impl Command {
    /// Reads what `Debug` shows.
    pub(super) fn read(text: &str) -> Option<Self> {
        let (name, change) = match text.trim().split_once(' ')? {
            ("join", name) => (name, Change::Join),
            ("leave", name) => (name, Change::Leave),
            ("kill", name) => (name, Change::Kill),
            ("tag", rest) => {
                let (name, tag) = rest.split_once('=')?;
                (name, Change::Tag(tag.trim().parse().ok()?))
            }
            _ => return None,
        };
        let number: u32 = name.trim().strip_prefix('n')?.parse().ok()?;
        Some(Self { member: NodeId(number.checked_sub(1)?), change })
    }
}

/// What became of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    Done,
    TimedOut,
}

/// What the operator wants of a member. Only this survives a crash: the view and the incarnation do not.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Intent {
    pub(super) inside: bool,
    pub(super) tag: u16,
    /// The last command. Earlier ones are ignored.
    pub(super) command: OpId,
}

/// Empty before the first start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk(pub(super) Option<Intent>);

impl Durable for Disk {
    type Write = Intent;

    fn apply(&mut self, intent: &Intent) {
        self.0 = Some(*intent);
    }
}

impl Msg {
    /// The rumours that travel with the message.
    pub(super) fn rumours(&self) -> &[Rumour] {
        match self {
            Self::Ping(_, rumours) | Self::PingRequest(_, rumours) | Self::Ack(_, rumours) => rumours,
            Self::Heartbeat(rumours) | Self::Push(rumours) | Self::Pull(rumours) | Self::Known(rumours) => rumours,
            _ => &[],
        }
    }
}

/// The bytes of a header, and those of a record with its name and address.
const HEADER_BYTES: u32 = 64;
const RECORD_BYTES: u32 = 40;

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Command;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Ping(..) => "ping",
            Self::PingRequest(..) => "ping-request",
            Self::Ack(..) => "ack",
            Self::Nack(_) => "nack",
            Self::Heartbeat(_) => "heartbeat",
            Self::Push(_) | Self::Pull(_) | Self::Known(_) => "gossip",
            Self::Sync(_) | Self::SyncReply(_) => "sync",
            Self::Report(_) => "report",
            Self::Challenge | Self::Objection | Self::Candidate(_) | Self::Elected => "election",
            Self::Command(..) | Self::Done(_) => "command",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["ping", "ping-request", "ack", "nack", "heartbeat", "gossip", "sync", "report", "election", "command"]
    }

    fn size(&self) -> u32 {
        let records = match self {
            Self::Sync(view) | Self::SyncReply(view) => view.live(),
            _ => self.rumours().len() as u32,
        };
        HEADER_BYTES + RECORD_BYTES * records
    }
}

impl fmt::Debug for Msg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ping(probe, _) | Self::PingRequest(probe, _) | Self::Ack(probe, _) | Self::Nack(probe) => {
                write!(f, "{} ({probe:?})", self.kind())
            }
            Self::Heartbeat(_) => f.write_str("heartbeat"),
            Self::Push(_) => f.write_str("push"),
            Self::Pull(_) => f.write_str("pull"),
            Self::Known(_) => f.write_str("known"),
            Self::Sync(view) => write!(f, "sync [{view:?}]"),
            Self::SyncReply(view) => write!(f, "sync reply [{view:?}]"),
            Self::Report(tag) => write!(f, "report tag {tag}"),
            Self::Challenge => f.write_str("challenge"),
            Self::Objection => f.write_str("objection"),
            Self::Candidate(node) => write!(f, "candidate {}", Name(*node)),
            Self::Elected => f.write_str("elected"),
            Self::Command(id, command) => write!(f, "{command:?} ({id})"),
            Self::Done(id) => write!(f, "done ({id})"),
        }?;
        if self.rumours().is_empty() { Ok(()) } else { write!(f, " {:?}", self.rumours()) }
    }
}

impl fmt::Debug for Rumour {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?}", Name(self.about), self.record)?;
        self.accuser.map_or(Ok(()), |accuser| write!(f, " says {}", Name(accuser)))
    }
}

impl fmt::Debug for Probe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "probe {} from {} to {}", self.number, Name(self.origin), Name(self.target))
    }
}

impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let member = Name(self.member);
        match self.change {
            Change::Join => write!(f, "join {member}"),
            Change::Leave => write!(f, "leave {member}"),
            Change::Kill => write!(f, "kill {member}"),
            Change::Tag(tag) => write!(f, "tag {member}={tag}"),
        }
    }
}

impl fmt::Debug for Intent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, tag {}", if self.inside { "inside" } else { "outside" }, self.tag)
    }
}
