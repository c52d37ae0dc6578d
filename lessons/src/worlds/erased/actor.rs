//! Typed actors, as nodes of the one protocol.

use super::disk::{self, Disk};
use super::timer::{Listed, Timer};
use super::{Erasable, Erased, Value};
use faultlab_core::actor::{self, Condition, Counter, Durable, Line, OpId};
use faultlab_core::engine::{LocalTime, NodeId, Span, SpanRange};
use faultlab_core::sim;
use std::fmt;
use std::hash::Hash;
use std::marker::PhantomData;

/// The program of one kind of node, and its memory. [The library's trait](actor::Actor) explains the methods.
pub(crate) trait Actor<P: Erasable>: Clone + fmt::Debug + Eq + Hash + Send + 'static {
    fn on_start(&mut self, _ctx: &mut Context<P>) {}

    fn on_message(&mut self, from: NodeId, message: P, ctx: &mut Context<P>);

    fn on_timer(&mut self, _timer: P::Timer, _ctx: &mut Context<P>) {}

    fn on_op(&mut self, _id: OpId, _op: P::Op, _ctx: &mut Context<P>) {}

    fn on_condition(&mut self, _condition: Condition) {}

    fn role(&self) -> &'static str {
        "node"
    }

    fn show(&self, _disk: &P::Disk) -> Vec<Line> {
        Vec::new()
    }
}

/// All that a handler can see and do. [The library's type](actor::Context) explains the methods.
pub(crate) struct Context<'a, 'b, P>(&'a mut actor::Context<'b, Erased>, PhantomData<P>);

impl<P: Erasable> Context<'_, '_, P> {
    pub(crate) fn id(&self) -> NodeId {
        self.0.id()
    }

    pub(crate) fn clock(&self) -> LocalTime {
        self.0.clock()
    }

    pub(crate) fn disk(&self) -> &P::Disk {
        self.0.disk().get()
    }

    pub(crate) fn write(&mut self, write: <P::Disk as Durable>::Write) {
        self.0.write(Value::new(write));
    }

    pub(crate) fn write_lazily(&mut self, write: <P::Disk as Durable>::Write) {
        self.0.write_lazily(Value::new(write));
    }

    pub(crate) fn send(&mut self, to: NodeId, message: P) {
        self.0.send(to, Erased::new(message));
    }

    pub(crate) fn arm(&mut self, timer: P::Timer, after: impl Into<SpanRange>) {
        self.0.arm(Timer::new::<P>(timer), after);
    }

    pub(crate) fn disarm(&mut self, timer: P::Timer) {
        self.0.disarm(Timer::new::<P>(timer));
    }

    pub(crate) fn choose(&mut self, n: u64) -> u64 {
        self.0.choose(n)
    }

    pub(crate) fn reply(&mut self, op: OpId, ret: P::Ret) {
        self.0.reply(op, Value::new(ret));
    }

    pub(crate) fn work(&mut self, span: Span) {
        self.0.work(span);
    }

    pub(crate) fn count(&mut self, counter: Counter, amount: u64) {
        self.0.count(counter, amount);
    }
}

/// An actor of the protocol `P`, as the simulator has it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Hosted<P, A>(pub(super) A, PhantomData<P>);

impl<P, A: fmt::Debug> fmt::Debug for Hosted<P, A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<P: Erasable, A: Actor<P>> actor::Actor<Erased> for Hosted<P, A> {
    fn on_start(&mut self, ctx: &mut actor::Context<Erased>) {
        self.0.on_start(&mut Context(ctx, PhantomData));
    }

    fn on_message(&mut self, from: NodeId, message: Erased, ctx: &mut actor::Context<Erased>) {
        self.0.on_message(from, message.message.take(), &mut Context(ctx, PhantomData));
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut actor::Context<Erased>) {
        self.0.on_timer(Listed::unpack(timer.name), &mut Context(ctx, PhantomData));
    }

    fn on_op(&mut self, id: OpId, op: Value, ctx: &mut actor::Context<Erased>) {
        self.0.on_op(id, op.take(), &mut Context(ctx, PhantomData));
    }

    fn on_condition(&mut self, condition: Condition) {
        self.0.on_condition(condition);
    }

    fn role(&self) -> &'static str {
        self.0.role()
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        self.0.show(disk.get())
    }
}

/// The nodes of a run, in the order in which they were added. [The library's type](sim::Cluster) explains the kinds of nodes.
pub(crate) struct Cluster<P>(sim::Cluster<Erased>, PhantomData<P>);

impl<P: Erasable> Cluster<P> {
    pub(crate) fn new() -> Self {
        Self(sim::Cluster::new(), PhantomData)
    }

    pub(crate) fn server(&mut self, name: impl Into<String>, actor: impl Actor<P>) {
        self.0.server(name, Hosted(actor, PhantomData));
    }

    pub(crate) fn client(&mut self, name: impl Into<String>, actor: impl Actor<P>) {
        self.0.client(name, Hosted(actor, PhantomData));
    }

    pub(crate) fn bystander(&mut self, name: impl Into<String>, actor: impl Actor<P>) {
        self.0.bystander(name, Hosted(actor, PhantomData));
    }

    pub(crate) fn environment(&mut self, name: impl Into<String>, actor: impl Actor<P>) {
        self.0.environment(name, Hosted(actor, PhantomData));
    }

    /// The cluster for the simulator, which must build its world on this thread.
    pub(crate) fn erase(self) -> sim::Cluster<Erased> {
        disk::use_disks::<P::Disk>();
        self.0
    }
}
