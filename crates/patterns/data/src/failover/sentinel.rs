//! A monitor. It probes the servers, and replaces a silent primary in three steps.
//!
//! 1. **Election.** It asks the monitors for their votes in a new epoch. Only those that suspect the primary too give one.
//! 2. **Survey.** It asks the servers where their logs end. With fencing they stop following the old primary.
//! 3. **Promotion.** Its probes name the server with the most advanced log. The other monitors learn that from the servers.

use super::message::{Disk, Msg, Timer, Write};
use super::{Bug, CANDIDACIES, Config};
use crate::replication::log::{Position, Term};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::cmp::Reverse;

/// How far a monitor has come with the failover of the epoch in which it has voted for itself.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Stage {
    Watching,
    Election(OrderedSet<NodeId>),
    Survey(OrderedMap<NodeId, Position>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Sentinel {
    config: Config,
    /// When the primary last answered.
    heard: LocalTime,
    /// The highest fence of a server. If it is above the primary's epoch, a failover was left unfinished.
    fence: u64,
    /// The highest epoch of an election.
    epoch: u64,
    /// The monitor for which it has voted has until then to finish.
    deadline: LocalTime,
    stage: Stage,
}

impl Sentinel {
    pub(super) fn new(config: &Config) -> Self {
        let never = LocalTime::default();
        Self { config: config.clone(), heard: never, fence: 0, epoch: 0, deadline: never, stage: Stage::Watching }
    }

    fn suspects(&self, ctx: &Context<Msg>) -> bool {
        ctx.steady().since(self.heard) > self.config.down_after
    }

    /// The primary works, or is new. Clients keep to the latest primary that they were told, so a monitor must not forget it.
    fn trust(&mut self, term: Term, ctx: &mut Context<Msg>) {
        if term > ctx.disk().term {
            ctx.write(Write::Term(term));
        }
        self.heard = ctx.steady();
        self.stage = Stage::Watching;
    }

    fn on_status(&mut self, server: NodeId, term: Term, fence: u64, ctx: &mut Context<Msg>) {
        let known = ctx.disk().term;
        self.fence = self.fence.max(fence);
        // A primary behind a fence no longer gets its writes confirmed, so its answer is no sign of health.
        if term > known || (server, term) == (known.primary, known) && self.fence <= term.epoch {
            self.trust(term, ctx);
        }
    }

    fn vote(&mut self, epoch: u64, candidate: NodeId, stage: Stage, ctx: &mut Context<Msg>) {
        ctx.write(Write::Vote(epoch, candidate));
        // The random part keeps candidates from splitting the votes again.
        let jitter = Span::from_nanos(ctx.choose(self.config.down_after.as_nanos()));
        self.deadline = ctx.steady() + self.config.down_after + jitter;
        self.stage = stage;
    }

    fn on_request_vote(&mut self, candidate: NodeId, epoch: u64, ctx: &mut Context<Msg>) {
        self.epoch = self.epoch.max(epoch);
        let (voted_in, voted_for) = ctx.disk().vote;
        if self.config.has(Bug::VotesTwice) && epoch == voted_in && candidate != voted_for {
            ctx.write(Write::Vote(epoch, candidate));
        }
        // A monitor that still hears the primary refuses, so a candidate that is cut off cannot replace it.
        if epoch > voted_in && self.suspects(ctx) {
            self.vote(epoch, candidate, Stage::Watching, ctx);
        }
        // A refusal carries the last vote too. The candidate then knows which epoch it must exceed.
        ctx.send(candidate, Msg::Vote(ctx.disk().vote.0, ctx.disk().vote.1));
    }

    fn on_vote(&mut self, voter: NodeId, epoch: u64, candidate: NodeId, ctx: &mut Context<Msg>) {
        self.epoch = self.epoch.max(epoch);
        let Stage::Election(votes) = &mut self.stage else { return };
        if (epoch, candidate) == (ctx.disk().vote.0, ctx.id()) {
            votes.insert(voter);
        }
        if votes.len() >= self.config.votes_needed() as usize {
            self.stage = Stage::Survey(OrderedMap::new());
            self.ask(ctx);
            // The servers have a whole tick to answer.
            ctx.arm(Timer::Tick, self.config.tick());
        }
    }

    /// Sends the question of the present stage.
    fn ask(&self, ctx: &mut Context<Msg>) {
        let epoch = ctx.disk().vote.0;
        match self.stage {
            Stage::Watching => {}
            Stage::Election(_) => {
                self.config.monitor_ids().for_each(|monitor| ctx.send(monitor, Msg::RequestVote(epoch)))
            }
            Stage::Survey(_) => self.config.server_ids().for_each(|server| ctx.send(server, Msg::Survey(epoch))),
        }
    }

    /// The server to promote, if the survey allows a choice.
    fn choice(&self) -> Option<NodeId> {
        let Stage::Survey(positions) = &self.stage else { return None };
        let rank = |position: &Position| match self.config.bug {
            Some(Bug::PromotesAny) => Position::default(),
            Some(Bug::LongestLog) => Position { offset: position.offset, ..Position::default() },
            _ => *position,
        };
        let promotable = positions.iter().filter(|(server, _)| self.config.may_promote(**server));
        let (server, best) = promotable.min_by_key(|(_, position)| Reverse(rank(position)))?;
        // An acknowledged write is on `wait + 1` servers, so any `servers - wait` include one of them.
        let covered = positions.values().filter(|position| rank(position) <= rank(best)).count();
        (!self.config.fencing || covered >= (self.config.servers - self.config.wait) as usize).then_some(*server)
    }
}

impl Actor<Msg> for Sentinel {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.heard = ctx.steady();
        ctx.arm(Timer::Tick, Span::ZERO..=self.config.tick());
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match (message, &mut self.stage) {
            (Msg::Lookup, _) => ctx.send(from, Msg::Primary(ctx.disk().term)),
            (Msg::Status(term, fence), _) => self.on_status(from, term, fence, ctx),
            (Msg::RequestVote(epoch), _) => self.on_request_vote(from, epoch, ctx),
            (Msg::Vote(epoch, candidate), _) => self.on_vote(from, epoch, candidate, ctx),
            (Msg::Surveyed(epoch, position), Stage::Survey(positions)) if epoch == ctx.disk().vote.0 => {
                positions.insert(from, position);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        if let Some(primary) = self.choice() {
            self.trust(Term { epoch: ctx.disk().vote.0, primary }, ctx);
        } else if self.suspects(ctx) && ctx.steady() >= self.deadline {
            ctx.count(CANDIDACIES, 1);
            let latest = [self.epoch, self.fence, ctx.disk().term.epoch].into_iter().fold(ctx.disk().vote.0, u64::max);
            self.vote(latest + 1, ctx.id(), Stage::Election(OrderedSet::new()), ctx);
        }
        self.ask(ctx);
        self.config.server_ids().for_each(|server| ctx.send(server, Msg::Probe(ctx.disk().term)));
        ctx.arm(Timer::Tick, self.config.tick());
    }

    fn role(&self) -> &'static str {
        "monitor"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let failover = match &self.stage {
            Stage::Watching => "none".to_owned(),
            Stage::Election(votes) => {
                format!("has {} of {} votes in epoch {}", votes.len(), self.config.votes_needed(), disk.vote.0)
            }
            Stage::Survey(positions) => format!("leads epoch {}, and knows the positions {positions:?}", disk.vote.0),
        };
        vec![Line::new("primary", disk.term.to_string()), Line::new("failover", failover)]
    }
}
