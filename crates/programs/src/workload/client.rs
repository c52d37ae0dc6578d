//! A client: one server, one request at a time, and no retries, because a node need not recognise a repeated request.
//!
//! It makes some requests by itself: commits after polls, acknowledgements of jobs, and the last reads.
//! So a shrunk list of operations cannot lose them.

use super::consumer::Consumer;
use super::{Answer, Audience, Function, Kind, Op};
use crate::disk::Disk;
use crate::message::{Msg, Timer};
use crate::node::Seat;
use crate::settings::Load;
use crate::{STRAY_ANSWERS, TIMEOUTS};
use faultlab_core::actor::{Actor, Context, OpId, StateLines};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span};
use faultlab_history::history::Datum;
use std::collections::VecDeque;

/// How long a client waits before it repeats a last read that failed.
const REPEAT_AFTER: Span = Span::from_millis(100);

/// What a client saw.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Event {
    Begun(Op),
    Ended(Answer),
}

/// Why a client makes a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Purpose {
    Asked(OpId),
    Own,
    LastRead,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Client {
    pub(crate) server: NodeId,
    /// Where its requests go: to its server, or to its driver.
    contact: NodeId,
    kind: Kind,
    timeout: Span,
    resumes: bool,
    lease: Option<Span>,
    finish: Span,
    pub(crate) last_reads_at: Option<Span>,
    queue: VecDeque<(Op, Purpose)>,
    open: Option<(Op, Purpose)>,
    /// The `msg_id` of the latest request, and of those that were given up and may still be answered.
    id: i64,
    given_up: OrderedSet<i64>,
    consumer: Consumer,
    /// The owners under which it may hold the lock.
    owners: OrderedSet<Datum>,
    /// Whether it has made its last reads, or needs none.
    pub(crate) is_finished: bool,
    /// How a last read has failed, if one has.
    pub(crate) refusal: Option<Answer>,
    pub(crate) events: Vec<Event>,
    /// The first answer that it did not wait for, and its sender.
    pub(crate) stray: Option<(NodeId, Msg)>,
    /// When it last had a success, by its steady clock.
    pub(crate) served_at: Option<u64>,
    /// When it made its last request, if that has timed out.
    pub(crate) unanswered_at: Option<u64>,
    seat: Seat,
}

impl Client {
    pub(crate) fn new(server: NodeId, driver: Option<NodeId>, load: &Load, seat: Seat) -> Self {
        Self {
            server,
            contact: driver.unwrap_or(server),
            kind: load.kind,
            timeout: load.timeout(),
            resumes: load.resume,
            lease: load.lease,
            finish: load.finish,
            last_reads_at: load.until.filter(|_| load.kind.has_last_reads()).map(|until| until + load.finish),
            queue: VecDeque::new(),
            open: None,
            id: 0,
            given_up: OrderedSet::new(),
            consumer: Consumer::default(),
            owners: OrderedSet::new(),
            is_finished: !load.kind.has_last_reads(),
            refusal: None,
            events: Vec::new(),
            stray: None,
            served_at: None,
            unanswered_at: None,
            seat,
        }
    }

    /// Whether the verdict depends on an answer that it has yet to get.
    pub(crate) fn is_awaited(&self) -> bool {
        !self.is_finished || self.open.is_some()
    }

    /// Begins the next operation, unless one is open.
    fn proceed(&mut self, ctx: &mut Context<Msg>) {
        while self.open.is_none()
            && let Some((op, purpose)) = self.queue.pop_front()
        {
            self.events.push(Event::Begun(self.for_history(&op)));
            self.consumer.begin(&op);
            if op.function == Function::Crash {
                self.end(&op, purpose, Answer::Ok(Datum::Nil), ctx);
                continue;
            }
            self.id += 1;
            let mut request = op.request(self.kind, self.id, &self.consumer);
            if let (Function::Acquire, Some(lease)) = (op.function, self.lease) {
                request["lease_ms"] = milliseconds(lease).into();
            }
            ctx.send(self.contact, Msg::new(ctx.id(), &request));
            ctx.arm(Timer::Timeout, self.timeout);
            self.open = Some((op, purpose));
        }
    }

    /// An operation with all that its judge must know, such as the offsets from which a poll asks.
    fn for_history(&self, op: &Op) -> Op {
        let time = |name, span| (Datum::text(name), Datum::Int(milliseconds(span)));
        match op.function {
            Function::Poll => Op::new(Function::Poll, [self.consumer.offsets()]),
            Function::Acquire => {
                let owner = op.arguments.first().map(|owner| (Datum::text("owner"), owner.clone()));
                let lease = self.lease.map(|lease| time("lease_ms", lease));
                Op::new(Function::Acquire, [Datum::map(owner.into_iter().chain(lease))])
            }
            Function::Abandon => Op::new(Function::Take, []),
            Function::Drain => Op::new(Function::Drain, [Datum::map([time("after_ms", self.finish)])]),
            _ => op.clone(),
        }
    }

    fn end(&mut self, op: &Op, purpose: Purpose, answer: Answer, ctx: &mut Context<Msg>) {
        match (op.function, &answer) {
            (Function::Acquire, _) if answer.outcome() != Outcome::Failed => self.owners.extend(op.arguments.clone()),
            (Function::Release, Answer::Ok(_) | Answer::Mismatch(_)) => {
                self.owners.retain(|owner| !op.arguments.contains(owner));
            }
            _ => {}
        }
        match &answer {
            Answer::Ok(value) => {
                self.served_at = Some(ctx.steady().as_nanos());
                self.follow_up(op, purpose == Purpose::LastRead, value);
            }
            _ if purpose == Purpose::LastRead => {
                self.refusal = Some(answer.clone());
                self.consumer.keep_filled();
                ctx.arm(Timer::LastReads, REPEAT_AFTER);
            }
            _ => {}
        }
        if let Purpose::Asked(id) = purpose {
            ctx.reply(id, answer.clone());
        }
        self.events.push(Event::Ended(answer));
    }

    /// What follows a success. The last reads of a log begin anew at 0, and poll until nothing new comes.
    fn follow_up(&mut self, op: &Op, is_last: bool, value: &Datum) {
        let poll = (Op::new(Function::Poll, []), Purpose::LastRead);
        match op.function {
            Function::Assign => self.consumer.assign(&op.arguments, if self.resumes { value } else { &Datum::Nil }),
            Function::Send => self.consumer.acknowledge(op),
            Function::Crash if is_last => {
                self.consumer.assign_all();
                self.queue.push_front(poll);
            }
            Function::Poll => match self.consumer.advance(value) {
                Some(_) if is_last => self.queue.push_front(poll),
                Some(read) => self.queue.push_front((Op::new(Function::Commit, [read]), Purpose::Own)),
                None => self.is_finished |= is_last,
            },
            Function::Take | Function::Drain if *value != Datum::Nil => {
                if is_last {
                    // The queue answers again. If the run ends now, it was too short.
                    self.refusal = None;
                    self.queue.push_front((op.clone(), Purpose::LastRead));
                }
                self.queue.push_front((Op::new(Function::Acknowledge, [value.clone()]), Purpose::Own));
            }
            _ => self.is_finished |= is_last,
        }
    }
}

fn milliseconds(span: Span) -> i64 {
    (span.as_nanos() / 1_000_000) as i64
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        if let Some(at) = self.last_reads_at {
            ctx.arm(Timer::LastReads, at);
        }
    }

    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        if op.function == Function::Acquire {
            // Otherwise one release that got lost would keep a lock without a lease taken for the rest of the run.
            let release = |owner: &Datum| (Op::new(Function::Release, [owner.clone()]), Purpose::Own);
            self.queue.extend(self.owners.iter().map(release));
        }
        // The run has gone into overtime for more requests, so the last reads are due again.
        if ctx.steady().as_nanos() >= self.seat.session().plan.duration.as_nanos() && self.kind.has_last_reads() {
            self.is_finished = false;
            self.refusal = None;
            ctx.arm(Timer::LastReads, self.finish);
        }
        self.queue.push_back((op, Purpose::Asked(id)));
        self.proceed(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let body = message.fields();
        let id = body.get("in_reply_to").and_then(Datum::int);
        if let Some((op, purpose)) = self.open.take_if(|_| id == Some(self.id)) {
            ctx.disarm(Timer::Timeout);
            self.unanswered_at = None;
            let audience = Audience::of(self.kind, self.contact != self.server);
            self.end(&op, purpose, op.answer(self.kind, &body, audience), ctx);
            self.proceed(ctx);
        } else if !id.is_some_and(|id| self.given_up.remove(&id)) {
            ctx.count(STRAY_ANSWERS, 1);
            self.stray.get_or_insert((from, message));
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::LastReads {
            if let Some(wait) = self.seat.session().wait_for_tcp(ctx.steady().as_nanos(), self.finish) {
                return ctx.arm(Timer::LastReads, wait);
            }
            let function = match self.kind {
                Kind::Kafka => Function::Crash,
                Kind::JobQueue => Function::Drain,
                _ => Function::Read,
            };
            self.queue.push_back((Op::new(function, []), Purpose::LastRead));
        } else if let Some((op, purpose)) = self.open.take() {
            ctx.count(TIMEOUTS, 1);
            self.given_up.insert(self.id);
            self.unanswered_at = Some(ctx.steady().as_nanos().saturating_sub(self.timeout.as_nanos()));
            self.end(&op, purpose, op.timed_out(), ctx);
        }
        self.proceed(ctx);
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        lines.line("request", self.events.len(), |words| match &self.events[..] {
            [.., Event::Begun(op)] => words.shown(op).text(", waits for ").node(self.contact),
            [.., Event::Begun(op), Event::Ended(answer)] => words.shown(op).text(" → ").shown(answer),
            _ => words.text("none yet"),
        });
    }
}
