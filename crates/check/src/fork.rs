//! A continuation of a run on copies of its nodes.
//!
//! A protocol has several means against each fault, and one hides the failure of another: if an answer is never sent, a timeout ends the
//! wait. So a run can pass although a part of the protocol is broken. A [`Fork`] tries one part alone. It gives a copy of a node an input
//! that could come now, and shows what the node does. The run itself does not change.

use super::Property;
use faultlab_core::actor::{Actor, Counter, Effect, FirstChoice, Input, Node, Protocol};
use faultlab_core::engine::{NodeId, Span, SpanRange, Text};
use faultlab_core::sim::{Panic, World, panic_text};
use faultlab_core::text;
use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::rc::Rc;

/// The first rule that a continuation breaks, and how.
pub type Ruling<T = ()> = Result<T, (&'static Property, Text)>;

/// A message that a copy has sent.
#[derive(Clone, Debug)]
pub struct Packet<P> {
    pub from: NodeId,
    pub to: NodeId,
    pub message: P,
}

/// What a copy did in one step.
#[derive(Debug)]
pub struct Output<P: Protocol> {
    /// Its messages, in order. They are not delivered.
    pub sent: Vec<Packet<P>>,
    /// Its last answer to an operation.
    pub reply: Option<P::Ret>,
    /// The last thing that it did to each timer: `None` if it stopped it.
    timers: Vec<(P::Timer, Option<SpanRange>)>,
    counted: Vec<&'static str>,
    wrote: bool,
}

impl<P: Protocol> Default for Output<P> {
    fn default() -> Self {
        Self { sent: Vec::new(), reply: None, timers: Vec::new(), counted: Vec::new(), wrote: false }
    }
}

impl<P: Protocol> Output<P> {
    /// The first message to a node.
    pub fn to(&self, node: NodeId) -> Option<&Packet<P>> {
        self.sent.iter().find(|packet| packet.to == node)
    }

    /// Whether it sent this message to this node.
    pub fn sends(&self, to: NodeId, message: &P) -> bool {
        self.sent.iter().any(|packet| packet.to == to && packet.message == *message)
    }

    /// Its messages without their addresses.
    pub fn messages(&self) -> impl Iterator<Item = &P> {
        self.sent.iter().map(|packet| &packet.message)
    }

    /// For how long it set a timer; `None` if it did not.
    pub fn armed(&self, timer: P::Timer) -> Option<SpanRange> {
        self.timers.iter().find(|(name, _)| *name == timer)?.1
    }

    /// Whether it set a timer to exactly this time.
    pub fn arms(&self, timer: P::Timer, after: Span) -> bool {
        self.armed(timer) == Some(after.into())
    }

    /// Whether it stopped a timer.
    pub fn disarms(&self, timer: P::Timer) -> bool {
        self.timers.contains(&(timer, None))
    }

    /// Whether it raised a counter.
    pub fn counts(&self, counter: Counter) -> bool {
        self.counted.contains(&counter.name)
    }

    /// Whether it wrote to its disk.
    pub fn writes(&self) -> bool {
        self.wrote
    }

    /// Whether it sent, answered and wrote nothing, and left its timers alone.
    pub fn is_empty(&self) -> bool {
        self.sent.is_empty() && self.reply.is_none() && self.timers.is_empty() && !self.wrote
    }

    fn set(&mut self, timer: P::Timer, after: Option<SpanRange>) {
        self.timers.retain(|(name, _)| *name != timer);
        self.timers.push((timer, after));
    }
}

/// The nodes of a continuation. A node is copied when it first acts, so a clone of a fork is cheap.
///
/// Messages that are in flight stay there, every write is durable at once, and each random choice takes its first value.
#[derive(Clone)]
pub struct Fork<'w, P: Protocol> {
    world: &'w World<P>,
    copies: Vec<(NodeId, Rc<Node<P>>)>,
    /// How far its clocks are ahead of the run.
    ahead: Span,
    down: Option<NodeId>,
}

impl<'w, P: Protocol> Fork<'w, P> {
    /// A continuation from the present state of a run.
    pub fn new(world: &'w World<P>) -> Self {
        Self { world, copies: Vec::new(), ahead: Span::ZERO, down: None }
    }

    /// The run, which does not change.
    pub fn world(&self) -> &'w World<P> {
        self.world
    }

    /// A node as it is in the continuation.
    pub fn node(&self, id: NodeId) -> &Node<P> {
        self.copies.iter().find(|(node, _)| *node == id).map_or(self.world.node(id), |(_, copy)| copy)
    }

    /// Its actor as its own type; `None` if it is of another.
    pub fn actor<A: Actor<P>>(&self, id: NodeId) -> Option<&A> {
        self.node(id).actor_as()
    }

    /// Its disk.
    pub fn disk(&self, id: NodeId) -> &P::Disk {
        self.node(id).disk()
    }

    fn copy(&mut self, id: NodeId) -> &mut Node<P> {
        let place = self.copies.iter().position(|(node, _)| *node == id).unwrap_or_else(|| {
            self.copies.push((id, Rc::new(self.world.node(id).clone())));
            self.copies.len() - 1
        });
        Rc::make_mut(&mut self.copies[place].1)
    }

    /// Gives a node an input.
    pub fn input(&mut self, id: NodeId, input: Input<P>) -> Output<P> {
        let (clock, steady) = (self.world.local_clock(id) + self.ahead, self.world.steady_clock(id) + self.ahead);
        let (mut effects, mut output) = (Vec::new(), Output::default());
        let handler = || self.copy(id).handle_at(clock, steady, input, &mut FirstChoice, &mut effects);
        if let Err(payload) = catch_unwind(AssertUnwindSafe(handler)) {
            // `Lookahead` must tell a panic of the node from one of its own rules.
            resume_unwind(Box::new(Panic { node: id, text: panic_text(&*payload) }));
        }
        for effect in effects {
            match effect {
                Effect::Send { to, message } => output.sent.push(Packet { from: id, to, message }),
                Effect::Arm { timer, after } => output.set(timer, Some(after)),
                Effect::Disarm(timer) => output.set(timer, None),
                Effect::Reply { ret, .. } => output.reply = Some(ret),
                Effect::Write { .. } => output.wrote = true,
                Effect::Note { name, amount: 1.. } => output.counted.push(name),
                Effect::Note { .. } | Effect::Work(_) => {}
            }
        }
        output
    }

    /// Gives the node `to` a message.
    pub fn send(&mut self, from: NodeId, to: NodeId, message: P) -> Output<P> {
        self.input(to, Input::Message { from, message })
    }

    /// Delivers a message that a copy has sent.
    pub fn deliver(&mut self, packet: &Packet<P>) -> Output<P> {
        self.send(packet.from, packet.to, packet.message.clone())
    }

    /// Delivers these messages and all that follow from them, except those to clients and to a server that is [down](Self::take_down).
    pub fn deliver_all(&mut self, packets: &[Packet<P>]) {
        let mut queue = VecDeque::from(packets.to_vec());
        while let Some(packet) = queue.pop_front() {
            if !self.world.info(packet.to).client && self.down != Some(packet.to) {
                queue.extend(self.deliver(&packet).sent);
            }
        }
    }

    /// Fires a timer of a node, whether it is set or not.
    pub fn fire(&mut self, id: NodeId, timer: P::Timer) -> Output<P> {
        self.input(id, Input::Timer(timer))
    }

    /// Advances all clocks. No timer fires by itself.
    pub fn wait(&mut self, span: Span) {
        self.ahead = self.ahead + span;
    }

    /// Lets [`deliver_all`](Self::deliver_all) drop the messages to one server.
    pub fn take_down(&mut self, id: NodeId) {
        self.down = Some(id);
    }

    /// Crashes a node and starts it again. Returns what it does at its start.
    pub fn restart(&mut self, id: NodeId) -> Output<P> {
        let disk = self.disk(id).clone();
        self.copy(id).crash(disk);
        self.input(id, Input::Start)
    }

    /// Another continuation, in which this node has restarted and no server is down.
    pub fn restarted(&self, id: NodeId) -> Self {
        let mut fork = Self { down: None, ..self.clone() };
        fork.restart(id);
        fork
    }

    /// States a rule. The `mistake` completes the sentence "n1 would ...".
    ///
    /// # Errors
    /// If the rule does not hold.
    pub fn demand(&self, holds: bool, claim: &'static Property, id: NodeId, mistake: impl Into<Text>) -> Ruling {
        if holds { Ok(()) } else { Err(self.blame(claim, id, mistake)) }
    }

    /// The error of a rule that does not hold.
    pub fn blame(&self, claim: &'static Property, id: NodeId, mistake: impl Into<Text>) -> (&'static Property, Text) {
        (claim, text!("{} would {}", self.world.info(id).name, mistake.into()))
    }
}
