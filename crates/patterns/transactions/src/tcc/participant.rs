//! A participant: reserves, confirms, cancels, and lets its barrier say what a call is.

use super::bugs::Bug;
use super::config::{Config, OnExpiry};
use super::disk::{Disk, Write};
use super::message::{Msg, Timer};
use super::{EMPTY_CANCELS, EXPIRIES, HANGING_TRIES};
use crate::barrier::{Entry, Phase};
use crate::business::{DealId, Ledger, Lines, Party};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// A participant's memory: nothing but its settings. All it knows is on its disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Participant {
    /// What its books show at first.
    pub(super) opening: Ledger,
    manager: NodeId,
    config: Config,
}

impl Participant {
    pub fn new(party: Party, manager: NodeId, config: &Config) -> Self {
        Self { opening: config.business.opening(party), manager, config: config.clone() }
    }

    fn answer(&self, deal: DealId, phase: Phase, lines: Lines, runs: bool, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        ctx.write(Write::Call { deal, phase, lines, runs, now });
    }

    /// Reserves what is there. A refusal leaves nothing behind, no row either.
    fn on_try(&mut self, from: NodeId, deal: DealId, lines: Lines, ctx: &mut Context<Msg>) {
        let books = &ctx.disk().books;
        let reserved = match books.barrier.entry(deal, Phase::Forward) {
            Entry::First => {
                let covered = books.ledger.refusal(&lines).is_none();
                if covered || self.config.has(Bug::RefusalLeavesRow) {
                    self.answer(deal, Phase::Forward, lines, covered, ctx);
                }
                covered
            }
            // It was cancelled meanwhile, or the answer got lost.
            Entry::Duplicate => !books.barrier.rows(deal).has(Phase::Back),
            Entry::Hanging | Entry::Empty => {
                ctx.count(HANGING_TRIES, 1);
                false
            }
        };
        ctx.send(from, Msg::Tried { deal, reserved });
    }

    /// Makes a reservation final. A reservation that was released is gone.
    fn on_confirm(&mut self, from: NodeId, deal: DealId, lines: Lines, ctx: &mut Context<Msg>) {
        let rows = ctx.disk().books.barrier.rows(deal);
        let kept = !rows.has(Phase::Back);
        if kept && (rows.entry(Phase::Onward) == Entry::First || self.config.has(Bug::ConfirmTwice)) {
            self.answer(deal, Phase::Onward, lines, true, ctx);
        }
        ctx.send(from, Msg::Done { deal, kept });
    }

    /// Gives a reservation back, or makes sure that there will never be one.
    fn on_cancel(&mut self, from: NodeId, deal: DealId, lines: Lines, ctx: &mut Context<Msg>) {
        match ctx.disk().books.barrier.entry(deal, Phase::Back) {
            Entry::First => self.answer(deal, Phase::Back, lines, true, ctx),
            Entry::Empty => {
                ctx.count(EMPTY_CANCELS, 1);
                // The try may still be in flight. The row makes the barrier reject it.
                if !self.config.has(Bug::HangingTry) {
                    self.answer(deal, Phase::Back, lines, self.config.has(Bug::EmptyCancelRuns), ctx);
                }
            }
            Entry::Duplicate | Entry::Hanging => {}
        }
        ctx.send(from, Msg::Done { deal, kept: true });
    }

    /// Handles reservations that have expired, and deletes rows of calls that are not repeated any more.
    fn scan(&mut self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let ago = |span: Span| LocalTime::from_nanos(now.as_nanos().saturating_sub(span.as_nanos()));
        let books = &ctx.disk().books;
        let since = |deal: DealId| books.barrier.since(deal).unwrap_or(now);
        let expired = |deal: &DealId| self.config.expiry.is_some_and(|expiry| since(*deal) <= ago(expiry));
        let held = books.ledger.holds().map(|(deal, lines)| (deal, lines.clone()));
        let expired: Vec<(DealId, Lines)> = held.filter(|(deal, _)| expired(deal)).collect();
        for (deal, lines) in expired {
            ctx.count(EXPIRIES, 1);
            match self.config.on_expiry {
                OnExpiry::Ask => ctx.send(self.manager, Msg::Overdue { deal }),
                OnExpiry::Release => self.answer(deal, Phase::Back, lines, true, ctx),
            }
        }
        let before = ago(self.config.keep);
        if ctx.disk().books.barrier.has_older_than(before) {
            ctx.write(Write::Forget { before });
        }
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }
}

impl Actor<Msg> for Participant {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        if !ctx.disk().books.opened {
            ctx.write(Write::Open { ledger: Box::new(self.opening.clone()) });
        }
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Try { deal, lines } => self.on_try(from, deal, lines, ctx),
            Msg::Confirm { deal, lines } => self.on_confirm(from, deal, lines, ctx),
            Msg::Cancel { deal, lines } => self.on_cancel(from, deal, lines, ctx),
            // What is for the manager and for applications.
            Msg::Begin { .. } | Msg::Submit { .. } | Msg::Abort { .. } | Msg::Done { .. } => {}
            Msg::Overdue { .. } | Msg::Begun { .. } | Msg::Decided { .. } | Msg::Tried { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Scan {
            self.scan(ctx);
        }
    }

    fn role(&self) -> &'static str {
        "participant"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let ledger = &disk.books.ledger;
        let moved = ledger.balances().iter().filter(|(item, balance)| *balance != self.opening.balance(*item));
        // Lines that are there from the beginning: without any, people would see all that `Debug` shows.
        let deals = Line::new("reservations", ledger.holds().count().to_string());
        let balances = moved.map(|(item, balance)| Line::new(item.to_string(), format!("{balance:?}")));
        let held = ledger.holds().map(|(deal, lines)| Line::new(format!("held for {deal:?}"), format!("{lines:?}")));
        std::iter::once(deals).chain(balances).chain(held).collect()
    }
}
