//! What a cache promises: an old value does not stay. Single stale reads are counted, and allowed.

use super::message::{Answer, CACHE, DATABASE, Key, Msg, Op, Version};
use super::store::Store;
use super::{Config, DATABASE_READS, HITS};
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const LEAVES: Property = Property::always(
    "stale-values-leave",
    "While all servers run and nothing goes wrong, a value that the database has replaced leaves the cache within `max_stale`, plus eight times the slowest message or sync",
    "Every read gets the old value, and none reaches the database, so nothing corrects it.",
);
const HIT: Property = Property::sometimes(
    "a-read-hits",
    "The cache answers a read",
    "A cache that stores nothing would never hold an old value.",
);

/// How many delays of messages and disks a late value and the delete that follows it may take.
const STEPS: u64 = 8;

/// Compares the cache with the database.
pub(super) struct Staleness {
    config: Config,
    /// The old values in the cache, and since when each has been there and old.
    stale: OrderedMap<Key, (Version, Time)>,
    /// The longest time for which one has stayed, with or without faults.
    longest: Span,
    /// Since when all servers had run and nothing had gone wrong after the last step, and the time that was allowed then.
    /// A fault in the next step resets both.
    healthy: Option<(Time, Span)>,
}

impl Staleness {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), stale: OrderedMap::new(), longest: Span::ZERO, healthy: None }
    }

    fn compare(&mut self, world: &World<Msg>) {
        let cache = world.actor::<Store>(CACHE).expect("the second node is the cache");
        let database = world.confirmed(DATABASE);
        for &key in database.writes.keys() {
            match cache.value(key).filter(|cached| *cached < database.version(key, self.config.rows)) {
                Some(cached) if self.stale.get(&key).is_some_and(|(known, _)| *known == cached) => {}
                Some(cached) => _ = self.stale.insert(key, (cached, world.now())),
                None => _ = self.stale.remove(&key),
            }
        }
    }

    fn allowed(&self, world: &World<Msg>) -> Span {
        world.on_slowest_clock(self.config.max_stale) + world.slowest().times(STEPS)
    }

    fn judge(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some((key, (cached, since))) = self.stale.iter().min_by_key(|(_, (_, since))| *since) else { return };
        self.longest = self.longest.max(world.now().since(*since));
        let Some((healthy_since, allowed)) = self.healthy else { return };
        if world.now().since(healthy_since.max(*since)) > allowed.max(self.allowed(world)) {
            let current = world.confirmed(DATABASE).version(*key, self.config.rows);
            let age = world.now().since(*since);
            let text = text!(
                "the cache has kept the old version {cached} of key {key} for {age}, and the database has version {current}"
            );
            findings.violated(&LEAVES, text);
        }
    }
}

impl Monitor<Msg> for Staleness {
    fn claims(&self) -> Vec<Property> {
        vec![LEAVES]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // An old value has stayed until now, even if this very step removes it or begins a fault.
        self.judge(world, findings);
        if world.changed().iter().any(|node| [CACHE, DATABASE].contains(node)) {
            self.compare(world);
        }
        let is_sound = |node| world.info(node).client || world.is_up(node) && world.rollbacks(node) == 0;
        let since = world.fault_free_since().filter(|_| world.ids().all(is_sound));
        self.healthy = since.map(|since| (since, self.allowed(world)));
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.judge(world, findings);
        let text = (!self.longest.is_zero()).then(|| format!("stayed in the cache for up to {}", self.longest));
        let remark = Remark::new("Old values", text.unwrap_or_default());
        findings.remark(remark.with_counts([("longest_ns", self.longest.as_nanos())]));
        let is_short = world.longest_fault_free() <= self.allowed(world);
        if world.confirmed(DATABASE).log.is_empty() {
            findings.untested(LEAVES.name, "no row was written");
        } else if (is_short || !self.stale.is_empty()) && world.fault_free_since().is_none() {
            findings.untested(LEAVES.name, "a fault lasted until the end, and even a wrong clock counts as one");
        } else if is_short {
            findings
                .untested(LEAVES.name, "no healthy period was longer than `max_stale` and the allowance for delays");
        } else if !self.stale.is_empty() {
            findings.untested(LEAVES.name, "the run ended while an old value was in the cache");
        }
    }
}

/// Counts the stale reads that users see, and the reads of the database in each second.
#[derive(Default)]
pub(super) struct Reads {
    /// The latest acknowledged version of each key.
    acknowledged: OrderedMap<Key, Version>,
    /// The same for the key of each open read, when that began.
    expected: OrderedMap<OpId, Version>,
    reads: u64,
    stale: u64,
    /// The current second of the run, and how many reads the database had had before it.
    second: u64,
    before_second: u64,
    database_reads: u64,
    peak: u64,
}

impl Monitor<Msg> for Reads {
    fn claims(&self) -> Vec<Property> {
        vec![HIT]
    }

    fn step(&mut self, world: &World<Msg>, _: &mut Findings) {
        let second = world.now().as_nanos() / Span::from_secs(1).as_nanos();
        if second > self.second {
            self.second = second;
            self.before_second = self.database_reads;
        }
        self.database_reads = world.stats().note(DATABASE_READS.name);
        self.peak = self.peak.max(self.database_reads - self.before_second);
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op: Op::Read(key), .. } => {
                    self.expected.insert(*id, self.acknowledged.get(key).copied().unwrap_or_default());
                }
                HistoryEvent::Return { ret: Some(Answer::Written { key, version }), .. } => {
                    let latest = self.acknowledged.entry(*key).or_default();
                    *latest = (*latest).max(*version);
                }
                HistoryEvent::Return { id, ret: Some(Answer::Read { version, .. }), .. } => {
                    self.reads += 1;
                    self.stale += u64::from(self.expected.remove(id).is_some_and(|expected| *version < expected));
                }
                HistoryEvent::Return { id, .. } => _ = self.expected.remove(id),
                HistoryEvent::Invoke { .. } => {}
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.stats().note(HITS.name) > 0 {
            findings.reached(&HIT);
        }
        let Self { stale, reads, peak, .. } = *self;
        let text = format!("{stale} of {reads} reads stale, {peak} reads of the database in its busiest second");
        findings.remark(Remark::new("Cache", text).with_counts([("stale", stale), ("reads", reads), ("peak", peak)]));
    }
}
