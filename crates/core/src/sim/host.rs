//! One node's surroundings: its inbox, its disk and what it must not say yet.

use super::fault::Candidate;
use super::machine::Machine;
use super::operations::OpenOps;
use super::timers::Timers;
use crate::actor::{Choices, Durable, Effect, Input, Node, Protocol};
use crate::engine::disk::SyncQueue;
use crate::engine::distribution::Distribution;
use crate::engine::queue::EventId;
use crate::engine::random::{Domain, Draws};
use crate::engine::trace::{NodeInfo, RecordId};
use crate::engine::{LocalTime, NodeId, Time};
use std::collections::VecDeque;

pub(super) type Write<P> = <<P as Protocol>::Disk as Durable>::Write;

/// A node and everything around it that the world keeps.
///
/// With ten thousand nodes an event costs what the cache lines it touches cost, so what every delivery needs comes
/// first and stays together.
#[repr(C)]
pub(super) struct Host<P: Protocol> {
    pub(super) node: Node<P>,
    /// The role that the trace knows.
    pub(super) role: &'static str,
    pub(super) up: bool,
    /// How many faults keep this node down just now.
    pub(super) downs: u32,
    /// Whether the node's clock shows something else than simulated time.
    pub(super) odd_clock: bool,
    /// Whether anything is wrong with the disk, so that the machine must be asked.
    pub(super) odd_disk: bool,
    /// Whether every input keeps the node busy for a while.
    pub(super) works: bool,
    /// How many faults pause this node just now.
    pub(super) pauses: u32,
    /// Set while the node is busy, or about to look into its inbox.
    pub(super) wake: Option<EventId>,
    pub(super) chooser: Chooser,
    /// What arrived while the node could not take it.
    pub(super) inbox: VecDeque<Waiting<P>>,
    pub(super) disk: Disk<P>,
    pub(super) timers: Timers<P>,
    /// What the node will do when its present work is done.
    pub(super) deferred: VecDeque<Effect<P>>,
    /// The record that caused what is deferred.
    pub(super) deferred_cause: RecordId,
    /// What the node may only say once earlier writes are durable.
    pub(super) held: VecDeque<Held<P>>,
    /// Operations begun here and not ended.
    pub(super) ops: OpenOps,
    pub(super) incarnation: u32,
    pub(super) info: NodeInfo,
    pub(super) machine: Machine,
}

/// An input that waits.
pub(super) struct Waiting<P: Protocol> {
    pub(super) input: Input<P>,
    pub(super) cause: RecordId,
    pub(super) since: Time,
    /// For a timer, which setting of it fired.
    pub(super) serial: u64,
}

/// A send or a reply that waits for a write.
pub(super) struct Held<P: Protocol> {
    pub(super) after_write: u64,
    pub(super) effect: Effect<P>,
    pub(super) cause: RecordId,
}

impl<P: Protocol> Host<P> {
    pub(super) fn new(seed: u64, info: NodeInfo, node: Node<P>, sync: Distribution) -> Self {
        let id = node.id();
        Self {
            info,
            role: "",
            up: false,
            downs: 0,
            odd_clock: false,
            odd_disk: false,
            works: false,
            pauses: 0,
            incarnation: 0,
            inbox: VecDeque::new(),
            wake: None,
            deferred: VecDeque::new(),
            deferred_cause: RecordId::default(),
            timers: Timers::new(seed, id),
            disk: Disk::new(seed, id, sync),
            held: VecDeque::new(),
            ops: OpenOps::default(),
            chooser: Chooser::new(Draws::key(seed, Domain::Node, u64::from(id.0))),
            machine: Machine::default(),
            node,
        }
    }

    /// Lets the node, which has not started yet, find this on its disk.
    pub(super) fn begin_with(&mut self, disk: P::Disk) {
        self.disk.synced = disk.clone();
        self.node.begin_with(disk);
    }

    /// Observers have looked at the node since it last changed.
    #[inline]
    pub(super) fn observed(&mut self) {
        self.node.observed();
        self.disk.synced.observed();
        self.disk.fresh.clear();
        if let Some(belief) = &mut self.disk.belief {
            belief.disk.observed();
            belief.fresh.clear();
        }
    }

    /// Whether an input that arrives now is handled now.
    #[inline]
    pub(super) fn is_ready(&self) -> bool {
        self.up && self.pauses == 0 && self.wake.is_none() && self.inbox.is_empty()
    }

    /// What the node's clock shows at this moment, and what it would show if it had never been set.
    #[inline]
    pub(super) fn clocks(&self, now: Time) -> (LocalTime, LocalTime) {
        match self.odd_clock {
            false => (LocalTime::from_nanos(now.as_nanos()), LocalTime::from_nanos(now.as_nanos())),
            true => self.machine.clock.read_both(now),
        }
    }

    /// Loads what a delivery needs into the processor's cache.
    #[inline]
    pub(super) fn prefetch(&self) {
        std::hint::black_box((self.node.id(), self.node.actor(), self.up, self.inbox.len(), self.disk.is_behind()));
    }

    /// Puts these effects off until the node's work is done. The first one is at the end of the list, which is empty afterwards.
    pub(super) fn defer(&mut self, reversed: &mut Vec<Effect<P>>) {
        while let Some(effect) = reversed.pop() {
            self.deferred.push_back(effect);
        }
    }
}

/// The nodes as selectors of faults see them.
pub(super) fn candidates<P: Protocol>(hosts: &[Host<P>]) -> Vec<Candidate<'_>> {
    let mut candidates = Vec::with_capacity(hosts.len());
    for Host { node, info, up, .. } in hosts {
        candidates.push(Candidate { info, role: node.role(), up: *up, present: node.actor().is_present() });
    }
    candidates
}

/// A node's disk: what is durable, and what is on its way.
#[repr(C)]
pub(super) struct Disk<P: Protocol> {
    /// What became durable since observers last looked. Every event needs it, as it needs the counts that follow.
    pub(super) fresh: Vec<Write<P>>,
    /// Exists from the first lie on. Until then, what syncs have confirmed is what is durable.
    belief: Option<Box<Belief<P>>>,
    pub(super) queue: SyncQueue,
    pub(super) synced: P::Disk,
    unsynced: VecDeque<Write<P>>,
    /// Writes that a sync reported as durable and that are not.
    pub(super) lied: Vec<Write<P>>,
    pub(super) sync: Option<EventId>,
    pub(super) cause: RecordId,
    /// How many crashes have taken back writes that were confirmed.
    pub(super) rollbacks: u32,
}

/// What a disk that has lied would hold if all its syncs had been honest.
struct Belief<P: Protocol> {
    disk: P::Disk,
    /// What was confirmed since observers last looked.
    fresh: Vec<Write<P>>,
}

impl<P: Protocol> Disk<P> {
    fn new(seed: u64, id: NodeId, distribution: Distribution) -> Self {
        Self {
            synced: P::Disk::default(),
            unsynced: VecDeque::new(),
            queue: SyncQueue::new(seed, id.0, distribution),
            lied: Vec::new(),
            sync: None,
            cause: RecordId::default(),
            fresh: Vec::new(),
            belief: None,
            rollbacks: 0,
        }
    }

    /// What syncs have confirmed, and the writes among it that observers have not seen.
    #[inline]
    pub(super) fn confirmed(&self) -> (&P::Disk, &[Write<P>]) {
        match &self.belief {
            Some(belief) => (&belief.disk, &belief.fresh),
            None => (&self.synced, &self.fresh),
        }
    }

    /// This write is confirmed and durable from now on.
    pub(super) fn keep(&mut self, write: Write<P>) {
        if self.belief.is_some() {
            self.believe(&write);
        }
        self.make_durable(write);
    }

    /// This write is confirmed, and not durable.
    pub(super) fn lie(&mut self, write: Write<P>) {
        self.believe(&write);
        self.lied.push(write);
    }

    /// Makes durable what earlier syncs had only confirmed.
    pub(super) fn own_up(&mut self) {
        for write in std::mem::take(&mut self.lied) {
            self.make_durable(write);
        }
    }

    fn make_durable(&mut self, write: Write<P>) {
        self.synced.apply(&write);
        self.fresh.push(write);
    }

    #[cold]
    fn believe(&mut self, write: &Write<P>) {
        let first = || Box::new(Belief { disk: self.synced.clone(), fresh: self.fresh.clone() });
        let belief = self.belief.get_or_insert_with(first);
        belief.disk.apply(write);
        belief.fresh.push(write.clone());
    }

    pub(super) fn write(&mut self, write: Write<P>, lazily: bool) {
        match lazily {
            true => self.queue.write_lazily(),
            false => self.queue.write(),
        }
        match self.queue.is_instant() {
            true => self.keep(write),
            false => self.unsynced.push_back(write),
        }
    }

    /// Whether the node waits for something that it wrote.
    #[inline]
    pub(super) fn is_behind(&self) -> bool {
        self.queue.is_behind()
    }

    /// Makes durable what the sync took along; tells how many writes that were.
    pub(super) fn end_sync(&mut self) -> u64 {
        self.sync = None;
        let count = self.queue.end();
        for _ in 0..count {
            let write = self.unsynced.pop_front().expect("a sync covers what was written");
            self.keep(write);
        }
        count
    }

    /// A sync that made nothing durable ends; tells how many writes it should have.
    pub(super) fn end_sync_without_effect(&mut self) -> u64 {
        self.sync = None;
        let count = self.queue.end();
        for _ in 0..count {
            let Some(write) = self.unsynced.pop_front() else { break };
            self.lie(write);
        }
        count
    }

    /// How many writes are not durable.
    pub(super) fn pending(&self) -> usize {
        self.lied.len() + self.unsynced.len()
    }

    /// A crash loses the pending writes, except those for which `kept` says yes, from the oldest on. Tells how many it has lost.
    pub(super) fn crash(&mut self, kept: &[bool]) -> u64 {
        self.queue.crash();
        let confirmed = self.lied.len();
        let pending = std::mem::take(&mut self.lied).into_iter().chain(std::mem::take(&mut self.unsynced));
        let mut lost = Vec::new();
        for (index, write) in pending.enumerate() {
            if kept.get(index) != Some(&true) || !self.synced.fits(&write) {
                lost.push(index);
                continue;
            }
            if let Some(belief) = self.belief.as_mut().filter(|_| index >= confirmed) {
                belief.fresh.push(write.clone());
            }
            self.make_durable(write);
        }
        if let Some(belief) = &mut self.belief {
            belief.disk = self.synced.clone();
        }
        self.rollbacks += u32::from(lost.first().is_some_and(|index| *index < confirmed));
        lost.len() as u64
    }

    /// A crash loses everything. Tells how many writes were pending.
    pub(super) fn wipe(&mut self) -> u64 {
        self.rollbacks += u32::from(self.lied.is_empty() && self.synced != P::Disk::default());
        self.synced = P::Disk::default();
        self.crash(&[])
    }
}

/// The node's own randomness: its n-th choice, whatever other nodes do.
pub(super) struct Chooser {
    key: u64,
    /// The number of the next choice, and its draws. They are made ahead, so that a handler does not wait for their hashes.
    ordinal: u64,
    next: Draws,
}

impl Chooser {
    fn new(key: u64) -> Self {
        Self { key, ordinal: 1, next: Draws::of(key, 1) }
    }
}

impl Choices for Chooser {
    fn choose(&mut self, n: u64) -> u64 {
        let choice = self.next.below(n);
        self.ordinal += 1;
        self.next = Draws::of(self.key, self.ordinal);
        choice
    }
}
