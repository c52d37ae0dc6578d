//! Answers that an instance keeps, and requests that wait for one that another request fetches.

use super::super::config::Cache as Table;
use super::super::events::NodeEvent;
use super::super::message::{Attempt, Msg, Status};
use super::super::slab::SlabKey;
use super::super::{CACHE_HITS, CACHE_MISSES};
use super::{Instance, Job};
use faultlab_core::actor::Context;
use faultlab_core::engine::Span;
use faultlab_policy::serving::{Cache, Found};

/// The answers, by endpoint and key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Answers {
    cache: Cache<(u32, u32), (), SlabKey>,
    one_flight: bool,
    /// The greatest age that the first answer for a key gets.
    most_age: Span,
}

impl Answers {
    /// An empty cache with the settings of a scenario file.
    pub fn new(table: &Table) -> Self {
        let cache = Cache::new(table.entries as usize, table.ttl).with_jitter(table.jitter).with_stale(table.stale);
        Self { cache, one_flight: table.one_flight, most_age: Span::ZERO }
    }

    /// The same, in which the first answer for each key has a random age of up to this time.
    pub(crate) fn aged(self, most_age: Span) -> Self {
        Self { most_age, ..self }
    }

    /// The same after a restart.
    pub(super) fn emptied(mut self) -> Self {
        self.cache.clear();
        self
    }

    /// Keeps an answer, and returns the requests that wait for it.
    fn keep(&mut self, key: (u32, u32), ctx: &mut Context<Msg>) -> Vec<SlabKey> {
        let known = self.cache.len();
        let waiting = self.cache.fetched(ctx.steady(), key, Some(()), ctx);
        // Expired entries stay, so only a new key makes them more. Later on, all answers from before the run would have expired.
        if self.cache.len() > known && ctx.steady().as_nanos() < self.most_age.as_nanos() {
            self.cache.age(&key, Span::from_nanos(ctx.choose(self.most_age.as_nanos())));
        }
        waiting
    }
}

impl Instance {
    /// Answers a request from the cache, or lets it make its calls, or lets it wait for another one that makes them.
    pub(super) fn look_up(&mut self, id: SlabKey, ctx: &mut Context<Msg>) {
        let job = *self.jobs.get(id).expect("its work has just been done");
        let calls = !self.plan.endpoints[job.asked.endpoint as usize].stages.is_empty();
        let Some(answers) = self.answers.as_mut().filter(|_| calls) else { return self.go_on(id, ctx) };
        let key = (job.asked.endpoint, job.asked.key);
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
            Status::Ok => answers.keep(key, ctx),
            _ => answers.cache.failed(&key),
        };
        for id in waiting {
            if self.jobs.get(id).is_some_and(|job| job.waits) {
                self.leave(id, status, ctx);
            }
        }
    }
}
