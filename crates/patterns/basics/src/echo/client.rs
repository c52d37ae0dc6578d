//! The client: sends a request, and sends it again if its promise allows.
//!
//! When no reply comes, the client cannot know whether the request was lost or the reply. With `at-most-once` it does not repeat the request, which
//! may never have been executed. With the other guarantees it does, and the server may execute it twice.

use super::bugs::Bug;
use super::message::{Answer, Echo, Memory, Msg, RequestId, Timer, Write};
use super::{Config, Delivery, Numbering, RETRIES};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::client::{Event, Policy, Requests, numbers_after};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    numbering: Numbering,
    bug: Option<Bug>,
    requests: Requests<Msg>,
}

impl Client {
    /// A client of `server`. It carries out one operation at a time, because the server remembers only its last request.
    pub fn new(server: NodeId, config: &Config) -> Self {
        let patient = Policy::every(config.timeout).give_up(config.give_up).queue(usize::MAX);
        let policy = if config.delivery == Delivery::AtMostOnce { patient.once() } else { patient };
        Self { numbering: config.numbering, bug: config.bug, requests: Requests::new([server], policy) }
    }
}

impl Actor<Msg> for Client {
    /// Request numbers must never be used twice, or the server would take a new request for an old one. A client that
    /// restarts has forgotten how far it got, but its disk has not: there it counts its starts.
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        let last = match self.numbering {
            Numbering::Boots => {
                ctx.write(Write::Boot);
                numbers_after(ctx.disk().boots)
            }
            Numbering::Clock => ctx.clock().as_nanos().max(1) - 1,
        };
        self.requests.start(last);
    }

    fn on_op(&mut self, op: OpId, Echo(text): Echo, ctx: &mut Context<Msg>) {
        let id = RequestId(self.requests.number());
        self.requests.ask(op, id.0, Msg::Request { id, text }, ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Reply { id, text } = message else { unreachable!("clients receive no requests") };
        let waits_for = self.requests.open().next();
        // Another reply is the second one to a request that was sent twice, or it came after the client gave up.
        if waits_for == Some(id.0) || self.bug == Some(Bug::AnyReply) {
            self.requests.finish(waits_for.unwrap_or(id.0), Answer::Echoed(text), ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match self.requests.on_timer(timer, ctx) {
            Some(Event::Repeated(_)) => ctx.count(RETRIES, 1),
            // Perhaps the server has executed the request, and perhaps it has not.
            Some(Event::GaveUp(id)) => self.requests.finish(id, Answer::NoReply, ctx),
            None => {}
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn show(&self, _: &Memory) -> Vec<Line> {
        let open = self.requests.open().next();
        let open = open.map_or_else(|| "nothing".into(), |id| format!("the reply to request {id}"));
        vec![Line::new("waits for", open), Line::new("asks later", self.requests.waiting().to_string())]
    }
}
