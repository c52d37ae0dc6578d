//! The cache. It never compares versions: like Redis or memcached, it does not know what a value means.

use super::message::{ABSENT, Change, Disk, Key, Lease, Msg, Timer, Version};
use super::{Bug, Config, HITS, REJECTED_FILLS};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_scenario::kit::client::numbers_after;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Entry {
    Value(Version),
    /// A reader has missed, and is loading the row.
    Leased(Lease),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Store {
    config: Config,
    pub(super) entries: OrderedMap<Key, Entry>,
    last_lease: Lease,
}

impl Store {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), entries: OrderedMap::new(), last_lease: 0 }
    }

    pub(super) fn value(&self, key: Key) -> Option<Version> {
        if let Some(Entry::Value(version)) = self.entries.get(&key) { Some(*version) } else { None }
    }

    fn get(&mut self, op: OpId, key: Key, ctx: &mut Context<Msg>) -> Msg {
        match self.entries.get(&key) {
            Some(&Entry::Value(version)) => {
                ctx.count(HITS, 1);
                Msg::Hit { op, version }
            }
            Some(Entry::Leased(_)) => Msg::Wait { op },
            None if self.config.leases => {
                self.last_lease += 1;
                self.entries.insert(key, Entry::Leased(self.last_lease));
                ctx.arm(Timer::Expire(key), self.config.timeout);
                Msg::Miss { op, lease: Some(self.last_lease) }
            }
            None => Msg::Miss { op, lease: None },
        }
    }

    fn fill(&mut self, key: Key, version: Version, lease: Option<Lease>, ctx: &mut Context<Msg>) {
        if lease.is_some_and(|lease| self.entries.get(&key) != Some(&Entry::Leased(lease))) {
            ctx.count(REJECTED_FILLS, 1);
        } else if version == ABSENT && !self.config.cache_absence {
            // There is nothing to store, and the holder only gives its lease back.
            self.remove(key, ctx);
        } else {
            self.set(key, version, ctx);
        }
    }

    fn set(&mut self, key: Key, version: Version, ctx: &mut Context<Msg>) {
        self.entries.insert(key, Entry::Value(version));
        ctx.arm(Timer::Expire(key), self.config.ttl..=self.config.ttl + self.config.jitter);
    }

    /// A delete also revokes a lease, because its holder may have read the row before the write.
    fn delete(&mut self, key: Key, ctx: &mut Context<Msg>) {
        if self.value(key) != Some(ABSENT) || !self.config.has(Bug::AbsenceNotDeleted) {
            self.remove(key, ctx);
        }
    }

    fn remove(&mut self, key: Key, ctx: &mut Context<Msg>) {
        self.entries.remove(&key);
        ctx.disarm(Timer::Expire(key));
    }
}

impl Actor<Msg> for Store {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        // A reader may still hold a lease from before a crash, so no number is used again.
        ctx.write(Change::Start);
        self.last_lease = numbers_after(ctx.disk().starts);
        if self.config.warm && ctx.disk().starts == 1 {
            for key in 1..=self.config.rows {
                self.set(key, 1, ctx);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Get { op, key } => {
                let answer = self.get(op, key, ctx);
                ctx.send(from, answer);
            }
            Msg::Fill { key, version, lease } => self.fill(key, version, lease, ctx),
            Msg::Set { key, version } => self.set(key, version, ctx),
            Msg::Delete { op, key } => {
                self.delete(key, ctx);
                ctx.send(from, Msg::Deleted { op });
            }
            Msg::Invalidate { end, keys } => {
                keys.into_iter().for_each(|key| self.delete(key, ctx));
                ctx.send(from, Msg::Invalidated { end });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, _: &mut Context<Msg>) {
        if let Timer::Expire(key) = timer {
            self.entries.remove(&key);
        }
    }

    fn role(&self) -> &'static str {
        "cache"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        vec![Line::new("entries", self.entries.len().to_string())]
    }
}
