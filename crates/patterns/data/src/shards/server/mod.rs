//! A server: the primary of its shard or a replica, as its map says.
//!
//! This file has the state, and passes each input on. `routing` answers clients, `gossip` detects failures, `election` replaces a
//! primary, and `migration` moves keys. With controllers a lease takes the place of gossip and elections.

mod election;
mod gossip;
mod migration;
mod routing;

use super::Config;
use super::disk::{Disk, Write};
use super::map::{Map, Shard};
use super::message::{Msg, Timer};
use crate::replication::log::Term;
use crate::replication::message::Call;
use crate::replication::persistence::{self, Saver};
use crate::replication::stream::{Primary, follow};
pub(super) use election::Candidacy;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use gossip::Peer;
use std::sync::Arc;

/// How long a restarted server waits at most before it serves. It may have been replaced, and needs time to learn that.
pub(super) const RESTART_DELAY: Span = Span::from_secs(2);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    pub(super) config: Config,
    shard: Shard,
    pub(super) primary: Option<Primary<Msg>>,
    /// What it knows of each server. Its own entry is never suspected.
    peers: Vec<Peer>,
    /// The latest epoch of an election that it knows.
    pub(super) epoch: u64,
    pub(super) candidacy: Option<Candidacy>,
    /// When it last voted to replace the primary of a shard.
    voted_at: OrderedMap<Shard, LocalTime>,
    /// With gossip it refuses requests before this time.
    rejoins: LocalTime,
    /// With controllers it refuses requests from this time on.
    lease_ends: LocalTime,
    saver: Option<Saver>,
    /// With a limit on its age: until when this replica may ask for votes. `None` until it has heard a primary.
    fresh_until: Option<LocalTime>,
}

impl Server {
    pub(super) fn new(config: &Config, id: NodeId) -> Self {
        Self {
            config: config.clone(),
            shard: config.shard_of(id),
            primary: None,
            peers: config.server_ids().map(|_| Peer::default()).collect(),
            epoch: 0,
            candidacy: None,
            voted_at: OrderedMap::new(),
            rejoins: LocalTime::default(),
            lease_ends: LocalTime::default(),
            saver: None,
            fresh_until: None,
        }
    }

    /// The term of its own shard.
    fn term(&self, ctx: &Context<Msg>) -> Term {
        ctx.disk().map.terms[self.shard]
    }

    fn take_role(&mut self, ctx: &mut Context<Msg>) {
        let term = self.term(ctx);
        let members = self.config.members(self.shard);
        self.primary = (term.primary == ctx.id()).then(|| Primary::begin(term, members, self.config.durability(), ctx));
        self.candidacy = None;
        if self.primary.is_some() {
            self.fresh_until = None;
        }
    }

    fn learn(&mut self, other: &Map, ctx: &mut Context<Msg>) {
        if let Some(map) = ctx.disk().map.merged(other) {
            self.adopt(Arc::new(map), ctx);
        }
    }

    fn adopt(&mut self, map: Arc<Map>, ctx: &mut Context<Msg>) {
        let before = self.term(ctx);
        ctx.write(Write::Map(map));
        if self.term(ctx) != before {
            self.take_role(ctx);
        }
    }

    fn broadcast(&self, message: &Msg, ctx: &mut Context<Msg>) {
        self.config.others(ctx.id()).for_each(|server| ctx.send(server, message.clone()));
    }

    fn renew_lease(&self, ctx: &mut Context<Msg>) {
        for controller in self.config.map_owners() {
            ctx.send(controller, Msg::Renew(ctx.steady(), ctx.disk().log.position()));
        }
        ctx.arm(Timer::Renew, self.config.renew_every());
    }

    fn tick(&mut self, ctx: &mut Context<Msg>) {
        if self.config.gossips() {
            self.watch_peers(ctx);
        }
        if let Some(primary) = &self.primary {
            primary.heartbeat(ctx);
        }
        self.migrate(ctx);
        ctx.arm(Timer::Tick, self.config.tick());
    }
}

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        if ctx.disk().map.terms.is_empty() {
            ctx.write(Write::Map(Arc::new(Map::new(self.config.shards))));
            self.lease_ends = ctx.steady() + self.config.lease();
            // A run begins with a cluster whose replicas are connected.
            self.hear_primary(ctx);
        } else {
            self.rejoins = ctx.steady() + self.config.node_timeout.min(RESTART_DELAY);
            persistence::load(self.config.persistence, self.term(ctx), ctx);
        }
        self.take_role(ctx);
        self.saver = Saver::start(self.config.persistence, &self.config.save, ctx);
        match self.config.gossips() {
            true => self.spread_pings(ctx),
            false => self.renew_lease(ctx),
        }
        ctx.arm(Timer::Tick, Span::ZERO..=self.config.tick());
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Some(map) = message.map() {
            self.learn(map, ctx);
        }
        match message {
            Msg::Call(Call::Request(number, op, asking)) => self.on_request(from, number, op, asking, ctx),
            Msg::Stream(_, stream) => match &mut self.primary {
                Some(primary) => primary.on_stream(from, &stream, ctx),
                None => {
                    if from == self.term(ctx).primary {
                        self.hear_primary(ctx);
                    }
                    follow(self.term(ctx), stream, ctx);
                }
            },
            Msg::Slots => ctx.send(from, Msg::Map(ctx.disk().map.clone())),
            Msg::Ping(gossip) => self.on_ping(from, gossip, ctx),
            Msg::Pong(gossip) => self.on_pong(from, gossip, ctx),
            Msg::Fail(server) => self.mark_failed(server, ctx),
            Msg::RequestVote(term, epoch) => self.on_request_vote(from, term, epoch, ctx),
            Msg::Vote(epoch) => self.on_vote(from, epoch, ctx),
            Msg::Reshard(layout) => self.learn(&Map { terms: ctx.disk().map.terms.clone(), layout }, ctx),
            Msg::Restore(_, batch) => self.on_restore(from, batch, ctx),
            Msg::Restored(id) => self.on_restored(id, ctx),
            Msg::Lease(_, from) => self.lease_ends = self.lease_ends.max(from + self.config.lease()),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Tick => self.tick(ctx),
            Timer::Election => self.request_votes(ctx),
            Timer::Renew => self.renew_lease(ctx),
            Timer::Save => {
                if let Some(saver) = &mut self.saver {
                    saver.on_timer(ctx);
                }
            }
            Timer::Client(_) | Timer::Raft(_) => {}
        }
    }

    fn role(&self) -> &'static str {
        self.primary.as_ref().map_or("replica", |_| "primary")
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let data = [
            Line::new("log ends at", disk.log.position().to_string()),
            Line::new("keys", disk.log.contents.values.len().to_string()),
        ];
        let flags = self
            .config
            .server_ids()
            .zip(&self.peers)
            .filter_map(|(id, peer)| Some(Line::new(id.to_string(), peer.flag()?)));
        let role = self.primary.iter().flat_map(Primary::show).chain(self.candidacy.as_ref().map(Candidacy::show));
        data.into_iter().chain(role).chain(flags).chain(disk.map.show()).collect()
    }
}
