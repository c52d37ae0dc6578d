//! A job queue whose workers may crash.
//!
//! The queue hands a job to a worker and hides it for a while: the *visibility timeout*. If the worker reports in time that it is done, the queue
//! deletes the job. If not, the worker has probably crashed, and another one gets the job. So no job is lost, but a slow worker and its successor may
//! both do it. Here a job is a payment, and the bank must therefore remember what it has paid.
//!
//! The system is a value with two fields, and each of them can be wrong:
//!
//! - `keeps: false` deletes a job when it is handed out. A worker that crashes takes it along.
//! - `remembers: false` is a bank that pays whenever it is asked.
//!
//! `cargo test --example job_queue` tests all three versions, and `cargo run --example job_queue` shows how money is paid twice.

use faultlab::check::{Findings, Property};
use faultlab::engine::trace::RecordId;
use faultlab::explore::mix::Mix;
use faultlab::prelude::*;
use faultlab::scenario::{Class, read_debug};
use faultlab::sim::workload::{Pace, Workload};
use faultlab::testing::service::{Asking, Client, Service};
use std::collections::{BTreeMap, BTreeSet};

const QUEUE: NodeId = NodeId(0);
const BANK: NodeId = NodeId(1);
#[cfg(test)]
const FIRST_WORKER: NodeId = NodeId(2);

/// Longer than a job takes, but a worker can be paused or cut off for longer.
const VISIBILITY: Span = Span::from_millis(200);

/// A job has the number of the operation that submitted it.
type Job = u64;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    /// A client submits a job, and hears that the queue has it.
    Submit(OpId),
    Answer(OpId, Ret),
    /// A worker asks for a job, gets one, and reports that it is done.
    Take,
    Do(Job),
    Done(Job),
    /// To do a job is to have the bank pay it.
    Pay(Job),
    Paid(Job),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    /// Of a client: no answer came.
    Patience,
    /// Of the queue: this job is visible again.
    Visible(Job),
    /// Of a worker: ask for a job; this one is prepared.
    Ask,
    Prepared(Job),
}

/// What clients do: submit a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Deserialize)]
struct Submit;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Ret {
    Accepted,
    NoAnswer,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Disk {
    /// Of the queue: all jobs that it ever accepted, and those that it still has.
    accepted: BTreeSet<Job>,
    open: BTreeSet<Job>,
    /// Of the bank: how often it paid for a job.
    paid: BTreeMap<Job, u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Write {
    Accept(Job),
    Delete(Job),
    Pay(Job),
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match *write {
            // The network may deliver a request again when the job is long done.
            Write::Accept(job) => {
                if self.accepted.insert(job) {
                    self.open.insert(job);
                }
            }
            Write::Delete(job) => {
                self.open.remove(&job);
            }
            Write::Pay(job) => *self.paid.entry(job).or_default() += 1,
        }
    }
}

protocol!(Msg { Timer = Timer, Op = Submit, Ret = Ret, Disk = Disk });

impl Service for Msg {
    const PATIENCE: Timer = Timer::Patience;
    const NO_ANSWER: Ret = Ret::NoAnswer;

    fn ask(id: OpId, _: Submit) -> Self {
        Self::Submit(id)
    }

    fn answer(self) -> Option<(OpId, Ret)> {
        if let Self::Answer(id, ret) = self { Some((id, ret)) } else { None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Queue {
    keeps: bool,
    /// The jobs that workers have. A crash forgets them, and then all jobs are visible.
    hidden: BTreeSet<Job>,
}

impl Actor<Msg> for Queue {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Submit(id) => {
                ctx.write(Write::Accept(id.0));
                ctx.send(from, Msg::Answer(id, Ret::Accepted));
            }
            Msg::Take => {
                let Some(job) = ctx.disk().open.difference(&self.hidden).next().copied() else { return };
                if self.keeps {
                    self.hidden.insert(job);
                    ctx.arm(Timer::Visible(job), VISIBILITY);
                } else {
                    ctx.write(Write::Delete(job));
                }
                ctx.send(from, Msg::Do(job));
            }
            Msg::Done(job) => ctx.write(Write::Delete(job)),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, _: &mut Context<Msg>) {
        if let Timer::Visible(job) = timer {
            self.hidden.remove(&job);
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Bank {
    remembers: bool,
}

impl Actor<Msg> for Bank {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Pay(job) = message else { return };
        if !self.remembers || !ctx.disk().paid.contains_key(&job) {
            ctx.write(Write::Pay(job));
        }
        ctx.send(from, Msg::Paid(job));
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Worker {
    job: Option<Job>,
}

impl Actor<Msg> for Worker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Ask, Span::from_millis(10)..=Span::from_millis(30));
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Prepared(job) => ctx.send(BANK, Msg::Pay(job)),
            _ => {
                ctx.send(QUEUE, Msg::Take);
                // If no job comes, or the bank does not answer, the worker asks for another one.
                ctx.arm(Timer::Ask, VISIBILITY);
            }
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Do(job) => {
                self.job = Some(job);
                ctx.arm(Timer::Prepared(job), Span::from_millis(5)..=Span::from_millis(50));
            }
            Msg::Paid(job) => {
                self.job = None;
                ctx.send(QUEUE, Msg::Done(job));
                ctx.arm(Timer::Ask, Span::from_millis(1));
            }
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "worker"
    }
}

const ONCE: Property = Property::always("paid-once", "No job is paid twice", "The money is gone.");

/// Notes after which event the bank had paid for a job.
#[derive(Default)]
struct Payments {
    paid: BTreeMap<Job, RecordId>,
}

impl Monitor<Msg> for Payments {
    fn claims(&self) -> Vec<Property> {
        vec![ONCE]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for write in world.became_confirmed(BANK) {
            let Write::Pay(job) = write else { continue };
            if let Some(earlier) = self.paid.insert(*job, world.last_record()) {
                // The two payments contradict each other, so the story tells what led to both.
                findings.broken_against(ONCE.name, earlier, format!("the bank has paid job {job} twice"));
            }
        }
    }
}

/// The whole system. Its fields say which version of it is tested.
struct JobQueue {
    /// Whether the queue keeps a job until it is done.
    keeps: bool,
    /// Whether the bank remembers what it has paid.
    remembers: bool,
}

const RIGHT: JobQueue = JobQueue { keeps: true, remembers: true };

impl System for JobQueue {
    type Protocol = Msg;

    const NAME: &'static str = "job-queue";
    const ROLES: &'static [&'static str] = &["worker"];

    fn cluster(&self) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.server("queue", Queue { keeps: self.keeps, hidden: BTreeSet::new() });
        cluster.server("bank", Bank { remembers: self.remembers });
        for number in 1..=3 {
            cluster.server(format!("w{number}"), Worker::default());
        }
        cluster.client("c1", Client::of(QUEUE));
        cluster
    }

    fn load(&self) -> (Box<dyn Workload<Msg>>, Pace) {
        (Box::new(Asking(|_, _, _: &mut _| Submit)), Pace::Closed { think: Span::from_millis(50).into() })
    }

    fn read_op(text: &str) -> Result<Submit, String> {
        read_debug(text)
    }

    /// Safety: nothing bad happens.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::<Payments>::default()]
    }

    /// Liveness: what should have happened in the end, and has not. A scenario with `[expect] settle` asks for it.
    fn unsettled(world: &World<Msg>, _: &[NodeId]) -> Vec<(NodeId, String)> {
        let paid = &world.node(BANK).disk().paid;
        let accepted = world.node(QUEUE).disk().accepted.iter();
        let waits = |job: &Job| (QUEUE, format!("has accepted job {job}, which was never paid"));
        accepted.filter(|job| !paid.contains_key(job)).map(waits).collect()
    }
}

/// Workers crash. In the last two seconds all servers work, clients submit nothing, and every job must be done.
const CRASHES: &str = "
    duration = '5s'
    [[fault]]
    at    = '100ms'
    for   = '300ms'
    every = '500ms'
    until = '3s'
    crash = { role = 'worker', random = 1 }
    [expect]
    settle = { within = '2s', core = 'all' }
";

fn crashes(system: JobQueue) -> Test {
    Test::system(system).scenario(CRASHES).mix(Mix::only(Class::Written))
}

fn main() {
    println!("{}", crashes(JobQueue { keeps: false, ..RIGHT }).must_break("core-settles"));
}

#[test]
fn every_job_is_paid_once_whatever_happens() {
    Test::system(RIGHT).scenario("duration = '2s'").seeds(500).check();
}

#[test]
fn every_job_is_paid_in_the_end_although_workers_crash() {
    crashes(RIGHT).seeds(200).check();
}

/// The memory of the bank would hide a queue that gives a job to all workers.
#[test]
fn without_faults_every_job_is_accepted_and_goes_to_one_worker() {
    let answered = |world: &mut World<Msg>| {
        assert!(!world.run_until(|world| world.stats().unknown > 0), "the client got no answer");
    };
    Test::system(JobQueue { remembers: false, ..RIGHT }).drive(answered).seeds(10).check();
}

#[test]
fn a_job_that_is_deleted_when_it_is_handed_out_can_be_lost() {
    crashes(JobQueue { keeps: false, ..RIGHT }).must_break("core-settles");
}

#[test]
fn a_bank_without_memory_pays_twice() {
    Test::system(JobQueue { remembers: false, ..RIGHT }).scenario("duration = '5s'").must_break("paid-once");
}

/// The moment matters: the worker has the job, and has not paid yet.
#[test]
fn another_worker_does_the_job_of_one_that_crashed() {
    fn job(world: &World<Msg>) -> Option<Job> {
        world.actor::<Worker>(FIRST_WORKER).and_then(|worker| worker.job)
    }
    let crash_with_a_job = |world: &mut World<Msg>| {
        assert!(world.run_until(|world| job(world).is_some()), "w1 never got a job");
        let job = job(world).unwrap_or_default();
        world.crash(FIRST_WORKER);
        assert!(world.run_until(|world| world.node(BANK).disk().paid.contains_key(&job)), "job {job} is lost");
    };
    Test::system(RIGHT).scenario("duration = '5s'").drive(crash_with_a_job).seeds(200).check();
    let lossy = JobQueue { keeps: false, ..RIGHT };
    let broken = Test::system(lossy).scenario("duration = '5s'").drive(crash_with_a_job).must_break("test-assertions");
    assert!(broken.card.contains("is lost"), "{broken}");
}
