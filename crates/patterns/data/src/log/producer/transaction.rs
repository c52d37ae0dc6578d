//! A transactional producer carries out one operation at a time: it names the partitions, writes, and asks for the commit.
//!
//! It repeats its last request until the coordinator reports the next epoch. So it also learns of an abort that it did not ask for.

use super::Producer;
use crate::log::protocol::{Epoch, Msg, Step, Timer};
use crate::log::{Answer, FENCED, Op};
use faultlab_core::actor::Context;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Stage {
    Beginning,
    Writing,
    Ending,
}

impl Producer {
    pub(super) fn step(&self, op: Op) -> Step {
        match (self.sender.epoch(), self.stage) {
            (None, _) => Step::Init,
            (Some(epoch), Stage::Ending) => Step::End { epoch, commit: matches!(op, Op::Send { .. }) },
            (Some(epoch), _) => {
                Step::Begin { epoch, partitions: op.keys().map(|key| self.config.partition_of(key)).collect() }
            }
        }
    }

    pub(super) fn request_step(&mut self, ctx: &mut Context<Msg>) {
        let Some((id, op)) = self.oldest() else { return };
        let session = *self.session.get_or_insert(id);
        ctx.send(self.config.coordinator(), Msg::Transact { session, step: self.step(op) });
        ctx.arm(Timer::Step, self.config.request_timeout);
    }

    pub(super) fn on_status(&mut self, epoch: Epoch, open: bool, committed: bool, ctx: &mut Context<Msg>) {
        let Some((id, op)) = self.oldest() else { return };
        match self.sender.epoch() {
            None => {
                self.sender.reset(Some(epoch));
                self.request_step(ctx);
            }
            Some(own) if own < epoch => {
                let aborted = if matches!(op, Op::Abort { .. }) { Answer::Aborted } else { Answer::Failed };
                self.finish(if committed { Answer::Committed } else { aborted }, Some(epoch), ctx);
            }
            Some(own) if own == epoch && open && self.stage == Stage::Beginning => {
                self.stage = Stage::Writing;
                self.sender.submit(id, op, ctx);
            }
            Some(_) => {}
        }
    }

    /// All records of the transaction are acknowledged.
    pub(super) fn end_transaction(&mut self, ctx: &mut Context<Msg>) {
        self.stage = Stage::Ending;
        self.request_step(ctx);
    }

    pub(super) fn on_fenced(&mut self, ctx: &mut Context<Msg>) {
        ctx.count(FENCED, 1);
        self.abandon_session(ctx);
    }

    /// The next operation opens a new session, as an application does that replaces its producer.
    pub(super) fn abandon_session(&mut self, ctx: &mut Context<Msg>) {
        self.session = None;
        self.finish(if self.stage == Stage::Ending { Answer::Unknown } else { Answer::Failed }, None, ctx);
    }

    fn finish(&mut self, answer: Answer, next: Option<Epoch>, ctx: &mut Context<Msg>) {
        if let Some((id, _)) = self.oldest() {
            self.answer(id, answer, ctx);
        }
        // A Kafka producer has one open transaction, so the next has waited in the application. `delivery.timeout.ms` counts only from
        // `send()`. If the wait counted too, each transaction of an overloaded producer would begin too late to finish.
        if let Some(waiting) = self.open.values_mut().next() {
            waiting.deadline = ctx.steady() + self.config.delivery_timeout;
        }
        self.stage = Stage::Beginning;
        self.sender.reset(next);
        self.watch(ctx);
        self.request_step(ctx);
    }
}
