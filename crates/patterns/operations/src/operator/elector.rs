//! Leader election by a lease, as client-go does it.
//!
//! The lease is an object like any other. The leader renews it, and every other operator looks at it again and again. One that has seen no
//! change for a whole lease, by its own clock, writes its own name there. If two do so, the store accepts the first.
//!
//! The leader stops at two thirds of the lease, counted from the moment at which it asked for the last renewal. No operator compares its clock
//! with that of another one.

use super::catalog::Interest;
use super::informer::Informer;
use super::message::{Msg, Ticket, Timer, Write};
use super::object::{Body, Key, Lease, Object, Revision};
use super::{Bug, Config};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId};

/// What an operator knows about the lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Elector {
    /// The lease as it was last seen, and since when.
    seen: Option<(Object, LocalTime)>,
    /// Until when the operator leads, by its clock that is never set.
    until: Option<LocalTime>,
    /// The request without an answer, and when it was sent.
    asked: Option<(u64, LocalTime)>,
    /// The server that it went to.
    server: NodeId,
    /// Whether it knows the present version, because it wrote that itself.
    certain: bool,
}

impl Elector {
    pub fn start(&mut self, config: &Config, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Elect, config.renew_every().min(config.timeout));
    }

    /// Whether the operator may act at this time on its clock.
    pub fn leads(&self, now: LocalTime, config: &Config) -> bool {
        self.until.is_some_and(|until| now < until || config.has(Bug::KeepsLeading))
    }

    /// Whether it has led until recently: for people.
    pub fn has_led(&self) -> bool {
        self.until.is_some()
    }

    /// It is time to renew the lease, or to look at it.
    pub fn on_timer(&mut self, config: &Config, informer: &mut Informer, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Elect, config.renew_every());
        if !self.leads(ctx.steady(), config) {
            self.until = None;
        }
        if self.asked.is_some() {
            self.certain = false;
            informer.leave(self.server, config, ctx);
        }
        match self.seen {
            Some((object, _)) if self.certain => self.take(Some(object), informer, ctx),
            _ => {
                let by = informer.ticket(ctx);
                self.asked = Some((by.number, ctx.steady()));
                self.server = informer.server();
                ctx.send(informer.server(), Msg::List { by, interest: Interest::Lease, latest: true, least: 0 });
            }
        }
    }

    /// Writes the operator's name into the lease.
    fn take(&mut self, object: Option<Object>, informer: &mut Informer, ctx: &mut Context<Msg>) {
        let by = informer.ticket(ctx);
        self.asked = Some((by.number, ctx.steady()));
        self.server = informer.server();
        let write = match object.and_then(|object| Some((object, object.lease()?))) {
            None => Write::Create(Key::Lease, 0, Body::Lease(Lease { holder: ctx.id(), turns: 1, renewals: 0 })),
            Some((object, lease)) => {
                let lease = next(lease, ctx.id());
                Write::Update(Key::Lease, Some(object.version), Body::Lease(lease))
            }
        };
        ctx.send(informer.server(), Msg::Write { by, write });
    }

    /// Whether a message answers the elector.
    pub fn expects(&self, by: Ticket) -> bool {
        self.asked.is_some_and(|(number, _)| number == by.number)
    }

    pub fn on_list(&mut self, objects: &[Object], config: &Config, informer: &mut Informer, ctx: &mut Context<Msg>) {
        self.asked = None;
        let now = ctx.steady();
        let Some(object) = objects.first().copied() else { return self.take(None, informer, ctx) };
        if self.seen.is_none_or(|(seen, _)| seen != object) {
            self.seen = Some((object, now));
        }
        let own = object.lease().is_some_and(|lease| lease.holder == ctx.id());
        if !own {
            self.until = None;
        }
        if own || self.seen.is_some_and(|(_, since)| now.since(since) >= config.lease) {
            self.take(Some(object), informer, ctx);
        }
    }

    /// The store has answered a write of the lease. Returns whether the operator leads.
    pub fn on_wrote(&mut self, written: Option<Revision>, config: &Config, ctx: &Context<Msg>) -> bool {
        let Some((_, sent)) = self.asked.take() else { return false };
        self.certain = written.is_some();
        let Some(version) = written else { return false };
        let id = ctx.id();
        let lease = self.seen.and_then(|(object, _)| object.lease());
        let lease = lease.map_or(Lease { holder: id, turns: 1, renewals: 0 }, |lease| next(lease, id));
        let object = Object { key: Key::Lease, uid: 0, version, owner: 0, deleting: false, body: Body::Lease(lease) };
        self.seen = Some((object, ctx.steady()));
        // The others count from when they see the renewal, which is after it was sent.
        self.until = Some(sent + config.deadline());
        true
    }
}

/// The lease after this operator has taken or renewed it.
fn next(lease: Lease, id: NodeId) -> Lease {
    match lease.holder == id {
        true => Lease { renewals: lease.renewals + 1, ..lease },
        false => Lease { holder: id, turns: lease.turns + 1, renewals: 0 },
    }
}
