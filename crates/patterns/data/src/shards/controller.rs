//! A controller: one of the servers that own the map and replicate it with Raft.
//!
//! Servers renew a lease with the leader. When the lease of a primary has ended, the leader promotes the replica that is furthest
//! ahead. A new leader does not know the leases of the one before it, so it waits for a whole node timeout.

use super::Config;
use super::disk::Disk;
use super::map::{Layout, Map, Shard};
use super::message::{Msg, Timer};
use crate::replication::log::{Position, Term};
use faultlab_consensus::raft::message::{CoreOp, Message};
use faultlab_consensus::raft::{Core, Settings, StateMachine};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, SpanRange};
use std::fmt;
use std::sync::Arc;

/// A change of the map. A second copy of a command changes nothing.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Command {
    /// This server replaces the primary of the term, if that term still lasts.
    Promote(Term, NodeId),
    Reshard(Layout),
}

impl StateMachine for Map {
    type Command = Command;
    type Query = ();
    type Output = ();

    fn apply(&mut self, command: &Command) {
        match command {
            Command::Promote(replaced, primary) => {
                if let Some(shard) = self.terms.iter().position(|term| term == replaced) {
                    self.terms[shard] = Term { epoch: self.epoch() + 1, primary: *primary };
                }
            }
            Command::Reshard(layout) => self.layout = layout.max(&self.layout).clone(),
        }
    }

    fn query(&self, (): &()) {}

    fn size(&self) -> u32 {
        16 * self.terms.len() as u32
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Controller {
    config: Config,
    pub(super) core: Core<Map>,
    leads_since: Option<LocalTime>,
    /// When each server last renewed its lease, and where its log ended.
    renewals: OrderedMap<NodeId, (LocalTime, Position)>,
}

impl Controller {
    pub(super) fn new(config: &Config) -> Self {
        let timeout = config.controller_timeout();
        let settings = Settings {
            election_timeout: SpanRange::new(timeout / 2, timeout),
            heartbeat: timeout / 4,
            ..Settings::default()
        };
        let core = Core::new(config.map_owners(), Map::new(config.shards), settings);
        Self { config: config.clone(), core, leads_since: None, renewals: OrderedMap::new() }
    }

    /// Runs a handler of Raft, and announces the map when a command of this controller is committed.
    fn drive(&mut self, ctx: &mut Context<Msg>, body: impl FnOnce(&mut Core<Map>, &mut Context<Message<Map>>)) {
        let ((), replies) = ctx.embed(|inner| body(&mut self.core, inner));
        self.leads_since = self.core.leads().then(|| self.leads_since.unwrap_or(ctx.steady()));
        if !replies.is_empty() {
            let map = Arc::new(self.core.machine().clone());
            self.config.server_ids().for_each(|server| ctx.send(server, Msg::Map(map.clone())));
        }
    }

    fn propose(&mut self, command: Command, ctx: &mut Context<Msg>) {
        let client = ctx.id();
        let sequence = ctx.disk().raft.last_index();
        self.drive(ctx, |core, inner| core.on_op(OpId(sequence), CoreOp::Propose { client, sequence, command }, inner));
    }

    /// The failover that a shard needs, if this controller leads.
    fn failover(&self, shard: Shard, now: LocalTime) -> Option<Command> {
        let is_recent = |time: LocalTime| now.since(time) <= self.config.node_timeout;
        let alive = |server: NodeId| {
            self.renewals.get(&server).filter(|(at, _)| is_recent(*at)).map(|(_, position)| (*position, server))
        };
        let term = self.core.machine().terms[shard];
        if is_recent(self.leads_since?) || alive(term.primary).is_some() {
            return None;
        }
        let (_, best) = self.config.members(shard).filter_map(alive).max()?;
        Some(Command::Promote(term, best))
    }
}

impl Actor<Msg> for Controller {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.drive(ctx, |core, inner| core.on_start(inner));
        ctx.arm(Timer::Tick, self.config.tick());
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Raft(message) => self.drive(ctx, |core, inner| core.on_message(from, message, inner)),
            _ if !self.core.leads() => {}
            Msg::Renew(sent, position) => {
                self.renewals.insert(from, (ctx.steady(), position));
                // The lease counts from the server's request, so it ends there before it ends here.
                ctx.send(from, Msg::Lease(Arc::new(self.core.machine().clone()), sent));
            }
            Msg::Reshard(layout) => self.propose(Command::Reshard(layout), ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Timer::Raft(timer) = timer {
            return self.drive(ctx, |core, inner| core.on_timer(timer, inner));
        }
        for shard in 0..self.config.shards as Shard {
            if let Some(command) = self.failover(shard, ctx.steady()) {
                self.propose(command, ctx);
            }
        }
        ctx.arm(Timer::Tick, self.config.tick());
    }

    fn role(&self) -> &'static str {
        self.leads_since.map_or("controller", |_| "leader")
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let raft = Line::new("Raft", format!("{} in term {}", self.core.role(), disk.raft.term));
        [raft].into_iter().chain(self.core.machine().show()).collect()
    }
}

impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Promote(replaced, primary) => write!(f, "{primary} replaces {}", replaced.primary),
            Self::Reshard(layout) => layout.fmt(f),
        }
    }
}
