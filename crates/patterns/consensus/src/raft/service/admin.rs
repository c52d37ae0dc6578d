//! The operator: changes the members and hands over leadership, by a timetable.
//!
//! An [`Admin`] is a node of its own. When the time of a step has come it asks the servers, one after another, until one
//! that leads has done it. It retries after a temporary refusal, and gives up after a permanent one. Everything that it asks
//! may be asked twice, so it needs no sessions.

use super::config::Config;
use super::server::{Answer, Disk, Msg, Op, Reply, Serial, Timer};
use crate::raft::Change;
use crate::raft::counters::{ADMIN_GIVEN_UP, ADMIN_REFUSALS, ADMIN_STEPS};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::{LocalTime, NodeId, Span, SpanRange};
use std::sync::Arc;

/// A set of servers by number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Servers(u128);

impl FromIterator<NodeId> for Servers {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> Self {
        Self(nodes.into_iter().filter(|node| node.0 < 128).fold(0, |set, node| set | 1 << node.0))
    }
}

impl Servers {
    /// In ascending order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        (0..128).filter(move |number| self.0 >> number & 1 == 1).map(NodeId)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AdminRequest {
    /// This server gets a vote.
    Add(NodeId),
    /// This server gets the log, without a vote.
    AddLearner(NodeId),
    /// This server takes part no more.
    Remove(NodeId),
    /// These are the voters.
    Become(Servers),
    Lead(NodeId),
}

impl AdminRequest {
    /// The requested membership change, or else the server that is to lead.
    pub fn change(self) -> Result<Change, NodeId> {
        Ok(match self {
            Self::Add(node) => Change::Add(node),
            Self::AddLearner(node) => Change::AddLearner(node),
            Self::Remove(node) => Change::Remove(node),
            Self::Become(servers) => Change::Become(servers.iter().collect()),
            Self::Lead(node) => return Err(node),
        })
    }
}

/// One line of the timetable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Step {
    /// How long after the start.
    pub at: Span,
    pub wish: AdminRequest,
    /// How long the operator keeps asking; `None` until the request is fulfilled.
    pub within: Option<Span>,
}

/// How far a step has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    NotYet,
    /// The server at this place has been asked; the first one `since` then.
    Asking {
        target: usize,
        since: LocalTime,
        /// How many hints it has followed since it last waited: servers that point at each other must not keep it in a
        /// cycle.
        hints: usize,
    },
    Over {
        /// Whether the operator was told that the request is fulfilled.
        arranged: bool,
    },
}

/// How many of its latest steps an operator shows.
const SHOWN: usize = 3;

/// An operator with a timetable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Admin {
    servers: Arc<[NodeId]>,
    request_timeout: Span,
    retry_pause: SpanRange,
    /// The place among the servers of the one that the next step asks first. It moves on from servers that were silent.
    first: usize,
    steps: Vec<(Step, Stage)>,
}

impl Admin {
    /// An operator of `servers`.
    ///
    /// # Panics
    /// If there are none.
    pub fn new(servers: impl IntoIterator<Item = NodeId>, steps: &[Step], config: &Config) -> Self {
        let servers: Arc<[NodeId]> = servers.into_iter().collect();
        assert!(!servers.is_empty(), "an operator needs at least one server");
        Self {
            servers,
            request_timeout: config.request_timeout,
            retry_pause: config.retry_pause,
            first: 0,
            steps: steps.iter().map(|step| (*step, Stage::NotYet)).collect(),
        }
    }

    /// The numbers of the steps that it is asking for.
    pub fn asks(&self) -> impl Iterator<Item = u32> {
        let asks =
            |(number, (_, stage)): (u32, &(Step, Stage))| matches!(stage, Stage::Asking { .. }).then_some(number);
        (0..).zip(&self.steps).filter_map(asks)
    }

    /// The requests that were reported as fulfilled, with their numbers.
    pub fn arranged(&self) -> impl Iterator<Item = (u32, AdminRequest)> {
        let arranged = |(_, (_, stage)): &(u32, &(Step, Stage))| *stage == Stage::Over { arranged: true };
        (0..).zip(&self.steps).filter(arranged).map(|(number, (step, _))| (number, step.wish))
    }

    /// Asks the server at `target` to carry out a step, after so many hints.
    fn ask(&mut self, number: u32, target: usize, hints: usize, ctx: &mut Context<Msg>) {
        let Some((step, stage)) = self.steps.get_mut(number as usize) else { return };
        let since = if let Stage::Asking { since, .. } = *stage { since } else { ctx.clock() };
        if step.within.is_some_and(|within| ctx.clock().since(since) >= within) {
            *stage = Stage::Over { arranged: false };
            ctx.disarm(Timer::Step(number));
            return ctx.count(ADMIN_GIVEN_UP, 1);
        }
        *stage = Stage::Asking { target, since, hints };
        // Its requests are idempotent, so the same number may be used again after a restart.
        let serial = Serial { boot: 1, number };
        ctx.send(self.servers[target], Msg::Request { serial, op: Op::Admin(step.wish) });
        ctx.arm(Timer::Step(number), self.request_timeout);
    }

    fn on_response(&mut self, from: NodeId, number: u32, reply: Reply, ctx: &mut Context<Msg>) {
        let Some((_, stage)) = self.steps.get_mut(number as usize) else { return };
        let Stage::Asking { target, hints, .. } = *stage else { return };
        match reply {
            Reply::Done { .. } | Reply::Arranged => {
                *stage = Stage::Over { arranged: true };
                ctx.disarm(Timer::Step(number));
                ctx.count(ADMIN_STEPS, 1);
            }
            Reply::Refused { why } if !why.passes() => {
                *stage = Stage::Over { arranged: false };
                ctx.disarm(Timer::Step(number));
                ctx.count(ADMIN_REFUSALS, 1);
            }
            // Another server was asked meanwhile; wait for that one.
            _ if from != self.servers[target] => {}
            Reply::NotLeader { leader: Some(leader) } if leader != from && hints < self.servers.len() => {
                if let Some(target) = self.servers.iter().position(|server| *server == leader) {
                    self.ask(number, target, hints + 1, ctx);
                }
            }
            Reply::Refused { .. } | Reply::NotLeader { .. } => ctx.arm(Timer::Step(number), self.retry_pause),
        }
    }

    /// The time of a step has come, or the server that was asked for it did not help.
    fn on_due(&mut self, number: u32, ctx: &mut Context<Msg>) {
        match self.steps.get(number as usize) {
            Some((_, Stage::NotYet)) => {}
            Some((_, Stage::Asking { target, .. })) => self.first = (target + 1) % self.servers.len(),
            Some((_, Stage::Over { .. })) | None => return,
        }
        self.ask(number, self.first, 0, ctx);
    }
}

impl Actor<Msg> for Admin {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        for (number, (step, _)) in self.steps.iter().enumerate() {
            ctx.arm(Timer::Step(number as u32), step.at);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Response { serial, reply } = message {
            self.on_response(from, serial.number, reply, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Timer::Step(number) = timer {
            self.on_due(number, ctx);
        }
    }

    fn on_op(&mut self, id: OpId, _: Op, ctx: &mut Context<Msg>) {
        ctx.reply(id, Answer::Refused);
    }

    fn role(&self) -> &'static str {
        "admin"
    }

    fn show(&self, _disk: &Disk) -> Vec<Line> {
        let begun = self.steps.iter().filter(|(_, stage)| *stage != Stage::NotYet);
        let latest: Vec<_> = begun.rev().take(SHOWN).collect();
        let words = latest.iter().rev().map(|(step, stage)| match stage {
            Stage::Asking { target, .. } => format!("{:?} (asks {})", step.wish, self.servers[*target]),
            _ => format!("{:?} (over)", step.wish),
        });
        let words = words.collect::<Vec<_>>().join(", ");
        vec![Line::new("latest requests", if words.is_empty() { "nothing yet".into() } else { words })]
    }
}
