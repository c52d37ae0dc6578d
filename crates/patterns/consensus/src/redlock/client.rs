//! A client: takes the lock, works, checks the lock, writes, and releases the lock.
//!
//! It does not use [`faultlab_scenario::kit::client`], which repeats one request to one server. Each attempt here has a new value, and goes to all.

use super::message::{Answer, Job, Msg, Round, Timer, Value};
use super::{Bug, Config, RETRIES};
use faultlab_core::actor::{Actor, Context, OpId};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    pub(super) config: Config,
    pub(super) attempt: Option<Attempt>,
}

/// One attempt to take the lock and to keep it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    pub(super) value: Value,
    pub(super) stage: Stage,
    /// The latest request, when it was sent, and the servers that have granted or refused it.
    round: Round,
    sent: LocalTime,
    granted: OrderedSet<NodeId>,
    refused: OrderedSet<NodeId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Stage {
    Asking,
    BackingOff,
    /// The lock is valid until this time on the client's monotonic clock.
    Holding(LocalTime),
}

impl Client {
    /// The value of the lock that it trusts when its monotonic clock shows this time.
    pub(super) fn holds(&self, now: LocalTime) -> Option<Value> {
        let attempt = self.attempt.as_ref()?;
        matches!(attempt.stage, Stage::Holding(until) if now < until).then_some(attempt.value)
    }

    fn broadcast(&self, message: Msg, ctx: &mut Context<Msg>) {
        for server in 0..self.config.server_count() {
            ctx.send(NodeId(server), message.clone());
        }
    }

    fn ask(&mut self, value: Value, round: Round, stage: Stage, ctx: &mut Context<Msg>) {
        let none = OrderedSet::new();
        self.attempt = Some(Attempt { value, stage, round, sent: ctx.steady(), granted: none.clone(), refused: none });
        if stage == Stage::Asking {
            self.broadcast(Msg::Set(value), ctx);
            ctx.arm(Timer::Retry, self.config.timeout);
        } else {
            self.broadcast(Msg::Extend(value, round), ctx);
        }
    }

    fn on_granted(&mut self, server: NodeId, ctx: &mut Context<Msg>) {
        let Some(attempt) = &mut self.attempt else { return };
        if !attempt.granted.insert(server) || attempt.granted.len() != self.config.quorum() {
            return;
        }
        // Each server began the TTL at some time after the request was sent. Counting from then is safe.
        let now = ctx.steady();
        let start = if self.config.bug == Some(Bug::IgnoresElapsed) { now } else { attempt.sent };
        let drift_allowance = self.config.ttl / 100;
        let until = start + (self.config.ttl - drift_allowance);
        match attempt.stage {
            Stage::Asking if now < until => {
                attempt.stage = Stage::Holding(until);
                ctx.disarm(Timer::Retry);
                ctx.arm(Timer::Check, self.config.work);
                if self.config.watchdog {
                    ctx.arm(Timer::Watchdog, self.config.ttl / 3);
                }
            }
            Stage::Asking => self.back_off(ctx),
            // An extension counts only while the lock is valid. After that another client may have had it.
            Stage::Holding(old) if now < old => attempt.stage = Stage::Holding(until),
            _ => {}
        }
    }

    fn on_refused(&mut self, server: NodeId, ctx: &mut Context<Msg>) {
        let Some(attempt) = &mut self.attempt else { return };
        attempt.refused.insert(server);
        if attempt.stage == Stage::Asking && attempt.refused.len() >= self.config.quorum() {
            self.back_off(ctx);
        }
    }

    fn back_off(&mut self, ctx: &mut Context<Msg>) {
        let Some(attempt) = &mut self.attempt else { return };
        let value = attempt.value;
        attempt.stage = Stage::BackingOff;
        // To all servers: one that has not answered may have set the key.
        self.broadcast(Msg::Delete(value), ctx);
        ctx.arm(Timer::Retry, self.config.retry);
    }

    fn finish(&mut self, answer: Answer, ctx: &mut Context<Msg>) {
        let Some(Attempt { value, .. }) = self.attempt.take() else { return };
        ctx.disarm(Timer::Watchdog);
        ctx.reply(value.op, answer);
        self.broadcast(Msg::Delete(value), ctx);
    }
}

impl Actor<Msg> for Client {
    fn on_op(&mut self, op: OpId, _: Job, ctx: &mut Context<Msg>) {
        if self.attempt.is_some() {
            return ctx.reply(op, Answer::Busy);
        }
        self.ask(Value { client: ctx.id(), op, attempt: 1 }, 0, Stage::Asking, ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let awaited = self.attempt.as_ref().map(|attempt| (attempt.value, attempt.round));
        match message {
            Msg::Ok(value, round) if awaited == Some((value, round)) => self.on_granted(from, ctx),
            Msg::Nil(value, round) if awaited == Some((value, round)) => self.on_refused(from, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Some(Attempt { value, stage, round, .. }) = self.attempt else { return };
        let is_valid = self.holds(ctx.steady()).is_some();
        match timer {
            Timer::Retry if stage == Stage::Asking => self.back_off(ctx),
            Timer::Retry => {
                ctx.count(RETRIES, 1);
                self.ask(Value { attempt: value.attempt + 1, ..value }, 0, Stage::Asking, ctx);
            }
            Timer::Watchdog if is_valid => {
                self.ask(value, round + 1, stage, ctx);
                ctx.arm(Timer::Watchdog, self.config.ttl / 3);
            }
            Timer::Check if !is_valid => self.finish(Answer::Expired, ctx),
            Timer::Check if !self.config.gap.is_zero() => ctx.arm(Timer::Write, self.config.gap),
            Timer::Check | Timer::Write => self.finish(Answer::Written, ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }
}
