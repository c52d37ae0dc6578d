//! What an instance answers is true: a request succeeds if and only if its work and the calls that it needs succeed.

use super::super::config::Service;
use super::super::deeds::Deed;
use super::super::instance::Instance;
use super::super::message::{Alarm, Asked, Msg, Status};
use super::super::places::Ticket;
use super::attempts::CANCELS;
use super::{Event, Ledger, Streak, demand};
use faultlab_check::Property;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, Share};

const TRUE: Property = Property::always(
    "answers-are-true",
    "A request succeeds only after all calls that it needs have succeeded, and fails only with a cause",
    "A service that hides a failure behind it reports an order that was never placed.",
);
const MOVES: Property = Property::always(
    "no-request-is-stuck",
    "Each request that a worker has taken waits for its work, for a call, or for another request that fetches its answer",
    "Its caller times out and asks again, so a stuck request shows only when all workers are used up.",
);
const CACHED: Property = Property::always(
    "a-cache-saves-calls",
    "An instance does not fetch an answer that is fresh in its cache, nor with `one_flight` one that is being fetched",
    "The services behind a cache are sized for its misses.",
);
pub(super) const CLAIMS: &[Property] = &[TRUE, MOVES, CACHED];

/// A request whose own work is done.
struct Job {
    /// Its endpoint and key.
    key: (u32, u32),
    /// The chance that its work has failed.
    errors: Share,
    made: u32,
    open: u32,
    failed: bool,
}

/// The requests of an instance.
#[derive(Default)]
pub(super) struct Answers {
    jobs: Ledger<Job>,
    /// The request that needs each call, and whether it can do without.
    calls: Ledger<(Ticket, bool)>,
    /// When each answer was fetched last.
    fetched: OrderedMap<(u32, u32), LocalTime>,
    converted: OrderedSet<u32>,
    /// How many workers were busy before this event.
    busy: u32,
    /// Work that has failed by chance, and calls that were made or left out by chance.
    failures: Streak,
    made: Streak,
    skipped: Streak,
}

impl Answers {
    pub(super) fn look(&mut self, instance: &Instance, table: &Service, ready_since: LocalTime, event: &mut Event) {
        let (deeds, heard) = (&instance.calls.deeds, &instance.calls.transcript.heard);
        // Whether something has happened that ends requests which have not failed themselves.
        let mut cut = !instance.phase().serves() || heard.is_some();
        for (index, deed) in deeds.iter().enumerate() {
            match *deed {
                Deed::Worked { job, asked } => {
                    let errors = self.errors(asked, instance, table, ready_since, event);
                    if errors > Share::NEVER && errors < Share::ALWAYS && instance.version() == 1 {
                        let fails = matches!(deeds.get(index + 1), Some(Deed::Left { status: Status::Failed, .. }));
                        let chance = self.failures.follow(fails, errors);
                        demand!(event, TRUE, chance, "fails all requests, and should fail {errors} of them");
                    }
                    self.jobs
                        .put(job, Job { key: (asked.endpoint, asked.key), errors, made: 0, open: 0, failed: false });
                }
                Deed::Drew { share, calls } => {
                    let rest = Share::from_ppm(1_000_000 - share.as_ppm());
                    let chance = self.made.follow(calls, share) & self.skipped.follow(!calls, rest);
                    demand!(event, TRUE, chance, "does not make a call for {share} of its requests");
                }
                Deed::Replied { to, .. } => demand!(event, TRUE, to != event.node, "sends an answer to itself"),
                Deed::Needs { job, optional } => {
                    self.needs(job, optional, deeds.get(index + 1), (instance, table), event)
                }
                Deed::Closed { call, status } => {
                    let Some((job, optional)) = self.calls.take(call) else { continue };
                    let Some(job) = self.jobs.get(job) else { continue };
                    demand!(event, MOVES, status.is_some(), "abandons a call that a request still needs");
                    job.open -= 1;
                    job.failed |= status != Some(Status::Ok) && !optional;
                }
                Deed::Left { job, status, .. } => match self.jobs.take(job) {
                    Some(job) if status == Status::Ok => self.succeeds(&job, instance, table, event),
                    Some(job) => {
                        let cause = cut || job.failed || job.made == 0 && job.errors > Share::NEVER;
                        demand!(event, TRUE, cause, "fails a request whose work and calls have not failed");
                        cut |= table.cache.is_some_and(|cache| cache.0.one_flight);
                    }
                    None => {
                        demand!(event, TRUE, cut && status != Status::Ok, "answers a request before its work is done")
                    }
                },
                _ => {}
            }
        }
        match heard {
            Some((_, Msg::Converted { key })) => _ = self.converted.insert(*key),
            Some((from, Msg::Cancel { attempt })) => {
                let first = deeds.iter().find_map(|deed| match deed {
                    Deed::Replied { to, attempt, .. } => Some((to, attempt)),
                    _ => None,
                });
                let obeys = first.map_or_else(|| !instance.holds(*from, *attempt), |ended| ended == (from, attempt));
                demand!(
                    event,
                    CANCELS,
                    obeys,
                    "does not end the request {attempt:?} that {} cancels",
                    event.name(*from)
                );
            }
            _ => {}
        }
        if !instance.phase().serves() && instance.requests() == 0 {
            self.fetched.clear();
        }
        self.busy = instance.busy();
    }

    /// The chance that the work on a request fails, by the settings of the version that runs.
    fn errors(
        &mut self,
        asked: Asked,
        instance: &Instance,
        table: &Service,
        ready_since: LocalTime,
        event: &mut Event,
    ) -> Share {
        let mut errors = instance.plan.endpoints[asked.endpoint as usize].errors;
        match &table.release {
            Some(release) if instance.version() > 1 => {
                let release = &release.0;
                let loaded = self.busy >= super::super::config::part(table.workers, release.errors_above);
                if release.errors > Share::NEVER && loaded && event.now.since(ready_since) >= release.errors_after {
                    errors = release.errors;
                }
                if release.converts && self.converted.insert(asked.key) {
                    demand!(
                        event,
                        TRUE,
                        !instance.calls.transcript.sent.is_empty(),
                        "does not store key {}",
                        asked.key
                    );
                }
            }
            Some(_) if self.converted.contains(&asked.key) => errors = Share::ALWAYS,
            _ => {}
        }
        if instance.broken { Share::ALWAYS } else { errors }
    }

    fn needs(
        &mut self,
        id: Ticket,
        optional: bool,
        next: Option<&Deed>,
        (instance, table): (&Instance, &Service),
        event: &mut Event,
    ) {
        let Some(job) = self.jobs.get(id) else { return };
        job.made += 1;
        let most: u32 =
            instance.plan.endpoints[job.key.0 as usize].stages.iter().flatten().map(|step| step.times).sum();
        demand!(event, TRUE, job.made <= most, "makes {} calls for a request that needs at most {most}", job.made);
        if let Some(Deed::Called { call: Some(call), .. }) = next {
            job.open += 1;
            self.calls.put(*call, (id, optional));
        } else {
            job.failed |= !optional;
        }
        let Some(cache) = table.cache.map(|cache| cache.0) else { return };
        // Otherwise the answer may have been evicted, have ended early, or not have been kept.
        let kept = cache.one_flight && cache.jitter == Share::NEVER && self.fetched.len() <= cache.entries as usize;
        if let Some(at) = self.fetched.get(&job.key).filter(|_| kept && job.made == 1) {
            let age = event.now.since(*at);
            demand!(event, CACHED, age >= cache.ttl, "fetches key {} again after {age}", job.key.1);
        }
    }

    fn succeeds(&mut self, job: &Job, instance: &Instance, table: &Service, event: &mut Event) {
        let Job { key, errors, made, open, failed } = *job;
        demand!(event, TRUE, !failed && errors < Share::ALWAYS, "reports success for a request that has failed");
        let steps = instance.plan.endpoints[key.0 as usize].stages.iter().flatten();
        let needed: u32 = steps.filter(|step| step.share == Share::ALWAYS).map(|step| step.times).sum();
        if let Some(cache) = &table.cache {
            // Jitter at most doubles the time of an answer.
            let life = cache.0.ttl.times(2) + cache.0.stale;
            if made > 0 && needed > 0 {
                self.fetched.insert(key, event.now);
            } else if self.fetched.get(&key).is_some_and(|at| event.now.since(*at) <= life) {
                return;
            } else if needed == 0 {
                // It may have taken room in the cache without any call.
                self.fetched.insert((!key.0, key.1), event.now);
            }
        }
        demand!(
            event,
            TRUE,
            open == 0 && made >= needed,
            "reports success after {} of {} calls",
            made - open,
            needed.max(made)
        );
    }

    /// Demands that each request waits for something. Returns how many it has looked at.
    pub(super) fn audit(&self, instance: &Instance, table: &Service, event: &mut Event) -> usize {
        let working = event.timers().filter(|timer| matches!(timer, Alarm::Work(_))).count();
        let (calling, taken, busy) = (self.jobs.values().count(), instance.requests(), instance.busy() as usize);
        demand!(
            event,
            MOVES,
            working + calling == taken,
            "has taken {taken} requests, works on {working} and calls for {calling}"
        );
        // A refresh of the cache has no worker.
        let right = if table.blocking { busy >= taken || table.cache.is_some() } else { busy <= working };
        demand!(
            event,
            MOVES,
            right,
            "has {busy} busy workers while it works on {working} requests and calls for {calling}"
        );
        let (open, needed) =
            (self.calls.values().count(), self.jobs.values().map(|job| job.open as usize).sum::<usize>());
        demand!(event, MOVES, open == needed, "has {open} open calls, and its requests need {needed}");
        let (one_flight, mut flights) = (table.cache.is_some_and(|cache| cache.0.one_flight), OrderedSet::new());
        for job in self.jobs.values().filter(|job| one_flight && job.open > 0) {
            demand!(event, CACHED, flights.insert(job.key), "fetches key {} twice at once", job.key.1);
        }
        for job in self.jobs.values() {
            let waits = !job.failed && (job.open > 0 || flights.contains(&job.key));
            demand!(event, MOVES, waits, "keeps a request for key {} that waits for nothing", job.key.1);
        }
        taken.max(self.jobs.0.len())
    }
}
