//! The broker of a queue: an instance that stores each request as a message, answers at once, and delivers the message later.
//!
//! A delivery is a call of the consumer. A message stays in the backlog until a delivery has succeeded, so it may be worked on twice.

use super::{Instance, Purpose};
use crate::calls::Need;
use crate::context::{Aside, Served};
use crate::message::{Asked, Msg, Status, Timer};
use crate::slab::{Slab, SlabKey};
use crate::{CONSUMED, DEAD_LETTERS, ENQUEUED, REDELIVERED, REFUSED};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, Span};
use std::collections::VecDeque;

/// The rules of a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Delivery {
    pub(crate) capacity: u32,
    /// How many messages each instance of the consumer has at a time.
    pub(crate) prefetch: u32,
    pub(crate) redeliver_after: Span,
    /// After how many failed deliveries a message is given up.
    pub(crate) deliveries: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Message {
    stored: LocalTime,
    asked: Asked,
    /// The request that brought it, for the spans of a trace.
    part_of: Aside<Served>,
    failures: u32,
}

/// What has happened to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Fate {
    Stored,
    Consumed,
    DeadLetter,
}

/// The messages of a queue that no consumer has finished.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Backlog {
    rules: Delivery,
    /// Oldest first.
    ready: VecDeque<Message>,
    delivering: Slab<Message>,
    /// How many of them have failed before, for monitors.
    pub(crate) redelivering: usize,
    /// Those whose delivery has failed, each with the time of the next.
    failed: VecDeque<(LocalTime, Message)>,
    /// What happened in the last step, for monitors: when each message was stored, and its fate.
    pub(crate) fates: Vec<(LocalTime, Fate)>,
}

impl Backlog {
    pub(super) fn new(rules: Delivery) -> Self {
        Self {
            rules,
            ready: VecDeque::new(),
            delivering: Slab::default(),
            redelivering: 0,
            failed: VecDeque::new(),
            fates: Vec::new(),
        }
    }

    pub(super) fn clear(&mut self) {
        *self = Self { fates: std::mem::take(&mut self.fates), ..Self::new(self.rules) };
    }

    /// How many messages there are, those that a consumer works on included.
    pub fn messages(&self) -> usize {
        self.ready.len() + self.delivering.len() + self.failed.len()
    }

    /// If most messages wait for another delivery: how long each does.
    pub(crate) fn mostly_waits(&self) -> Option<Span> {
        (self.failed.len() * 2 > self.messages()).then_some(self.rules.redeliver_after)
    }

    /// How long the oldest message has been here.
    pub fn age(&self, now: LocalTime) -> Span {
        let delivering = self.delivering.iter().map(|(_, message)| message);
        let failed = self.failed.iter().map(|(_, message)| message);
        let oldest = self.ready.front().into_iter().chain(delivering).chain(failed).map(|message| message.stored).min();
        oldest.map_or(Span::ZERO, |stored| now.since(stored))
    }

    /// How long the next message to be delivered has been here. Unlike [`age`](Self::age), it is cheap enough for each step.
    pub(crate) fn age_of_next(&self, now: LocalTime) -> Span {
        self.ready.front().map_or(Span::ZERO, |message| now.since(message.stored))
    }

    fn delivered(&mut self, id: SlabKey, status: Status, ctx: &mut Context<Msg>) {
        let mut message = self.delivering.take(id).expect("a delivery ends once");
        self.redelivering -= usize::from(message.failures > 0);
        if status == Status::Ok {
            self.fates.push((message.stored, Fate::Consumed));
            return ctx.count(CONSUMED, 1);
        }
        // A consumer that refuses a message has not tried it.
        message.failures += u32::from(status != Status::Refused);
        if message.failures >= self.rules.deliveries {
            self.fates.push((message.stored, Fate::DeadLetter));
            return ctx.count(DEAD_LETTERS, 1);
        }
        if self.failed.is_empty() {
            ctx.arm(Timer::Redeliver, self.rules.redeliver_after);
        }
        self.failed.push_back((ctx.steady() + self.rules.redeliver_after, message));
    }

    /// Puts the failed messages whose wait is over back in their places.
    pub(super) fn redeliver(&mut self, ctx: &mut Context<Msg>) {
        while let Some((due, message)) = self.failed.front().copied() {
            if due > ctx.steady() {
                return ctx.arm(Timer::Redeliver, due.since(ctx.steady()));
            }
            ctx.count(REDELIVERED, 1);
            self.failed.pop_front();
            let place = self.ready.partition_point(|other| other.stored <= message.stored);
            self.ready.insert(place, message);
        }
    }
}

impl Instance {
    /// Stores a request as a message, and answers it.
    pub(super) fn store(&mut self, id: SlabKey, ctx: &mut Context<Msg>) {
        let (Some(backlog), Some(job)) = (&mut self.backlog, self.jobs.get(id)) else { return };
        if backlog.messages() >= backlog.rules.capacity as usize {
            ctx.count(REFUSED, 1);
            return self.answer(id, Status::Refused, ctx);
        }
        let part_of = Aside((job.from, job.attempt.number));
        backlog.ready.push_back(Message { stored: ctx.steady(), asked: job.asked, part_of, failures: 0 });
        backlog.fates.push((ctx.steady(), Fate::Stored));
        ctx.count(ENQUEUED, 1);
        self.answer(id, Status::Ok, ctx);
    }

    /// Takes in the deliveries that have ended, and begins as many as the consumers have room for.
    #[inline(never)]
    pub(super) fn deliver(&mut self, ctx: &mut Context<Msg>) {
        let Some(backlog) = &mut self.backlog else { return };
        let step = self.plan.endpoints[0].stages[0][0];
        loop {
            while let Some((purpose, status)) = self.calls.next_ended() {
                backlog.delivered(purpose.job, status, ctx);
            }
            let consumers = self.calls.routes[step.route as usize].usable().len();
            if backlog.delivering.len() >= consumers.saturating_mul(backlog.rules.prefetch as usize) {
                return;
            }
            let Some(message) = backlog.ready.pop_front() else { return };
            backlog.redelivering += usize::from(message.failures > 0);
            let asked = Asked { endpoint: step.endpoint, ..message.asked };
            let need = Need { route: step.route, asked, until: LocalTime::from_nanos(u64::MAX) };
            self.calls.serving = Aside(Some(message.part_of.0));
            self.calls.begin(need, Purpose { job: backlog.delivering.add(message), optional: false }, ctx);
        }
    }
}
