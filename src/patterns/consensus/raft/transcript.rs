//! What a node received and did in its last step, kept for the rules of single steps.
//!
//! A monitor sees the state of a node, but not its messages. So handlers act through a [`Tap`], which copies each effect into a
//! [`Transcript`]. Copying and judging every step would slow all runs down, so transcripts are a sample. All servers run the same
//! code, and so do all clients: one node in [`NODES`] records, and only its first [`STEPS`] steps after each start.

use crate::actor::{Context, Counter, Durable, Effect, Input, OpId, Protocol};
use crate::engine::{NodeId, Span, SpanRange};
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

/// One of so many nodes records, beginning with the first. The README names this number and the next.
const NODES: u32 = 3;

/// How many steps it records after each start.
const STEPS: u32 = 500;

/// Whether a node belongs to the sample.
pub(super) fn records(node: NodeId) -> bool {
    node.0.is_multiple_of(NODES)
}

/// One input, and its effects other than writes.
#[derive(Debug)]
pub(super) struct Exchange<P: Protocol> {
    /// How many inputs came before it since the node started.
    pub(super) number: u32,
    pub(super) input: Input<P>,
    pub(super) effects: Vec<Effect<P>>,
}

impl<P: Protocol> Exchange<P> {
    /// The messages that were sent, with their receivers.
    pub(super) fn sent(&self) -> impl Iterator<Item = (NodeId, &P)> {
        self.effects.iter().filter_map(|effect| match effect {
            Effect::Send { to, message } => Some((*to, message)),
            _ => None,
        })
    }

    /// The answer to an operation, if it got one.
    pub(super) fn answer(&self, id: OpId) -> Option<&P::Ret> {
        self.effects.iter().find_map(|effect| match effect {
            Effect::Reply { op, ret } if *op == id => Some(ret),
            _ => None,
        })
    }

    /// For how long a timer was set, if it was.
    pub(super) fn armed(&self, name: P::Timer) -> Option<SpanRange> {
        self.effects.iter().find_map(|effect| match effect {
            Effect::Arm { timer, after } if *timer == name => Some(*after),
            _ => None,
        })
    }

    /// Whether a timer was stopped.
    pub(super) fn disarmed(&self, name: P::Timer) -> bool {
        self.effects.iter().any(|effect| matches!(effect, Effect::Disarm(timer) if *timer == name))
    }

    /// Whether the input is this timer.
    pub(super) fn fired(&self, name: P::Timer) -> bool {
        matches!(self.input, Input::Timer(timer) if timer == name)
    }
}

/// The last exchange of a node. It is no part of the node's state: all transcripts are equal, and a copy is empty.
#[derive(Debug)]
pub(super) struct Transcript<P: Protocol>(Option<Box<Exchange<P>>>);

impl<P: Protocol> Transcript<P> {
    /// Begins a step, and returns the context for its handler.
    #[inline]
    pub(super) fn tap<'a, 'c>(&'a mut self, input: &Input<P>, ctx: &'a mut Context<'c, P>) -> Tap<'a, 'c, P> {
        match (&mut self.0, input) {
            (_, Input::Start) if records(ctx.id()) => {
                self.0 = Some(Box::new(Exchange { number: 0, input: Input::Start, effects: Vec::new() }))
            }
            (Some(last), _) if last.number + 1 < STEPS => {
                last.number += 1;
                last.input = input.clone();
                last.effects.clear();
            }
            (Some(_), _) => self.0 = None,
            (None, _) => {}
        }
        Tap { ctx, copies: self.0.as_mut().map(|exchange| &mut exchange.effects) }
    }

    /// The last step, unless the transcript has ended.
    pub(super) fn last(&self) -> Option<&Exchange<P>> {
        self.0.as_deref()
    }
}

impl<P: Protocol> Default for Transcript<P> {
    fn default() -> Self {
        Self(None)
    }
}

impl<P: Protocol> Clone for Transcript<P> {
    fn clone(&self) -> Self {
        Self(None)
    }
}

impl<P: Protocol> PartialEq for Transcript<P> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<P: Protocol> Eq for Transcript<P> {}

impl<P: Protocol> Hash for Transcript<P> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// A [`Context`] that may keep a copy of each effect. Its methods are those of the context.
pub(super) struct Tap<'a, 'c, P: Protocol> {
    ctx: &'a mut Context<'c, P>,
    copies: Option<&'a mut Vec<Effect<P>>>,
}

impl<'a, 'c, P: Protocol> Tap<'a, 'c, P> {
    /// A tap that keeps nothing.
    pub(super) fn closed(ctx: &'a mut Context<'c, P>) -> Self {
        Self { ctx, copies: None }
    }

    #[inline]
    fn copy(&mut self, effect: impl FnOnce() -> Effect<P>) {
        if let Some(copies) = &mut self.copies {
            copies.extend(std::iter::once_with(effect));
        }
    }

    #[inline]
    pub(super) fn send(&mut self, to: NodeId, message: P) {
        self.copy(|| Effect::Send { to, message: message.clone() });
        self.ctx.send(to, message);
    }

    pub(super) fn reply(&mut self, op: OpId, ret: P::Ret) {
        self.copy(|| Effect::Reply { op, ret: ret.clone() });
        self.ctx.reply(op, ret);
    }

    pub(super) fn arm(&mut self, timer: P::Timer, after: impl Into<SpanRange>) {
        let after = after.into();
        self.copy(|| Effect::Arm { timer, after });
        self.ctx.arm(timer, after);
    }

    pub(super) fn disarm(&mut self, timer: P::Timer) {
        self.copy(|| Effect::Disarm(timer));
        self.ctx.disarm(timer);
    }

    pub(super) fn work(&mut self, span: Span) {
        self.copy(|| Effect::Work(span));
        self.ctx.work(span);
    }

    pub(super) fn count(&mut self, counter: Counter, amount: u64) {
        self.copy(|| Effect::Note { name: counter.name, amount });
        self.ctx.count(counter, amount);
    }

    /// Keeps no copy, because monitors see the disk.
    pub(super) fn write(&mut self, write: <P::Disk as Durable>::Write) {
        self.ctx.write(write);
    }
}

impl<'c, P: Protocol> Deref for Tap<'_, 'c, P> {
    type Target = Context<'c, P>;

    fn deref(&self) -> &Self::Target {
        self.ctx
    }
}

impl<P: Protocol> DerefMut for Tap<'_, '_, P> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        self.ctx
    }
}
