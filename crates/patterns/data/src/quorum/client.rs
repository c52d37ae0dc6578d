//! A client. With vector clocks a write takes two requests: a read for the context, and the write itself.
//!
//! The client makes the version. So a repeated request is the same write, whichever server coordinates it.

use super::disk::{Disk, Record};
use super::message::{Msg, Reply, Timer};
use super::object::{Dot, Object, Version};
use super::{Config, RETRIES};
use crate::keyspace::{Answer, Op, Value};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::client::numbers_after;
use std::collections::VecDeque;
use std::sync::Arc;

/// More operations than this do not wait for their turn.
const QUEUE: usize = 100;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    config: Arc<Config>,
    name: u32,
    pub(super) coordinator: NodeId,
    /// The life of each server in its last reply.
    lives: Vec<u32>,
    /// The first one is under way.
    pub(super) ops: VecDeque<(OpId, Op)>,
    /// The number of the last request.
    number: u64,
    /// That request, while it has no answer.
    pub(super) request: Option<Request>,
    /// The result of the last read.
    pub(super) read: Object,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Request {
    pub(super) write: Option<Object>,
    repeated: bool,
}

impl Client {
    /// The client with this index, from 0.
    pub(super) fn new(index: u32, config: &Arc<Config>) -> Self {
        Self {
            config: config.clone(),
            name: index + 1,
            coordinator: NodeId(index % config.nodes),
            lives: vec![1; config.nodes as usize],
            ops: VecDeque::new(),
            number: 0,
            request: None,
            read: Object::default(),
        }
    }

    fn begin(&mut self, ctx: &mut Context<Msg>) {
        let Some((_, op)) = self.ops.front().filter(|_| self.request.is_none()) else { return };
        ctx.arm(Timer::GiveUp, self.config.give_up);
        self.ask(op.written().filter(|_| !self.config.has_vector_clocks()), ctx);
    }

    /// Sends a new request: a read, or the write of a value or of a tombstone.
    fn ask(&mut self, write: Option<Option<Value>>, ctx: &mut Context<Msg>) {
        self.number += 1;
        let timestamp = ctx.clock();
        let dot = Dot { client: self.name, number: self.number };
        let write = write.map(|value| Object::written(Version { timestamp, dot, value }, &self.read, &self.config));
        self.send(Request { write, repeated: false }, ctx);
    }

    fn send(&mut self, request: Request, ctx: &mut Context<Msg>) {
        let number = self.number;
        let key = self.ops[0].1.key();
        ctx.send(self.coordinator, Msg::Request { number, key, write: request.write.clone() });
        ctx.arm(Timer::Retry, self.config.retry);
        self.request = Some(request);
    }

    fn finish(&mut self, answer: Answer, ctx: &mut Context<Msg>) {
        let Some((id, _)) = self.ops.pop_front() else { return };
        ctx.disarm(Timer::Retry);
        ctx.disarm(Timer::GiveUp);
        ctx.reply(id, answer);
        self.begin(ctx);
    }

    fn change_coordinator(&mut self) {
        if !self.config.sticky {
            self.coordinator = NodeId((self.coordinator.0 + 1) % self.config.nodes);
        }
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        // Request numbers name versions, so none may be used again after a crash.
        ctx.write(Record::Start);
        self.number = numbers_after(ctx.disk().starts);
    }

    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        if self.ops.len() > QUEUE {
            return ctx.reply(id, Answer::Refused);
        }
        self.ops.push_back((id, op));
        self.begin(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Reply { number, life, reply } = message else { return };
        let Some(request) = self.request.take_if(|_| number == self.number) else { return };
        let restarted = std::mem::replace(&mut self.lives[from.index()], life) != life;
        match reply {
            Reply::Written => self.finish(Answer::Done, ctx),
            Reply::Found(object) => {
                self.read = object;
                match self.ops[0].1.written() {
                    None => self.finish(self.read.answer(), ctx),
                    write => self.ask(write, ctx),
                }
            }
            Reply::Unavailable => {
                // Another server may have accepted a copy of the write, or this one before its restart.
                let is_uncertain = request.write.is_some() && (request.repeated || restarted);
                self.change_coordinator();
                self.finish(if is_uncertain { Answer::TimedOut } else { Answer::Refused }, ctx);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let request = self.request.take().expect("timers run only while a request is open");
        self.change_coordinator();
        if timer == Timer::GiveUp {
            return self.finish(Answer::TimedOut, ctx);
        }
        ctx.count(RETRIES, 1);
        self.send(Request { repeated: true, ..request }, ctx);
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        vec![
            Line::new("operation", self.ops.front().map_or("none".to_owned(), |(_, op)| op.to_string())),
            Line::new("coordinator", format!("n{}", self.coordinator.0 + 1)),
            Line::new("last read", self.read.to_string()),
        ]
    }
}
