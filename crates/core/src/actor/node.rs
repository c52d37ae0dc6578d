//! The program of a node, and the node that runs it.

use super::condition::Condition;
use super::context::{Choices, Context, Effects};
use super::line::Line;
use super::protocol::{Durable, Effect, Input, OpId, Protocol};
use super::state_lines::StateLines;
use crate::engine::digest::Digest;
use crate::engine::{LocalTime, NodeId};
use std::any::Any;
use std::fmt::Debug;
use std::hash::Hash;

/// The program of one kind of node, and its memory.
///
/// Handlers run to the end without interruption, one input at a time. Everything in `self` is lost in a crash: the
/// node starts again from the value that it was built with, and [`on_start`](Self::on_start) reads the disk.
pub trait Actor<P: Protocol>: State<P> {
    /// The first boot, and every restart after a crash.
    fn on_start(&mut self, ctx: &mut Context<P>) {
        let _ = ctx;
    }

    /// A message arrived.
    fn on_message(&mut self, from: NodeId, message: P, ctx: &mut Context<P>);

    /// A timer fired that this incarnation had armed.
    fn on_timer(&mut self, timer: P::Timer, ctx: &mut Context<P>) {
        let _ = (timer, ctx);
    }

    /// The outside world asks something; answer with [`Context::reply`], now or later.
    fn on_op(&mut self, id: OpId, op: P::Op, ctx: &mut Context<P>) {
        let _ = (id, op, ctx);
    }

    /// The node crashes. Returns what its operating system sends in its name, such as a reset for each open connection. By default a
    /// crash is silent.
    fn on_crash(&self) -> Vec<(NodeId, P)> {
        Vec::new()
    }

    /// Tells the fresh memory of a node that its next start follows a crash. Whoever restarts a program knows that, even if the disk
    /// was lost.
    fn note_crash(&mut self) {}

    /// A fault has changed the condition of the machine. Only protocols with [`FAILS_REQUESTS`](Protocol::FAILS_REQUESTS) are told. What
    /// the actor notes here survives a crash, as the fault does.
    fn on_condition(&mut self, condition: Condition) {
        let _ = condition;
    }

    /// Whether the node's program did this while it handled its last input.
    fn has_given(&self, cue: &super::Cue) -> bool {
        let _ = cue;
        false
    }

    /// Whether the actor keeps real files, and decides by [its condition](Self::on_condition) what a failing disk or a crash does to
    /// them. The world then only times its syncs.
    fn keeps_files(&self) -> bool {
        false
    }

    /// What this node is just now, for timelines and for faults that choose by role: a word such as `leader`.
    fn role(&self) -> &'static str {
        "node"
    }

    /// Whether this node takes part just now. A place for an instance that has not been started yet does not: faults that choose among the
    /// servers, such as those of `"random"` or `"minority"`, pass over it, and it does not count towards a majority.
    fn is_present(&self) -> bool {
        true
    }

    /// The node's state in a few lines, its memory and its disk, for readers of a failure: what determines its next
    /// steps, and nothing that never changes. No lines, the default, stand for all that `Debug` shows of both.
    fn show(&self, disk: &P::Disk) -> Vec<Line> {
        StateLines::of(|lines| self.describe(disk, lines))
    }

    /// The same lines one by one, in place of [`show`](Self::show): each with what it is made from. The recorder of states reads a node
    /// after every event, and formats only the lines that are new. Worth it for a program that receives messages all the time.
    fn describe(&self, disk: &P::Disk, lines: &mut StateLines) {
        let _ = (disk, lines);
    }
}

/// What every actor can do because its memory is plain data. Implemented for all that qualifies; never by hand.
#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot be the memory of an actor",
    label = "this actor's memory is not plain data",
    note = "add #[derive(Clone, Debug, PartialEq, Eq, Hash)] to `{Self}`",
    note = "an actor must be copied, compared, hashed and printed; floats, HashMap, Rc, RefCell, Mutex, files and closures cannot be part of it"
)]
pub trait State<P: Protocol>: Any + Debug + Send {
    /// A copy.
    fn boxed(&self) -> Box<dyn Actor<P>>;

    /// A number that tells memories apart, but for one chance in 2^128.
    fn fingerprint(&self) -> u128;
}

#[diagnostic::do_not_recommend]
impl<P: Protocol, A: Actor<P> + Clone + Eq + Hash + Debug + Send + 'static> State<P> for A {
    fn boxed(&self) -> Box<dyn Actor<P>> {
        Box::new(self.clone())
    }

    fn fingerprint(&self) -> u128 {
        Digest::of(self)
    }
}

/// A node: an actor, the value it restarts from, and its disk.
#[derive(Debug)]
pub struct Node<P: Protocol> {
    id: NodeId,
    actor: Box<dyn Actor<P>>,
    pristine: Box<dyn Actor<P>>,
    disk: P::Disk,
}

impl<P: Protocol> Node<P> {
    /// A node with an empty disk that will run `actor`.
    pub fn new(id: NodeId, actor: impl Actor<P>) -> Self {
        Self::boxed(id, actor.boxed())
    }

    /// The same for an actor whose type is not known.
    pub fn boxed(id: NodeId, actor: Box<dyn Actor<P>>) -> Self {
        Self { id, pristine: (*actor).boxed(), actor, disk: P::Disk::default() }
    }

    /// Puts this on the disk of a node that has not started yet.
    pub fn begin_with(&mut self, disk: P::Disk) {
        self.disk = disk;
    }

    /// This node's number.
    pub fn id(&self) -> NodeId {
        self.id
    }

    /// The actor, whatever its type.
    pub fn actor(&self) -> &dyn Actor<P> {
        &*self.actor
    }

    /// The actor as its own type; `None` if it is of another.
    pub fn actor_as<A: Actor<P>>(&self) -> Option<&A> {
        (self.actor() as &dyn Any).downcast_ref()
    }

    /// The disk as the node sees it: with what was written and is not yet durable.
    pub fn disk(&self) -> &P::Disk {
        &self.disk
    }

    /// Tells the disk that observers have looked at it.
    #[inline]
    pub(crate) fn observed(&mut self) {
        self.disk.observed();
    }

    /// Tells the actor, and the value that it restarts from, the condition of the machine.
    pub(crate) fn set_condition(&mut self, condition: Condition) {
        self.actor.on_condition(condition);
        self.pristine.on_condition(condition);
    }

    /// The actor's role.
    pub fn role(&self) -> &'static str {
        self.actor.role()
    }

    /// The only door: the actor handles `input` while its clock shows `clock`, and its effects go to `effects` in order. For a node whose
    /// clock is never set; otherwise see [`handle_at`](Self::handle_at).
    pub fn handle(
        &mut self,
        clock: LocalTime,
        input: Input<P>,
        choices: &mut dyn Choices,
        effects: &mut Vec<Effect<P>>,
    ) {
        self.handle_at(clock, clock, input, choices, effects);
    }

    /// The same for a node whose clock may have been set. `steady` is what the clock would show if it had never been set.
    #[inline(always)]
    pub fn handle_at(
        &mut self,
        clock: LocalTime,
        steady: LocalTime,
        input: Input<P>,
        choices: &mut dyn Choices,
        effects: &mut Vec<Effect<P>>,
    ) {
        let effects = Effects::Listed(effects);
        let mut context = Context { id: self.id, clock, steady, disk: &mut self.disk, choices, effects };
        let ctx = &mut context;
        match input {
            Input::Start => self.actor.on_start(ctx),
            Input::Message { from, message } => self.actor.on_message(from, message, ctx),
            Input::Timer(timer) => self.actor.on_timer(timer, ctx),
            Input::Op { id, op } => self.actor.on_op(id, op, ctx),
        }
    }

    /// Forgets everything but `survived`, the part of the disk that was durable. [`Input::Start`] must follow.
    pub fn crash(&mut self, survived: P::Disk) {
        self.actor = (*self.pristine).boxed();
        self.actor.note_crash();
        self.disk = survived;
    }
}

impl<P: Protocol> Clone for Node<P> {
    fn clone(&self) -> Self {
        Self { id: self.id, actor: (*self.actor).boxed(), pristine: (*self.pristine).boxed(), disk: self.disk.clone() }
    }
}
