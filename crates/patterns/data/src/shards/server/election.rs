//! A replica of a failed primary asks the primaries of the other shards for their votes.
//!
//! The voters do not compare logs, because they hold other data. A replica that is ahead only asks earlier. So a replica that lacks
//! acknowledged writes can win.

use super::Server;
use crate::replication::log::Term;
use crate::shards::disk::Write;
use crate::shards::map::Shard;
use crate::shards::message::{Msg, Timer};
use crate::shards::{Bug, VOTE_REQUESTS};
use faultlab_core::actor::{Context, Line};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, NodeId};
use std::cmp::Reverse;

/// How far a replica has come with replacing its primary.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in super::super) enum Candidacy {
    Waiting,
    /// It has asked in this epoch, and the primaries of these shards have agreed.
    Asked(u64, OrderedSet<Shard>),
}

impl Candidacy {
    pub(super) fn show(&self) -> Line {
        match self {
            Self::Waiting => Line::new("election", "waits for its turn"),
            Self::Asked(epoch, votes) => Line::new("election", format!("votes in epoch {epoch}: {}", votes.len())),
        }
    }
}

impl Server {
    pub(super) fn current_epoch(&self, ctx: &Context<Msg>) -> u64 {
        [ctx.disk().voted, ctx.disk().map.epoch()].into_iter().fold(self.epoch, u64::max)
    }

    pub(super) fn hear_primary(&mut self, ctx: &Context<Msg>) {
        self.fresh_until = self.config.max_replica_age().map(|age| ctx.steady() + age);
    }

    /// Whether the data of this replica is recent enough for a failover.
    pub(in super::super) fn is_fresh(&self, now: LocalTime) -> bool {
        self.config.max_replica_age().is_none() || self.fresh_until.is_some_and(|until| now <= until)
    }

    pub(super) fn consider_election(&mut self, ctx: &mut Context<Msg>) {
        if !self.has_failed(self.term(ctx).primary) || !self.is_fresh(ctx.steady()) {
            self.candidacy = None;
        } else if self.candidacy.is_none() {
            let delay = self.config.election_delay;
            let rank = self.rank(ctx);
            ctx.arm(Timer::Election, delay.times(2 * rank + 1)..=delay.times(2 * rank + 2));
            self.candidacy = Some(Candidacy::Waiting);
        }
    }

    /// How many working replicas of this shard come first: those that are ahead, and of equal ones those with a smaller number.
    fn rank(&self, ctx: &Context<Msg>) -> u64 {
        let own = (ctx.disk().log.position(), Reverse(ctx.id()));
        let working = self.config.members(self.shard).filter(|server| !self.has_failed(*server));
        working.filter(|server| (self.peers[server.index()].position, Reverse(*server)) > own).count() as u64
    }

    /// The wait is over, or else the election has failed and the next tick begins another one.
    pub(super) fn request_votes(&mut self, ctx: &mut Context<Msg>) {
        let Some(Candidacy::Waiting) = self.candidacy.take() else { return };
        ctx.count(VOTE_REQUESTS, 1);
        self.epoch = self.current_epoch(ctx) + 1;
        self.candidacy = Some(Candidacy::Asked(self.epoch, OrderedSet::new()));
        self.broadcast(&Msg::RequestVote(self.term(ctx), self.epoch), ctx);
        ctx.arm(Timer::Election, self.config.node_timeout.times(4));
    }

    pub(super) fn on_request_vote(&mut self, candidate: NodeId, replaces: Term, epoch: u64, ctx: &mut Context<Msg>) {
        let shard = self.config.shard_of(candidate);
        let now = ctx.steady();
        self.epoch = self.epoch.max(epoch);
        let is_needed = ctx.disk().map.terms[shard] == replaces && self.has_failed(replaces.primary);
        // The winner of the last vote needs time to announce itself.
        let too_soon = self.voted_at.get(&shard).is_some_and(|at| now.since(*at) < self.config.node_timeout.times(2));
        // One vote in each epoch: two candidates cannot both get a majority.
        if self.primary.is_some() && epoch > ctx.disk().voted && is_needed && !too_soon {
            self.voted_at.insert(shard, now);
            ctx.write(Write::Vote(epoch, candidate));
            ctx.send(candidate, Msg::Vote(epoch));
        }
    }

    pub(super) fn on_vote(&mut self, voter: NodeId, epoch: u64, ctx: &mut Context<Msg>) {
        let Some(Candidacy::Asked(asked, votes)) = &mut self.candidacy else { return };
        if epoch != *asked {
            return;
        }
        votes.insert(self.config.shard_of(voter));
        let needed = if self.config.has(Bug::OneVoteWins) { 1 } else { self.config.majority() };
        if votes.len() >= needed {
            self.learn(&ctx.disk().map.with_term(self.shard, Term { epoch, primary: ctx.id() }), ctx);
            self.broadcast(&Msg::Map(ctx.disk().map.clone()), ctx);
        }
    }
}
