//! The client: asks its coordinator for one deal after the other.

use super::config::Config;
use super::disk::Write;
use super::message::{Answer, Msg, Timer};
use super::txn::Serial;
use super::{GIVEN_UP, RETRIES};
use crate::business::Deal;
use faultlab_core::actor::{Actor, Context, OpId};
use faultlab_core::engine::{NodeId, Span};
use std::collections::VecDeque;

/// How many deals may wait for their turn; more are given up at once.
const MOST_WAITING: usize = 100;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    coordinator: NodeId,
    retry: Span,
    give_up: Span,
    /// How often the coordinator has started, as far as this client knows.
    epoch: u32,
    asked: u32,
    open: Option<Open>,
    waiting: VecDeque<(OpId, Deal)>,
}

/// The deal that waits for its answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    op: OpId,
    serial: Serial,
    deal: Deal,
    /// Whether the coordinator has restarted since it was asked for first.
    anew: bool,
}

impl Client {
    /// A client of this coordinator. Another would not recognize a request that is sent again.
    pub fn new(coordinator: NodeId, config: &Config) -> Self {
        Self {
            coordinator,
            retry: config.retry,
            give_up: config.give_up,
            epoch: 1,
            asked: 0,
            open: None,
            waiting: VecDeque::new(),
        }
    }

    /// The operation that it carries out, and the number of its request: for properties.
    pub fn latest(&self) -> Option<(OpId, Serial)> {
        self.open.as_ref().map(|open| (open.op, open.serial))
    }

    fn begin(&mut self, ctx: &mut Context<Msg>) {
        if self.open.is_some() {
            return;
        }
        let Some((op, deal)) = self.waiting.pop_front() else { return };
        self.asked += 1;
        self.open = Some(Open { op, serial: Serial::new(ctx.disk().boots, self.asked), deal, anew: false });
        self.ask(ctx);
    }

    fn ask(&self, ctx: &mut Context<Msg>) {
        let Some(Open { serial, deal, .. }) = &self.open else { return };
        ctx.send(self.coordinator, Msg::Begin { serial: *serial, epoch: self.epoch, deal: deal.clone() });
        ctx.arm(Timer::Retry, self.retry);
    }

    fn finish(&mut self, answer: Answer, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.take() else { return };
        let answer = match answer {
            // The coordinator may have said so before it restarted, and what was begun anew may still be committed.
            Answer::Aborted(_) if open.anew => Answer::Unknown,
            answer => answer,
        };
        ctx.disarm(Timer::Retry);
        ctx.disarm(Timer::GiveUp(open.op));
        ctx.reply(open.op, answer);
        self.begin(ctx);
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let open = self.open.as_ref().map(|open| open.serial);
        match message {
            Msg::End { serial, answer } if open == Some(serial) => self.finish(answer, ctx),
            // True for every later request, also if this one was given up meanwhile.
            Msg::Restarted { serial, epoch } if epoch > self.epoch => {
                self.epoch = epoch;
                self.open.iter_mut().for_each(|open| open.anew = true);
                if open == Some(serial) {
                    self.ask(ctx);
                }
            }
            // Answers that come twice, or after the client has given up.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Retry => {
                ctx.count(RETRIES, 1);
                self.ask(ctx);
            }
            Timer::GiveUp(op) => {
                ctx.count(GIVEN_UP, 1);
                if self.open.as_ref().is_some_and(|open| open.op == op) {
                    return self.finish(Answer::Unknown, ctx);
                }
                self.waiting.retain(|(waiting, _)| *waiting != op);
                ctx.reply(op, Answer::Unknown);
            }
            Timer::Coordinate(_) | Timer::Participate(_) => {}
        }
    }

    fn on_op(&mut self, id: OpId, deal: Deal, ctx: &mut Context<Msg>) {
        if self.waiting.len() >= MOST_WAITING {
            return ctx.reply(id, Answer::Unknown);
        }
        ctx.arm(Timer::GiveUp(id), self.give_up);
        self.waiting.push_back((id, deal));
        self.begin(ctx);
    }

    fn role(&self) -> &'static str {
        "client"
    }
}
