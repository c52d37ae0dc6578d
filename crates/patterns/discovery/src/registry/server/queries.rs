//! Questions: who offers a service, now, when that changes, and from then on.
//!
//! A registry with a log answers nothing from what it merely has: the question goes to the core, and the answer shows the
//! catalogue at some moment after it was asked. So a client may count the freshness of a list from when it asked.

use super::replicated::Open;
use super::waiting::Waiter;
use super::{Hold, Server};
use crate::registry::bugs::Bug;
use crate::registry::message::{Listed, Msg, Timer};
use crate::registry::name::Service;
use crate::registry::revision::Mark;
use crate::registry::store::{Output, Query};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Span};

impl Server {
    /// Who offers this service?
    pub(super) fn on_list(&mut self, from: NodeId, query: u32, service: Service, ctx: &mut Context<Msg>) {
        match &self.hold {
            Hold::Local(_) => {
                let (mark, list) = self.look_up(service, ctx.clock());
                ctx.send(from, Msg::Listed { query, mark, list, held: Span::ZERO });
            }
            Hold::Log(_) => self.query(Open::List { to: from, query }, Query::List(service), ctx),
        }
    }

    /// The list in memory, or the last answer if that is not too long ago.
    fn look_up(&mut self, service: Service, now: LocalTime) -> (Mark, Listed) {
        let lasts = self.config.response_cache;
        if lasts.is_zero() {
            return (self.mark(), self.catalog().list(service));
        }
        let fresh = |(at, _, _): &&(LocalTime, Mark, Listed)| now.since(*at) < lasts;
        if let Some((_, mark, list)) = self.responses.get(&service).filter(fresh) {
            return (*mark, list.clone());
        }
        let mark = self.mark();
        let list = self.catalog().list(service);
        self.responses.insert(service, (now, mark, list.clone()));
        (mark, list)
    }

    pub(super) fn list_found(&mut self, to: NodeId, query: u32, output: Output, ctx: &mut Context<Msg>) {
        if let Output::List(revision, list) = output {
            let mark = Mark { origin: self.origin, revision };
            ctx.send(to, Msg::Listed { query, mark, list, held: Span::ZERO });
        }
    }

    /// Answer when there is something new.
    pub(super) fn on_await(&mut self, from: NodeId, waiter: Waiter, ctx: &mut Context<Msg>) {
        // The list may have changed since the client got it, and no later change need come.
        if self.has_news(&waiter) && !self.planted(Bug::WaitsForNextChange) {
            return self.serve_waiter(from, waiter, ctx);
        }
        self.waiting.keep(from, waiter);
        self.arm_wait(ctx);
    }

    /// Whether the list is another than the one that the client has.
    fn has_news(&self, waiter: &Waiter) -> bool {
        let Mark { origin, revision } = waiter.since;
        origin != self.origin || self.catalog().touched(waiter.service) > revision
    }

    fn arm_wait(&self, ctx: &mut Context<Msg>) {
        if let Some(next) = self.waiting.next(ctx.clock()) {
            ctx.arm(Timer::Wait, next);
        }
    }

    /// The catalogue has changed.
    pub(super) fn wake_waiters(&mut self, ctx: &mut Context<Msg>) {
        let origin = self.origin;
        let catalog = self.hold.catalog();
        let news =
            |waiter: &Waiter| waiter.since.origin != origin || catalog.touched(waiter.service) > waiter.since.revision;
        for (client, waiter) in self.waiting.take(news) {
            self.serve_waiter(client, waiter, ctx);
        }
    }

    /// Some questions' time is up.
    pub(super) fn waits_are_over(&mut self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        for (client, waiter) in self.waiting.take(|waiter| waiter.until <= now) {
            self.serve_waiter(client, waiter, ctx);
        }
        self.arm_wait(ctx);
    }

    /// Answers a question that has waited, or need not.
    fn serve_waiter(&mut self, to: NodeId, waiter: Waiter, ctx: &mut Context<Msg>) {
        let asked = ctx.clock();
        match &self.hold {
            Hold::Local(catalog) => {
                let output = Output::List(catalog.revision(), catalog.list(waiter.service));
                self.waiter_served(to, waiter, asked, output, ctx);
            }
            Hold::Log(_) => self.query(Open::Waited { to, waiter, asked }, Query::List(waiter.service), ctx),
        }
    }

    /// The catalogue as it was after `asked`.
    pub(super) fn waiter_served(
        &mut self,
        to: NodeId,
        waiter: Waiter,
        asked: LocalTime,
        output: Output,
        ctx: &mut Context<Msg>,
    ) {
        let Output::List(revision, list) = output else { return };
        let query = waiter.query;
        let held = asked.since(waiter.came);
        let over = self.planted(Bug::WaitsForNextChange) && waiter.until <= asked;
        if !self.has_news(&waiter) || over {
            return ctx.send(to, Msg::Unchanged { query, held });
        }
        match waiter.full {
            true => ctx.send(to, Msg::Listed { query, mark: Mark { origin: self.origin, revision }, list, held }),
            false => ctx.send(to, Msg::Stale { query }),
        }
    }

    /// Tell me of every change.
    pub(super) fn on_watch(&mut self, from: NodeId, query: u32, service: Service, after: Mark, ctx: &mut Context<Msg>) {
        let after = if self.planted(Bug::ResumesByNumber) { Mark { origin: self.origin, ..after } } else { after };
        self.watches.begin(from, query, service, after, self.origin, self.hold.catalog(), ctx);
    }

    /// How far have you come?
    pub(super) fn on_ping(&mut self, from: NodeId, query: u32, ctx: &mut Context<Msg>) {
        if !self.watches.hears(from, query, ctx.clock()) {
            return ctx.send(from, Msg::NoWatch { query });
        }
        match &self.hold {
            Hold::Local(_) => self.pong(from, query, ctx),
            // A server that is cut off would confirm an outdated list, so it asks the log first.
            Hold::Log(_) => self.query(Open::Ping { to: from, query }, Query::Progress, ctx),
        }
    }

    pub(super) fn pong(&mut self, to: NodeId, query: u32, ctx: &mut Context<Msg>) {
        self.watches.pong(to, query, self.hold.catalog(), ctx);
    }
}
