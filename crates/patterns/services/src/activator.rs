//! Holds requests while a service has no instance.
//!
//! Callers send their requests here when the controller lists no instance. The first one wakes the controller up. Once an instance is ready the
//! activator passes on what it holds, no more at once than the instances can work on, and hands the answers back. Callers go to the instances
//! themselves as soon as they know them.

use super::HELD;
use super::bugs::Bug;
use super::calls::{Calls, Need};
use super::context::{Aside, Spent};
use super::events::NodeEvent;
use super::fixed::Fixed;
use super::message::{Asked, Attempt, Failure, Installed, List, Msg, Status, Timer};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::collections::VecDeque;

/// What an activator is, for the whole run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The node that starts instances.
    pub controller: NodeId,
    /// How many places for instances there are.
    pub places: u32,
    /// How many requests an instance works on at once.
    pub workers: u32,
    /// How many requests can be held.
    pub room: usize,
    pub bug: Option<Bug>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    from: NodeId,
    attempt: Attempt,
    asked: Asked,
    came: LocalTime,
    /// When its caller gives up.
    until: LocalTime,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Activator {
    plan: Fixed<Plan>,
    waiting: VecDeque<Request>,
    ready: u32,
    /// How many requests were passed on and not answered.
    open: u32,
    /// How many requests came, and how many were answered.
    came: u64,
    answered: u64,
    /// Those that it passes on.
    pub calls: Calls<Request>,
}

impl Activator {
    /// An activator without requests, for a service that has so many instances at first.
    pub fn new(plan: Plan, ready: u32, calls: Calls<Request>) -> Self {
        Self { plan: Fixed::new(plan), waiting: VecDeque::new(), ready, open: 0, came: 0, answered: 0, calls }
    }

    /// How many requests came, how many were answered, and how many are here.
    pub fn books(&self) -> (u64, u64, u64) {
        (self.came, self.answered, self.waiting.len() as u64 + u64::from(self.open))
    }

    fn reply(&mut self, request: &Request, status: Status, ctx: &mut Context<Msg>) {
        self.answered += 1;
        self.calls.deeds.push(NodeEvent::Replied { to: request.from, attempt: request.attempt, status });
        let spent = Spent::Handled { queued: Aside(ctx.steady().since(request.came)), worked: Aside(Span::ZERO) };
        ctx.send(request.from, Msg::Reply { attempt: request.attempt, status, spent });
    }

    fn request(&mut self, request: Request, ctx: &mut Context<Msg>) {
        self.came += 1;
        if self.waiting.len() >= self.plan.room {
            return self.reply(&request, Status::Refused, ctx);
        }
        ctx.count(HELD, 1);
        self.waiting.push_back(request);
        // The controller would only notice at its next look.
        if self.ready == 0 && self.waiting.len() == 1 {
            ctx.send(self.plan.controller, Msg::Counted { requests: 1 });
        }
    }

    /// The controller says which instances are ready.
    fn list(&mut self, list: List, usable: &[u32], ctx: &Context<Msg>) {
        let instances: Vec<u32> = usable.iter().copied().filter(|place| *place < self.plan.places).collect();
        if self.ready == 0 && !instances.is_empty() && self.plan.bug == Some(Bug::HeldOnesVanish) {
            self.waiting.clear();
        }
        self.ready = instances.len() as u32;
        self.calls.list(ctx.steady(), list, &instances);
    }

    /// Passes on what the instances have workers for, and hands back what is answered.
    fn pass_on(&mut self, ctx: &mut Context<Msg>) {
        loop {
            while let Some((request, status)) = self.calls.next_ended() {
                self.open -= 1;
                self.reply(&request, status, ctx);
            }
            if self.open >= self.ready.saturating_mul(self.plan.workers) {
                return;
            }
            let Some(request) = self.waiting.pop_front() else { return };
            if request.until <= ctx.steady() {
                self.reply(&request, Status::TimedOut, ctx);
                continue;
            }
            self.open += 1;
            let need = Need { route: 0, asked: request.asked, until: request.until };
            self.calls.serving = Aside(Some((request.from, request.attempt.number)));
            self.calls.begin(need, request, ctx);
        }
    }
}

impl Actor<Msg> for Activator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.calls.start(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.calls.begin_step(Some(&message));
        match message {
            Msg::Request { attempt, asked, left, .. } => {
                let came = ctx.steady();
                self.request(Request { from, attempt, asked, came, until: came + left }, ctx);
            }
            Msg::Reply { attempt, status, spent } => self.calls.replied(attempt, status, spent, ctx),
            Msg::Endpoints { list, usable } => self.list(list, &usable, ctx),
            Msg::Cancel { attempt, .. } => {
                let is = |request: &Request| request.from == from && request.attempt == attempt;
                if let Some(place) = self.waiting.iter().position(is)
                    && let Some(request) = self.waiting.remove(place)
                {
                    self.reply(&request, Status::Refused, ctx);
                }
            }
            Msg::Probe { number } => ctx.send(from, Msg::Alive { number }),
            Msg::Count => ctx.send(from, Msg::Counted { requests: self.waiting.len() as u64 }),
            _ => {}
        }
        self.pass_on(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.calls.begin_step(None);
        self.calls.fire(timer, ctx);
        self.pass_on(ctx);
    }

    fn on_crash(&self) -> Vec<(NodeId, Msg)> {
        let requests = self.waiting.iter().copied().chain(self.calls.purposes());
        requests.map(|request| (request.from, Msg::no_connection(request.attempt, Failure::Reset))).collect()
    }

    fn role(&self) -> &'static str {
        "activator"
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        self.describe(lines);
    }
}
