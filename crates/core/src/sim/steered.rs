//! What a world keeps when its events are chosen from outside, by a model checker or by a schedule.
//!
//! Such a world has no queue of events. What could happen next lies beside its node as plain data, so a node can be copied, compared and
//! put back.

use super::host::Write;
use super::operations::OpenOps;
use super::schedule::{Cue, Label, Labels, Schedule};
use crate::actor::history::HistoryEvent;
use crate::actor::{Effect, Exchange, Node, Protocol};
use crate::engine::digest::Digest;
use crate::engine::trace::RecordId;
use crate::engine::{NodeId, Time};

pub enum Stimulus<M> {
    Start,
    /// A message, with its sender and the record of its sending.
    Message(NodeId, M, RecordId),
    /// The timer at this place, in ascending order of the timers.
    Timer(usize),
    /// The client's next operation.
    Ask,
    Sync,
    Crash,
}

/// The part of a world that replaces its queue and its network.
pub(super) struct Steering<P: Protocol> {
    #[allow(clippy::vec_box, reason = "the model checker swaps them several times for each state")]
    pub(super) nodes: Vec<Box<Pending<P>>>,
    /// All operations with their clients. A schedule names an operation by its place here, from one.
    pub(super) operations: Vec<(NodeId, P::Op)>,
    pub(super) in_flight: Vec<InFlight<P>>,
    pub(super) following: Option<Following>,
}

impl<P: Protocol> Default for Steering<P> {
    fn default() -> Self {
        Self { nodes: Vec::new(), operations: Vec::new(), in_flight: Vec::new(), following: None }
    }
}

/// A schedule, and how far the world has followed it.
pub(super) struct Following {
    pub(super) schedule: Schedule,
    pub(super) labels: Labels,
    /// The step that could not be taken, from zero.
    pub(super) stuck: Option<usize>,
    /// What the last step handled, as [`World::obligations`](super::World::obligations) lists it.
    pub(super) handled: u128,
}

#[derive(Clone)]
pub struct InFlight<P> {
    pub from: NodeId,
    pub to: NodeId,
    pub message: P,
    pub(super) cause: RecordId,
    pub(super) label: Option<Label>,
}

/// What a node has begun and not finished.
#[derive(Clone, Hash)]
pub(super) struct Pending<P: Protocol> {
    /// In ascending order, each with the earliest moment at which it fires.
    pub(super) timers: Vec<(P::Timer, Time, Cause)>,
    /// Writes that a crash may take back.
    pub(super) unsynced: Vec<Write<P>>,
    /// The last write that needs a sync.
    pub(super) awaits_sync: Option<Cause>,
    /// Sends and replies that wait for that sync.
    pub(super) held: Vec<(Effect<P>, Cause)>,
    /// How many operations it has begun.
    pub(super) asked: usize,
    /// What its last event counted.
    pub(super) notes: Vec<(&'static str, u64)>,
}

impl<P: Protocol> Pending<P> {
    pub(super) fn new(asked: usize) -> Self {
        Self { timers: Vec::new(), unsynced: Vec::new(), awaits_sync: None, held: Vec::new(), asked, notes: Vec::new() }
    }
}

/// The record that caused something. It is for the trace, and does not tell two states apart.
#[derive(Clone, Copy)]
pub(super) struct Cause(pub(super) RecordId);

impl std::hash::Hash for Cause {
    fn hash<H: std::hash::Hasher>(&self, _: &mut H) {}
}

/// All that a world knows of one node, and what monitors see of its last event.
#[derive(Clone)]
pub struct Snapshot<P: Protocol> {
    pub(super) node: Node<P>,
    pub(super) up: bool,
    pub(super) incarnation: u32,
    pub(super) synced: P::Disk,
    pub(super) fresh: Vec<Write<P>>,
    pub(super) ops: OpenOps,
    pub(super) pending: Box<Pending<P>>,
    pub(super) history: Vec<HistoryEvent<P>>,
    pub(super) only_synced: bool,
    pub(super) exchange: Option<Box<Exchange<P>>>,
}

/// What can happen to a node next, besides messages.
pub struct Prospects {
    pub up: bool,
    /// The name of each timer, and the earliest moment at which it fires.
    pub timers: Vec<(String, Time)>,
    pub awaits_sync: bool,
    /// The number and the text of the operation that it can begin.
    pub operation: Option<(u64, String)>,
}

impl Prospects {
    /// A number for each thing that must happen to this node sooner or later. A schedule may switch some of its timers off.
    pub(super) fn obligations(mut self, node: NodeId, name: &str, following: Option<&Following>) -> Vec<u128> {
        if let Some(Following { schedule, .. }) = following {
            self.timers.retain(|(timer, _)| !schedule.timers_off.contains(&format!("{name} {timer}")));
        }
        let timers = self.timers.into_iter().map(|(name, _)| Cue::Timer(name));
        let operation = self.operation.map(|(number, _)| Cue::Ask(number));
        let cues = timers.chain(operation).chain(self.awaits_sync.then_some(Cue::Sync));
        cues.map(|cue| Digest::of(&(node, &cue))).collect()
    }
}
