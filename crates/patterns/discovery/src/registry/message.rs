//! What goes over the wire, and what clients are asked.

use super::automation::Automated;
use super::name::{Occupant, Service};
use super::revision::{Event, Mark, Revision};
use super::store::Catalog;
use faultlab_consensus::raft::message::{CoreTimer, Message};
use faultlab_core::actor::OpId;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span};
use std::fmt;
use std::str::FromStr;

/// A list of who offers a service; the second says whether checks let it take calls.
pub type Listed = Vec<(Occupant, bool)>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// Between registries that share a log.
    Raft(Message<Catalog>),
    /// From an instance or a checker to a registry: it asks for a change, again and again until it is answered.
    Ask {
        /// The number of this very message; the answer repeats it, so that the sender knows which of its attempts it was.
        nonce: u32,
        /// The number of the change; attempts to have the same change share it. It grows.
        serial: u64,
        /// Whom it is about.
        occupant: Occupant,
        service: Service,
        wish: Request,
    },
    /// A registry answers `Ask`.
    Told {
        /// The number of the message that it answers.
        nonce: u32,
        answer: Told,
    },
    /// From a client: who offers this service?
    List {
        /// The number of the question; the answer repeats it.
        query: u32,
        service: Service,
    },
    /// From a client: answer when this service's list changes, or when the time is up.
    Await {
        /// The number of the question.
        query: u32,
        service: Service,
        /// What the client has.
        since: Mark,
        /// How long the registry may keep the question.
        wait: Span,
        /// Whether the answer should bring the list; otherwise it says only that there is a new one.
        full: bool,
    },
    /// A registry answers `List` or `Await` with the whole list.
    Listed {
        /// The question.
        query: u32,
        /// As of when.
        mark: Mark,
        list: Listed,
        /// How long the registry had kept the question when it looked.
        held: Span,
    },
    /// A registry answers `Await`: there is a new list, ask for it.
    Stale {
        /// The question.
        query: u32,
    },
    /// A registry answers `Await`: the time is up and nothing has changed.
    Unchanged {
        /// The question.
        query: u32,
        /// How long the registry had kept the question when it looked.
        held: Span,
    },
    /// From a client: tell me of every change of this service's list.
    Watch {
        /// The number of the watch.
        query: u32,
        service: Service,
        after: Mark,
    },
    /// A registry tells a watcher of changes. There are no others of this service's list between `after` and `upto`.
    Events {
        /// The watch.
        query: u32,
        /// What the watcher knows if it got everything so far.
        after: Revision,
        /// What it knows then.
        upto: Revision,
        /// The changes, in order.
        events: Vec<Event>,
    },
    /// A registry ends a watch: what it needs is no longer kept, or it never was there. Ask for the list.
    Compacted {
        /// The watch.
        query: u32,
    },
    /// From a watcher: how far have you come? An answer shows that it has missed nothing.
    Ping {
        /// The watch.
        query: u32,
    },
    /// A registry answers `Ping`: nothing has happened between the two that the watcher was not told.
    Pong {
        /// The watch.
        query: u32,
        /// What the watcher knows if it got everything so far.
        after: Revision,
        /// How far the registry has come.
        upto: Revision,
    },
    /// A registry that does not know the watch answers `Ping`.
    NoWatch {
        /// The watch.
        query: u32,
    },
    /// A registry cannot answer now.
    Elsewhere {
        /// The question.
        query: u32,
        /// Who might.
        leader: Option<NodeId>,
    },
    /// Between peers: what one of them was told.
    Copy {
        /// Whom it is about.
        occupant: Occupant,
        service: Service,
        wish: Request,
    },
    /// A peer answers the copy of a renewal: it does not know the instance, and wants a copy of its registration.
    Unheard { occupant: Occupant, service: Service },
    /// A registry that starts asks a peer for all that it knows.
    Sync {
        /// The number of the attempt.
        query: u32,
    },
    Synced {
        /// The attempt.
        query: u32,
        /// All listed instances, and how long ago each renewed.
        all: Vec<(Service, Occupant, bool, Span)>,
    },
    /// A client calls the instance at an address.
    Call {
        /// The number of the call.
        serial: u32,
        service: Service,
    },
    /// The answer to `Call`.
    Called {
        /// The call.
        serial: u32,
        /// Who answers.
        occupant: Occupant,
        /// Which service it is, if it has carried the call out; `None` if it does not offer what is wanted, or not yet.
        served: Option<Service>,
    },
    /// A checker asks an instance how it is.
    Probe {
        /// The number of the probe.
        nonce: u32,
        /// Whether it may take calls; otherwise, whether it lives.
        readiness: bool,
    },
    Probed {
        /// The probe.
        nonce: u32,
        /// Who answers.
        occupant: Occupant,
        service: Service,
        /// Whether it may take calls.
        ready: bool,
    },
    /// A checker has this process killed and started anew.
    Restart {
        /// The process; its successor is not meant.
        occupant: Occupant,
    },
    /// The answer to `Restart`: who lives at this address now. A checker that waited for the newcomer to answer a probe would never have
    /// it restarted if it hangs from the beginning.
    Restarted { occupant: Occupant, service: Service },
    /// An instance asks a backend that it needs whether it is there.
    Depend {
        /// The probe that wants to know.
        nonce: u32,
    },
    /// The backend is there.
    Dependable {
        /// The probe.
        nonce: u32,
    },
    /// Among the automation of a zone, and between clients and the zone.
    Zone(Automated),
}

/// What an instance or a checker asks of a registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Request {
    Register,
    Renew,
    Deregister,
    /// That the instance takes calls, or does not.
    Check(bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Told {
    /// It is so.
    Done,
    /// The instance is not listed and must register.
    Unknown,
    /// The instance has said goodbye or was followed by another, and is never listed again.
    Departed,
    /// Ask another registry.
    Elsewhere(Option<NodeId>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// On a registry: its core's.
    Raft(CoreTimer),
    /// On a registry: look whose lease has ended.
    Sweep,
    /// On a registry: answer the questions whose time is up.
    Wait,
    /// On a registry that starts: the peer has not answered.
    Sync,
    /// On an instance: it has started up.
    Ready,
    /// On an instance: renew the lease.
    Renew,
    /// On instances, checkers and enactors: no answer came.
    Retry,
    /// On an instance: its life is over, its goodbye done, its absence over.
    Life,
    /// On an instance: it locks up.
    Hang,
    /// On a client: ask the registry again, or it has not answered.
    Refresh,
    /// On a client: look whether the watch is alive.
    Ping,
    /// On a client: the call has not been answered.
    Call,
    /// On a checker: probe the instance at this address.
    Probe(NodeId),
    /// On a checker: it has not answered.
    Unanswered(NodeId),
    /// On planners and enactors: do the next round.
    Round,
    /// On an enactor: go on to the next record.
    Step,
}

/// What the outside world asks of a client: call a service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Call;

/// What it gets back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// An instance carried the call out.
    Served {
        /// The instance.
        by: Occupant,
        /// Of which service it is.
        service: Service,
        /// Whether the client was told that its list may be out of date.
        stale: bool,
    },
    /// The client knew no instance.
    NobodyKnown,
    /// None of the instances that it called answered.
    Failed,
}

impl Answer {
    /// What the answer says about the call.
    pub fn outcome(self) -> Outcome {
        match self {
            Self::Served { .. } => Outcome::Ok,
            Self::NobodyKnown | Self::Failed => Outcome::Failed,
        }
    }
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("call")
    }
}

impl FromStr for Call {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        (text.trim() == "call").then_some(Self).ok_or_else(|| "write \"call\"".to_owned())
    }
}

/// Numbers for operations of a core: unique among servers and their starts.
pub(super) fn op_id(node: NodeId, boot: u32, count: u32) -> OpId {
    OpId(u64::from(node.0 & 0xffff) << 48 | u64::from(boot & 0xffff) << 32 | u64::from(count))
}

/// The number before a node's first message after its `boot`-th start. An answer to what it asked before a crash must not be taken
/// for one of now.
pub(super) fn first_nonce(boot: u32) -> u32 {
    (boot - 1) << 20
}

/// Numbers for changes that grow over all starts of a node.
pub(super) fn serial(boot: u32, count: u32) -> u64 {
    u64::from(boot) << 32 | u64::from(count)
}
