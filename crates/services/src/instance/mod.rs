//! An instance of a service: a queue, workers, and what each request needs.
//!
//! A request takes a worker for some time, then makes its calls, stage by stage, and is answered. The worker is busy until then, unless the
//! service is not [blocking](Plan::blocking). What an instance refuses it refuses with an answer, so a caller never waits for nothing.

mod admission;
mod books;
mod cache;
mod lifecycle;
mod version;

use super::bugs::Bug;
use super::calls::{Calls, Need, Split};
use super::context::{Aside, Spent};
use super::events::NodeEvent;
use super::fixed::Fixed;
use super::healing::{Talk, Told};
use super::message::{Asked, Attempt, Installed, Msg, Status, Timer};
use super::slab::{Slab, SlabKey};
use super::{CANCELLED, DROPPED_LATE, OUT_OF_SERVICE, PROXIED, REFUSED};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span, SpanRange};
use faultlab_policy::serving::{Next, Queue, Usage};

pub use admission::Admission;
pub use books::Books;
pub use cache::Answers;
pub use lifecycle::Phase;
pub use version::Flaw;

/// What an instance is, for the whole run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// How many requests it works on at a time.
    pub workers: u32,
    /// What its requests need, by endpoint.
    pub endpoints: Vec<Endpoint>,
    /// Whether a worker waits for the calls of its request.
    pub blocking: bool,
    /// How long it takes to start.
    pub startup: SpanRange,
    /// How long it finishes its requests before it stops.
    pub finish: Span,
    /// What is wrong with the new version beside the share of requests that it fails.
    pub flaw: Flaw,
    /// The instances that count its connections.
    pub connected: Vec<NodeId>,
    /// Whether it runs from the beginning.
    pub there: bool,
    /// The node that starts and stops it.
    pub controller: Option<NodeId>,
    /// After which time it fails until it is restarted, and how often a restart helps.
    pub breaks: Option<(Distribution, Share)>,
    /// The proxy that makes its calls and starts with it.
    pub sidecar: Option<NodeId>,
    /// The control plane that a proxy needs when it starts.
    pub control_plane: Option<NodeId>,
    /// The planted bug.
    pub bug: Option<Bug>,
}

/// What the requests of an endpoint need.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// How long a worker takes.
    pub time: Distribution,
    /// The share that fails.
    pub errors: Share,
    /// The calls after that: those of a stage at once, the stages one after the other.
    pub stages: Vec<Vec<Step>>,
}

/// A call that a share of the requests makes.
#[derive(Clone, Copy, Debug)]
pub struct Step {
    /// The way to the service.
    pub route: u32,
    /// The endpoint there.
    pub endpoint: u32,
    /// The share of requests that need it.
    pub share: Share,
    /// How many times.
    pub times: u32,
    /// Whether the request goes on without it if it fails.
    pub optional: bool,
}

/// A request that is here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    from: NodeId,
    attempt: Attempt,
    asked: Asked,
    came: LocalTime,
    /// When a worker took it, and when the work was done.
    taken: Option<LocalTime>,
    done: Option<LocalTime>,
    /// When its caller gives up.
    until: LocalTime,
    stage: u32,
    /// How many of its calls have not ended.
    open: u32,
    /// Whether it has a worker.
    has_worker: bool,
    /// Whether the answer that it fetches goes into the cache.
    fetches: bool,
    /// Whether it waits for an answer that another request fetches.
    waits: bool,
}

impl Job {
    /// Where its time went, if it ends now.
    fn spent(&self, now: LocalTime) -> Spent {
        let taken = self.taken.unwrap_or(now);
        Spent { queued: taken.since(self.came), worked: self.done.unwrap_or(now).since(taken) }
    }
}

/// What a call of this instance is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Purpose {
    job: SlabKey,
    optional: bool,
}

/// An instance.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Instance {
    plan: Fixed<Plan>,
    phase: Phase,
    /// The version that runs, since when, and the share of requests that it fails if that differs.
    version: u32,
    since: LocalTime,
    errors: Option<Share>,
    /// Whether it fails all requests until it is restarted.
    broken: bool,
    /// Whether its sidecar has started, or the control plane has answered.
    connected: bool,
    /// The keys whose data the new version has changed.
    converted: OrderedSet<u32>,
    jobs: Slab<Job>,
    /// How many workers have a request.
    busy: u32,
    queue: Queue<Job>,
    admission: Admission,
    answers: Option<Answers>,
    usage: Usage,
    /// What it calls.
    pub calls: Calls<Purpose>,
    /// What came and went.
    pub books: Books,
}

impl Instance {
    /// An instance at the beginning of a run.
    pub fn new(
        plan: Fixed<Plan>,
        queue: Queue<Job>,
        admission: Admission,
        answers: Option<Answers>,
        calls: Calls<Purpose>,
    ) -> Self {
        Self {
            phase: if plan.there { Phase::Ready } else { Phase::Absent },
            plan,
            version: 1,
            since: LocalTime::default(),
            errors: None,
            broken: false,
            connected: false,
            converted: OrderedSet::new(),
            jobs: Slab::default(),
            busy: 0,
            queue,
            admission,
            answers,
            usage: Usage::default(),
            calls,
            books: Books::default(),
        }
    }

    /// How many workers have a request.
    pub fn busy(&self) -> u32 {
        self.busy
    }

    /// How many workers there are.
    pub fn workers(&self) -> u32 {
        self.plan.workers
    }

    /// How many requests wait for a worker.
    pub fn waiting(&self) -> usize {
        self.queue.len()
    }

    /// How many requests are here without a worker, because their calls are under way.
    pub fn calling(&self) -> usize {
        self.jobs.len().saturating_sub(self.busy as usize)
    }

    /// How many requests have or had a worker and are not answered.
    pub fn requests(&self) -> usize {
        self.jobs.len()
    }

    /// The version that runs, or ran last.
    pub fn version(&self) -> u32 {
        self.version
    }

    /// Whether its requests succeed if their calls do.
    pub fn is_well(&self) -> bool {
        self.phase.serves() && !self.broken
    }

    fn has(&self, bug: Bug) -> bool {
        self.plan.bug == Some(bug)
    }

    /// What runbooks want to know.
    fn told(&self, now: LocalTime) -> Told {
        let books = &self.books;
        let here = self.jobs.len() + self.queue.len();
        Told {
            serves: self.phase.serves(),
            done: books.ok + books.failed,
            failed: books.failed,
            stayed: books.stayed(now, here as u64),
            waiting: self.queue.len() as u64,
            workers: self.plan.workers.into(),
        }
    }

    fn request(&mut self, from: NodeId, attempt: Attempt, asked: Asked, left: Span, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let job = Job {
            from,
            attempt,
            asked,
            came: now,
            taken: None,
            done: None,
            until: now + left,
            stage: 0,
            open: 0,
            has_worker: false,
            fetches: false,
            waits: false,
        };
        self.books.came(now);
        if self.plan.control_plane.is_some() {
            ctx.count(PROXIED, 1);
        }
        if !self.phase.serves() {
            ctx.count(OUT_OF_SERVICE, 1);
            self.calls.deeds.push(NodeEvent::Rejected { from });
            return self.reply(&job, Status::Refused, ctx);
        }
        let here = self.jobs.len() + self.queue.len();
        if !self.admission.admits(from, (self.busy, self.plan.workers), here, ctx) {
            self.calls.deeds.push(NodeEvent::Rejected { from });
            return self.reply(&job, Status::Refused, ctx);
        }
        self.calls.deeds.push(NodeEvent::Accepted { from });
        if self.busy < self.plan.workers {
            self.work(job, ctx);
        } else if self.queue.push(now, left, job).is_err() {
            ctx.count(REFUSED, 1);
            self.dismiss(&job, Status::Refused, ctx);
        }
    }

    /// A worker takes a request.
    fn work(&mut self, job: Job, ctx: &mut Context<Msg>) {
        let service_time = self.plan.endpoints[job.asked.endpoint as usize].time.draw(ctx.choose(u64::MAX));
        let key = self.jobs.add(Job { has_worker: true, taken: Some(ctx.steady()), ..job });
        self.set_busy(self.busy + 1, ctx);
        ctx.arm(Timer::Work(key.place), service_time);
    }

    /// The work is done: the calls come next.
    fn worked(&mut self, place: u32, ctx: &mut Context<Msg>) {
        let Some(id) = self.jobs.key_at(place) else { return };
        let job = self.jobs.get_mut(id).expect("its key is valid");
        job.done = Some(ctx.steady());
        let asked = job.asked;
        self.calls.deeds.push(NodeEvent::Worked { job: id, asked });
        if !self.reads(asked.key, ctx) {
            return self.answer(id, Status::Failed, ctx);
        }
        let errors = self.errors_now(asked.endpoint, ctx.steady());
        if self.broken || errors > Share::NEVER && ctx.choose(1_000_000) < u64::from(errors.as_ppm()) {
            return self.answer(id, Status::Failed, ctx);
        }
        self.look_up(id, ctx);
    }

    /// Makes the calls of the next stage that has any. Without one the request is done.
    fn go_on(&mut self, id: SlabKey, ctx: &mut Context<Msg>) {
        let plan = &*self.plan;
        loop {
            let Some(job) = self.jobs.get_mut(id) else { return };
            let Some(stage) = plan.endpoints[job.asked.endpoint as usize].stages.get(job.stage as usize) else {
                return self.answer(id, Status::Ok, ctx);
            };
            job.stage += 1;
            let Job { asked, until, .. } = *job;
            let mut open = 0;
            self.calls.serving = Aside(Some((job.from, job.attempt.number)));
            for step in stage {
                for _ in 0..step.times {
                    let calls = step.share == Share::ALWAYS || ctx.choose(1_000_000) < u64::from(step.share.as_ppm());
                    if step.share < Share::ALWAYS {
                        self.calls.deeds.push(NodeEvent::Drew { share: step.share, calls });
                    }
                    if !calls {
                        continue;
                    }
                    open += 1;
                    let need = Need { route: step.route, asked: Asked { endpoint: step.endpoint, ..asked }, until };
                    self.calls.deeds.push(NodeEvent::Needs { job: id, optional: step.optional });
                    self.calls.begin(need, Purpose { job: id, optional: step.optional }, ctx);
                }
            }
            if open > 0 {
                self.jobs.get_mut(id).expect("calls end later").open = open;
                if !plan.blocking {
                    self.free_worker(id, ctx);
                }
                return;
            }
        }
    }

    /// The calls that have ended: each may be the last of its stage.
    fn take_answers(&mut self, ctx: &mut Context<Msg>) {
        while let Some((Purpose { job: id, optional }, status)) = self.calls.next_ended() {
            // Another call of the same stage may have failed the request already.
            let Some(job) = self.jobs.get_mut(id) else { continue };
            job.open -= 1;
            if status != Status::Ok && !optional {
                self.answer(id, Status::Failed, ctx);
                if self.has(Bug::WorkerLeaks) && status == Status::TimedOut {
                    self.busy += 1;
                }
            } else if job.open == 0 {
                self.go_on(id, ctx);
            }
        }
    }

    /// A request is done, one way or the other.
    fn answer(&mut self, id: SlabKey, status: Status, ctx: &mut Context<Msg>) {
        self.leave(id, status, ctx);
        self.next(ctx);
    }

    /// The same without the next request.
    fn leave(&mut self, id: SlabKey, status: Status, ctx: &mut Context<Msg>) {
        let Some(job) = self.jobs.take(id) else { return };
        assert!(status != Status::Ok || job.open == 0, "a request succeeds only after its calls have ended");
        let took = ctx.steady().since(job.came);
        self.calls.deeds.push(NodeEvent::Left { job: id, status, took });
        if job.has_worker {
            self.set_busy(self.busy - 1, ctx);
        }
        // Its other calls are of no use now, and would go on retrying.
        if job.open > 0 {
            self.calls.abandon(|purpose| purpose.job == id, ctx);
        }
        let here = self.jobs.len() + self.queue.len() + 1;
        // A refresh of the cache was never admitted.
        if job.from != ctx.id() {
            self.admission.ended(took, status == Status::Ok, here, ctx);
        }
        self.reply(&job, status, ctx);
        if job.fetches {
            self.fetched(&job, status, ctx);
        }
    }

    fn set_busy(&mut self, busy: u32, ctx: &Context<Msg>) {
        self.busy = busy;
        self.usage.set(ctx.steady(), busy as usize);
    }

    fn free_worker(&mut self, id: SlabKey, ctx: &mut Context<Msg>) {
        if let Some(job) = self.jobs.get_mut(id).filter(|job| job.has_worker) {
            job.has_worker = false;
            self.set_busy(self.busy - 1, ctx);
            self.next(ctx);
        }
    }

    /// Free workers take what waits.
    fn next(&mut self, ctx: &mut Context<Msg>) {
        while self.busy < self.plan.workers {
            match self.queue.pop(ctx.steady()) {
                Some(Next::Serve(job, waited)) if self.admission.drops(waited, self.queue.len(), ctx) => {
                    self.dismiss(&job, Status::Refused, ctx);
                }
                Some(Next::Serve(job, _)) => self.work(job, ctx),
                Some(Next::TooLate(job)) => {
                    ctx.count(DROPPED_LATE, 1);
                    if !self.has(Bug::LateOnesVanish) {
                        self.dismiss(&job, Status::Refused, ctx);
                    }
                }
                None => break,
            }
        }
    }

    /// Ends a request that was admitted and never got a worker.
    fn dismiss(&mut self, job: &Job, status: Status, ctx: &mut Context<Msg>) {
        self.admission.dismissed(ctx.steady());
        self.reply(job, status, ctx);
    }

    /// Tells the caller how its request ended.
    fn reply(&mut self, job: &Job, status: Status, ctx: &mut Context<Msg>) {
        self.books.went(ctx.steady(), status);
        if job.from == ctx.id() {
            return;
        }
        self.calls.deeds.push(NodeEvent::Replied { to: job.from, attempt: job.attempt, status });
        let spent = Aside(job.spent(ctx.steady()));
        ctx.send(job.from, Msg::Reply { attempt: job.attempt, status, spent });
    }

    /// Goes on with the requests whose calls have ended in this step.
    fn end_step(&mut self, ctx: &mut Context<Msg>) {
        self.take_answers(ctx);
        self.perhaps_exit(ctx);
        assert!(self.queue.is_empty() || self.busy >= self.plan.workers, "no request waits while a worker is free");
        let runs = !matches!(self.phase, Phase::Absent | Phase::Starting);
        assert!(runs || self.jobs.is_empty() && self.queue.is_empty(), "an instance ends its requests when it stops");
    }

    /// The caller needs no answer any more.
    fn cancel(&mut self, from: NodeId, attempt: Attempt, ctx: &mut Context<Msg>) {
        let is = |job: &Job| job.from == from && job.attempt == attempt;
        if let Some(job) = self.queue.remove(is) {
            ctx.count(CANCELLED, 1);
            return self.dismiss(&job, Status::Refused, ctx);
        }
        let found = self.jobs.iter().find(|(_, job)| is(job)).map(|(id, _)| id);
        if let Some(id) = found {
            ctx.count(CANCELLED, 1);
            ctx.disarm(Timer::Work(id.place));
            self.answer(id, Status::Refused, ctx);
        }
    }
}

impl Actor<Msg> for Instance {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.calls.start(ctx);
        self.boot(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.calls.begin_step(Some(&message));
        match message {
            Msg::Request { attempt, asked, left, .. } => self.request(from, attempt, asked, left, ctx),
            Msg::Reply { attempt, status, .. } => self.calls.answered(attempt, status, ctx),
            Msg::Cancel { attempt } => self.cancel(from, attempt, ctx),
            Msg::Endpoints { service, usable } => self.calls.list(ctx.steady(), service, &usable),
            Msg::Heal(Talk::Ask) => {
                let told = self.told(ctx.steady());
                ctx.send(from, Msg::Heal(Talk::Told(told)));
            }
            Msg::Split { service, new, share, sticky } => {
                self.calls.split(service, &Split { new: new.to_vec(), share, sticky });
            }
            Msg::Converted { key } => {
                self.converted.insert(key);
            }
            Msg::Disconnect => self.admission.disconnect(from),
            other => self.operate(from, other, ctx),
        }
        self.end_step(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.calls.begin_step(None);
        match timer {
            Timer::Work(place) => self.worked(place, ctx),
            Timer::Phase => self.change_phase(ctx),
            Timer::Break => self.broken = true,
            calls => self.calls.fire(calls, ctx),
        }
        self.end_step(ctx);
    }

    fn role(&self) -> &'static str {
        self.phase.word()
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        self.describe(lines);
    }

    fn is_present(&self) -> bool {
        self.phase != Phase::Absent
    }
}
