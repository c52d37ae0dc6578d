//! What a node received and did in its last step, for properties that judge single steps.

use super::context::{Context, Effects, Sink};
use super::protocol::{Effect, Input, OpId, Protocol};
use crate::engine::{NodeId, SpanRange};
use std::hash::{Hash, Hasher};

/// One input of a node, and its effects.
#[derive(Debug)]
#[non_exhaustive]
pub struct Exchange<P: Protocol> {
    /// How many inputs came before it since the node started.
    pub number: u32,
    /// The input.
    pub input: Input<P>,
    /// The effects in their order. Writes are left out, because monitors see the disk.
    pub effects: Vec<Effect<P>>,
}

impl<P: Protocol> Exchange<P> {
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

    /// Whether a timer was stopped.
    pub fn disarmed(&self, name: P::Timer) -> bool {
        self.effects.iter().any(|effect| matches!(effect, Effect::Disarm(timer) if *timer == name))
    }

    /// Whether the input is this timer.
    pub fn fired(&self, name: P::Timer) -> bool {
        matches!(self.input, Input::Timer(timer) if timer == name)
    }
}

/// The last [`Exchange`] of a node.
///
/// A monitor sees the memory of a node, but not its messages. An actor that keeps a transcript shows them: it passes each input through
/// [`record`](Self::record), and its handlers stay as they are. Copying every step would slow all runs down, so a transcript is a sample.
///
/// It is no part of the node's state: all transcripts are equal, and a copy records nothing until its node starts again.
///
/// ```
/// use faultlab::actor::Transcript;
/// use faultlab::prelude::*;
///
/// #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// enum Msg { Ping, Pong }
/// protocol!(Msg);
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash)]
/// struct Server { transcript: Transcript<Msg> }
///
/// impl Server {
///     fn handle(&mut self, input: Input<Msg>, ctx: &mut Context<Msg>) {
///         Transcript::record(self, |server| &mut server.transcript, input, ctx, |_, input, ctx| {
///             if let Input::Message { from, message: Msg::Ping } = input {
///                 ctx.send(from, Msg::Pong);
///             }
///         });
///     }
/// }
///
/// impl Actor<Msg> for Server {
///     fn on_start(&mut self, ctx: &mut Context<Msg>) {
///         self.handle(Input::Start, ctx);
///     }
///     fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
///         self.handle(Input::Message { from, message }, ctx);
///     }
/// }
///
/// let mut node = Node::new(NodeId(0), Server { transcript: Transcript::new(2, |_| true) });
/// let mut step = |input| {
///     node.handle(LocalTime::default(), input, &mut FirstChoice, &mut Vec::new());
///     node.actor_as::<Server>()?.transcript.last().map(|exchange| exchange.sent().count())
/// };
/// let ping = || Input::Message { from: NodeId(1), message: Msg::Ping };
/// assert_eq!([step(Input::Start), step(ping()), step(ping())], [Some(0), Some(1), None]);
/// ```
pub struct Transcript<P: Protocol> {
    steps: u32,
    records: fn(NodeId) -> bool,
    last: Option<Box<Exchange<P>>>,
}

impl<P: Protocol> Transcript<P> {
    /// A transcript of the first `steps` steps after each start, on the nodes for which `records` holds.
    pub fn new(steps: u32, records: fn(NodeId) -> bool) -> Self {
        Self { steps, records, last: None }
    }

    /// The last step, if it was recorded.
    pub fn last(&self) -> Option<&Exchange<P>> {
        self.last.as_deref()
    }

    /// Lets `actor` handle an input, and records the step in the transcript that `field` finds in it.
    #[inline(always)]
    pub fn record<A>(
        actor: &mut A,
        field: impl Fn(&mut A) -> &mut Self,
        input: Input<P>,
        ctx: &mut Context<P>,
        handle: impl FnOnce(&mut A, Input<P>, &mut Context<P>),
    ) {
        if field(actor).last.is_none() && !matches!(input, Input::Start) {
            return handle(actor, input, ctx);
        }
        let Some(mut exchange) = field(actor).next(ctx.id, &input) else { return handle(actor, input, ctx) };
        let mut copier = Copier { outer: &mut ctx.effects, copies: &mut exchange.effects };
        let effects = Effects::Forwarded(&mut copier);
        let (id, clock, steady) = (ctx.id, ctx.clock, ctx.steady);
        handle(actor, input, &mut Context { id, clock, steady, disk: ctx.disk, choices: &mut *ctx.choices, effects });
        field(actor).last = Some(exchange);
    }

    /// Takes out the exchange for this input, unless the sample is complete.
    #[inline(never)]
    fn next(&mut self, node: NodeId, input: &Input<P>) -> Option<Box<Exchange<P>>> {
        let last = self.last.take();
        if matches!(input, Input::Start) {
            let first = || Box::new(Exchange { number: 0, input: Input::Start, effects: Vec::new() });
            return (self.steps > 0 && (self.records)(node)).then(first);
        }
        let mut exchange = last.filter(|last| last.number + 1 < self.steps)?;
        exchange.number += 1;
        exchange.input = input.clone();
        exchange.effects.clear();
        Some(exchange)
    }
}

/// Passes effects on, and keeps copies.
struct Copier<'a, 'b, P: Protocol> {
    outer: &'a mut Effects<'b, P>,
    copies: &'a mut Vec<Effect<P>>,
}

impl<P: Protocol> Sink<P> for Copier<'_, '_, P> {
    fn push(&mut self, effect: Effect<P>) {
        if !matches!(effect, Effect::Write { .. }) {
            self.copies.push(effect.clone());
        }
        self.outer.add(|| effect);
    }
}

impl<P: Protocol> Clone for Transcript<P> {
    fn clone(&self) -> Self {
        Self::new(self.steps, self.records)
    }
}

impl<P: Protocol> std::fmt::Debug for Transcript<P> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Transcript").finish_non_exhaustive()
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
