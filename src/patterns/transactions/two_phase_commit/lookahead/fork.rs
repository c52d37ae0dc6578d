//! A continuation of a run on copies of its nodes. Messages that are in flight stay there, and every write is durable at once.

use super::super::disk::Disk;
use super::super::message::{Alarm, Answer, Msg};
use super::super::participant::Participant;
use crate::actor::{Effect, FirstChoice, Input, Node};
use crate::check::Claim;
use crate::engine::{NodeId, Span, SpanRange};
use crate::sim::World;
use std::collections::VecDeque;
use std::rc::Rc;

/// The first rule that a continuation breaks, and how.
pub(super) type Ruling<T = ()> = Result<T, (&'static Claim, String)>;

/// A message that a copy has sent.
#[derive(Clone)]
pub(super) struct Packet {
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) message: Msg,
}

/// What a copy did in one step.
#[derive(Default)]
pub(super) struct Output {
    pub(super) sent: Vec<Packet>,
    pub(super) reply: Option<Answer>,
    armed: Vec<(Alarm, SpanRange)>,
}

impl Output {
    /// The first message to a node.
    pub(super) fn to(&self, node: NodeId) -> Option<&Packet> {
        self.sent.iter().find(|packet| packet.to == node)
    }

    pub(super) fn sends(&self, to: NodeId, message: &Msg) -> bool {
        self.sent.iter().any(|packet| packet.to == to && packet.message == *message)
    }

    pub(super) fn arms(&self, timer: Alarm, after: Span) -> bool {
        self.armed.contains(&(timer, after.into()))
    }
}

/// The nodes of a continuation. A node is copied when it first acts.
#[derive(Clone)]
pub(super) struct Fork<'w> {
    world: &'w World<Msg>,
    copies: Vec<Option<Rc<Node<Msg>>>>,
    /// A server that has crashed.
    pub(super) down: Option<NodeId>,
}

impl<'w> Fork<'w> {
    pub(super) fn new(world: &'w World<Msg>) -> Self {
        Self { world, copies: vec![None; world.len()], down: None }
    }

    pub(super) fn node(&self, id: NodeId) -> &Node<Msg> {
        self.copies[id.index()].as_deref().unwrap_or(self.world.node(id))
    }

    pub(super) fn disk(&self, id: NodeId) -> &Disk {
        self.node(id).disk()
    }

    pub(super) fn participant(&self, id: NodeId) -> &Participant {
        self.node(id).actor_as().expect("only participants get work")
    }

    fn copy(&mut self, id: NodeId) -> &mut Node<Msg> {
        Rc::make_mut(self.copies[id.index()].get_or_insert_with(|| Rc::new(self.world.node(id).clone())))
    }

    pub(super) fn input(&mut self, id: NodeId, input: Input<Msg>) -> Output {
        let (clock, mut effects, mut output) = (self.world.local_clock(id), Vec::new(), Output::default());
        self.copy(id).handle(clock, input, &mut FirstChoice, &mut effects);
        for effect in effects {
            match effect {
                Effect::Send { to, message } => output.sent.push(Packet { from: id, to, message }),
                Effect::Arm { timer, after } => output.armed.push((timer, after)),
                Effect::Reply { ret, .. } => output.reply = Some(ret),
                _ => {}
            }
        }
        output
    }

    pub(super) fn send(&mut self, from: NodeId, to: NodeId, message: Msg) -> Output {
        self.input(to, Input::Message { from, message })
    }

    pub(super) fn deliver(&mut self, packet: &Packet) -> Output {
        self.send(packet.from, packet.to, packet.message.clone())
    }

    /// Delivers these messages and all that follow from them, except those to clients and to a server that is down.
    pub(super) fn deliver_all(&mut self, packets: &[Packet]) {
        let mut queue = VecDeque::from(packets.to_vec());
        while let Some(packet) = queue.pop_front() {
            if !self.world.info(packet.to).client && self.down != Some(packet.to) {
                queue.extend(self.deliver(&packet).sent);
            }
        }
    }

    pub(super) fn fire(&mut self, id: NodeId, timer: Alarm) -> Output {
        self.input(id, Input::Timer(timer))
    }

    /// Another continuation, in which this node has crashed and started again.
    pub(super) fn restarted(&self, id: NodeId) -> Self {
        let mut fork = Self { down: None, ..self.clone() };
        fork.copy(id).crash(self.disk(id).clone());
        fork.input(id, Input::Start);
        fork
    }

    /// Unless the rule `holds`, the node would make this mistake.
    pub(super) fn demand(&self, holds: bool, claim: &'static Claim, id: NodeId, mistake: &str) -> Ruling {
        if holds { Ok(()) } else { Err(self.blame(claim, id, mistake)) }
    }

    pub(super) fn blame(&self, claim: &'static Claim, id: NodeId, mistake: &str) -> (&'static Claim, String) {
        (claim, format!("{} would {mistake}", self.world.info(id).name))
    }
}
