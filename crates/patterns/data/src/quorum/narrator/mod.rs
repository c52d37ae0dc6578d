//! A run in plain words: what each replica has for a few keys, and which writes are lost. `servers` tells how replicas are repaired.

mod cells;
mod servers;

use super::disk::Record;
use super::message::Msg;
use super::object::Object;
use super::properties::outcome;
use super::{Config, Conflicts, JOINS};
use crate::keyspace::narrator::{CLIENTS, Clients, Success};
use crate::keyspace::{Guarantee, Key, Load, Op, Value};
use crate::narration::{Once, after_arrivals};
use cells::words;
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

const KEYS: &str = "What the replicas of some keys have";
const LOST: &str = "a write was lost";
const MOST_KEYS: usize = 5;

#[derive(Default)]
pub(super) struct Copies {
    config: Config,
    /// Whether reads must never go back in time.
    is_linearizable: bool,
    clients: Clients,
    /// The keys that have a row, the oldest first.
    shown: Vec<Key>,
    /// The keys whose replicas differ.
    differing: OrderedSet<Key>,
    /// The kinds of damage to each key, in a few words.
    harmed: OrderedMap<Key, OrderedSet<&'static str>>,
    /// The timestamp with which each value was last sent to a replica.
    timestamps: OrderedMap<(Key, Option<Value>), LocalTime>,
    /// The acknowledged values that no concurrent one has hidden, and how many others there are.
    visible: OrderedSet<(Key, Value)>,
    hidden: u64,
    /// The running servers, and whether they have answered for writes that are not on their disks yet.
    running: OrderedMap<NodeId, bool>,
    /// When to count what a crash or a join has destroyed.
    count_at: Option<Time>,
    once: Once,
}

impl Copies {
    pub(super) fn new(config: &Config, load: &Load) -> Self {
        let is_linearizable =
            config.promises(Guarantee::Linearizable) || load.relies_on.contains(&Guarantee::Linearizable);
        Self { config: config.clone(), is_linearizable, ..Self::default() }
    }

    /// The replicas of a key, with what they store.
    fn replicas<'w>(&self, world: &'w World<Msg>, key: Key) -> Vec<(NodeId, Option<&'w Object>)> {
        let disk = |server| world.node(server).disk();
        let ring = self.config.servers().map(|server| disk(server).ring).max().unwrap_or_default();
        let replicas = self.config.read_ring(ring).replicas(self.config.range(key));
        replicas.map(|replica| (replica, disk(replica).objects.get(&key))).collect()
    }

    fn follow_crash(&mut self, world: &World<Msg>, server: NodeId, step: &mut Step) {
        if world.is_up(server) {
            self.running.insert(server, !self.config.sync_every.is_zero() && world.unconfirmed(server) > 0);
            return;
        }
        let Some(had_unsynced) = self.running.remove(&server) else { return };
        self.count_at = Some(after_arrivals(world));
        if had_unsynced {
            step.key(text!("{server} crashes before it has synced its latest writes to its disk."));
        }
    }

    /// The keys that this step may have changed. It also notes timestamps and joins.
    fn touched(&mut self, world: &World<Msg>, step: &mut Step) -> OrderedSet<Key> {
        let mut keys = OrderedSet::new();
        for &server in world.changed().iter().filter(|node| !world.info(**node).client) {
            self.follow_crash(world, server, step);
            keys.extend(world.became_confirmed(server).iter().filter_map(|record| match record {
                Record::Object(key, _) | Record::Purge(key) | Record::Delivered(_, key) => Some(*key),
                _ => None,
            }));
        }
        let Some((_, exchange)) = finished_exchange(world) else { return keys };
        if exchange.has_counted(JOINS) {
            self.count_at = Some(after_arrivals(world));
        }
        // A replica that syncs only from time to time serves a write long before its disk confirms it.
        match &exchange.input {
            Input::Message { message: Msg::Write { key, object, .. }, .. } => {
                keys.insert(*key);
                self.timestamps.extend(object.versions.iter().map(|it| ((*key, it.value), it.timestamp)));
            }
            Input::Message { message: Msg::Repair(key, _), .. } => _ = keys.insert(*key),
            Input::Message { message: Msg::Handoff(batch) | Msg::Transfer(batch) | Msg::Stream(_, batch), .. } => {
                keys.extend(batch.iter().map(|(key, _)| *key));
            }
            _ => {}
        }
        keys
    }

    fn on_success(&mut self, world: &World<Msg>, Success { client, op, stale, backward }: Success, step: &mut Step) {
        let key = op.key();
        if let Some(sentence) = stale {
            step.harm(sentence);
            self.mark_harmed(key, "a read was stale", step);
        } else if let Some(sentence) = backward.filter(|_| self.is_linearizable) {
            step.harm(sentence);
            self.mark_harmed(key, "a read went back in time", step);
        }
        let Some(value) = op.written() else { return };
        self.visible.extend(value.map(|value| (key, value)));
        // While something is wrong, a key that a replica has missed says more than one on which all agree.
        let is_dull = |shown: &&Key| !self.differing.contains(*shown) && !self.harmed.contains_key(*shown);
        if world.fault_free_since().is_none()
            && self.differing.contains(&key)
            && let Some(&dull) = self.shown.iter().find(is_dull)
        {
            self.replace(dull, key, step);
        }
        let kept = outcome(world, key, &self.config);
        let own = self.timestamps.get(&(key, value));
        if !self.config.has_vector_clocks()
            && !self.clients.newer_than(key, kept.answer().values()).is_empty()
            && kept.versions.iter().any(|version| own.is_some_and(|own| *own < version.timestamp))
        {
            step.key(text!(
                "{client} has written {key} last, but an earlier write has a later timestamp. So the replicas keep the earlier write."
            ));
        }
    }

    fn mark_harmed(&mut self, key: Key, damage: &'static str, step: &mut Step) {
        self.harmed.entry(key).or_default().insert(damage);
        let victim = self.shown.iter().find(|shown| !self.harmed.contains_key(*shown)).or(self.shown.first());
        if let Some(&victim) = victim {
            self.replace(victim, key, step);
        }
    }

    /// Gives a key a row. If the table is full, the old key loses its row.
    fn replace(&mut self, old: Key, key: Key, step: &mut Step) {
        if self.shown.contains(&key) {
            return;
        }
        if self.shown.len() == MOST_KEYS {
            self.shown.retain(|shown| *shown != old);
            step.show(KEYS, old.to_string(), Vec::new());
        }
        self.shown.push(key);
    }

    /// Compares the replicas of a key, and returns its lost writes.
    fn examine(&mut self, world: &World<Msg>, key: Key, step: &mut Step) -> Vec<(usize, Op)> {
        if self.shown.len() < MOST_KEYS && !self.shown.contains(&key) {
            self.shown.push(key);
        }
        let replicas = self.replicas(world, key);
        match replicas.windows(2).all(|pair| words(pair[0].1) == words(pair[1].1)) {
            true => self.differing.remove(&key),
            false => self.differing.insert(key),
        };
        if self.config.conflicts == Conflicts::NewestSibling {
            for (replica, object) in replicas {
                object.into_iter().for_each(|object| self.tell_hidden(replica, key, object, step));
            }
        }
        let kept = outcome(world, key, &self.config).answer();
        if self.clients.regain(key, kept.values(), step)
            && let Some(damages) = self.harmed.get_mut(&key)
        {
            damages.remove(LOST);
        }
        // The count that follows a crash includes this key.
        if self.count_at.is_some() {
            return Vec::new();
        }
        self.clients.newer_than(key, kept.values())
    }

    fn tell_hidden(&mut self, replica: NodeId, key: Key, object: &Object, step: &mut Step) {
        let newest = object.versions.iter().max();
        for value in object.versions.iter().filter(|version| Some(*version) != newest).filter_map(|it| it.value) {
            if self.visible.remove(&(key, value)) {
                self.hidden += 1;
                self.mark_harmed(key, "a value was hidden", step);
                step.harm(text!(
                    "Concurrent writes of {key} meet at {replica}. Reads return only the newest, so the acknowledged value {value} disappears."
                ));
            }
        }
    }

    fn show(&self, world: &World<Msg>, step: &mut Step) {
        let count = self.differing.len();
        let summary = match count {
            0 if self.running.is_empty() => Cell::new("no replica is running", Ink::Quiet),
            0 => Cell::new("the running replicas agree", Ink::Done),
            1 => Cell::new("they differ on 1 key", Ink::Pending),
            _ => Cell::new(text!("they differ on {count} keys"), Ink::Pending),
        };
        step.show(KEYS, "all keys", vec![summary]);
        for &key in &self.shown {
            let mut cells = cells::of_key(&self.config, world, key, &self.replicas(world, key));
            cells.extend(self.harmed.get(&key).into_iter().flatten().map(|damage| Cell::new(*damage, Ink::Wrong)));
            step.show(KEYS, key.to_string(), cells);
        }
        let hidden = Cell::new(text!("{} hidden by concurrent ones", self.hidden), Ink::Wrong);
        self.clients.show((self.hidden > 0).then_some(hidden), step);
    }
}

impl Narrator<Msg> for Copies {
    const TABLES: &[&str] = &[KEYS, CLIENTS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        servers::tell(&self.config, world, &mut self.once, step);
        let mut keys = self.touched(world, step);
        for success in self.clients.follow(world, step) {
            keys.extend(success.op.written().map(|_| success.op.key()));
            self.on_success(world, success, step);
        }
        if self.count_at.take_if(|time| *time <= world.now()).is_some() {
            keys.extend(self.clients.written.iter().chain(&self.differing).copied());
        }
        let missing = keys.iter().flat_map(|key| self.examine(world, *key, step)).collect();
        for (_, op) in self.clients.lose(missing, step).iter().take(MOST_KEYS) {
            self.mark_harmed(op.key(), LOST, step);
        }
        if !keys.is_empty() || !world.history().is_empty() || world.has_fault_changed() {
            self.show(world, step);
        }
    }
}
