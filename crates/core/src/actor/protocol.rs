//! The vocabulary between an actor and its world: messages, timers, operations, disk writes.

use crate::engine::random::Stream;
use crate::engine::{NodeId, Span, SpanRange};
use std::convert::Infallible;
use std::fmt;
use std::fmt::Debug;
use std::hash::Hash;

/// Plain data: can be copied, compared, ordered, hashed and printed. Everything that qualifies is `Data`.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not plain data",
    note = "add #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)] to `{Self}`; floats, HashMap, Rc, Mutex and closures are not plain data"
)]
pub trait Data: Clone + Debug + Eq + Ord + Hash + Send + 'static {}

#[diagnostic::do_not_recommend]
impl<T: Clone + Debug + Eq + Ord + Hash + Send + 'static> Data for T {}

/// A protocol, named by the enum of its messages.
pub trait Protocol: Data {
    /// The names of a node's timers. At most one timer is armed for each value.
    type Timer: Data + Copy;
    /// What the outside world asks of a node.
    type Op: Data;
    /// What the outside world gets back.
    type Ret: Data;
    /// What survives a crash.
    type Disk: Durable;

    /// The message's kind, for traces, charts and faults that select messages: a word such as `append`.
    fn kind(&self) -> &'static str {
        "message"
    }

    /// All that [`kind`](Self::kind) returns, so that a scenario that selects messages of another kind is refused. Empty if they are
    /// not listed; then such a fault is found to select no message when the run is over.
    fn kinds() -> Vec<&'static str> {
        Vec::new()
    }

    /// How many bytes the message takes on the wire.
    fn size(&self) -> u32 {
        64
    }

    /// Whether [`phase`](Self::phase) returns any. The fault `partition_by_phase` is refused where it does not.
    const HAS_PHASES: bool = false;

    /// The phase of the protocol that the message belongs to, as any number that differs from those of other phases. In a consensus
    /// protocol it is made of height, round and step.
    #[inline]
    fn phase(&self) -> Option<u64> {
        None
    }

    /// Whether this timer stands for a piece of work that the machine does beside others, such as a request that one of ten workers
    /// handles. [`Context::work`](super::Context::work) keeps the whole node busy instead.
    ///
    /// Work takes as long as it takes: a fault that slows the machine down makes it longer by that factor, and a clock that runs wrong
    /// does not change it. The factor that counts is the one at the moment when the timer is set.
    ///
    /// A pattern whose protocol has such timers says so in `Pattern::WORKS`.
    #[inline]
    fn is_work(timer: &Self::Timer) -> bool {
        let _ = timer;
        false
    }

    /// Whether this message waits until the earlier writes of its sender are durable. A real program waits for its own syncs, so its
    /// messages do not. Nor do those that a model sends as if from another thread.
    #[inline]
    fn waits_for_sync(&self, sender: &super::Node<Self>) -> bool {
        let _ = sender;
        true
    }

    /// What the other end gets in place of this message if a crash keeps it from its program, such as "connection refused". By default
    /// the message is lost without a word.
    fn bounce(&self, why: Undelivered) -> Option<Self> {
        let _ = why;
        None
    }

    /// For how long the sender's operating system sends this message again if a partition stops it or the network loses it, as TCP does.
    /// The first wait is 200 ms, and each further one twice as long, up to two minutes. By default a message is sent once.
    fn retransmitted_for(&self) -> Span {
        Span::ZERO
    }

    /// Whether this message, which is [retransmitted](Self::retransmitted_for), shares one connection with others of its sender to `to`.
    /// After a partition they all wait for the same retransmission.
    fn shares_connection(&self, sender: &super::Node<Self>, to: NodeId) -> bool {
        let _ = (sender, to);
        false
    }

    /// How many [shared connections](Self::shares_connection) to `to` the sender has closed. A new one does not wait for the old.
    fn closed_connections(sender: &super::Node<Self>, to: NodeId) -> u32 {
        let _ = (sender, to);
        0
    }

    /// Whether its actors fail requests when [their condition](super::Actor::on_condition) says so. The fault `errors` is refused where
    /// they do not.
    const FAILS_REQUESTS: bool = false;

    /// Whether its nodes run real programs. Faults of processes, and those that wait for a [`Cue`](super::Cue), are refused where they
    /// do not.
    const RUNS_PROGRAMS: bool = false;

    /// The message by which such a node learns of a fault of its process. It does not cross the network.
    fn of_fault(node: NodeId, news: super::FaultNews) -> Option<Self> {
        let _ = (node, news);
        None
    }

    /// Whether [`corrupt`](Self::corrupt) changes anything: faults that corrupt messages unnoticed are refused where it does
    /// not.
    const CORRUPTIBLE: bool = false;

    /// Changes the message as a flipped bit would that no checksum notices, by `rng`; tells whether there was anything to
    /// change. The message stays one that could have been sent: what cannot be decoded is a matter of checksums.
    fn corrupt(&mut self, rng: &mut Stream) -> bool {
        let _ = rng;
        false
    }
}

/// How a crash has kept a message from a program: see [`Protocol::bounce`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Undelivered {
    /// It arrived while its receiver was down.
    Refused,
    /// It waited in the inbox of its receiver, which crashed.
    Unread,
    /// It waited for a write or for work at its sender, which crashed.
    Unsent,
}

/// What a node keeps on its disk: a readable structure, changed only by [`Context::write`](super::Context::write).
pub trait Durable: Clone + Debug + Eq + Hash + Default + Send + 'static {
    /// One change.
    type Write: Data;

    /// Makes the change. Must depend on nothing but its arguments, because a crash replays what was synced.
    fn apply(&mut self, write: &Self::Write);

    /// Whether the change makes sense here. After a crash that kept a later record and lost an earlier one, recovery
    /// drops records that do not fit what is there. Any record does by default.
    fn fits(&self, write: &Self::Write) -> bool {
        let _ = write;
        true
    }

    /// Observers have looked at the disk since it last changed: what it keeps only for them may go, such as the entries of a
    /// [`Journal`](super::Journal).
    #[inline]
    fn observed(&mut self) {}
}

/// The disk of a node that keeps nothing. It cannot be written.
impl Durable for () {
    type Write = Infallible;

    fn apply(&mut self, write: &Infallible) {
        match *write {}
    }
}

/// An operation asked of a node by the outside world.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OpId(pub u64);

impl fmt::Display for OpId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "op{}", self.0)
    }
}

/// What can happen to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<P: Protocol> {
    /// It starts, for the first time or after a crash.
    Start,
    /// A message reaches it.
    Message {
        /// The sender.
        from: NodeId,
        /// The message.
        message: P,
    },
    /// A timer that it set fires.
    Timer(P::Timer),
    /// The outside world asks something of it.
    Op {
        /// The number to answer under.
        id: OpId,
        /// What is asked.
        op: P::Op,
    },
}

/// What a node can do.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
// A tag of its own is quicker to read than one that hides among the variants of the message.
#[repr(u32)]
pub enum Effect<P: Protocol> {
    /// Hand a message to the network.
    Send {
        /// The receiver; a node may send to itself.
        to: NodeId,
        /// The message.
        message: P,
    },
    /// Set a timer, in place of the one already set under this name.
    Arm {
        /// Its name.
        timer: P::Timer,
        /// How long from now by the node's own clock; the world draws from the range.
        after: SpanRange,
    },
    /// Stop a timer.
    Disarm(P::Timer),
    /// Change the disk. Already visible to the node; sends and replies that follow wait until it is durable.
    Write {
        /// The change.
        write: <P::Disk as Durable>::Write,
        /// Whether nothing waits for it: sends and replies that follow go out at once, and the next sync includes the
        /// change.
        lazily: bool,
    },
    /// Answer the outside world.
    Reply {
        /// Whose answer it is.
        op: OpId,
        /// The answer.
        ret: P::Ret,
    },
    /// Be busy; nothing else is handled meanwhile.
    Work(Span),
    /// Add to a counter of the run.
    Note {
        /// The counter.
        name: &'static str,
        /// How much to add.
        amount: u64,
    },
}

/// Implements [`Protocol`](crate::actor::Protocol) for a message enum that needs no timers, operations or disk, or only
/// some of them.
///
/// ```
/// use faultlab::prelude::*;
/// #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// enum Msg { Beat }
/// #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// enum Timer { Beat }
/// protocol!(Msg { Timer = Timer });
/// ```
#[macro_export]
macro_rules! protocol {
    ($message:ty) => {
        $crate::protocol!($message {});
    };
    ($message:ty { $($name:ident = $value:ty),* $(,)? }) => {
        impl $crate::actor::Protocol for $message {
            $crate::protocol!(@Timer [()] $($name = $value),*);
            $crate::protocol!(@Op [()] $($name = $value),*);
            $crate::protocol!(@Ret [()] $($name = $value),*);
            $crate::protocol!(@Disk [()] $($name = $value),*);
        }
    };
    (@Timer [$default:ty] Timer = $value:ty $(, $($rest:tt)*)?) => { type Timer = $value; };
    (@Op [$default:ty] Op = $value:ty $(, $($rest:tt)*)?) => { type Op = $value; };
    (@Ret [$default:ty] Ret = $value:ty $(, $($rest:tt)*)?) => { type Ret = $value; };
    (@Disk [$default:ty] Disk = $value:ty $(, $($rest:tt)*)?) => { type Disk = $value; };
    (@$wanted:ident [$default:ty] $other:ident = $value:ty $(, $($rest:tt)*)?) => {
        $crate::protocol!(@$wanted [$default] $($($rest)*)?);
    };
    (@Timer [$default:ty]) => { type Timer = $default; };
    (@Op [$default:ty]) => { type Op = $default; };
    (@Ret [$default:ty]) => { type Ret = $default; };
    (@Disk [$default:ty]) => { type Disk = $default; };
}
