//! A client: it trains on rows that never leave it.

use super::config::Secure;
use super::masks::Member;
use super::message::{Change, Checkpoint, Job, Msg, SERVER, Timer};
use super::{Bug, Federation, learning};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::kit::Vector;
use std::sync::Arc;

/// Works on its latest job, and abandons it when a later one comes. It has no disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    federation: Fixed<Federation>,
    /// Its place among the clients, from 0.
    number: usize,
    job: Job,
    work: Work,
    /// Secure aggregation: its secrets, the cohort, and the survivors for which it has revealed shares.
    secrets: Option<Member>,
    cohort: Arc<[Member]>,
    survivors: Option<Arc<[NodeId]>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Work {
    Waiting,
    /// From this model.
    Training(Vector),
    /// With this change.
    Done(Vector),
}

impl Client {
    pub(super) fn new(federation: &Fixed<Federation>, number: usize) -> Self {
        Self {
            federation: federation.clone(),
            number,
            job: Job::default(),
            work: Work::Waiting,
            secrets: None,
            cohort: Arc::default(),
            survivors: None,
        }
    }

    /// Its latest job.
    pub fn job(&self) -> Job {
        self.job
    }

    pub fn is_training(&self) -> bool {
        matches!(self.work, Work::Training(_))
    }

    /// The result of its latest job, without masks.
    pub fn change(&self) -> Option<&Vector> {
        if let Work::Done(change) = &self.work { Some(change) } else { None }
    }

    fn rows(&self) -> u32 {
        self.federation.task.rows(self.number)
    }

    fn on_train(&mut self, model: Vector, cohort: Arc<[Member]>, ctx: &mut Context<Msg>) {
        let config = &self.federation.config;
        if config.secure != Secure::Off && self.secrets.is_none_or(|secrets| !cohort.contains(&secrets)) {
            return ctx.send(SERVER, Msg::Decline(self.job));
        }
        match &self.work {
            Work::Training(_) => {}
            Work::Done(change) => self.send(change, ctx),
            Work::Waiting => {
                let is_straggler = self.number + config.stragglers as usize >= self.federation.task.clients();
                let time = config.compute.distribution().draw(ctx.choose(u64::MAX));
                ctx.arm(Timer::Trained, if is_straggler { time.times(config.slowdown.into()) } else { time });
                self.work = Work::Training(model);
                self.cohort = cohort;
            }
        }
    }

    fn send(&self, change: &Vector, ctx: &mut Context<Msg>) {
        let change = match &self.secrets {
            Some(secrets) => Change::Masked(secrets.mask(change, &self.cohort, &self.federation.config)),
            None => Change::Plain(change.clone()),
        };
        ctx.send(SERVER, Msg::Update { job: self.job, change, rows: self.rows(), bytes: self.federation.bytes() });
    }

    fn on_unmask(&mut self, survivors: Arc<[NodeId]>, ctx: &mut Context<Msg>) {
        let config = &self.federation.config;
        // Answers for two different lists would give away both secrets of a client that is in only one.
        let is_consistent =
            *self.survivors.get_or_insert(survivors.clone()) == survivors || config.has(Bug::BothSecrets);
        if self.change().is_none() || !is_consistent || survivors.len() < config.min_updates as usize {
            return ctx.send(SERVER, Msg::Decline(self.job));
        }
        ctx.send(SERVER, Msg::Reveal(self.job, self.cohort.iter().map(|member| member.share(&survivors)).collect()));
    }
}

impl Actor<Msg> for Client {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let job = message.job();
        if job < self.job {
            return;
        }
        if job > self.job {
            *self = Self { job, ..Self::new(&self.federation, self.number) };
            ctx.disarm(Timer::Trained);
        }
        match message {
            Msg::Invite(_) => {
                let rows = self.rows();
                let secrets = *self.secrets.get_or_insert_with(|| Member::draw(ctx.id(), rows, ctx));
                ctx.send(SERVER, Msg::Shares(job, secrets));
            }
            Msg::Train { model, cohort, .. } => self.on_train(model, cohort, ctx),
            Msg::Poll(_) if !self.is_training() => ctx.send(SERVER, Msg::Idle(job)),
            Msg::Unmask(_, survivors) => self.on_unmask(survivors, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        let Work::Training(model) = &self.work else { return };
        let Federation { config, task } = &*self.federation;
        let mut change = learning::train(&**task, self.number, model, config);
        if self.number < config.liars as usize {
            change = change.scaled(config.lie.get());
        }
        self.send(&change, ctx);
        self.work = Work::Done(change);
    }

    fn role(&self) -> &'static str {
        if self.is_training() { "training" } else { "idle" }
    }

    fn describe(&self, _: &Checkpoint, lines: &mut StateLines) {
        lines.line("job", self.job, |words| words.shown(&self.job));
        lines.line("work", &self.work, |words| words.shown(&self.work));
    }
}
