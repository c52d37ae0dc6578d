//! An application: asks the payer's bank, under one number until it is answered.

use super::GIVEN_UP;
use super::config::Config;
use super::disk::{Disk, Write};
use super::message::{Answer, Event, Events, Msg, Timer};
use crate::business::{Business, Deal, DealId, Lines, Part};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::client::{self, Policy, Requests};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Application {
    business: Business,
    requests: Requests<Msg>,
}

impl Application {
    pub fn new(config: &Config) -> Self {
        let policy = Policy::every(config.retry_interval).give_up(config.give_up).in_flight(usize::MAX);
        Self { business: config.business.clone(), requests: Requests::new([], policy) }
    }

    /// The operation that it has begun last of those that are open, and the number of its deal: for properties.
    pub fn latest(&self) -> Option<(OpId, DealId)> {
        self.requests.latest().map(|(op, deal)| (op, DealId(deal)))
    }
}

/// What the payer's bank has to do, and what it has to tell others.
fn split(wanted: &Deal, deal: DealId, business: &Business) -> Option<(NodeId, Lines, Events)> {
    let Deal::Transfer { from, surety: None, .. } = wanted else { return None };
    wanted.check(business).ok()?;
    let bank = business.bank_of(*from);
    let (own, others): (Vec<_>, Vec<_>) = wanted.parts(business).into_iter().partition(|part| part.party == bank);
    let event =
        |(place, part): (usize, Part)| Event { deal, place: place as u16, to: NodeId(part.party.0), lines: part.lines };
    let lines = own.into_iter().next()?.lines;
    Some((NodeId(bank.0), lines, others.into_iter().enumerate().map(event).collect()))
}

impl Actor<Msg> for Application {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
        self.requests.start(DealId::numbered(ctx.id(), ctx.disk().boots, 0).0);
    }

    fn on_op(&mut self, op: OpId, wanted: Deal, ctx: &mut Context<Msg>) {
        let deal = DealId(self.requests.number());
        let Some((bank, lines, events)) = split(&wanted, deal, &self.business) else {
            return ctx.reply(op, Answer::Refused);
        };
        self.requests.ask_only(bank, op, deal.0, Msg::Pay { deal, lines, events }, ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Paid { deal, committed } = message {
            self.requests.finish(deal.0, if committed { Answer::Committed(deal) } else { Answer::Refused }, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Some(client::Event::GaveUp(deal)) = self.requests.on_timer(timer, ctx) {
            ctx.count(GIVEN_UP, 1);
            self.requests.finish(deal, Answer::Unknown(DealId(deal)), ctx);
        }
    }

    fn role(&self) -> &'static str {
        "application"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        self.requests.show()
    }
}
