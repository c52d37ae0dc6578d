//! What a member received and did in its last step, kept for the rules of single steps.
//!
//! A monitor sees the state of a node, but not its messages. So handlers act through a [`Tap`], which can copy their effects. All
//! members run the same code, so a sample is enough: one member of a small cluster records its first steps after each start.

use super::Config;
use super::message::{Msg, Timer};
use crate::actor::{Context, Input};
use crate::engine::{NodeId, SpanRange};
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

/// The member that records, the largest cluster in which it does, and for how many steps. The README names all three.
pub(super) const WITNESS: NodeId = NodeId(1);
const NODES: u32 = 10;
const STEPS: u32 = 200;

/// One input and its effects.
#[derive(Debug)]
pub(super) struct Exchange {
    /// How many inputs came before it since the node started.
    pub(super) number: u32,
    pub(super) input: Input<Msg>,
    pub(super) sent: Vec<(NodeId, Msg)>,
    /// The timers that were set, or stopped with `None`.
    pub(super) timers: Vec<(Timer, Option<SpanRange>)>,
}

/// The last exchange of a member. It is no part of the member's state: all transcripts are equal, and a copy is empty.
#[derive(Debug, Default)]
pub(super) struct Transcript(pub(super) Option<Box<Exchange>>);

impl Transcript {
    pub(super) fn start(node: NodeId, config: &Config) -> Self {
        let first = || Box::new(Exchange { number: 0, input: Input::Start, sent: Vec::new(), timers: Vec::new() });
        Self((node == WITNESS && config.nodes() <= NODES).then(first))
    }

    /// Takes the transcript out of its member, and begins the next exchange.
    pub(super) fn turn(&mut self, input: impl FnOnce() -> Input<Msg>) -> Self {
        let Some(mut last) = self.0.take().filter(|last| last.number + 1 < STEPS) else { return Self(None) };
        (last.number, last.input) = (last.number + 1, input());
        last.sent.clear();
        last.timers.clear();
        Self(Some(last))
    }
}

impl Clone for Transcript {
    fn clone(&self) -> Self {
        Self(None)
    }
}

impl PartialEq for Transcript {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Transcript {}

impl Hash for Transcript {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// A [`Context`] that copies messages and timers into a transcript.
pub(super) struct Tap<'a, 'c> {
    pub(super) ctx: &'a mut Context<'c, Msg>,
    pub(super) transcript: Transcript,
}

impl Tap<'_, '_> {
    pub(super) fn send(&mut self, to: NodeId, message: Msg) {
        if let Some(exchange) = &mut self.transcript.0 {
            exchange.sent.push((to, message.clone()));
        }
        self.ctx.send(to, message);
    }

    pub(super) fn arm(&mut self, timer: Timer, after: impl Into<SpanRange>) {
        let after = after.into();
        self.copy(timer, Some(after));
        self.ctx.arm(timer, after);
    }

    pub(super) fn disarm(&mut self, timer: Timer) {
        self.copy(timer, None);
        self.ctx.disarm(timer);
    }

    fn copy(&mut self, timer: Timer, after: Option<SpanRange>) {
        if let Some(exchange) = &mut self.transcript.0 {
            exchange.timers.push((timer, after));
        }
    }
}

impl<'c> Deref for Tap<'_, 'c> {
    type Target = Context<'c, Msg>;

    fn deref(&self) -> &Self::Target {
        self.ctx
    }
}

impl DerefMut for Tap<'_, '_> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        self.ctx
    }
}
