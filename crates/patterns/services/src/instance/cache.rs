//! Answers that an instance keeps, and requests that wait for one that another request fetches.

use super::super::config::{Cache as Table, Load, Popularity};
use super::super::events::NodeEvent;
use super::super::message::{Attempt, Msg, Status};
use super::super::slab::SlabKey;
use super::super::{CACHE_HITS, CACHE_MISSES};
use super::{Instance, Job};
use faultlab_core::actor::Context;
use faultlab_core::engine::Span;
use faultlab_policy::serving::{Cache, Found};
use std::collections::BTreeMap;

/// The answers, by endpoint and key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Answers {
    cache: Cache<(u32, u32), (), SlabKey>,
    one_flight: bool,
    /// What it knew before the run. That is gone after a restart.
    past: Option<Past>,
}

/// A long time in service. Simulating it would take far longer than the run, so each key gets its state when it is first asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Past {
    ttl: Span,
    entries: u64,
    keys: u32,
    popularity: Popularity,
    /// Among how many instances a balancer divides the keys.
    shards: u64,
    /// The [`Popularity::horizon`] of these together.
    horizon: u64,
    /// The requests so far by endpoint, which tell its rate.
    requests: BTreeMap<u32, u64>,
}

impl Answers {
    /// An empty cache with the settings of a scenario file.
    pub fn new(table: &Table) -> Self {
        let cache = Cache::new(table.entries as usize, table.ttl).with_jitter(table.jitter).with_stale(table.stale);
        Self { cache, one_flight: table.one_flight, past: None }
    }

    /// The same after a long time under this load.
    pub(crate) fn aged(table: &Table, load: &Load, shards: u64) -> Self {
        let Load { keys, popularity, .. } = *load;
        let entries = u64::from(table.entries);
        let horizon = popularity.horizon(entries * shards, keys).max(1);
        let past = Past { ttl: table.ttl, entries, keys, popularity, shards, horizon, requests: BTreeMap::new() };
        Self { past: Some(past), ..Self::new(table) }
    }

    /// The same after a restart.
    pub(super) fn emptied(mut self) -> Self {
        self.cache.clear();
        Self { past: None, ..self }
    }

    /// Gives a key the answer that it got before the run. An answer lives for its TTL, and then the next request for its key fetches a
    /// new one. The run begins at a random moment of that cycle.
    fn recall(&mut self, key: (u32, u32), ctx: &mut Context<Msg>) {
        let Some(past) = &mut self.past else { return };
        let requests = past.requests.entry(key.0).and_modify(|count| *count += 1).or_insert(1);
        let rarity = past.popularity.rarity(key.1, past.keys);
        // Answers for the keys that are not asked for yet share the room that is left.
        let rivals = rarity.saturating_mul(past.entries) / past.horizon;
        let [room, rivals] = [past.entries, rivals].map(|all| all.saturating_sub(self.cache.len() as u64));
        if self.cache.knows(&key) || ctx.choose(rivals.max(1)) >= room {
            return;
        }
        let elapsed = Span::from_nanos(ctx.steady().as_nanos());
        let cycle = past.ttl + (elapsed / *requests).times(rarity.div_ceil(past.shards));
        let age = elapsed + Span::from_nanos(ctx.choose(cycle.as_nanos().max(1)));
        self.cache.fetched(ctx.steady(), key, Some(()), ctx);
        self.cache.age(&key, age);
    }
}

impl Instance {
    /// Answers a request from the cache, or lets it make its calls, or lets it wait for another one that makes them.
    pub(super) fn look_up(&mut self, id: SlabKey, ctx: &mut Context<Msg>) {
        let job = *self.jobs.get(id).expect("its work has just been done");
        let calls = !self.plan.endpoints[job.asked.endpoint as usize].stages.is_empty();
        let Some(answers) = self.answers.as_mut().filter(|_| calls) else { return self.go_on(id, ctx) };
        let key = (job.asked.endpoint, job.asked.key);
        answers.recall(key, ctx);
        let found = answers.cache.get(ctx.steady(), &key, id);
        let hit = matches!(found, Found::Value(()) | Found::Absent | Found::Refresh(()));
        ctx.count(if hit { CACHE_HITS } else { CACHE_MISSES }, 1);
        match found {
            Found::Value(()) | Found::Absent => self.answer(id, Status::Ok, ctx),
            Found::Refresh(()) => {
                self.answer(id, Status::Ok, ctx);
                self.refresh(job, ctx);
            }
            Found::Fetch => {
                self.jobs.get_mut(id).expect("it is still here").fetches = true;
                self.go_on(id, ctx);
            }
            Found::Wait if answers.one_flight => {
                self.jobs.get_mut(id).expect("it is still here").waits = true;
                if !self.plan.blocking {
                    self.free_worker(id, ctx);
                }
            }
            Found::Wait => self.go_on(id, ctx),
        }
    }

    /// Fetches an answer anew for a request that got the old one: a request of the instance to itself.
    fn refresh(&mut self, job: Job, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let attempt = Attempt { number: 0, place: u32::MAX };
        self.books.came(now);
        let own = Job { from: ctx.id(), attempt, came: now, fetches: true, has_worker: false, ..job };
        let id = self.jobs.add(own);
        self.calls.deeds.push(NodeEvent::Worked { job: id, asked: job.asked });
        self.go_on(id, ctx);
    }

    /// A request that fetched an answer has ended: those that waited for it end with it.
    pub(super) fn fetched(&mut self, job: &Job, status: Status, ctx: &mut Context<Msg>) {
        let Some(answers) = &mut self.answers else { return };
        let key = (job.asked.endpoint, job.asked.key);
        let waiting = match status {
            Status::Ok => answers.cache.fetched(ctx.steady(), key, Some(()), ctx),
            _ => answers.cache.failed(&key),
        };
        for id in waiting {
            if self.jobs.get(id).is_some_and(|job| job.waits) {
                self.leave(id, status, ctx);
            }
        }
    }
}
