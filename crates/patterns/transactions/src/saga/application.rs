//! An application: hands a saga over, and asks until it hears of its end.

use super::GIVEN_UP;
use super::bugs::Bug;
use super::config::{Config, Coordination};
use super::disk::{Disk, Write};
use super::message::{Answer, Msg, Timer};
use super::slip::Slip;
use crate::business::{Deal, DealId};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::client::{Event, Policy, Requests};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Application {
    config: Config,
    /// In a choreography there is none: the participant of the first step takes the saga.
    orchestrator: Option<NodeId>,
    requests: Requests<Msg>,
}

impl Application {
    /// An application; `orchestrator` is used only if the settings ask for one.
    pub fn new(orchestrator: NodeId, config: &Config) -> Self {
        let orchestrator = (config.coordination == Coordination::Orchestrated).then_some(orchestrator);
        let policy = Policy::every(config.request_timeout).give_up(config.give_up).in_flight(usize::MAX);
        Self { config: config.clone(), orchestrator, requests: Requests::new([], policy) }
    }

    /// The operation that it has begun last of those that are open, and the number of its deal: for properties.
    pub fn latest(&self) -> Option<(OpId, DealId)> {
        self.requests.latest().map(|(op, deal)| (op, DealId(deal)))
    }
}

impl Actor<Msg> for Application {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
        self.requests.start(DealId::numbered(ctx.id(), ctx.disk().boots, 0).0);
    }

    fn on_op(&mut self, op: OpId, wanted: Deal, ctx: &mut Context<Msg>) {
        let Config { business, order, pivot, .. } = &self.config;
        if wanted.check_change(business).is_err() {
            return ctx.reply(op, Answer::Refused);
        }
        let slip = Slip::of(&wanted, business, *order, *pivot);
        let server = self.orchestrator.unwrap_or_else(|| slip.node(0));
        let deal = DealId(self.requests.number());
        // Repeated, it asks what became of the saga: the answer may have been lost as well as the request.
        self.requests.ask_only(server, op, deal.0, Msg::Start { deal, slip }, ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Ended { deal, done } = message {
            let done = done || self.config.has(Bug::EndIsSuccess);
            self.requests.finish(deal.0, if done { Answer::Done(deal) } else { Answer::Compensated(deal) }, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Some(Event::GaveUp(deal)) = self.requests.on_timer(timer, ctx) {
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
