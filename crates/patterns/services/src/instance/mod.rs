//! An instance of a service: a queue, workers, and what each request needs.
//!
//! A request takes a worker for some time, then makes its calls, stage by stage, and is answered. The worker is busy until then, unless the
//! service is not [blocking](Plan::blocking). What an instance refuses it refuses with an answer, so a caller never waits for nothing.
//!
//! | module | what it does |
//! |---|---|
//! | `arrival`, `admission` | lets a request in, or refuses it |
//! | `work`, `processor` | works on it, on cores that requests may share |
//! | `cache`, `backlog` | answers it without calls: from a cache, or as the broker of a queue |
//! | `own_load` | begins requests that no caller has sent |
//! | `lifecycle`, `version`, `memory` | starts, stops and kills the instance |

mod admission;
mod arrival;
mod backlog;
mod books;
mod cache;
mod job;
mod lifecycle;
mod memory;
mod own_load;
mod plan;
mod processor;
mod version;
mod work;

use super::bugs::Bug;
use super::calls::{Calls, Need, Split};
use super::context::Aside;
use super::events::NodeEvent;
use super::fixed::Fixed;
use super::healing::{Talk, Told};
use super::message::{Asked, Attempt, Cancelled, Failure, Installed, List, Msg, Status, Timer};
use super::slab::{Slab, SlabKey};
use super::{DROPPED_LATE, OWN_FAILURES};
use faultlab_core::actor::{Actor, Condition, Context, StateLines};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, NodeId, Share};
use faultlab_policy::serving::{Bulkhead, Next, Queue, Usage};
use processor::Processor;
use std::collections::{BTreeSet, VecDeque};

pub use admission::Admission;
pub use backlog::Backlog;
pub(crate) use backlog::{Delivery, Fate};
pub use books::Books;
pub use cache::Answers;
pub use job::Job;
pub use lifecycle::Phase;
pub(crate) use plan::{Alternative, Options};
pub use plan::{Endpoint, Plan, Step};
pub use version::Flaw;

/// What a call of this instance is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Purpose {
    job: SlabKey,
    optional: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Instance {
    plan: Fixed<Plan>,
    options: Fixed<Options>,
    phase: Phase,
    /// What faults do to its machine.
    condition: Condition,
    /// Whether it has started during the run. Those that run from the beginning are warm.
    began_cold: bool,
    /// The version that runs, since when, and the share of requests that it fails if that differs.
    version: u32,
    since: LocalTime,
    errors: Option<Share>,
    /// Whether it fails all requests until it is restarted.
    broken: bool,
    /// Whether its sidecar has started, or the control plane has answered.
    connected: bool,
    /// Whether it is the primary of a database, as far as it knows.
    is_primary: bool,
    /// How often it was killed without a long life in between.
    kills: u32,
    /// The keys whose data the new version has changed.
    converted: OrderedSet<u32>,
    jobs: Slab<Job>,
    /// How many workers have a request.
    busy: u32,
    queue: Queue<Job>,
    /// The requests in a leaky bucket, each with the time of its turn.
    delayed: VecDeque<(LocalTime, Job)>,
    /// The requests that it will cancel by itself, the most urgent first.
    deadlines: BTreeSet<(LocalTime, NodeId, Attempt)>,
    /// By endpoint.
    bulkheads: Vec<Option<Bulkhead>>,
    processor: Option<Box<Processor>>,
    /// Its messages, if it is the broker of a queue.
    backlog: Option<Box<Backlog>>,
    admission: Admission,
    answers: Option<Answers>,
    usage: Usage,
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
            options: Fixed::new(Options::default()),
            condition: Condition::default(),
            began_cold: false,
            version: 1,
            since: LocalTime::default(),
            errors: None,
            broken: false,
            connected: false,
            is_primary: false,
            kills: 0,
            converted: OrderedSet::new(),
            jobs: Slab::default(),
            busy: 0,
            queue,
            delayed: VecDeque::new(),
            deadlines: BTreeSet::new(),
            bulkheads: Vec::new(),
            processor: None,
            backlog: None,
            admission,
            answers,
            usage: Usage::default(),
            calls,
            books: Books::default(),
        }
    }

    /// The same instance with further settings, and perhaps as the broker of a queue.
    pub(crate) fn with(mut self, options: Options, delivery: Option<Delivery>) -> Self {
        self.bulkheads = options.bulkheads.iter().map(|most| most.map(|most| Bulkhead::new(most as usize))).collect();
        self.processor = Processor::new(options.cores, options.cpu_limit).map(Box::new);
        self.is_primary = options.place == 0;
        self.backlog = delivery.map(|rules| Box::new(Backlog::new(rules)));
        self.options = Fixed::new(options);
        self
    }

    /// Which share of its cores is busy just now, if it has `cores`.
    pub fn cpu(&self) -> Option<Share> {
        let (busy, cores) = self.processor.as_ref()?.load();
        Some(Share::from_ppm((u64::from(busy.min(cores)) * 1_000_000 / u64::from(cores)) as u32))
    }

    /// How many thousandths of a core it uses just now. For a moment that may be more than its limit.
    pub(crate) fn computing(&self) -> u32 {
        self.processor.as_ref().map_or(0, |processor| processor.load().0)
    }

    /// How many requests or messages wait: for a worker, a core or a consumer.
    pub(crate) fn queued(&self) -> usize {
        let for_cores = self.processor.as_ref().map_or(0, |processor| processor.waiting());
        let undelivered = self.backlog().map_or(0, |all| all.messages().saturating_sub(self.calls.open_attempts()));
        self.waiting() + for_cores + undelivered
    }

    /// Its messages, if it is the broker of a queue.
    pub fn backlog(&self) -> Option<&Backlog> {
        self.backlog.as_deref()
    }

    /// How many requests are here.
    fn here(&self) -> usize {
        self.jobs.len() + self.waiting()
    }

    /// How many workers have a request.
    pub fn busy(&self) -> u32 {
        self.busy
    }

    pub fn workers(&self) -> u32 {
        self.plan.workers
    }

    /// How many requests wait for a worker.
    pub fn waiting(&self) -> usize {
        self.queue.len() + self.delayed.len()
    }

    /// How many requests are here without a worker, because their calls are under way or they `wait`.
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
        let here = self.here();
        Told {
            serves: self.phase.serves(),
            done: books.ok + books.failed,
            failed: books.failed,
            stayed: books.stayed(now, here as u64),
            waiting: self.waiting() as u64,
            workers: self.plan.workers.into(),
        }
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
            let Job { asked, until, stage: stage_number, .. } = *job;
            let mut open = 0;
            self.calls.serving = Aside(Some((job.from, job.attempt.number)));
            for (step_number, step) in (0_u32..).zip(stage) {
                for time in 0..step.times {
                    // A request needs the same calls however often it is retried, and whichever instance gets it.
                    let call = (self.options.service, stage_number, step_number, time);
                    let calls = step.share == Share::ALWAYS
                        || asked.draw(("share", call)) % 1_000_000 < u64::from(step.share.as_ppm());
                    if step.share < Share::ALWAYS {
                        self.calls.deeds.push(NodeEvent::Drew { share: step.share, calls });
                    }
                    if !calls {
                        continue;
                    }
                    open += 1;
                    let (route, endpoint) = match step.route {
                        Step::ONE_OF => self.options.choose(step.endpoint, asked.draw(("one of", call))),
                        route => (route, step.endpoint),
                    };
                    let asked =
                        if self.options.forks.contains(&(route, endpoint)) { asked.forked(call) } else { asked };
                    let need = Need { route, asked: Asked { endpoint, ..asked }, until };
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
            let why = if status == Status::Failed { Cancelled::Needless } else { Cancelled::TooLate };
            self.calls.abandon_as(why, |purpose| purpose.job == id, ctx);
        }
        let here = self.here() + 1;
        // What the instance has begun by itself was never admitted.
        if job.from != ctx.id() {
            self.admission.ended(took, status == Status::Ok, ctx.steady() < job.until, here, ctx);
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
        if job.from != ctx.id() {
            self.admission.dismissed(ctx.steady());
        }
        self.reply(job, status, ctx);
    }

    /// Tells the caller how its request ended.
    fn reply(&mut self, job: &Job, status: Status, ctx: &mut Context<Msg>) {
        self.books.went(ctx.steady(), status);
        self.deadlines.remove(&(job.until, job.from, job.attempt));
        if job.from == ctx.id() {
            if job.attempt == own_load::ATTEMPT && status != Status::Ok {
                ctx.count(OWN_FAILURES, 1);
            }
            return;
        }
        if job.in_bulkhead
            && let Some(bulkhead) = &mut self.bulkheads[job.asked.endpoint as usize]
        {
            bulkhead.leave();
        }
        self.calls.deeds.push(NodeEvent::Replied { to: job.from, attempt: job.attempt, status });
        let spent = job.spent(ctx.steady());
        ctx.send(job.from, Msg::Reply { attempt: job.attempt, status, spent });
    }

    /// Forgets what monitors have seen of the last step.
    fn begin_step(&mut self, message: Option<&Msg>) {
        self.calls.begin_step(message);
        if let Some(backlog) = &mut self.backlog {
            backlog.fates.clear();
        }
    }

    /// Goes on with the requests whose calls have ended in this step.
    fn end_step(&mut self, ctx: &mut Context<Msg>) {
        match self.backlog {
            None => self.take_answers(ctx),
            Some(_) => self.deliver(ctx),
        }
        self.check_memory(ctx);
        self.perhaps_exit(ctx);
        assert!(self.queue.is_empty() || self.busy >= self.plan.workers, "no request waits while a worker is free");
        let runs = !matches!(self.phase, Phase::Absent | Phase::Starting);
        assert!(runs || self.here() == 0, "an instance ends its requests when it stops");
    }
}

impl Actor<Msg> for Instance {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.calls.start(ctx);
        self.boot(ctx);
        self.plan_own_request(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.begin_step(Some(&message));
        match message {
            Msg::Request { attempt, asked, left, .. } => self.request(from, attempt, asked, left, ctx),
            Msg::Reply { attempt, status, spent } => self.calls.replied(attempt, status, spent, ctx),
            Msg::Alive { .. } => self.calls.connected(ctx.steady(), from),
            Msg::Cancel { attempt, why } => self.cancel(from, attempt, why, Status::Refused, ctx),
            Msg::Endpoints { list, usable }
                if self.options.reads.is_some() && list == List::Service(self.options.service) =>
            {
                self.is_primary = *usable == [self.options.place];
                self.connected |= self.plan.sidecar.is_none();
                self.calls.list(ctx.steady(), list, &usable);
            }
            Msg::Endpoints { list, usable } => self.calls.list(ctx.steady(), list, &usable),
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
        self.begin_step(None);
        match timer {
            Timer::Work(place) => self.worked(place, ctx),
            Timer::Processor => self.computed(ctx),
            Timer::Leak => self.leak(ctx),
            Timer::Deadline => self.cancel_late(ctx),
            Timer::Redeliver => self.backlog.iter_mut().for_each(|backlog| backlog.redeliver(ctx)),
            Timer::OwnLoad => self.begin_own_request(ctx),
            Timer::Phase => self.change_phase(ctx),
            Timer::Break => self.broken = true,
            calls => self.calls.fire(calls, ctx),
        }
        self.end_step(ctx);
    }

    fn on_condition(&mut self, condition: Condition) {
        self.condition = condition;
    }

    /// The operating system closes its connections: those of its callers, and its own.
    fn on_crash(&self) -> Vec<(NodeId, Msg)> {
        let delayed = self.delayed.iter().map(|(_, job)| job);
        let jobs = self.jobs.iter().map(|(_, job)| job).chain(self.queue.iter()).chain(delayed);
        let resets = jobs.map(|job| (job.from, Msg::no_connection(job.attempt, Failure::Reset)));
        let closed = self.plan.connected.iter().map(|node| (*node, Msg::Disconnect));
        resets.chain(self.calls.cancellations()).chain(closed).chain(self.news_of_exit()).collect()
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
