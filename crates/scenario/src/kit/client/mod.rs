//! A client that asks, repeats, gives up, changes servers and survives restarts.
//!
//! A client that receives no answer does not know whether its request was lost, the answer was lost, or the server is slow. It can only send
//! the same request again, perhaps to another server, and in the end report that it does not know. Nearly every client does this in the
//! same way, so patterns and tests take it from here.
//!
//! - **Numbers.** Every request has a number, and keeps it when it is repeated, so that a server can recognise it. No number is
//!   used twice, even after a crash: a client counts its starts on its disk, and numbers continue above those of all earlier starts.
//! - **Servers.** A client keeps to one server. When that does not answer in time, it turns to the next one, and so do its later requests.
//!   A server can name another one that is responsible, or say that it cannot help now.
//! - **Limits.** A [`Policy`] says how long the client waits, how often it repeats a request and with which pauses, how many operations
//!   it carries out at a time, and how many may wait.
//!
//! [`Client`] is a whole actor for every protocol that implements [`Rpc`]. An actor that does more than ask holds [`Requests`] and
//! decides itself what to send and what an answer means: `patterns::echo` and `patterns::outbox` are examples.
//!
//! ```
//! use faultlab::engine::trace::Outcome;
//! use faultlab::kit::client::{Client, Policy, Reply, Rpc, Start, Starts, Timer};
//! use faultlab::prelude::*;
//! use faultlab::sim::{Cluster, Setup, World, workload};
//!
//! #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
//! enum Msg {
//!     Double { request: u64, number: u32 },
//!     Doubled { request: u64, number: u32 },
//! }
//!
//! protocol!(Msg { Timer = Timer, Op = u32, Ret = Option<u32>, Disk = Starts });
//!
//! impl Rpc for Msg {
//!     const NO_ANSWER: Option<u32> = None;
//!     const REFUSED: Option<u32> = None;
//!
//!     fn start(ctx: &mut Context<Self>) -> u32 {
//!         ctx.write(Start);
//!         ctx.disk().0
//!     }
//!
//!     fn request(request: u64, number: u32) -> Self {
//!         Self::Double { request, number }
//!     }
//!
//!     fn answer(self) -> Option<(u64, Reply<Option<u32>>)> {
//!         let Self::Doubled { request, number } = self else { return None };
//!         Some((request, Reply::Done(Some(number))))
//!     }
//! }
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! struct Doubler;
//!
//! impl Actor<Msg> for Doubler {
//!     fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
//!         if let Msg::Double { request, number } = message {
//!             ctx.send(from, Msg::Doubled { request, number: 2 * number });
//!         }
//!     }
//! }
//!
//! /// Asks for the double of 0, 1, 2 and so on.
//! struct Numbers;
//!
//! impl workload::Workload<Msg> for Numbers {
//!     fn next(&mut self, _: usize, number: u64, _: &mut faultlab::engine::random::Stream) -> Option<u32> {
//!         Some(number as u32)
//!     }
//!
//!     fn outcome(&self, answer: &Option<u32>) -> Outcome {
//!         if answer.is_some() { Outcome::Ok } else { Outcome::Unknown }
//!     }
//! }
//!
//! let mut cluster = Cluster::new();
//! let servers = [cluster.server("s1", Doubler), cluster.server("s2", Doubler)];
//! cluster.client("c1", Client::new(servers, Policy::every(Span::from_millis(50))));
//! let mut setup = Setup::new(cluster, 1, Span::from_secs(10));
//! setup.network.loss = Share::from_ppm(200_000);
//! let pace = workload::Pace::Closed { think: Span::from_millis(10).into() };
//! setup.load = Some(workload::Load { workload: Box::new(Numbers), pace, from: Time::ZERO, until: Time::MAX });
//!
//! let mut world = World::new(setup);
//! while world.step().is_some() {}
//! assert!(world.stats().note("retries") > 50, "one message of five is lost");
//! assert_eq!(world.stats().note("given_up"), 0);
//! ```

mod policy;
mod requests;
#[cfg(test)]
mod tests;

pub use policy::Policy;
pub use requests::{Event, Requests, Timer};

use faultlab_core::actor::{Actor, Context, Durable, Line, OpId, Protocol};
use faultlab_core::engine::NodeId;

crate::counters! {
    /// Requests that a client repeated because no answer arrived in time
    RETRIES = "retries";
    /// Operations that a client gave up without an answer
    GIVEN_UP = "given_up";
}

/// A protocol in which a [`Client`] sends requests and servers answer them.
pub trait Rpc: Protocol<Timer: From<Timer>> {
    /// What the client returns when it gives up: the operation may have taken effect, and may still do so.
    const NO_ANSWER: Self::Ret;
    /// What the client returns for an operation that it does not begin, because too many wait.
    const REFUSED: Self::Ret;

    /// Counts a start of the client on its disk, and returns how often it has started.
    fn start(ctx: &mut Context<Self>) -> u32;

    /// The request for an operation.
    fn request(number: u64, op: Self::Op) -> Self;

    /// The number of the request that this message answers, and the answer; `None` if it is no answer.
    fn answer(self) -> Option<(u64, Reply<Self::Ret>)>;
}

/// What a server says to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply<R> {
    /// The request is dealt with: the client returns this.
    Done(R),
    /// The server has not executed the request, because this server is responsible.
    Redirect(NodeId),
    /// The server has not executed the request, and cannot do so now.
    Busy,
}

/// A disk on which nothing but the starts of a client are counted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Starts(pub u32);

/// A client starts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Start;

impl Durable for Starts {
    type Write = Start;

    fn apply(&mut self, _: &Start) {
        self.0 += 1;
    }
}

/// The number before the first that a client gives after so many starts: each start has room for four billion requests.
pub fn numbers_after(starts: u32) -> u64 {
    u64::from(starts.saturating_sub(1)) << 32
}

/// A client, ready to use.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client<P>(Requests<P>);

impl<P> Client<P> {
    /// A client of these servers.
    pub fn new(servers: impl IntoIterator<Item = NodeId>, policy: Policy) -> Self {
        Self(Requests::new(servers, policy))
    }
}

impl<P: Rpc> Actor<P> for Client<P> {
    fn on_start(&mut self, ctx: &mut Context<P>) {
        let starts = P::start(ctx);
        self.0.start(numbers_after(starts));
    }

    fn on_op(&mut self, op: OpId, wanted: P::Op, ctx: &mut Context<P>) {
        let number = self.0.number();
        if !self.0.ask(op, number, P::request(number, wanted), ctx) {
            ctx.reply(op, P::REFUSED);
        }
    }

    fn on_message(&mut self, from: NodeId, message: P, ctx: &mut Context<P>) {
        match message.answer() {
            Some((number, Reply::Done(answer))) => self.0.finish(number, answer, ctx),
            Some((number, Reply::Redirect(to))) => self.0.redirect(number, from, to, ctx),
            Some((number, Reply::Busy)) => self.0.busy(number, from, ctx),
            None => {}
        }
    }

    fn on_timer(&mut self, timer: P::Timer, ctx: &mut Context<P>) {
        match self.0.on_timer(timer, ctx) {
            Some(Event::Repeated(_)) => ctx.count(RETRIES, 1),
            Some(Event::GaveUp(number)) => {
                ctx.count(GIVEN_UP, 1);
                self.0.finish(number, P::NO_ANSWER, ctx);
            }
            None => {}
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn show(&self, _: &P::Disk) -> Vec<Line> {
        self.0.show()
    }
}
