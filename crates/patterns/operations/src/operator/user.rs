//! A user: reads a cluster, changes the desired state, and writes it back.
//!
//! If the cluster has changed meanwhile, the store refuses the write, and the user reads it again. After a request without an
//! answer a refusal says little: an earlier copy may have been written, and be the very reason. The desired state carries the operation that changed
//! it last, so the user can look.

use super::catalog::Interest;
use super::message::{Answer, Disk, Msg, Op, Refusal, Ticket, Timer, Write};
use super::object::{Body, Key, Object, Revision, Spec, Status};
use super::{Bug, Config, RETRIES};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::NodeId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct User {
    config: Config,
    servers: Vec<NodeId>,
    at: usize,
    current: Option<Current>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Current {
    id: OpId,
    op: Op,
    /// The number of the last request.
    number: u64,
    stage: Stage,
    /// Whether a write had no answer.
    doubtful: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    Reading,
    Writing(Write),
}

impl User {
    /// A user of these API servers.
    pub fn new(config: &Config, servers: Vec<NodeId>) -> Self {
        Self { config: config.clone(), servers, at: 0, current: None }
    }

    /// Sends the request of the present stage.
    fn ask(&mut self, ctx: &mut Context<Msg>) {
        let Some(current) = &mut self.current else { return };
        current.number += 1;
        let by = Ticket { node: ctx.id(), op: current.id.0, number: current.number };
        let interest = Interest::Cluster(current.op.cluster());
        let message = match current.stage {
            Stage::Reading => Msg::List { by, interest, latest: true, least: 0 },
            Stage::Writing(write) => Msg::Write { by, write },
        };
        ctx.send(self.servers[self.at], message);
        ctx.arm(Timer::Retry, self.config.timeout);
    }

    fn end(&mut self, answer: Answer, ctx: &mut Context<Msg>) {
        if let Some(current) = self.current.take() {
            ctx.disarm(Timer::Retry);
            ctx.disarm(Timer::GiveUp);
            ctx.reply(current.id, answer);
        }
    }

    fn listed(&mut self, by: Ticket, objects: &[Object], ctx: &mut Context<Msg>) {
        let Some(current) =
            self.current.as_mut().filter(|current| (current.id.0, current.number) == (by.op, by.number))
        else {
            return;
        };
        if current.doubtful {
            let own = |object: &Object| object.cluster().is_some_and(|(spec, _)| spec.by == by.op);
            let answer = if objects.iter().any(own) { Answer::Done } else { Answer::Unknown };
            return self.end(answer, ctx);
        }
        match write(current.op, by.op, objects) {
            Some(write) => {
                current.stage = Stage::Writing(write);
                self.ask(ctx);
            }
            None => self.end(Answer::Refused, ctx),
        }
    }

    fn wrote(&mut self, by: Ticket, result: Result<Revision, Refusal>, ctx: &mut Context<Msg>) {
        let Some(current) = self.current.as_mut().filter(|current| current.id.0 == by.op) else { return };
        if result.is_ok() {
            return self.end(Answer::Done, ctx);
        }
        if current.number == by.number {
            if !self.config.has(Bug::RetryWithoutRead) {
                current.stage = Stage::Reading;
            }
            current.doubtful &= !self.config.has(Bug::ConflictMeansNo);
            self.ask(ctx);
        }
    }
}

/// The write that carries out an operation; `None` if it makes no sense.
fn write(op: Op, id: u64, objects: &[Object]) -> Option<Write> {
    let found = |wanted: &dyn Fn(Key) -> bool| objects.iter().find(|object| wanted(object.key));
    let cluster = found(&|key| matches!(key, Key::Cluster(_)));
    let there = cluster.filter(|object| !object.deleting);
    let update = |change: &dyn Fn(Spec) -> Spec| {
        let (spec, status) = there?.cluster()?;
        Some(Write::Update(there?.key, Some(there?.version), Body::Cluster(Spec { by: id, ..change(spec) }, status)))
    };
    let delete = |object: &Object| Write::Delete(object.key, Some(object.uid));
    match op {
        Op::Scale { cluster: name, members } if cluster.is_none() => {
            let status = Status { held: true, size: 0, replacing: 0, ready: (0, 0), beats: 0 };
            Some(Write::Create(Key::Cluster(name), 0, Body::Cluster(Spec { members, release: 1, by: id }, status)))
        }
        Op::Scale { members, .. } => update(&|spec| Spec { members, ..spec }),
        Op::Upgrade { .. } => update(&|spec| Spec { release: spec.release + 1, ..spec }),
        Op::Evict { slot, .. } => {
            let member = found(&|key| matches!(key, Key::Member(_, of, _) if of == slot));
            member.filter(|member| !member.deleting).map(delete)
        }
        Op::Delete { .. } => there.map(delete),
    }
}

impl Actor<Msg> for User {
    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        if self.current.is_some() {
            return ctx.reply(id, Answer::Refused);
        }
        self.current = Some(Current { id, op, number: 0, stage: Stage::Reading, doubtful: false });
        ctx.arm(Timer::GiveUp, self.config.give_up);
        self.ask(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Listed { by, objects, .. } => self.listed(by, &objects, ctx),
            Msg::Wrote { by, result } => self.wrote(by, result, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::GiveUp {
            return self.end(Answer::Unknown, ctx);
        }
        let Some(current) = &mut self.current else { return };
        if let Stage::Writing(write) = current.stage {
            current.doubtful = true;
            // The store refuses a copy of most writes, but an object that was made and deleted since would be made again.
            if matches!(write, Write::Create(..)) {
                current.stage = Stage::Reading;
            }
        }
        self.at = (self.at + 1) % self.servers.len();
        ctx.count(RETRIES, 1);
        self.ask(ctx);
    }

    fn role(&self) -> &'static str {
        "user"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let doing = self.current.map_or("idle".to_owned(), |current| format!("{:?}: {:?}", current.op, current.stage));
        vec![Line::new("does", doing)]
    }
}
