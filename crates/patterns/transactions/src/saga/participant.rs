//! A participant: takes its step, compensates it, makes it final; its barrier says what a call is.

use super::bugs::Bug;
use super::choreography::{self, Parcel};
use super::config::Config;
use super::disk::{Disk, Write};
use super::message::{Msg, Timer};
use super::{EMPTY_COMPENSATIONS, HANGING_STEPS};
use crate::barrier::{Entry, Phase};
use crate::business::{DealId, Ledger, Lines, Party};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{NodeId, Share};

/// A participant's memory: nothing but its settings. All it knows is on its disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Participant {
    /// What its books show at first.
    pub(super) opening: Ledger,
    pub(super) config: Config,
}

/// What a participant is asked to do.
#[derive(Clone, Debug)]
pub(super) struct Call {
    pub(super) deal: DealId,
    pub(super) phase: Phase,
    /// The step's place in the saga.
    pub(super) place: u8,
    pub(super) lines: Lines,
    /// Whether the step may not fail for good.
    pub(super) retriable: bool,
}

impl Participant {
    pub fn new(party: Party, config: &Config) -> Self {
        Self { opening: config.business.opening(party), config: config.clone() }
    }

    /// Does what a call asks for, if it is one to be done; tells whether it is done, now or earlier.
    pub(super) fn perform(&self, call: Call, ctx: &mut Context<Msg>) -> bool {
        let Call { deal, phase, .. } = call;
        let books = &ctx.disk().books;
        let entry = match books.barrier.entry(deal, phase) {
            // Without a barrier every call is the first.
            _ if !self.config.barrier => Entry::First,
            Entry::Duplicate if phase == Phase::Back && self.config.has(Bug::RefundTwice) => Entry::First,
            Entry::Empty if self.config.has(Bug::EmptyCompensationRuns) => Entry::First,
            entry => entry,
        };
        match (phase, entry) {
            (Phase::Forward, Entry::Duplicate) => !books.barrier.rows(deal).has(Phase::Back),
            (_, Entry::Duplicate) => true,
            (_, Entry::Hanging) => {
                ctx.count(HANGING_STEPS, 1);
                false
            }
            (_, Entry::Empty) => {
                ctx.count(EMPTY_COMPENSATIONS, 1);
                if !self.config.has(Bug::HangingStep) {
                    self.write(call, false, ctx);
                }
                true
            }
            (Phase::Forward, Entry::First) if self.fails(&call, ctx) => false,
            (Phase::Back, Entry::First) if rng(self.config.stumble, ctx) => false,
            (_, Entry::First) => {
                self.write(call, true, ctx);
                true
            }
        }
    }

    fn write(&self, call: Call, runs: bool, ctx: &mut Context<Msg>) {
        let Call { deal, phase, place, lines, .. } = call;
        ctx.write(Write::Call { deal, phase, place, lines, runs, locks: self.config.locks(), now: ctx.clock() });
    }

    /// Whether the step fails: because the books do not cover it, or by chance. A failure is final, so it is written to disk
    /// before it is reported: a copy of the call must not succeed later, when there is money again. Only steps that are repeated
    /// until they succeed may do that.
    fn fails(&self, call: &Call, ctx: &mut Context<Msg>) -> bool {
        let Call { deal, retriable, .. } = *call;
        let books = &ctx.disk().books;
        if books.failed.contains(&deal) {
            return true;
        }
        let uncovered = books.ledger.refusal(&call.lines).is_some_and(|refusal| {
            let pending = books.ledger.balance(refusal.item).promised;
            !(self.config.has(Bug::PendingIsSpendable) && refusal.free + pending >= refusal.needed.into())
        });
        let fails = uncovered || rng(self.config.refuse, ctx);
        if fails && !retriable {
            ctx.write(Write::Fail { deal });
        }
        fails
    }
}

/// Whether something happens that happens with this chance.
fn rng(share: Share, ctx: &mut Context<Msg>) -> bool {
    share != Share::NEVER && ctx.choose(1_000_000) < u64::from(share.as_ppm())
}

impl Actor<Msg> for Participant {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        if !ctx.disk().books.opened {
            ctx.write(Write::Open { ledger: Box::new(self.opening.clone()) });
        }
        if self.config.choreographed() {
            ctx.arm(Timer::Scan, self.config.scan_interval);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Call { deal, phase, place, lines, retriable } => {
                let done = self.perform(Call { deal, phase, place, lines, retriable }, ctx);
                ctx.send(from, Msg::Called { deal, phase, done });
            }
            Msg::Start { deal, slip } => choreography::on_start(self, from, deal, slip, ctx),
            Msg::Pass { deal, phase, place, slip } => {
                choreography::on_pass(self, from, &Parcel { deal, phase, place: place.into(), slip }, ctx);
            }
            Msg::Passed { deal, phase } => choreography::on_passed(deal, phase, ctx),
            // What is for applications and the orchestrator.
            Msg::Ended { .. } | Msg::Called { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Scan {
            choreography::scan(self, ctx);
        }
    }

    fn role(&self) -> &'static str {
        "participant"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let ledger = &disk.books.ledger;
        let moved = ledger.balances().iter().filter(|(item, balance)| *balance != self.opening.balance(*item));
        // Lines that are there from the beginning: without any, people would see all that `Debug` shows.
        let deals = Line::new("pending steps", ledger.holds().count().to_string());
        let balances = moved.map(|(item, balance)| Line::new(item.to_string(), format!("{balance:?}")));
        let held = ledger.holds().map(|(deal, lines)| Line::new(format!("pending for {deal:?}"), format!("{lines:?}")));
        let hops = disk.hops.open.iter().map(|(deal, hop)| {
            Line::new(format!("to pass {deal:?}"), format!("{:?} to step {}", hop.phase, hop.place + 1))
        });
        std::iter::once(deals).chain(balances).chain(held).chain(hops).collect()
    }
}
