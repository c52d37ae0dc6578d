//! The requests of one client: those that wait for an answer, and those that wait for their turn.

use super::policy::Policy;
use faultlab_core::actor::{Context, Line, OpId, Protocol};
use faultlab_core::engine::NodeId;
use std::collections::VecDeque;
use std::sync::Arc;

/// The timers of a client. A protocol with others says how these fit in: `impl From<client::Timer> for Timer`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The request with this number has waited for an answer, or for the end of a pause.
    Retry(u64),
    /// The request with this number has taken too long altogether.
    GiveUp(u64),
}

/// What a timer of a client has led to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// The request with this number was sent again.
    Repeated(u64),
    /// The request with this number has taken too long. It may have been executed, and may still be. It stays open until
    /// [`Requests::finish`] gives the client's answer.
    GaveUp(u64),
}

/// Sends the requests of a client, repeats them, and finds a server that answers.
///
/// An actor holds it and passes on what concerns it. A request keeps its number and its text for as long as it is repeated.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Requests<P> {
    servers: Arc<[NodeId]>,
    policy: Policy,
    /// The place of the server that is asked now.
    target: usize,
    /// The number that was given last.
    last: u64,
    /// In the order in which they were first sent.
    open: VecDeque<Request<P>>,
    waiting: VecDeque<Request<P>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Request<P> {
    op: OpId,
    number: u64,
    message: P,
    /// The only server that can carry it out, if there is just one.
    only: Option<NodeId>,
    /// The server that was asked last.
    asked: Option<NodeId>,
    repeated: u32,
    /// How many redirections it has followed since it last waited. Servers that point at each other must not redirect it for ever.
    redirected: usize,
    /// Whether it pauses before it is sent again.
    pausing: bool,
}

impl<P> Requests<P> {
    /// No requests yet. They go to the first of the `servers`, until it does not answer.
    pub fn new(servers: impl IntoIterator<Item = NodeId>, policy: Policy) -> Self {
        let servers = servers.into_iter().collect();
        Self { servers, policy, target: 0, last: 0, open: VecDeque::new(), waiting: VecDeque::new() }
    }

    /// The client starts, and numbers its requests from here on: the next one is `last + 1`. Numbers must be larger than all that it
    /// gave before, or servers would take a new request for an old one.
    pub fn start(&mut self, last: u64) {
        self.last = last;
    }

    /// A number that no other request of this client has.
    pub fn number(&mut self) -> u64 {
        self.last += 1;
        self.last
    }

    /// The numbers of the requests that wait for an answer, the oldest first.
    pub fn open(&self) -> impl Iterator<Item = u64> {
        self.open.iter().map(|request| request.number)
    }

    /// The operation that was sent last of those that wait for an answer, and the number of its request: for properties.
    pub fn latest(&self) -> Option<(OpId, u64)> {
        self.open.back().map(|request| (request.op, request.number))
    }

    /// How many operations wait for their turn.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// The server that is asked now; `None` if every request names its own.
    pub fn server(&self) -> Option<NodeId> {
        self.servers.get(self.target).copied()
    }

    fn place(&self, number: u64) -> Option<usize> {
        self.open.iter().position(|request| request.number == number)
    }

    /// This server does not help. If it is the one that is asked now, the next one is asked from now on.
    fn leave(&mut self, server: Option<NodeId>) {
        if server.is_some() && server == self.server() {
            self.target = (self.target + 1) % self.servers.len();
        }
    }
}

impl<P: Protocol<Timer: From<Timer>>> Requests<P> {
    /// Sends `message` for an operation, now or when it is its turn. Returns `false` if too many operations wait already: then this one
    /// has no effect, and the client should say so.
    ///
    /// # Panics
    /// When it is sent, if there are no servers.
    pub fn ask(&mut self, op: OpId, number: u64, message: P, ctx: &mut Context<P>) -> bool {
        self.add(op, number, message, None, ctx)
    }

    /// The same for a request that only this server can carry out.
    pub fn ask_only(&mut self, server: NodeId, op: OpId, number: u64, message: P, ctx: &mut Context<P>) -> bool {
        self.add(op, number, message, Some(server), ctx)
    }

    fn add(&mut self, op: OpId, number: u64, message: P, only: Option<NodeId>, ctx: &mut Context<P>) -> bool {
        if self.open.len() >= self.policy.in_flight && self.waiting.len() >= self.policy.queue {
            return false;
        }
        let request = Request { op, number, message, only, asked: None, repeated: 0, redirected: 0, pausing: false };
        self.waiting.push_back(request);
        self.begin(ctx);
        true
    }

    /// Sends the operations whose turn it is.
    fn begin(&mut self, ctx: &mut Context<P>) {
        while self.open.len() < self.policy.in_flight {
            let Some(request) = self.waiting.pop_front() else { return };
            ctx.arm(Timer::GiveUp(request.number).into(), self.policy.give_up);
            self.open.push_back(request);
            self.send(self.open.len() - 1, ctx);
        }
    }

    fn send(&mut self, place: usize, ctx: &mut Context<P>) {
        let current = self.server();
        let request = &mut self.open[place];
        let server = request.only.or(current).expect("a client needs a server");
        request.asked = Some(server);
        request.pausing = false;
        ctx.send(server, request.message.clone());
        if self.policy.repeats {
            ctx.arm(Timer::Retry(request.number).into(), self.policy.timeout);
        }
    }

    /// Answers the operation of a request, and goes on with the next. Nothing happens if the request is not open: its answer came twice, or
    /// after the client gave up.
    pub fn finish(&mut self, number: u64, answer: P::Ret, ctx: &mut Context<P>) {
        let Some(request) = self.place(number).and_then(|place| self.open.remove(place)) else { return };
        ctx.disarm(Timer::Retry(number).into());
        ctx.disarm(Timer::GiveUp(number).into());
        ctx.reply(request.op, answer);
        self.begin(ctx);
    }

    /// `from` has not executed the request, because `to` is responsible: asks that one at once, and keeps to it.
    pub fn redirect(&mut self, number: u64, from: NodeId, to: NodeId, ctx: &mut Context<P>) {
        let Some(place) = self.asked(number, from) else { return };
        let known = self.servers.iter().position(|server| *server == to);
        match known.filter(|_| self.open[place].redirected < self.servers.len()) {
            Some(target) => {
                self.target = target;
                self.open[place].redirected += 1;
                self.send(place, ctx);
            }
            None => self.busy(number, from, ctx),
        }
    }

    /// `from` has not executed the request, and cannot do so now: asks the next server after a pause.
    pub fn busy(&mut self, number: u64, from: NodeId, ctx: &mut Context<P>) {
        let Some(place) = self.asked(number, from) else { return };
        self.leave(Some(from));
        let request = &mut self.open[place];
        request.pausing = true;
        let pause = self.policy.pause(request.repeated).unwrap_or(self.policy.timeout.into());
        ctx.arm(Timer::Retry(number).into(), pause);
    }

    /// The place of a request, if this server was asked last. Others are no longer waited for.
    fn asked(&self, number: u64, server: NodeId) -> Option<usize> {
        self.place(number).filter(|place| self.open[*place].asked == Some(server) && !self.open[*place].pausing)
    }

    /// What the client waits for, as an actor's [`show`](faultlab_core::actor::Actor::show) needs it.
    pub fn show(&self) -> Vec<Line> {
        let open: Vec<String> = self.open.iter().map(|request| format!("{:?}", request.message)).collect();
        let open = if open.is_empty() { "nothing".into() } else { format!("answers to {}", open.join(", ")) };
        vec![Line::new("waits for", open), Line::new("asks later", self.waiting.len().to_string())]
    }

    /// A timer has fired. Returns what it has led to, if it was one of these requests'.
    pub fn on_timer(&mut self, timer: P::Timer, ctx: &mut Context<P>) -> Option<Event> {
        let is = |own: Timer| P::Timer::from(own) == timer;
        if let Some(place) = self.open.iter().position(|request| is(Timer::Retry(request.number))) {
            return self.retry(place, ctx);
        }
        let &Request { number, asked, .. } = self.open.iter().find(|request| is(Timer::GiveUp(request.number)))?;
        // Otherwise a client that gives up before its first timeout would stay with a dead server for ever.
        self.leave(asked);
        Some(Event::GaveUp(number))
    }

    /// No answer came in time, or a pause is over.
    fn retry(&mut self, place: usize, ctx: &mut Context<P>) -> Option<Event> {
        let Request { number, asked, repeated, pausing, .. } = self.open[place];
        if !pausing {
            self.leave(asked);
            if let Some(pause) = self.policy.pause(repeated) {
                self.open[place].pausing = true;
                ctx.arm(Timer::Retry(number).into(), pause);
                return None;
            }
        }
        let request = &mut self.open[place];
        request.repeated += 1;
        request.redirected = 0;
        self.send(place, ctx);
        Some(Event::Repeated(number))
    }
}
