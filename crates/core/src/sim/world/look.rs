//! What an observer can read between two steps: the nodes, what the last step changed, the faults and the counts.

use super::{End, Panic, Settled, World};
use crate::actor::history::HistoryEvent;
use crate::actor::{Actor, Durable, Input, Node, OpId, Protocol};
use crate::engine::cancel::Cancellation;
use crate::engine::digest::Digest;
use crate::engine::trace::{NodeInfo, RecordId};
use crate::engine::{NodeId, Span, Time};
use crate::sim::fault::Fault;
use crate::sim::stats::Stats;
use crate::sim::timetable::FaultEffect;

/// It lets a pattern give its world more methods, by a trait that can grow.
impl<P: Protocol> AsRef<Self> for World<P> {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl<P: Protocol> World<P> {
    /// Simulated time.
    pub fn now(&self) -> Time {
        self.now
    }

    /// The token that stops this run. A monitor that searches for long should stop too.
    #[inline]
    pub fn cancellation(&self) -> Option<&Cancellation> {
        self.limits.cancellation.as_ref()
    }

    /// When the run ends.
    pub fn until(&self) -> Time {
        self.until
    }

    /// Why the run is over; `None` while it goes on.
    pub fn end(&self) -> Option<End> {
        self.end
    }

    /// The handler's panic that ended the run.
    pub fn panic(&self) -> Option<&Panic> {
        self.panic.as_ref()
    }

    /// How many nodes there are.
    pub fn len(&self) -> usize {
        self.hosts.len()
    }

    /// Never: a world has nodes.
    pub fn is_empty(&self) -> bool {
        self.hosts.is_empty()
    }

    /// All nodes.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<P> {
        (0..self.hosts.len() as u32).map(NodeId)
    }

    /// A node's name and kind.
    pub fn info(&self, id: NodeId) -> &NodeInfo {
        &self.hosts[id.index()].info
    }

    /// A node's name, as scenario files and failure cards have it.
    pub fn name(&self, id: NodeId) -> &str {
        &self.info(id).name
    }

    /// The node with this name.
    ///
    /// # Panics
    /// If there is none.
    #[track_caller]
    pub fn id_of(&self, name: &str) -> NodeId {
        let Some(id) = self.ids().find(|id| self.name(*id) == name) else {
            let names: Vec<&str> = self.ids().map(|id| self.name(id)).collect();
            panic!("there is no node `{name}`; the nodes are: {}", names.join(", "))
        };
        id
    }

    /// The nodes whose actors have this type, with these actors. That of a node which is down has its first state.
    pub fn actors<A: Actor<P>>(&self) -> impl Iterator<Item = (NodeId, &A)> {
        self.ids().filter_map(|id| Some((id, self.actor(id)?)))
    }

    /// The same without the nodes that are down.
    pub fn running<A: Actor<P>>(&self) -> impl Iterator<Item = (NodeId, &A)> {
        self.actors().filter(|(id, _)| self.is_up(*id))
    }

    /// Whether the node is an [environment](crate::sim::Cluster::environment).
    pub fn is_environment(&self, id: NodeId) -> bool {
        self.network.is_environment(id)
    }

    /// A node, with its actor and its disk.
    pub fn node(&self, id: NodeId) -> &Node<P> {
        &self.hosts[id.index()].node
    }

    /// A node's actor as its own type; `None` if it is of another.
    pub fn actor<A: Actor<P>>(&self, id: NodeId) -> Option<&A> {
        self.node(id).actor_as()
    }

    /// The durable part of a node's disk.
    pub fn synced(&self, id: NodeId) -> &P::Disk {
        &self.hosts[id.index()].disk.synced
    }

    /// The writes of a node that became durable during the last step, in their order. A property that judges what no crash can undo
    /// needs nothing else.
    pub fn became_durable(&self, id: NodeId) -> &[<P::Disk as Durable>::Write] {
        &self.hosts[id.index()].disk.fresh
    }

    /// The part of a node's disk that syncs have confirmed, on which the node acts. It is [what is durable](Self::synced), unless the disk
    /// lies. Judge a protocol by this: a lie does no harm until a crash [takes the writes back](Self::rollbacks).
    pub fn confirmed(&self, id: NodeId) -> &P::Disk {
        self.hosts[id.index()].disk.confirmed().0
    }

    /// The writes of a node that were [confirmed](Self::confirmed) during the last step, in their order.
    pub fn became_confirmed(&self, id: NodeId) -> &[<P::Disk as Durable>::Write] {
        self.hosts[id.index()].disk.confirmed().1
    }

    /// How many of the node's writes wait for a sync.
    pub fn unconfirmed(&self, id: NodeId) -> u64 {
        let queue = &self.hosts[id.index()].disk.queue;
        queue.written() - queue.durable()
    }

    /// How often the node has lost [confirmed](Self::confirmed) writes in a crash, because its disk was wiped or had lied.
    pub fn rollbacks(&self, id: NodeId) -> u32 {
        self.hosts[id.index()].disk.rollbacks
    }

    /// Whether the node runs (it may be paused).
    pub fn is_up(&self, id: NodeId) -> bool {
        self.hosts[id.index()].up
    }

    /// How often the node has restarted.
    pub fn incarnation(&self, id: NodeId) -> u32 {
        self.hosts[id.index()].incarnation
    }

    /// The nodes that the last step touched.
    pub fn changed(&self) -> &[NodeId] {
        &self.changed
    }

    /// The same without a node of which only the durable part of its disk changed: what it does and sees is as it was.
    #[inline]
    pub fn acted(&self) -> &[NodeId] {
        if self.only_synced { &[] } else { &self.changed }
    }

    /// What clients saw during the last step.
    pub fn history(&self) -> &[HistoryEvent<P>] {
        &self.history
    }

    /// The operations that have not ended, with their clients.
    pub fn open_ops(&self) -> impl Iterator<Item = (NodeId, OpId)> {
        // `flat_map` would do, but each use of it is much code, and that for each protocol.
        let mut hosts = self.hosts.iter();
        let mut current = hosts.next().map(|host| (host.node.id(), host.ops.iter()));
        std::iter::from_fn(move || {
            loop {
                let (client, ops) = current.as_mut()?;
                if let Some(open) = ops.next() {
                    return Some((*client, open.id));
                }
                let host = hosts.next()?;
                current = Some((host.node.id(), host.ops.iter()));
            }
        })
    }

    /// The counts of the run so far.
    pub fn stats(&self) -> &Stats {
        &self.stats
    }

    /// The counts of a run that is over.
    pub fn into_stats(mut self) -> Stats {
        let mut waits = Vec::new();
        for host in &self.hosts {
            for open in host.ops.iter() {
                waits.push(self.now.since(open.invoked));
            }
        }
        self.stats.count_stuck(&waits);
        self.stats.forget_warm_up();
        self.stats
    }

    /// The digest of the run so far.
    pub fn digest(&self) -> Digest {
        self.digest
    }

    /// The number of the last record that was made, kept or not.
    pub fn last_record(&self) -> RecordId {
        self.last_record
    }

    /// The faults of the timetable.
    pub fn faults(&self) -> &[Fault] {
        &self.timetable.faults
    }

    /// Whether a fault has begun or ended at this very moment.
    pub fn has_fault_changed(&self) -> bool {
        self.timetable.last_change == Some(self.now)
    }

    /// Whether a partition stops the messages from one node to another.
    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.network.is_cut(from, to)
    }

    /// What became of each fault of the timetable.
    pub fn fault_effects(&self) -> impl Iterator<Item = FaultEffect> {
        self.timetable.effects(&self.network).into_iter()
    }

    /// The targets of a fault when it began: the groups of a partition, else one; empty before that.
    pub fn fault_targets(&self, fault: usize) -> &[Vec<NodeId>] {
        &self.timetable.states[fault].targets
    }

    /// Which servers must converge, and since when, if the run has got that far.
    pub fn settled(&self) -> Option<&Settled> {
        self.settled.as_ref()
    }

    /// Since when nothing has gone wrong around the nodes: no fault began or ended, no message was lost, and no node stopped or started.
    /// `None` while a fault lasts. This lies in the future while a message or a sync is under way that began before then.
    /// A node that stays down is no longer news: [`is_up`](Self::is_up) tells.
    pub fn fault_free_since(&self) -> Option<Time> {
        self.fault_free.since()
    }

    /// The longest time so far in which nothing has gone wrong.
    pub fn longest_fault_free(&self) -> Span {
        self.fault_free.longest(self.now)
    }

    /// The longest that a message, a sync, or an input at a busy node has taken since something last went wrong.
    pub fn slowest(&self) -> Span {
        self.fault_free.slowest()
    }

    /// How many events are pending: a run's appetite for memory.
    pub fn pending(&self) -> usize {
        self.queue.len()
    }

    /// The node's timers and when they fire; `None` for a timer that has fired and waits in the inbox.
    pub fn timers(&self, id: NodeId) -> impl Iterator<Item = (P::Timer, Option<Time>)> {
        let due = |event| self.queue.time_of(event);
        let steered = self.driven.steering.nodes.get(id.index()).map_or(&[][..], |pending| &pending.timers);
        let queued =
            self.hosts[id.index()].timers.armed().iter().map(move |armed| (armed.timer, armed.event.and_then(due)));
        queued.chain(steered.iter().map(|(timer, due, _)| (*timer, Some(*due))))
    }

    /// How many inputs wait at the node.
    pub fn waiting(&self, id: NodeId) -> usize {
        self.hosts[id.index()].inbox.len()
    }

    /// The messages among those inputs.
    pub fn unread(&self, id: NodeId) -> impl Iterator<Item = &P> {
        self.hosts[id.index()].inbox.iter().filter_map(|waiting| match &waiting.input {
            Input::Message { message, .. } => Some(message),
            _ => None,
        })
    }

    /// What the node's disk has been through. As long as this is the same, so is the disk, and what of it is durable.
    pub fn disk_standing(&self, id: NodeId) -> [u64; 4] {
        let host = &self.hosts[id.index()];
        let queue = &host.disk.queue;
        [host.incarnation.into(), queue.written(), queue.durable(), host.disk.lied.len() as u64]
    }

    /// How many of the node's writes a crash could take back now.
    pub fn unsynced(&self, id: NodeId) -> u64 {
        self.unconfirmed(id) + self.hosts[id.index()].disk.lied.len() as u64
    }
}
