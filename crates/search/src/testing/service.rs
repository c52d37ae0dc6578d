//! The client that most tests need: it asks one server, waits a while, and tells what it was told.
//!
//! What is interesting in a test of a service is the service. Its protocol says which message asks and which one answers
//! ([`Service`]), and [`Client`] is the rest.

use faultlab_core::actor::{Actor, Context, OpId, Protocol};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::workload::Workload;

/// A protocol in which clients ask a server and are answered.
pub trait Service: Protocol {
    /// The timer of a client that waits.
    const PATIENCE: Self::Timer;
    /// What a client tells when no answer has come: perhaps its operation took effect, perhaps not.
    const NO_ANSWER: Self::Ret;

    /// The message that asks.
    fn ask(id: OpId, op: Self::Op) -> Self;

    /// Whom this message answers, and what, if it is an answer.
    fn answer(self) -> Option<(OpId, Self::Ret)>;
}

/// Asks its server once for each operation, and gives up after a while.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    server: NodeId,
    patience: Span,
    open: Option<OpId>,
}

impl Client {
    /// A client of this server that waits for 200 ms.
    pub fn of(server: NodeId) -> Self {
        Self { server, patience: Span::from_millis(200), open: None }
    }

    /// The same with another patience.
    pub fn waiting(self, patience: Span) -> Self {
        Self { patience, ..self }
    }
}

impl<P: Service> Actor<P> for Client {
    fn on_op(&mut self, id: OpId, op: P::Op, ctx: &mut Context<P>) {
        // A new operation ends the wait for the answer to the one before.
        if let Some(before) = self.open.replace(id) {
            ctx.reply(before, P::NO_ANSWER);
        }
        ctx.send(self.server, P::ask(id, op));
        ctx.arm(P::PATIENCE, self.patience);
    }

    fn on_message(&mut self, _: NodeId, message: P, ctx: &mut Context<P>) {
        if let Some((id, ret)) = message.answer()
            && self.open == Some(id)
        {
            self.open = None;
            ctx.disarm(P::PATIENCE);
            ctx.reply(id, ret);
        }
    }

    fn on_timer(&mut self, _: P::Timer, ctx: &mut Context<P>) {
        if let Some(id) = self.open.take() {
            ctx.reply(id, P::NO_ANSWER);
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }
}

/// A workload that is a function: of the client's number, of how many operations it was asked before, and of a random source.
pub struct Asking<F>(pub F);

impl<P: Service, F: FnMut(usize, u64, &mut Stream) -> P::Op + Send> Workload<P> for Asking<F> {
    fn next(&mut self, client: usize, number: u64, rng: &mut Stream) -> Option<P::Op> {
        Some((self.0)(client, number, rng))
    }

    fn outcome(&self, ret: &P::Ret) -> Outcome {
        if *ret == P::NO_ANSWER { Outcome::Unknown } else { Outcome::Ok }
    }
}
