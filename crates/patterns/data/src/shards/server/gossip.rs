//! Failure detection. A server marks another one as PFAIL when a ping has had no answer for a node timeout. It marks it as FAIL when a
//! majority of the primaries reports the same.

use super::Server;
use crate::replication::log::Position;
use crate::shards::message::{Gossip, Msg};
use crate::shards::{Bug, SUSPICIONS};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// How long a server that was in a minority waits at most before it serves again.
const REJOIN_DELAY: Span = Span::from_secs(5);

/// What a server knows of another one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Peer {
    ping_due: LocalTime,
    /// Since when a ping waits for its pong.
    unanswered: Option<LocalTime>,
    /// PFAIL.
    suspected: bool,
    /// FAIL, and since when.
    failed: Option<LocalTime>,
    /// Which servers it suspects, and when it said so.
    report: (Vec<NodeId>, LocalTime),
    pub(super) position: Position,
}

impl Peer {
    /// Begins a ping if one is due. Returns whether the server has just become suspected.
    fn advance(&mut self, now: LocalTime, timeout: Span) -> bool {
        if now >= self.ping_due {
            self.ping_due = now + timeout / 2;
            self.unanswered.get_or_insert(now);
        }
        let is_late = self.unanswered.is_some_and(|since| now.since(since) >= timeout);
        !std::mem::replace(&mut self.suspected, is_late) && is_late
    }

    pub(super) fn flag(&self) -> Option<&'static str> {
        self.failed.map(|_| "FAIL").or(self.suspected.then_some("PFAIL"))
    }
}

impl Server {
    pub(in super::super) fn suspects(&self, server: NodeId) -> bool {
        self.peers[server.index()].suspected
    }

    pub(in super::super) fn has_failed(&self, server: NodeId) -> bool {
        self.peers[server.index()].failed.is_some()
    }

    pub(in super::super) fn has_report(&self, from: NodeId, about: NodeId) -> bool {
        self.peers[from.index()].report.0.contains(&about)
    }

    /// The pings of a cluster that has run for a while are not in step.
    pub(super) fn spread_pings(&mut self, ctx: &mut Context<Msg>) {
        for peer in &mut self.peers {
            peer.ping_due = ctx.steady() + Span::from_nanos(ctx.choose(self.config.node_timeout.as_nanos() / 2));
        }
    }

    pub(super) fn watch_peers(&mut self, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let timeout = self.config.node_timeout;
        let new =
            self.config.others(ctx.id()).filter(|server| self.peers[server.index()].advance(now, timeout)).count();
        if new > 0 {
            ctx.count(SUSPICIONS, new as u64);
        }
        for server in self.config.others(ctx.id()) {
            // A ping is repeated until it is answered, as TCP would do it. A new suspicion goes to all servers at once.
            if self.peers[server.index()].unanswered.is_some() || new > 0 {
                ctx.send(server, Msg::Ping(self.gossip(ctx)));
            }
            self.count_reports(server, ctx);
        }
        let reachable = ctx.disk().map.primaries().filter(|primary| self.peers[primary.index()].flag().is_none());
        // The majority may be replacing this server, so it stops serving until it can have heard of that.
        if reachable.count() < self.config.majority() {
            self.rejoins = now + timeout.min(REJOIN_DELAY);
        }
        self.consider_election(ctx);
    }

    fn gossip(&self, ctx: &Context<Msg>) -> Gossip {
        let suspects = self.config.server_ids().filter(|server| self.suspects(*server)).collect();
        Gossip {
            map: ctx.disk().map.clone(),
            epoch: self.current_epoch(ctx),
            position: ctx.disk().log.position(),
            suspects,
        }
    }

    pub(super) fn on_ping(&mut self, from: NodeId, gossip: Gossip, ctx: &mut Context<Msg>) {
        if self.config.has(Bug::LastMapWins) && gossip.map != ctx.disk().map {
            self.adopt(gossip.map.clone(), ctx);
        }
        self.hear(from, gossip, ctx);
        ctx.send(from, Msg::Pong(self.gossip(ctx)));
    }

    pub(super) fn on_pong(&mut self, from: NodeId, gossip: Gossip, ctx: &mut Context<Msg>) {
        let is_primary = ctx.disk().map.terms[self.config.shard_of(from)].primary == from;
        let peer = &mut self.peers[from.index()];
        peer.unanswered = None;
        // A primary stays FAIL for a while, so that an election that has begun can end.
        peer.failed =
            peer.failed.filter(|since| is_primary && ctx.steady().since(*since) <= self.config.node_timeout.times(2));
        self.hear(from, gossip, ctx);
    }

    fn hear(&mut self, from: NodeId, gossip: Gossip, ctx: &Context<Msg>) {
        self.epoch = self.epoch.max(gossip.epoch);
        let peer = &mut self.peers[from.index()];
        peer.position = gossip.position;
        peer.report = (gossip.suspects, ctx.steady());
    }

    /// Turns PFAIL into FAIL if enough primaries agree. A report counts for two node timeouts.
    fn count_reports(&mut self, server: NodeId, ctx: &mut Context<Msg>) {
        let Peer { suspected: true, failed: None, .. } = self.peers[server.index()] else { return };
        let agrees = |primary: &NodeId| {
            let (suspects, at) = &self.peers[primary.index()].report;
            *primary == ctx.id()
                || suspects.contains(&server) && ctx.steady().since(*at) <= self.config.node_timeout.times(2)
        };
        if ctx.disk().map.primaries().filter(agrees).count() >= self.config.majority() {
            self.broadcast(&Msg::Fail(server), ctx);
            self.mark_failed(server, ctx);
        }
    }

    pub(super) fn mark_failed(&mut self, server: NodeId, ctx: &Context<Msg>) {
        if server != ctx.id() {
            self.peers[server.index()].failed.get_or_insert(ctx.steady());
        }
    }
}
