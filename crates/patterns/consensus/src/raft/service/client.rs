//! The client: finds the leader, repeats what gets lost, and gives up in the end.
//!
//! A client carries out one operation at a time and keeps the others waiting, because a session knows only the latest
//! command of a client. While it waits for an answer it may send the same request many times, to different servers; the
//! request's number never changes, so the command takes effect at most once.
//!
//! Two timers run: how long an operation may take, and how long a server may be silent. They are independent. An operation
//! that is given up leaves the second timer running, so that the next operation does not wait for the same dead server from
//! the beginning. Clients that reset it stay with a dead server for ever once they are asked often enough, or give up
//! quickly enough.

use super::config::Config;
use super::server::{Answer, Disk, Msg, Op, Reply, Serial, Timer, Write};
use crate::raft::Reads;
use crate::raft::counters::{GIVEN_UP, REDIRECTS, RETRIES};
use faultlab_core::actor::{Actor, Context, OpId, StateLines};
use faultlab_core::engine::{NodeId, Span, SpanRange};
use std::collections::VecDeque;
use std::sync::Arc;

/// How many operations may wait for their turn; more are refused at once.
const MOST_WAITING: usize = 100;

/// The operation that a client is carrying out.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Current {
    id: OpId,
    op: Op,
    serial: Serial,
    /// How many hints it has followed since it last waited: servers that point at each other must not keep it in a
    /// cycle.
    hints: u32,
}

/// What the retry timer is running for. It belongs to the server that was asked, not to the operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Contact {
    /// It is not running: the server has answered, or has not been asked.
    Fresh,
    /// The server has been asked, and has been silent since.
    Silent,
    /// The server cannot help now. The next one is asked after a pause.
    Pausing,
}

/// A client of the key-value service, a node of its own on the network.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    servers: Arc<[NodeId]>,
    request_timeout: Span,
    retry_pause: SpanRange,
    op_timeout: Span,
    /// Whether any server will do for a read.
    reads_anywhere: bool,
    /// The place among the servers of the one that it asks.
    target: usize,
    contact: Contact,
    /// How many operations it has begun since it started.
    begun: u32,
    current: Option<Current>,
    waiting: VecDeque<(OpId, Op)>,
}

impl Client {
    /// A client of `servers`.
    ///
    /// # Panics
    /// If there are none.
    pub fn new(servers: impl IntoIterator<Item = NodeId>, config: &Config) -> Self {
        let servers: Arc<[NodeId]> = servers.into_iter().collect();
        assert!(!servers.is_empty(), "a client needs at least one server");
        Self {
            servers,
            request_timeout: config.request_timeout,
            retry_pause: config.retry_pause,
            op_timeout: config.op_timeout,
            reads_anywhere: config.reads == Reads::Local || config.follower_reads,
            target: 0,
            contact: Contact::Fresh,
            begun: 0,
            current: None,
            waiting: VecDeque::new(),
        }
    }

    /// Begins the operation that has waited longest, unless one is being carried out.
    fn begin_next(&mut self, ctx: &mut Context<Msg>) {
        if self.current.is_some() {
            return;
        }
        let Some((id, op)) = self.waiting.pop_front() else { return };
        self.begun += 1;
        let serial = Serial { boot: ctx.disk().boots, number: self.begun };
        self.current = Some(Current { id, op, serial, hints: 0 });
        // Spread the reads over the servers, since any of them can answer.
        if self.reads_anywhere && matches!(op, Op::Get { .. }) {
            let target = ctx.choose(self.servers.len() as u64) as usize;
            if target != self.target {
                self.turn_to(target);
            }
        }
        // During a pause the retry timer asks the next server.
        if self.contact != Contact::Pausing {
            self.ask(ctx);
        }
    }

    /// The next request goes to the server at this place.
    fn turn_to(&mut self, target: usize) {
        self.target = target;
        self.contact = Contact::Fresh;
    }

    /// Sends the current operation to the server believed to lead.
    fn ask(&mut self, ctx: &mut Context<Msg>) {
        let Some(Current { op, serial, .. }) = self.current else { return };
        ctx.send(self.servers[self.target], Msg::Request { serial, op });
        // The timeout runs from the first request that this server left unanswered.
        if self.contact != Contact::Silent {
            self.contact = Contact::Silent;
            ctx.arm(Timer::Retry, self.request_timeout);
        }
    }

    /// A server answered. Answers to earlier operations, and further answers to this one, are ignored.
    fn on_response(&mut self, from: NodeId, serial: Serial, reply: Reply, ctx: &mut Context<Msg>) {
        let Some(current) = self.current.as_mut().filter(|current| current.serial == serial) else { return };
        match reply {
            // Done: go on with the next operation.
            Reply::Done { output, revision } => self.finish(Answer::Done { output, revision }, ctx),
            // Another server was asked meanwhile; wait for that one.
            Reply::NotLeader { .. } if from != self.servers[self.target] => {}
            // Another server is the leader: ask it at once.
            Reply::NotLeader { leader: Some(leader) } if (current.hints as usize) < self.servers.len() => {
                current.hints += 1;
                if let Some(target) = self.servers.iter().position(|server| *server == leader) {
                    ctx.count(REDIRECTS, 1);
                    self.turn_to(target);
                    self.ask(ctx);
                }
            }
            // A request of the operator, carried out or declined.
            Reply::Arranged => self.finish(Answer::Arranged, ctx),
            Reply::Refused { why } if matches!(current.op, Op::Admin(_)) => self.finish(Answer::Declined { why }, ctx),
            // The leader is unknown or is handing over: an election is under way. Ask again after a pause.
            Reply::NotLeader { .. } | Reply::Refused { .. } => {
                self.contact = Contact::Pausing;
                ctx.arm(Timer::Retry, self.retry_pause);
            }
        }
    }

    /// The current operation is answered; begins the next.
    fn finish(&mut self, answer: Answer, ctx: &mut Context<Msg>) {
        let Some(Current { id, .. }) = self.current.take() else { return };
        self.contact = Contact::Fresh;
        ctx.disarm(Timer::Retry);
        ctx.disarm(Timer::GiveUp(id));
        ctx.reply(id, answer);
        self.begin_next(ctx);
    }

    /// No answer came, or none that helps: ask the next server the same thing, now or when there is something to ask.
    fn on_retry(&mut self, ctx: &mut Context<Msg>) {
        self.turn_to((self.target + 1) % self.servers.len());
        let Some(current) = &mut self.current else { return };
        current.hints = 0;
        ctx.count(RETRIES, 1);
        self.ask(ctx);
    }

    /// The operation has taken too long. A command that was sent may still take effect, at any time; one that was not
    /// sent, or a read, has none.
    fn on_give_up(&mut self, id: OpId, ctx: &mut Context<Msg>) {
        ctx.count(GIVEN_UP, 1);
        if let Some(place) = self.waiting.iter().position(|(waiting, _)| *waiting == id) {
            self.waiting.remove(place);
            return ctx.reply(id, Answer::Refused);
        }
        let Some(current) = self.current.take_if(|current| current.id == id) else { return };
        let answer = if matches!(current.op, Op::Get { .. }) { Answer::Refused } else { Answer::TimedOut };
        ctx.reply(id, answer);
        self.begin_next(ctx);
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        // Request numbers contain the count of starts, so none is used again after a crash.
        ctx.write(Write::Boot);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Response { serial, reply } = message {
            self.on_response(from, serial, reply, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Retry => self.on_retry(ctx),
            Timer::GiveUp(id) => self.on_give_up(id, ctx),
            Timer::Raft(_) | Timer::Step(_) => {}
        }
    }

    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        // Operations that arrive faster than the service answers are refused, or the queue would only grow.
        if self.waiting.len() >= MOST_WAITING {
            return ctx.reply(id, Answer::Refused);
        }
        ctx.arm(Timer::GiveUp(id), self.op_timeout);
        self.waiting.push_back((id, op));
        self.begin_next(ctx);
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn describe(&self, disk: &Disk, lines: &mut StateLines) {
        let asked = self.servers[self.target];
        lines.number("starts so far", disk.boots.into());
        lines.line("asks", asked, |words| words.node(asked));
        if let Some(Current { id, op, serial, hints }) = &self.current {
            lines.line("carries out", (id, op, serial), |words| {
                words.shown(op).text(", ").text(&id.to_string()).text(", as ").shown(serial)
            });
            lines.number("hints followed", (*hints).into());
        }
        if !self.waiting.is_empty() {
            lines.number("operations waiting", self.waiting.len() as u64);
        }
    }
}
