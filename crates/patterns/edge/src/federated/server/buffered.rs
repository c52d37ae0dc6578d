//! Asynchronous training as in FedBuff: a fixed number of clients is always busy, and a full buffer makes a new model.

use super::{Requests, checkpoint, has_rows, restore, select};
use crate::federated::learning::aggregate;
use crate::federated::message::{Change, Checkpoint, Job, Msg, Timer};
use crate::federated::{Federation, LATE_UPDATES, STALENESS};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::kit::Vector;
use std::sync::Arc;

/// A server that waits for no client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Buffered {
    federation: Fixed<Federation>,
    requests: Requests,
    /// How many jobs it has given out.
    turns: u64,
    /// The updates in the buffer: whose they are, and their discounted changes with their rows.
    used: Vec<(NodeId, Job)>,
    buffer: Vec<(Vector, u32)>,
}

impl Buffered {
    pub(in crate::federated) fn new(federation: &Fixed<Federation>) -> Self {
        Self {
            federation: federation.clone(),
            requests: Requests::default(),
            turns: 0,
            used: Vec::new(),
            buffer: Vec::new(),
        }
    }

    /// Gives the present model to idle clients until enough of them train.
    fn assign(&mut self, ctx: &mut Context<Msg>) {
        if self.federation.is_finished(ctx.disk()) {
            return self.requests.0.clear();
        }
        let idle = self.federation.clients().filter(|client| !self.requests.0.contains_key(client)).collect();
        for client in select(idle, self.federation.per_round() - self.requests.0.len(), ctx) {
            self.turns += 1;
            let job = Job { round: ctx.disk().round, turn: self.turns };
            let model = ctx.disk().model.clone();
            self.requests.ask(
                client,
                Msg::Train { job, model, cohort: Arc::default(), bytes: self.federation.bytes() },
                ctx,
            );
            ctx.arm(Timer::Expire(client), self.federation.config.deadline);
        }
    }

    fn on_update(&mut self, from: NodeId, job: Job, change: &Vector, rows: u32, ctx: &mut Context<Msg>) {
        let config = &self.federation.config;
        let staleness = ctx.disk().round - job.round;
        if staleness > config.max_staleness.into() {
            return ctx.count(LATE_UPDATES, 1);
        }
        ctx.count(STALENESS, staleness);
        let discount = libm::pow(1.0 + staleness as f64, -config.staleness_discount.get());
        self.used.push((from, job));
        self.buffer.push((change.scaled(discount), rows));
        if config.buffer == Some(self.buffer.len() as u32) {
            let buffer = std::mem::take(&mut self.buffer);
            let has_mean = has_rows(buffer.iter().map(|(_, rows)| *rows), &self.federation);
            checkpoint(has_mean.then(|| aggregate(&buffer, config)), std::mem::take(&mut self.used), ctx);
        }
    }
}

impl Actor<Msg> for Buffered {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        restore(&self.federation, ctx);
        self.assign(ctx);
        ctx.arm(Timer::Retry, self.federation.config.retry);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Update { job, change: Change::Plain(change), rows, .. } if self.requests.open(from, job).is_some() => {
                self.requests.0.remove(&from);
                ctx.disarm(Timer::Expire(from));
                self.on_update(from, job, &change, rows, ctx);
                self.assign(ctx);
            }
            Msg::Update { .. } => ctx.count(LATE_UPDATES, 1),
            Msg::Idle(job) => self.requests.repeat(from, job, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Timer::Expire(client) = timer else { return self.requests.retry(&self.federation, ctx) };
        self.requests.0.remove(&client);
        self.assign(ctx);
    }

    fn role(&self) -> &'static str {
        "server"
    }

    fn describe(&self, checkpoint: &Checkpoint, lines: &mut StateLines) {
        lines.number("buffered", self.buffer.len() as u64);
        self.requests.describe(checkpoint, lines);
    }
}
