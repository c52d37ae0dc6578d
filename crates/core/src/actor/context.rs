//! All that a handler can see and do.

use super::counter::Counter;
use super::protocol::{Durable, Effect, OpId, Protocol};
use crate::engine::random::Stream;
use crate::engine::{LocalTime, NodeId, Span, SpanRange};

/// Where a handler's effects go.
pub(super) enum Effects<'a, P: Protocol> {
    /// Into the world's list. Nearly all do, so they are written in place.
    Listed(&'a mut Vec<Effect<P>>),
    /// To a sink, which translates a component's effects for its host.
    Forwarded(&'a mut dyn Sink<P>),
}

/// Takes effects on their way to the world's list.
pub(super) trait Sink<P: Protocol> {
    /// Takes the next one.
    fn push(&mut self, effect: Effect<P>);

    /// The same for a message. Most effects are messages, and packing and unpacking an effect copies it twice.
    fn send(&mut self, to: NodeId, message: P);
}

impl<P: Protocol> Effects<'_, P> {
    /// Makes room first and the effect then. `Vec::push` would build it on the stack field by field and copy it in wider pieces, which
    /// stalls the processor until the fields have reached the cache.
    #[inline]
    pub(super) fn add(&mut self, effect: impl FnOnce() -> Effect<P>) {
        match self {
            Self::Listed(list) => list.extend(std::iter::once_with(effect)),
            Self::Forwarded(sink) => sink.push(effect()),
        }
    }
}

/// The only source of chance inside an actor: a seeded stream in the simulator, every branch in turn in a checker.
pub trait Choices {
    /// A number below `n`; `n` is at least one.
    fn choose(&mut self, n: u64) -> u64;
}

impl Choices for Stream {
    fn choose(&mut self, n: u64) -> u64 {
        self.below(n)
    }
}

/// Always chooses the first: for tests and golden conversations.
#[derive(Clone, Copy, Debug, Default)]
pub struct FirstChoice;

impl Choices for FirstChoice {
    fn choose(&mut self, _n: u64) -> u64 {
        0
    }
}

/// A handler's chance is a source of choices for what it calls, such as a load balancer.
impl<P: Protocol> Choices for Context<'_, P> {
    fn choose(&mut self, n: u64) -> u64 {
        Context::choose(self, n)
    }
}

/// A handler's view of its world while it handles one input.
pub struct Context<'a, P: Protocol> {
    pub(super) id: NodeId,
    pub(super) clock: LocalTime,
    pub(super) steady: LocalTime,
    pub(super) disk: &'a mut P::Disk,
    pub(super) choices: &'a mut dyn Choices,
    pub(super) effects: Effects<'a, P>,
}

impl<P: Protocol> Context<'_, P> {
    /// This node.
    pub fn id(&self) -> NodeId {
        self.id
    }

    /// What this node's clock shows. Clocks of different nodes need not agree, and may jump.
    pub fn clock(&self) -> LocalTime {
        self.clock
    }

    /// The reading of a clock of this node that is never set, and so never jumps: for lengths of time, such as the age of a request.
    /// Timers follow it too. It means nothing to other nodes, nor after a restart.
    pub fn steady(&self) -> LocalTime {
        self.steady
    }

    /// This node's disk, with everything written so far, durable or not.
    pub fn disk(&self) -> &P::Disk {
        self.disk
    }

    /// Changes the disk. Visible at once in [`disk`](Self::disk); sends and replies issued afterwards are held back until
    /// the change is durable, so a node never speaks of what a crash could take back.
    pub fn write(&mut self, write: <P::Disk as Durable>::Write) {
        self.disk.apply(&write);
        self.effects.add(|| Effect::Write { write, lazily: false });
    }

    /// Changes the disk without waiting for it: messages and replies that follow are sent at once, and the change becomes
    /// durable with the next sync that another write begins. A crash before that undoes it, so it is for records that a node
    /// can do without.
    pub fn write_lazily(&mut self, write: <P::Disk as Durable>::Write) {
        self.disk.apply(&write);
        self.effects.add(|| Effect::Write { write, lazily: true });
    }

    /// Hands a message to the network. It may arrive late, twice, out of order, or never.
    #[inline]
    pub fn send(&mut self, to: NodeId, message: P) {
        match &mut self.effects {
            Effects::Forwarded(sink) => sink.send(to, message),
            listed => listed.add(|| Effect::Send { to, message }),
        }
    }

    /// Sets a timer, replacing the one armed under this name. A range such as `min..=max` lets the world draw the length.
    pub fn arm(&mut self, timer: P::Timer, after: impl Into<SpanRange>) {
        self.effects.add(|| Effect::Arm { timer, after: after.into() });
    }

    /// Stops a timer; nothing happens if it is not armed.
    pub fn disarm(&mut self, timer: P::Timer) {
        self.effects.add(|| Effect::Disarm(timer));
    }

    /// A number below `n`.
    ///
    /// # Panics
    /// If `n` is zero: there is nothing to choose from.
    pub fn choose(&mut self, n: u64) -> u64 {
        assert!(n > 0, "there must be something to choose from");
        self.choices.choose(n)
    }

    /// Answers an operation. An operation is answered at most once; later answers are ignored.
    pub fn reply(&mut self, op: OpId, ret: P::Ret) {
        self.effects.add(|| Effect::Reply { op, ret });
    }

    /// Keeps this node busy for `span` after this input: what arrives meanwhile waits in its inbox.
    pub fn work(&mut self, span: Span) {
        self.effects.add(|| Effect::Work(span));
    }

    /// Adds `amount` to a counter of the run, which the summary shows and scenarios can bound.
    pub fn count(&mut self, counter: Counter, amount: u64) {
        self.note(counter.name, amount);
    }

    /// Adds `amount` to the run's counter `name`, which the summary shows and scenarios can bound.
    pub fn note(&mut self, name: &'static str, amount: u64) {
        self.effects.add(|| Effect::Note { name, amount });
    }
}
