//! A worker: asks for a message, processes it, and tells the broker how that went.

use super::message::{BROKER, Kind, MessageId, Msg, Timer, Write};
use super::{Bug, Config, PROCESSED};
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::NodeId;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    pub(super) id: MessageId,
    will_fail: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Worker {
    config: Config,
    pub(super) attempt: Option<Attempt>,
}

impl Worker {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), attempt: None }
    }
}

impl Actor<Msg> for Worker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.on_timer(Timer::Poll, ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Deliver { id, job, delivery } = message else { unreachable!("workers receive only deliveries") };
        // A busy worker ignores a delivery. The visibility timeout brings that message back.
        if self.attempt.is_some() {
            return;
        }
        if self.config.bug == Some(Bug::AckBeforeWork) {
            ctx.send(BROKER, Msg::Ack { id });
        }
        let will_fail = job.kind == Kind::Poison || (job.kind == Kind::Flaky && delivery == 1);
        self.attempt = Some(Attempt { id, will_fail });
        ctx.disarm(Timer::Poll);
        ctx.arm(Timer::Work, self.config.work);
        if !self.config.extend_every.is_zero() {
            ctx.arm(Timer::Extend, self.config.extend_every);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Extend {
            let Some(Attempt { id, .. }) = self.attempt else { return };
            ctx.send(BROKER, Msg::Extend { id });
            return ctx.arm(Timer::Extend, self.config.extend_every);
        }
        // Of the other timers only one runs at a time: `Work` during an attempt, and `Poll` between two.
        match self.attempt.take() {
            None => ctx.send(BROKER, Msg::Receive),
            Some(Attempt { id, will_fail: true }) => ctx.send(BROKER, Msg::Nack { id }),
            Some(Attempt { id, will_fail: false }) => {
                ctx.count(PROCESSED, 1);
                // The acknowledgement waits until the effect is durable.
                ctx.write(Write::Process(id));
                ctx.send(BROKER, Msg::Ack { id });
            }
        }
        ctx.arm(Timer::Poll, self.config.request_timeout);
    }

    fn role(&self) -> &'static str {
        "worker"
    }
}
