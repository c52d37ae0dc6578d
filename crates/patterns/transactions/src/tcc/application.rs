//! An application: sends a try to every participant, then asks the manager to confirm or to cancel.
//!
//! It is a client of the simulation. It calls the participants itself, as dtm's applications do, and the manager finishes the
//! transactions that it begins. If the application crashes in between, the manager cancels.

use super::bugs::Bug;
use super::config::Config;
use super::disk::{Disk, Write};
use super::message::{Answer, Msg, Parts, Timer, node_of};
use super::{GIVEN_UP, TRIES_REFUSED, TRIES_TIMED_OUT};
use crate::business::{Deal, DealId};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::table::Table;

/// What a transaction waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    /// For the manager, to know of it.
    Beginning,
    /// For those participants to reserve whose bit is not set.
    Trying(u128),
    Deciding {
        /// What the application wants.
        confirm: bool,
    },
}

/// A transaction under way.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    op: OpId,
    parts: Parts,
    stage: Stage,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Application {
    manager: NodeId,
    config: Config,
    /// How many transactions it has begun since it started.
    begun: u32,
    open: Table<DealId, Open>,
}

impl Application {
    /// An application that uses this manager.
    pub fn new(manager: NodeId, config: &Config) -> Self {
        Self { manager, config: config.clone(), begun: 0, open: Table::default() }
    }

    /// The operation that it has begun last of those that are open, and the number of its deal: for properties.
    pub fn latest(&self) -> Option<(OpId, DealId)> {
        self.open.iter().next_back().map(|(deal, open)| (open.op, deal))
    }

    /// The manager knows of the transaction: call all participants.
    fn on_begun(&mut self, deal: DealId, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.get_mut(deal).filter(|open| open.stage == Stage::Beginning) else { return };
        open.stage = Stage::Trying(0);
        for part in open.parts.iter() {
            ctx.send(node_of(part), Msg::Try { deal, lines: part.lines.clone() });
        }
        ctx.arm(Timer::Wait(deal), self.config.request_timeout);
    }

    /// One has reserved, or refuses: the last one to reserve, or the first to refuse, settles what to ask for.
    fn on_tried(&mut self, from: NodeId, deal: DealId, reserved: bool, ctx: &mut Context<Msg>) {
        let Some(Open { parts, stage: Stage::Trying(done), .. }) = self.open.get_mut(deal) else { return };
        let Some(place) = parts.iter().position(|part| node_of(part) == from) else { return };
        *done |= 1 << place;
        let everybody = *done == (1 << parts.len()) - 1;
        if !reserved {
            ctx.count(TRIES_REFUSED, 1);
            self.ask(deal, false, ctx);
        } else if everybody {
            self.ask(deal, true, ctx);
        }
    }

    /// Asks the manager to confirm or to cancel.
    fn ask(&mut self, deal: DealId, confirm: bool, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.get_mut(deal) else { return };
        open.stage = Stage::Deciding { confirm };
        ctx.send(self.manager, if confirm { Msg::Submit { deal } } else { Msg::Abort { deal } });
        ctx.arm(Timer::Wait(deal), self.config.request_timeout);
    }

    /// An answer did not come in time. A participant that has not answered a try may have reserved or may still do so, so the
    /// only safe request is to cancel.
    fn on_wait(&mut self, deal: DealId, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.get(deal) else { return };
        match open.stage {
            // No participant was called, so nothing can have happened.
            Stage::Beginning => self.finish(deal, Answer::Refused, ctx),
            Stage::Trying(_) => {
                ctx.count(TRIES_TIMED_OUT, 1);
                self.ask(deal, self.config.has(Bug::SilenceIsConsent), ctx);
            }
            Stage::Deciding { confirm } => self.ask(deal, confirm, ctx),
        }
    }

    fn finish(&mut self, deal: DealId, answer: Answer, ctx: &mut Context<Msg>) {
        let Some(Open { op, .. }) = self.open.remove(deal) else { return };
        ctx.disarm(Timer::Wait(deal));
        ctx.disarm(Timer::GiveUp(deal));
        ctx.reply(op, answer);
    }
}

impl Actor<Msg> for Application {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
    }

    fn on_op(&mut self, op: OpId, wanted: Deal, ctx: &mut Context<Msg>) {
        if wanted.check_change(&self.config.business).is_err() {
            return ctx.reply(op, Answer::Refused);
        }
        self.begun += 1;
        let deal = DealId::numbered(ctx.id(), ctx.disk().boots, self.begun);
        let parts: Parts = wanted.parts(&self.config.business).into();
        self.open.insert(deal, Open { op, parts: parts.clone(), stage: Stage::Beginning });
        ctx.send(self.manager, Msg::Begin { deal, parts });
        ctx.arm(Timer::Wait(deal), self.config.request_timeout);
        ctx.arm(Timer::GiveUp(deal), self.config.give_up);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Begun { deal } => self.on_begun(deal, ctx),
            Msg::Tried { deal, reserved } => self.on_tried(from, deal, reserved, ctx),
            Msg::Decided { deal, confirmed: true } => self.finish(deal, Answer::Confirmed(deal), ctx),
            Msg::Decided { deal, confirmed: false } => self.finish(deal, Answer::Cancelled(deal), ctx),
            // What is for the manager and for participants.
            Msg::Begin { .. } | Msg::Submit { .. } | Msg::Abort { .. } | Msg::Done { .. } => {}
            Msg::Overdue { .. } | Msg::Try { .. } | Msg::Confirm { .. } | Msg::Cancel { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Wait(deal) => self.on_wait(deal, ctx),
            Timer::GiveUp(deal) => {
                ctx.count(GIVEN_UP, 1);
                self.finish(deal, Answer::Unknown(deal), ctx);
            }
            Timer::Scan => {}
        }
    }

    fn role(&self) -> &'static str {
        "application"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let open: Vec<_> = self.open.iter().map(|(deal, open)| (deal, open.stage)).collect();
        vec![Line::new("in flight", format!("{open:?}"))]
    }
}
