//! The operations of a client: it sends them to the server that it believes responsible, and follows redirections.
//!
//! The servers keep no sessions, so a write that is sent twice may take effect twice. Unlike the client of the kit, this one sends a
//! write again only after a server has said that it did not execute it.

use super::message::{Call, Reply};
use super::{REFUSALS, Replicated};
use crate::keyspace::{Answer, Key, Op};
use faultlab_core::actor::{Context, Line, OpId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::kit::client::{GIVEN_UP, RETRIES, Timer, numbers_after};

/// After so many redirections in a row a client pauses, because the servers disagree.
const MOST_REDIRECTIONS: u32 = 5;

/// How a client finds the primary of a key.
pub(crate) trait Router<P: Replicated> {
    /// The server that its cache names.
    fn server(&self, key: Key) -> NodeId;

    /// The server that gets the first attempt of an operation.
    fn first_server(&self, op: Op) -> NodeId {
        self.server(op.key())
    }

    /// The message for one attempt.
    fn request(&self, number: u64, op: Op, asking: Option<u32>) -> P {
        P::call(Call::Request(number, op, asking))
    }

    /// The cache may be out of date: this server has redirected a request, or else a request was not served in time.
    fn refresh(&mut self, redirected_by: Option<NodeId>, ctx: &mut Context<P>);
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    op: Op,
    /// The number of the request that waits for an answer.
    request: Option<u64>,
    redirections: u32,
}

/// The operations that a client has begun.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Calls {
    retry: Span,
    give_up: Span,
    last: u64,
    open: OrderedMap<u64, Open>,
}

impl Calls {
    pub(crate) fn new(retry: Span, give_up: Span) -> Self {
        Self { retry, give_up, last: 0, open: OrderedMap::new() }
    }

    /// The client has started so often.
    pub(crate) fn start(&mut self, starts: u32) {
        self.last = numbers_after(starts);
    }

    pub(crate) fn begin<P: Replicated>(
        &mut self,
        OpId(id): OpId,
        op: Op,
        router: &impl Router<P>,
        ctx: &mut Context<P>,
    ) {
        ctx.arm(Timer::GiveUp(id).into(), self.give_up);
        ctx.arm(Timer::Retry(id).into(), self.retry);
        self.send(id, op, 0, (router.first_server(op), None), router, ctx);
    }

    fn send<P: Replicated>(
        &mut self,
        id: u64,
        op: Op,
        redirections: u32,
        (server, asking): (NodeId, Option<u32>),
        router: &impl Router<P>,
        ctx: &mut Context<P>,
    ) {
        self.last += 1;
        self.open.insert(id, Open { op, request: Some(self.last), redirections });
        ctx.send(server, router.request(self.last, op, asking));
    }

    pub(crate) fn on_response<P: Replicated>(
        &mut self,
        from: NodeId,
        number: u64,
        reply: Reply,
        router: &mut impl Router<P>,
        ctx: &mut Context<P>,
    ) {
        let Some((&id, open)) = self.open.iter_mut().find(|(_, open)| open.request == Some(number)) else { return };
        open.request = None;
        let Open { op, redirections, .. } = *open;
        let target = match reply {
            Reply::Done(answer) => return self.finish(id, answer, ctx),
            Reply::Refused(_) => return ctx.count(REFUSALS, 1),
            Reply::Ask(server, migration) => (server, Some(migration)),
            Reply::Moved(server) => {
                router.refresh(Some(from), ctx);
                (server, None)
            }
        };
        // Servers with different maps can point at each other. The retry timer then tries again.
        if redirections < MOST_REDIRECTIONS {
            self.send(id, op, redirections + 1, target, router, ctx);
        }
    }

    pub(crate) fn on_timer<P: Replicated>(&mut self, timer: Timer, router: &mut impl Router<P>, ctx: &mut Context<P>) {
        let (Timer::Retry(id) | Timer::GiveUp(id)) = timer;
        let Open { op, request, .. } = self.open[&id];
        router.refresh(None, ctx);
        if let Timer::GiveUp(_) = timer {
            ctx.count(GIVEN_UP, 1);
            return self.finish(id, request.map_or(Answer::Refused, |_| Answer::TimedOut), ctx);
        }
        ctx.arm(timer.into(), self.retry);
        let server = router.server(op.key());
        match (request, op) {
            (None, _) => self.send(id, op, 0, (server, None), router, ctx),
            // A read keeps its number, so that a slow answer still counts.
            (Some(number), Op::Get(_)) => {
                ctx.count(RETRIES, 1);
                ctx.send(server, router.request(number, op, None));
            }
            // The write may have been executed, so it is not sent again.
            (Some(_), _) => {}
        }
    }

    fn finish<P: Replicated>(&mut self, id: u64, answer: Answer, ctx: &mut Context<P>) {
        self.open.remove(&id);
        ctx.disarm(Timer::Retry(id).into());
        ctx.disarm(Timer::GiveUp(id).into());
        ctx.reply(OpId(id), answer);
    }

    pub(crate) fn show(&self) -> Line {
        let oldest = self.open.values().next().map_or("nothing".to_owned(), |open| open.op.to_string());
        match self.open.len().saturating_sub(1) {
            0 => Line::new("waits for", oldest),
            more => Line::new("waits for", format!("{oldest} and {more} more")),
        }
    }
}
