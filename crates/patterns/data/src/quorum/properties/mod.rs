//! What the servers promise under all settings. What clients can check is judged by `keyspace::Audit`.
//!
//! | file | what it judges |
//! |---|---|
//! | `disks` | each record that becomes durable |
//! | `clients` | each answer, against the disks |
//! | `repairs` | that each repair mechanism does its work while nothing goes wrong |
//! | `trees` | that Merkle trees describe the data |
//! | `routing` | what coordinators do while servers fail |
//! | `service` | that clients are served, and that servers finish their work |
//! | `lookahead`, `failover` | single steps of servers and of clients, on copies of them |

mod clients;
mod disks;
mod failover;
mod lookahead;
mod repairs;
mod routing;
mod service;
mod trees;

pub(super) use lookahead::monitor as lookahead;
pub(super) use routing::Routing;
pub(super) use service::{backlog, service, unsettled};
pub(super) use trees::Roots;

use super::message::Msg;
use super::object::{Dot, Object, Version};
use super::{Config, Conflicts};
use crate::keyspace::{Guarantee, Key, Load};
use clients::Open;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use repairs::{Debt, HintKeeper};

const PLACED: Property = Property::always(
    "keys-are-at-their-replicas",
    "Only the replicas of a key store it, and they store only writes that a client sent and that were not refused",
    "No read finds a copy on another server.",
);
const FORWARD: Property = Property::always(
    "replicas-never-go-back",
    "A replica drops a version exactly when it gets a newer one, and keeps a tombstone for its grace period",
    "Writes, hints and repairs arrive in any order. The result must not depend on it.",
);
const COMPLETE: Property = Property::always(
    "quorums-are-complete",
    "An acknowledged write is on w disks, and with blocking repair the result of a read is on r disks",
    "Quorums overlap only if they have their full size.",
);
const DELIVERED: Property = Property::always(
    "hints-are-delivered",
    "A write that a replica has missed is kept as a hint, until that replica has stored it",
    "In a sloppy quorum, hints may be the only copies of a write.",
);
const REPAIRED: Property = Property::always(
    "replicas-catch-up",
    "While nothing goes wrong, hinted handoff, read repair and anti-entropy each bring replicas up to date within a bound",
    "Quorums hide a replica that is out of date, until another replica fails.",
);
const SEEN: Property = Property::at_end(
    "no-write-is-overwritten-unseen",
    "An acknowledged write stays readable until a client that has seen it writes the key",
    "A client cannot merge a value that it was never shown. This is how an item vanishes from a shopping cart.",
);

/// The property that is broken, and what was seen.
type Broken = (&'static Property, Text);

/// The first `members` servers, once around the ring from a range on.
fn walk(range: u32, members: u32) -> impl Iterator<Item = NodeId> + Clone {
    (range..members).chain(0..range.min(members)).map(NodeId)
}

/// The replicas of a key after so many joins.
fn replicas_after(config: &Config, joined: u32, key: Key) -> impl Iterator<Item = NodeId> + use<> {
    walk(config.range(key), config.nodes + joined).take(config.n as usize)
}

/// The servers that are replicas of a key at some time of the run.
fn ever_replicas(config: &Config, key: Key) -> impl Iterator<Item = NodeId> {
    (0..=config.join.len() as u32).flat_map(move |joined| replicas_after(config, joined, key))
}

/// Whether a vector clock contains a write.
fn covers(clock: &[Dot], dot: Dot) -> bool {
    clock.iter().any(|entry| entry.client == dot.client && dot.number <= entry.number)
}

/// Whether an object has this version or a newer one.
fn includes(object: &Object, version: &Version) -> bool {
    match object.clock.is_empty() {
        true => object.versions.iter().any(|own| (own.timestamp, own.dot) >= (version.timestamp, version.dot)),
        false => covers(&object.clock, version.dot),
    }
}

/// What a read of this key will return once all copies and hints are merged.
pub(super) fn outcome(world: &World<Msg>, key: Key, config: &Config) -> Object {
    let mut copies = Vec::new();
    // No read finds the copy at a replica that a join has replaced.
    let joined = config.servers().map(|server| world.node(server).disk().ring.joined).max().unwrap_or(0);
    let homes = || config.ring(joined).replicas(config.range(key));
    for server in config.servers() {
        let disk = world.node(server).disk();
        copies.extend(disk.objects.get(&key).filter(|_| config.join.is_empty() || homes().any(|home| home == server)));
        copies.extend(homes().filter_map(|home| disk.hints.get(&(home, key))));
    }
    let replaces =
        |copy: &Object, old: &Version| includes(copy, old) && copy.versions.iter().all(|it| it.dot != old.dot);
    let all = copies.iter().flat_map(|copy| copy.versions.iter().copied());
    let left: OrderedSet<Version> = all.filter(|version| !copies.iter().any(|copy| replaces(copy, version))).collect();
    let shown = if config.conflicts == Conflicts::Siblings { usize::MAX } else { 1 };
    Object { versions: left.iter().rev().take(shown).copied().collect(), clock: Vec::new() }
}

/// A write that a client has sent.
struct Write {
    version: Version,
    /// The vector clock that its client had read.
    context: Vec<Dot>,
    sent: Time,
    stored: bool,
    refused: bool,
    acknowledged: bool,
    /// Whether a client that knew it has written the key.
    seen: bool,
}

/// Follows every write from its client to the disks.
pub(super) struct Observer {
    config: Config,
    judges_unseen: bool,
    open: OrderedMap<OpId, Open>,
    writes: OrderedMap<(Key, Dot), Write>,
    /// What is durable of a key, by the server that has it and the replica that it is for. These differ for a hint.
    copies: OrderedMap<(Key, NodeId, NodeId), Object>,
    /// The hints that each stand-in has ever had.
    stood_in: OrderedMap<(Key, NodeId), Vec<Object>>,
    /// Keys with a tombstone that may be purged. Replicas may forget their versions.
    forgettable: OrderedSet<Key>,
    /// The latest time that the clock of each server has shown. It may be set back before a purge is durable.
    latest: Vec<LocalTime>,
    hint_keepers: Vec<HintKeeper>,
    debts: Vec<Debt>,
    /// Whether a repair mechanism has paid a debt, or was late with one.
    has_judged_debt: bool,
    look_at: Time,
}

impl Observer {
    pub(super) fn new(config: &Config, load: &Load) -> Self {
        let promised = config.conflicts == Conflicts::Siblings && config.keeps_all();
        let relied_on = config.has_vector_clocks() && load.relies_on.contains(&Guarantee::NoWriteIsLost);
        Self {
            config: config.clone(),
            judges_unseen: promised || relied_on,
            open: OrderedMap::new(),
            writes: OrderedMap::new(),
            copies: OrderedMap::new(),
            stood_in: OrderedMap::new(),
            forgettable: OrderedSet::new(),
            latest: vec![LocalTime::default(); config.all_nodes() as usize],
            hint_keepers: vec![HintKeeper::default(); config.all_nodes() as usize],
            debts: Vec::new(),
            has_judged_debt: false,
            look_at: Time::ZERO,
        }
    }

    /// The servers that are replicas of a key before and after all joins.
    fn replicas(&self, key: Key) -> impl Iterator<Item = NodeId> + use<> {
        let first = self.config.nodes;
        replicas_after(&self.config, self.config.join.len() as u32, key).filter(move |replica| replica.0 < first)
    }

    /// Whether a replica has this version or a newer one on its disk, or may have purged it.
    fn has(&self, replica: NodeId, key: Key, version: &Version) -> bool {
        self.copies.get(&(key, replica, replica)).is_some_and(|copy| includes(copy, version))
            || self.forgettable.contains(&key)
    }

    /// The writes of a key by the client of this dot, from the dot back to the first.
    fn writes_until(&self, key: Key, dot: Dot) -> impl Iterator<Item = &Write> {
        self.writes.range((key, Dot { number: 0, ..dot })..=(key, dot)).rev().map(|(_, write)| write)
    }

    /// Whether servers confirm only what is on their disks.
    fn syncs(&self) -> bool {
        self.config.sync_every.is_zero()
    }
}

impl Monitor<Msg> for Observer {
    fn claims(&self) -> Vec<Property> {
        let synced = [COMPLETE, DELIVERED].into_iter().filter(|_| self.syncs());
        [PLACED, FORWARD]
            .into_iter()
            .chain(synced)
            .chain([REPAIRED])
            .chain(self.judges_unseen.then_some(SEEN))
            .collect()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let mut report = |node: NodeId, result: Result<(), Broken>| {
            if let Err((claim, text)) = result {
                findings.violated(claim, text!("{} {text}", world.info(node).name));
            }
        };
        for event in world.history() {
            let (client, result) = self.listen(world, event);
            report(client, result);
        }
        for server in self.config.servers() {
            for record in world.became_confirmed(server) {
                report(server, self.judge_record(world, server, record));
            }
        }
        for node in world.changed() {
            match self.latest.get_mut(node.index()) {
                Some(latest) => *latest = world.local_clock(*node).max(*latest),
                None => _ = self.note_write(world, *node),
            }
            if let Some(keeper) = self.hint_keepers.get_mut(node.index()) {
                keeper.observe(world, *node);
            }
            if !world.is_up(*node) && !world.info(*node).client && world.confirmed(*node).starts == 0 {
                self.note_wipe(world, *node);
            }
        }
        self.collect_debts(world, findings);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.config.has_vector_clocks() {
            self.count_unseen(world, findings);
        }
        self.note_untested_repairs(world, findings);
        if !service::is_quick(world, &self.config) {
            findings.untested("work-ends-when-healthy", "at the end, messages or disks were too slow for the timeouts");
        }
    }
}
