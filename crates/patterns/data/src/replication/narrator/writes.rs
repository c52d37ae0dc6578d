//! What becomes of acknowledged writes. A failover loses one in two steps: the new primary lacks it, and later the last server that
//! has it discards its data for a full copy.

use super::Store;
use crate::keyspace::narrator::Clients;
use crate::keyspace::{Key, Op};
use crate::narration::after_arrivals;
use crate::replication::log::{Contents, Position};
use crate::replication::properties::surviving;
use crate::replication::{FULL_SYNCS, Replicated};
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;

#[derive(Default)]
pub(super) struct Writes {
    groups: Vec<Vec<NodeId>>,
    clients: Clients,
    /// Where the confirmed log of each running server ended after the last step.
    ends: OrderedMap<NodeId, Position>,
    /// The acknowledged writes that the primary lacks and another server still has, by their keys and places.
    stranded: OrderedSet<(Key, usize)>,
    /// Whether it was told that more writes are stranded as they are acknowledged.
    has_told_growth: bool,
    /// When to count what a crash has destroyed.
    count_at: Option<Time>,
    pub(super) must_recount: bool,
}

/// What a search for the writes of some keys has found.
#[derive(Default)]
struct Damage {
    lost: Vec<(usize, Op)>,
    /// How many more writes each primary lacks than before.
    stranded: OrderedMap<NodeId, usize>,
}

impl Writes {
    pub(super) fn new(groups: Vec<Vec<NodeId>>) -> Self {
        Self { groups, ..Self::default() }
    }

    pub(super) fn step<P: Replicated>(&mut self, store: &impl Store<P>, world: &World<P>, step: &mut Step) {
        tell_full_copy(world, step);
        for &node in world.changed() {
            self.follow_log(store, world, node, step);
        }
        for success in self.clients.follow(world, step) {
            match (success.op, success.stale) {
                (_, Some(sentence)) => step.harm(sentence),
                (Op::Get(_), None) => {}
                (op, None) => self.on_acknowledged(store, world, success.client, op.key(), step),
            }
        }
        self.must_recount |= self.count_at.take_if(|time| *time <= world.now()).is_some();
        let recounts = self.count_at.is_none() && std::mem::take(&mut self.must_recount);
        if recounts {
            self.recount(store, world, step);
        }
        if recounts || !world.history().is_empty() {
            let stranded = Cell::new(text!("{} missing on the primary", self.stranded.len()), Ink::Wrong);
            self.clients.show((!self.stranded.is_empty()).then_some(stranded), step);
        }
    }

    /// While all logs only grow within their terms, no write can go missing.
    fn follow_log<P: Replicated>(&mut self, store: &impl Store<P>, world: &World<P>, node: NodeId, step: &mut Step) {
        // The servers are the first nodes.
        if node.index() >= self.groups.iter().map(Vec::len).sum() {
            return;
        }
        if !world.is_up(node) {
            if self.ends.remove(&node).is_some() {
                self.count_at = Some(after_arrivals(world));
            }
            return;
        }
        let log = P::log(world.confirmed(node));
        let end = log.position();
        match self.ends.insert(node, end) {
            Some(before) if before == end => {}
            Some(before) => {
                self.must_recount |= before.term != end.term
                    || log.after(before).is_none()
                    || self.clients.has_lost_value(|key| log.contents.value(key));
            }
            None if world.rollbacks(node) > 0 => {
                step.key(match end.offset {
                    0 => text!("{node} restarts with no data, because its disk has lost confirmed writes."),
                    _ => text!("{node} restarts with what is left on its disk, which has lost confirmed writes."),
                });
                self.must_recount = true;
            }
            None if store.is_lossy() && world.incarnation(node) > 0 => {
                step.key(text!("{node} restarts, and has lost whatever it had not saved to its disk."));
                self.must_recount = true;
            }
            None => {}
        }
    }

    fn on_acknowledged<P: Replicated>(
        &mut self,
        store: &impl Store<P>,
        world: &World<P>,
        client: NodeId,
        key: Key,
        step: &mut Step,
    ) {
        // The count that follows a crash includes this write.
        if self.count_at.is_some() {
            return;
        }
        let mut damage = Damage::default();
        self.search(store, world, key, &mut damage, step);
        self.clients.lose(damage.lost, step);
        if let Some(primary) = damage.stranded.keys().next().filter(|_| !self.has_told_growth) {
            self.has_told_growth = true;
            step.harm(text!("{client} gets an acknowledgement for a write that the primary {primary} does not have."));
        }
    }

    fn recount<P: Replicated>(&mut self, store: &impl Store<P>, world: &World<P>, step: &mut Step) {
        let mut damage = Damage::default();
        for key in self.clients.written.clone() {
            self.search(store, world, key, &mut damage, step);
        }
        for (primary, count) in &damage.stranded {
            self.has_told_growth = false;
            step.harm(match count {
                1 => text!("The primary {primary} lacks a write that was acknowledged."),
                _ => text!("The primary {primary} lacks {count} writes that were acknowledged."),
            });
        }
        self.clients.lose(damage.lost, step);
    }

    /// Looks for the acknowledged writes of a key on the primary, and then on the other servers.
    fn search<P: Replicated>(
        &mut self,
        store: &impl Store<P>,
        world: &World<P>,
        key: Key,
        damage: &mut Damage,
        step: &mut Step,
    ) {
        let (group, value) = store.locate(world, key);
        let members = self.groups[group].iter().copied();
        let copy = |node| surviving(world, std::iter::once(node), store.is_lossy()).contents.value(key);
        let copies: Vec<_> = members.clone().map(copy).chain([value]).collect();
        self.clients.regain(key, &copies, step);
        let lost = self.clients.newer_than(key, &copies);

        // A primary that has lost its disk may have a shorter log than its replicas.
        let longest = surviving(world, members, store.is_lossy());
        let primary = longest.position().term.primary;
        let own = P::log(world.node(primary).disk());
        let is_behind = world.rollbacks(primary) > 0
            && world.is_up(primary)
            && world.node(primary).role() == "primary"
            && own.position() < longest.position();
        let value = if is_behind && longest.contents.value(key) == value { own.contents.value(key) } else { value };

        let before: Vec<_> = self.stranded.range((key, 0)..=(key, usize::MAX)).copied().collect();
        for write in &before {
            self.stranded.remove(write);
        }
        for write @ (place, _) in self.clients.newer_than(key, &[value]) {
            if lost.contains(&write) || self.clients.is_lost(place) {
                continue;
            }
            self.stranded.insert((key, place));
            if !before.contains(&(key, place)) {
                *damage.stranded.entry(primary).or_default() += 1;
            }
        }
        damage.lost.extend(lost);
    }
}

fn tell_full_copy<P: Replicated>(world: &World<P>, step: &mut Step) {
    if let Some((node, exchange)) = finished_exchange(world)
        && let Input::Message { from, .. } = exchange.input
        && exchange.has_counted(FULL_SYNCS)
    {
        step.key(text!("{node} discards its own data, and takes a full copy from the primary {from}."));
    }
}
