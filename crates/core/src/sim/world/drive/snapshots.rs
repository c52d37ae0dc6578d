//! Nodes taken out of a steered world and put back, so that one world can stand for millions.

use crate::actor::Protocol;
use crate::actor::history::HistoryEvent;
use crate::engine::digest::Digest;
use crate::engine::{NodeId, Span, Time};
use crate::sim::steered::{InFlight, Prospects, Snapshot};
use crate::sim::{Stats, World};
use std::hash::Hash;
use std::mem::{self, swap};

impl<P: Protocol> World<P> {
    /// A copy of a node.
    pub fn snapshot(&self, node: NodeId) -> Snapshot<P> {
        let host = &self.hosts[node.index()];
        Snapshot {
            node: host.node.clone(),
            up: host.up,
            incarnation: host.incarnation,
            synced: host.disk.synced.clone(),
            fresh: host.disk.fresh.clone(),
            ops: host.ops.clone(),
            pending: self.driven.steering.nodes[node.index()].clone(),
            history: self.history.clone(),
            only_synced: self.only_synced,
            exchange: self.exchanged.and_then(|_| self.exchange.clone()),
        }
    }

    /// A number that tells the snapshots of nodes apart.
    pub fn fingerprint(&self, node: NodeId) -> u128 {
        let (host, digest) = (&self.hosts[node.index()], &mut Digest::default());
        (node, host.node.actor().fingerprint(), host.up, host.incarnation, self.only_synced).hash(digest);
        (host.node.disk(), &host.disk.synced, &host.disk.fresh, &self.driven.steering.nodes[node.index()]).hash(digest);
        host.ops.iter().for_each(|open| (open.id, open.invoked).hash(digest));
        for event in &self.history {
            match event {
                HistoryEvent::Invoke { id, time, .. } => (id, time).hash(digest),
                HistoryEvent::Return { id, ret, invoked, time, .. } => (id, ret, invoked, time).hash(digest),
            }
        }
        if let Some((_, exchange)) = self.last_exchange() {
            (&exchange.input, &exchange.effects).hash(digest);
        }
        digest.value()
    }

    /// The snapshot and its node change places.
    pub fn exchange(&mut self, snapshot: &mut Snapshot<P>) {
        let place = snapshot.node.id().index();
        let host = &mut self.hosts[place];
        swap(&mut host.node, &mut snapshot.node);
        swap(&mut host.up, &mut snapshot.up);
        swap(&mut host.incarnation, &mut snapshot.incarnation);
        swap(&mut host.disk.synced, &mut snapshot.synced);
        swap(&mut host.disk.fresh, &mut snapshot.fresh);
        swap(&mut host.ops, &mut snapshot.ops);
        swap(&mut self.driven.steering.nodes[place], &mut snapshot.pending);
    }

    /// Exchanges `old` back and `new` in, two snapshots of one node, but moves the node only once. The two change places in memory, so
    /// the caller must swap them afterwards.
    pub fn replace(&mut self, old: &mut Snapshot<P>, new: &mut Snapshot<P>) {
        self.exchange(new);
        swap(&mut old.history, &mut new.history);
        swap(&mut old.only_synced, &mut new.only_synced);
        swap(&mut old.exchange, &mut new.exchange);
    }

    /// Lets monitors see the event that led to a snapshot which was just put in. Without one, they see all nodes as changed.
    pub fn present(&mut self, now: Time, event: Option<&Snapshot<P>>) {
        self.now = now;
        self.only_synced = event.is_some_and(|event| event.only_synced);
        self.changed.clear();
        self.history.clear();
        self.exchanged = None;
        let Some(Snapshot { node, history, exchange, .. }) = event else { return self.changed.extend(self.ids()) };
        if exchange.is_some() {
            self.exchange.clone_from(exchange);
            self.exchanged = Some(node.id());
        }
        self.changed.push(node.id());
        self.history.extend_from_slice(history);
        self.stats.events += 1;
        for (name, amount) in &self.driven.steering.nodes[node.id().index()].notes {
            self.stats.count_note(name, *amount);
        }
    }

    /// So many operations have begun.
    pub fn set_operations(&mut self, begun: u64) {
        self.ops = begun;
    }

    /// Sets the counts back for monitors that watch a run from its beginning.
    pub fn reset_counts(&mut self) {
        self.stats = Stats::new(Span::from_secs(1));
    }

    /// Ends an event at a node: forgets what only monitors need of it. Returns what it sent, and whether it panicked.
    pub fn conclude(&mut self, node: NodeId) -> (Vec<InFlight<P>>, bool) {
        self.forget_last_step();
        self.pending_at(node).notes.clear();
        (mem::take(&mut self.driven.steering.in_flight), self.panic.take().is_some())
    }

    /// What can happen to a node next.
    pub fn prospects(&self, node: NodeId) -> Prospects {
        let pending = &self.driven.steering.nodes[node.index()];
        Prospects {
            up: self.is_up(node),
            timers: pending.timers.iter().map(|(timer, due, _)| (format!("{timer:?}"), *due)).collect(),
            awaits_sync: pending.awaits_sync.is_some(),
            operation: self.next_operation(node).map(|(place, op)| (place, format!("{op:?}"))),
        }
    }
}
