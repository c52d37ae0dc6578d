//! What a node received and did in one step.

use super::Counter;
use super::context::Effects;
use super::protocol::{Effect, Input, OpId, Protocol};
use crate::engine::{NodeId, SpanRange};

/// One input of a node, and its effects. Monitors get it from [`World::last_exchange`](crate::sim::World::last_exchange).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Exchange<P: Protocol> {
    /// The input.
    pub input: Input<P>,
    /// The effects in their order. Writes are left out, because monitors see the disk.
    pub effects: Vec<Effect<P>>,
}

impl<P: Protocol> Exchange<P> {
    /// A start without effects.
    pub(crate) fn start() -> Self {
        Self { input: Input::Start, effects: Vec::new() }
    }

    /// Replaces the input and the effects.
    pub(crate) fn set(&mut self, input: Input<P>, effects: &[Effect<P>]) {
        self.input = input;
        self.set_effects(effects);
    }

    #[inline(always)]
    pub(crate) fn set_effects(&mut self, effects: &[Effect<P>]) {
        self.effects.clear();
        for effect in effects {
            // With an arm for each frequent kind, its copy is built in the list and not moved there.
            match *effect {
                Effect::Write { .. } => {}
                Effect::Send { to, ref message } => self.add(|| Effect::Send { to, message: message.clone() }),
                Effect::Arm { timer, after } => self.add(|| Effect::Arm { timer, after }),
                Effect::Note { name, amount } => self.add(|| Effect::Note { name, amount }),
                _ => self.add(|| effect.clone()),
            }
        }
    }

    #[inline(always)]
    fn add(&mut self, effect: impl FnOnce() -> Effect<P>) {
        Effects::Listed(&mut self.effects).add(effect);
    }

    /// The messages that were sent, with their receivers.
    pub fn sent(&self) -> impl Iterator<Item = (NodeId, &P)> {
        self.effects.iter().filter_map(|effect| match effect {
            Effect::Send { to, message } => Some((*to, message)),
            _ => None,
        })
    }

    /// The answer to an operation, if it got one.
    pub fn answer(&self, id: OpId) -> Option<&P::Ret> {
        self.effects.iter().find_map(|effect| match effect {
            Effect::Reply { op, ret } if *op == id => Some(ret),
            _ => None,
        })
    }

    /// For how long a timer was set, unless the step stopped it afterwards.
    pub fn armed(&self, name: P::Timer) -> Option<SpanRange> {
        self.effects.iter().rev().find_map(|effect| match effect {
            Effect::Arm { timer, after } if *timer == name => Some(Some(*after)),
            Effect::Disarm(timer) if *timer == name => Some(None),
            _ => None,
        })?
    }

    /// Whether the step has raised a counter.
    pub fn has_counted(&self, counter: Counter) -> bool {
        self.effects.iter().any(|effect| matches!(effect, Effect::Note { name, amount: 1.. } if *name == counter.name))
    }

    /// Whether the input is this timer.
    pub fn fired(&self, name: P::Timer) -> bool {
        matches!(self.input, Input::Timer(timer) if timer == name)
    }
}
