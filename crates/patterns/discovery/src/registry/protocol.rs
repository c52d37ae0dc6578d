//! What the simulator needs to know of messages: the types that belong to them, their kinds and sizes, and how those of Raft's core
//! are embedded.

use super::automation::Automated;
use super::disk::{Disk, Write};
use super::message::{Answer, Call, Msg, Request, Timer};
use super::server::Server;
use super::store::Catalog;
use faultlab_consensus::raft::Core;
use faultlab_consensus::raft::disk::{RaftDisk, RaftWrite};
use faultlab_consensus::raft::message::{CoreTimer, Message};
use faultlab_core::actor::{Embeds, Node, Protocol};

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Call;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Raft(message) => message.kind(),
            Self::Ask { wish: Request::Register, .. } => "register",
            Self::Ask { wish: Request::Renew, .. } => "renew",
            Self::Ask { wish: Request::Deregister, .. } => "deregister",
            Self::Ask { wish: Request::Check(_), .. } => "check",
            Self::Told { .. } => "told",
            Self::List { .. } => "list",
            Self::Await { .. } => "await",
            Self::Listed { .. } => "listed",
            Self::Stale { .. } => "stale",
            Self::Unchanged { .. } => "unchanged",
            Self::Watch { .. } => "watch",
            Self::Events { .. } => "events",
            Self::Compacted { .. } => "compacted",
            Self::Ping { .. } => "ping",
            Self::Pong { .. } => "pong",
            Self::NoWatch { .. } => "no-watch",
            Self::Elsewhere { .. } => "elsewhere",
            Self::Copy { .. } => "copy",
            Self::Unheard { .. } => "unheard",
            Self::Sync { .. } => "sync",
            Self::Synced { .. } => "synced",
            Self::Call { .. } => "call",
            Self::Called { .. } => "called",
            Self::Probe { .. } => "probe",
            Self::Probed { .. } => "probed",
            Self::Restart { .. } => "restart",
            Self::Restarted { .. } => "restarted",
            Self::Depend { .. } => "depend",
            Self::Dependable { .. } => "dependable",
            Self::Zone(message) => message.kind(),
        }
    }

    #[inline]
    fn waits_for_sync(&self, sender: &Node<Self>) -> bool {
        let is_bare = matches!(self, Self::Raft(message) if message.is_bare());
        !(is_bare && sender.actor_as::<Server>().and_then(Server::core).is_some_and(Core::has_bare_heartbeats))
    }

    fn kinds() -> Vec<&'static str> {
        let own = [
            "register",
            "renew",
            "deregister",
            "check",
            "told",
            "list",
            "await",
            "listed",
            "stale",
            "unchanged",
            "watch",
            "events",
            "compacted",
            "ping",
            "pong",
            "no-watch",
            "elsewhere",
            "copy",
            "unheard",
            "sync",
            "synced",
            "call",
            "called",
            "probe",
            "probed",
            "restart",
            "restarted",
            "depend",
            "dependable",
        ];
        Message::<Catalog>::kinds().into_iter().chain(own).chain(Automated::KINDS).collect()
    }

    fn size(&self) -> u32 {
        match self {
            Self::Raft(message) => message.size(),
            Self::Listed { list, .. } => 64 + 16 * list.len() as u32,
            Self::Events { events, .. } => 64 + 32 * events.len() as u32,
            Self::Synced { all, .. } => 64 + 32 * all.len() as u32,
            _ => 64,
        }
    }
}

impl Embeds<Message<Catalog>> for Msg {
    fn message(inner: Message<Catalog>) -> Self {
        Self::Raft(inner)
    }

    fn timer(inner: CoreTimer) -> Timer {
        Timer::Raft(inner)
    }

    fn disk(disk: &mut Disk) -> &mut RaftDisk<Catalog> {
        &mut disk.raft
    }

    fn write(inner: RaftWrite<Catalog>) -> Write {
        Write::Raft(inner)
    }
}
