//! A producer turns operations into records, and answers when all of them are acknowledged.
//!
//! `sender` makes and repeats the batches. `transaction` has the steps before and after them, if operations are transactions.

mod sender;
mod transaction;

use super::protocol::disk::Disk;
use super::protocol::metadata::Routes;
use super::protocol::records::Batch;
use super::protocol::{Msg, Offset, Timer, words};
use super::{Answer, Config, Op};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use sender::Sender;
use std::collections::VecDeque;
use std::sync::Arc;
use transaction::Stage;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Producer {
    config: Arc<Config>,
    sender: Sender,
    open: OrderedMap<OpId, Pending>,
    pub(super) session: Option<OpId>,
    /// How far the transaction of the oldest operation is.
    stage: Stage,
}

/// An operation that is not answered yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Pending {
    op: Op,
    deadline: LocalTime,
    /// How many of its records are not acknowledged.
    missing: usize,
    /// The offset of its first record.
    offset: Option<Offset>,
}

impl Producer {
    pub(super) fn new(config: &Arc<Config>, node: NodeId) -> Self {
        let sender = Sender::new(config, config.producer_id(node));
        Self { config: config.clone(), sender, open: OrderedMap::new(), session: None, stage: Stage::Beginning }
    }

    /// The batches that wait for an acknowledgement, by partition.
    pub(super) fn in_flight(&self) -> impl Iterator<Item = &VecDeque<Batch>> {
        self.sender.in_flight()
    }

    pub(super) fn routes(&self) -> &Routes {
        &self.sender.routes
    }

    pub(super) fn oldest(&self) -> Option<(OpId, Op)> {
        self.open.first_key_value().map(|(id, pending)| (*id, pending.op))
    }

    /// Sets the timer for the oldest operation.
    fn watch(&self, ctx: &mut Context<Msg>) {
        match self.open.first_key_value() {
            Some((_, oldest)) => ctx.arm(Timer::GiveUp, oldest.deadline.since(ctx.steady())),
            None => ctx.disarm(Timer::GiveUp),
        }
    }

    fn answer(&mut self, id: OpId, answer: Answer, ctx: &mut Context<Msg>) {
        self.open.remove(&id);
        ctx.reply(id, answer);
    }

    /// Credits the batches that the sender has finished to their operations.
    fn collect(&mut self, ctx: &mut Context<Msg>) {
        while let Some((batch, offset)) = self.sender.done.pop() {
            for (place, record) in (0..).zip(batch.records()) {
                let Some(pending) = self.open.get_mut(&record.op) else { continue };
                if record.key == pending.op.keys().start {
                    pending.offset = offset.map(|offset| offset + place);
                }
                pending.missing -= 1;
                match (pending.missing, pending.offset) {
                    (0, _) if self.config.transactions => self.end_transaction(ctx),
                    (0, Some(offset)) => self.answer(record.op, Answer::Written { offset }, ctx),
                    (0, None) => self.answer(record.op, Answer::Sent, ctx),
                    _ => {}
                }
            }
            self.watch(ctx);
        }
    }

    /// Batches in flight are still repeated, so that the sequence numbers have no gap.
    fn give_up(&mut self, ctx: &mut Context<Msg>) {
        let Some((id, op)) = self.oldest() else { return };
        let unsent = self.sender.withdraw(id) == op.keys().len();
        self.answer(id, if unsent { Answer::Failed } else { Answer::Unknown }, ctx);
        self.watch(ctx);
    }
}

impl Actor<Msg> for Producer {
    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        if self.open.len() >= self.config.buffer as usize {
            return ctx.reply(id, Answer::Failed);
        }
        let deadline = ctx.steady() + self.config.delivery_timeout;
        let first = self.open.is_empty();
        self.open.insert(id, Pending { op, deadline, missing: op.keys().len(), offset: None });
        if first {
            self.watch(ctx);
        }
        if !self.config.transactions {
            // Operation numbers ascend, so the first one after a start is above all earlier epochs.
            if self.sender.epoch().is_none() {
                self.sender.reset(Some(id.0));
            }
            self.sender.submit(id, op, ctx);
            self.collect(ctx);
        } else if first {
            self.request_step(ctx);
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Produced { partition, batch, result } => self.sender.on_produced(partition, batch, result, ctx),
            Msg::Metadata(metadata) => self.sender.on_metadata(metadata, ctx),
            Msg::Status { session, epoch, open, committed } if self.session == Some(session) => {
                self.on_status(epoch, open, committed, ctx)
            }
            Msg::Fenced { session } if self.session == Some(session) => self.on_fenced(ctx),
            _ => {}
        }
        self.collect(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Linger(partition) => self.sender.on_linger(partition, ctx),
            Timer::Retry(partition) => self.sender.on_retry(partition, ctx),
            Timer::Step => self.request_step(ctx),
            Timer::GiveUp if self.config.transactions => self.abandon_session(ctx),
            Timer::GiveUp => self.give_up(ctx),
            _ => {}
        }
        self.collect(ctx);
    }

    fn role(&self) -> &'static str {
        "producer"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let mut lines = vec![Line::new("open operations", self.open.len().to_string())];
        let step = self.oldest().filter(|_| self.config.transactions).map(|(_, op)| self.step(op));
        lines.extend(step.map(|step| Line::new("last request", step.to_string())));
        for (partition, batches) in self.sender.in_flight().enumerate().filter(|(_, batches)| !batches.is_empty()) {
            let ids: Vec<_> = batches.iter().map(|batch| batch.id).collect();
            lines.push(Line::new(format!("in flight to t-{partition}"), words::tail(&ids)));
        }
        lines
    }
}
