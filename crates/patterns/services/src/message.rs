//! What clients, instances and controllers send each other.

use super::calls::routes_of;
use super::context::{Aside, SpanContext, Spent};
use super::healing::Talk;
use super::slab::SlabKey;
use faultlab_core::actor::{Durable, Node, Protocol, Undelivered};
use faultlab_core::engine::{NodeId, Share, Span};
use faultlab_policy::calling::hashing;
use serde::Deserialize;
use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

pub use faultlab_architecture::calls::Failure;

/// The number of an attempt, unique for its caller.
pub type Attempt = SlabKey;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Status {
    Ok,
    /// It was refused: the service is full, shuts down, or the caller did not even ask.
    Refused,
    /// The service failed, or one that it needs.
    Failed,
    TimedOut,
}

impl Status {
    /// The kind of failure of a reply; `None` for a success.
    pub fn failure(self, spent: Spent) -> Option<Failure> {
        Some(match (self, spent == Spent::ConnectionFailed) {
            (Self::Ok, _) => return None,
            (Self::Refused, true) => Failure::Refused,
            (Self::Refused, false) => Failure::Overloaded,
            (Self::Failed, true) => Failure::Reset,
            (Self::Failed, false) => Failure::Error,
            (Self::TimedOut, _) => Failure::Timeout,
        })
    }

    /// How a call ends with a failure.
    pub fn of(failure: Failure) -> Self {
        match failure {
            Failure::Refused | Failure::Overloaded => Self::Refused,
            Failure::Reset | Failure::Error => Self::Failed,
            Failure::Timeout => Self::TimedOut,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Asked {
    /// The operation of a client that it is a part of. In graphs with `share` or `one_of`, read it with [`operation`](Self::operation).
    pub visit: u64,
    /// The endpoint; 0 is the service itself.
    pub endpoint: u32,
    /// The key that it is about.
    pub key: u32,
}

/// The bits of [`Asked::visit`] that hold the operation. The others tell apart the requests that one operation makes to the same
/// endpoint, so that each draws its own shares.
const OPERATION: u64 = (1 << 40) - 1;

impl Asked {
    /// The operation of a client that it is a part of; 0 for a probe, and for the own load of a service.
    pub fn operation(self) -> u64 {
        self.visit & OPERATION
    }

    /// A number that is the same in each retry of this request, and as good as random otherwise.
    pub(crate) fn draw(self, question: impl Hash) -> u64 {
        hashing::key(&(self, question))
    }

    /// The same request, with other draws.
    pub(crate) fn forked(self, branch: impl Hash) -> Self {
        Self { visit: self.operation() | self.draw(("branch", branch)) & !OPERATION, ..self }
    }
}

impl fmt::Debug for Asked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Asked");
        fields.field("visit", &self.operation()).field("endpoint", &self.endpoint).field("key", &self.key).finish()
    }
}

/// A list of usable instances, with the number of its service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum List {
    /// Those that take any request.
    Service(u32),
    /// The replicas of a database, which take reads.
    Replicas(u32),
}

/// Why a caller has cancelled an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cancelled {
    /// The time ran out, here or further up.
    TooLate,
    /// A hedge has won, another call for the same request has failed, or a caller has crashed; here or further up.
    Needless,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A request. Its caller waits for the time that is `left`: a length, because clocks differ.
    Request {
        attempt: Attempt,
        asked: Asked,
        /// How long its caller still waits.
        left: Span,
        context: Aside<SpanContext>,
    },
    Reply {
        attempt: Attempt,
        status: Status,
        /// Where the time went, or that the connection has failed.
        spent: Spent,
    },
    /// The caller no longer needs an answer.
    Cancel {
        attempt: Attempt,
        /// A service does not hold a needless cancellation against those whom it calls.
        why: Cancelled,
    },
    /// A controller tells callers which instances of a service to use.
    Endpoints {
        list: List,
        /// Its instances, by their places.
        usable: Arc<[u32]>,
    },
    /// A controller starts a version on an instance.
    Start(Version),
    /// A controller ends what runs on an instance at once, and starts this version.
    Restart(Version),
    /// A controller asks an instance what runs on it. In the other direction: the process of the instance has ended.
    Report,
    /// A controller stops an instance, which may still serve for this time.
    Stop {
        /// How long.
        drain: Span,
    },
    /// An instance serves this version now.
    Ready {
        version: u32,
    },
    Gone,
    /// A controller asks what an instance has done since the last question.
    Measure,
    Measured {
        /// The share of its workers' time that was busy.
        busy: Share,
        ok: u64,
        failed: u64,
    },
    /// A controller asks an instance whether it lives.
    Probe {
        number: u64,
    },
    Alive {
        number: u64,
    },
    /// A controller asks an instance how many requests it has.
    Count,
    Counted {
        /// Those that it works on and those that wait.
        requests: u64,
    },
    /// Runbooks, and plans for a directory.
    Heal(Talk),
    /// A proxy that starts asks the control plane for its settings, or a database asks its controller for the primary.
    Join,
    /// The control plane has sent them.
    Joined,
    /// A controller tells callers which share of the requests a new version gets.
    Split {
        service: u32,
        /// The instances of the new version; none if there is nothing to share.
        new: Arc<[u32]>,
        share: Share,
        /// Whether each user stays with a version.
        sticky: bool,
    },
    /// The new version has stored what belongs to a key in a form that the old one cannot read.
    Converted {
        key: u32,
    },
    /// A caller stops, and closes its connections. It is also what a probe gets from an instance that does not listen.
    Disconnect,
}

impl Msg {
    /// Why a request has failed, if this is a reply that says so.
    pub fn failure(&self) -> Option<Failure> {
        match self {
            Self::Reply { status, spent, .. } => status.failure(*spent),
            _ => None,
        }
    }

    /// What a caller learns when the connection for an attempt is refused or reset.
    pub(crate) fn no_connection(attempt: Attempt, failure: Failure) -> Self {
        Self::Reply { attempt, status: Status::of(failure), spent: Spent::ConnectionFailed }
    }
}

/// What runs on an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    /// Its number.
    pub number: u32,
    /// The share of requests that it fails, if that differs from what the service says.
    pub errors: Option<Share>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The work on the request in this place is done.
    Work(u32),
    /// The first attempt on this route may have waited long enough.
    Late(u32),
    /// The first call on this route may deserve a second attempt beside the first.
    Hedge(u32),
    /// The first call on this route may be tried again.
    Again(u32),
    /// An instance has started, or has drained.
    Phase,
    /// A controller looks at the load.
    Look,
    Probe,
    /// The probes have taken too long.
    Unanswered,
    /// A release begins, or its canary was watched long enough.
    Release,
    /// A controller repeats what it has told others.
    Repeat,
    /// An instance comes back that a runbook has left.
    Heal,
    /// An instance begins to fail until it is restarted.
    Break,
    /// A change of the list of instances has taken as long as it takes to reach callers.
    Tell,
    /// The next request on a shared processor is done, or the work at start-up.
    Processor,
    /// The next request may leave a leaky bucket.
    Leak,
    /// A caller tries to connect again.
    Reconnect,
    /// A queue delivers a message again.
    Redeliver,
    /// An instance begins the next request of its own load.
    OwnLoad,
    /// The deadline of a request has passed at the instance that serves it.
    Deadline,
    /// A controller has missed the primary of its database for long enough.
    Failover,
    /// A call on this route may have waited long enough for a connection.
    Pool(u32),
}

/// What the outside world asks of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub struct Visit {
    /// Which of the services or endpoints that clients ask, in the order of the file.
    pub ask: u32,
    /// The key that it is about.
    pub key: u32,
}

/// What is installed on a node. It survives a crash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Installed {
    /// What the scenario says: the machine has not started yet.
    #[default]
    AsGiven,
    Nothing,
    Version(Version),
    /// On a controller: what it has decided.
    Spec {
        /// How many instances there should be. A database has a fixed number, and keeps the place of its primary here.
        instances: u32,
        release: Progress,
    },
}

/// What a controller has decided about a new version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Progress {
    Pending,
    /// The version is being checked.
    Watched,
    Promoted,
    RolledBack,
}

impl Durable for Installed {
    type Write = Self;

    fn apply(&mut self, write: &Self) {
        *self = *write;
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Visit;
    type Ret = Status;
    type Disk = Installed;

    fn kind(&self) -> &'static str {
        match self {
            Self::Request { .. } => "request",
            Self::Reply { .. } => "reply",
            Self::Cancel { .. } => "cancel",
            Self::Endpoints { .. } | Self::Split { .. } => "endpoints",
            Self::Converted { .. } => "data",
            Self::Disconnect => "disconnect",
            Self::Start(_) | Self::Restart(_) | Self::Stop { .. } | Self::Report | Self::Ready { .. } | Self::Gone => {
                "lifecycle"
            }
            Self::Measure | Self::Measured { .. } | Self::Count | Self::Counted { .. } => "metrics",
            Self::Probe { .. } | Self::Alive { .. } => "probe",
            Self::Heal(_) => "healing",
            Self::Join | Self::Joined => "mesh",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec![
            "request",
            "reply",
            "cancel",
            "endpoints",
            "data",
            "disconnect",
            "lifecycle",
            "metrics",
            "probe",
            "healing",
            "mesh",
        ]
    }

    /// Calls travel over TCP. What controllers send is repeated by themselves.
    fn retransmitted_for(&self) -> Span {
        match self {
            // A caller that gives up closes its connection.
            Self::Request { left, .. } => *left,
            Self::Reply { .. } | Self::Cancel { .. } => Span::MAX,
            _ => Span::ZERO,
        }
    }

    fn shares_connection(&self, sender: &Node<Self>, to: NodeId) -> bool {
        matches!(self, Self::Request { .. } | Self::Cancel { .. })
            && routes_of(sender).iter().any(|route| route.is_multiplexed && route.plan.to.contains(&to))
    }

    fn closed_connections(sender: &Node<Self>, to: NodeId) -> u32 {
        routes_of(sender).iter().filter_map(|route| route.removals.get(&to)).sum()
    }

    const FAILS_REQUESTS: bool = true;

    fn bounce(&self, why: Undelivered) -> Option<Self> {
        match (self, why) {
            (Self::Request { attempt, .. }, Undelivered::Refused) => {
                Some(Self::no_connection(*attempt, Failure::Refused))
            }
            (Self::Request { attempt, .. }, Undelivered::Unread)
            | (Self::Reply { attempt, .. }, Undelivered::Unsent) => Some(Self::no_connection(*attempt, Failure::Reset)),
            (Self::Probe { .. }, Undelivered::Refused | Undelivered::Unread) => Some(Self::Disconnect),
            _ => None,
        }
    }

    fn is_work(timer: &Timer) -> bool {
        matches!(timer, Timer::Work(_))
    }
}
