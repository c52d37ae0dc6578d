//! A member of the cluster. Each file is one part of the protocol.
//!
//! | file | what it does |
//! |---|---|
//! | `probe` | SWIM's failure detector, with Lifeguard's local health |
//! | `heartbeat` | the other detectors: a fixed timeout, and phi accrual |
//! | `suspicion` | what news does to the view: suspicion, confirmation, refutation, death |
//! | `rumours` | spreads news by push and pull |
//! | `anti_entropy` | repairs what rumours have missed, and heals partitions |
//! | `lifecycle` | starting, joining and leaving |
//! | `election` | bully and ring elections on top of the view |
//! | `peers` | chooses other members |

mod anti_entropy;
mod election;
mod heartbeat;
mod lifecycle;
mod peers;
mod probe;
mod rumours;
mod suspicion;

use super::config::{Config, Detector};
use super::message::{Disk, Msg, Timer};
use super::view::{Record, Status, View};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use std::sync::Arc;

pub(super) use anti_entropy::CATALOG;
pub(super) use heartbeat::LONGEST_GAP;

/// Whether a node takes part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// It listens only to the operator.
    Outside,
    /// It waits for the view of another member.
    Joining,
    Joined,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Member {
    id: NodeId,
    config: Arc<Config>,
    phase: Phase,
    view: View,
    prober: probe::Prober,
    /// The heartbeats of each member.
    arrivals: OrderedMap<NodeId, heartbeat::Arrivals>,
    suspicions: OrderedMap<NodeId, suspicion::Suspicion>,
    /// Since when each dead member has been dead.
    deaths: OrderedMap<NodeId, LocalTime>,
    rumours: rumours::Queue,
    partners: anti_entropy::Partners,
    /// The tag that each member has reported. Only one member keeps it.
    catalog: OrderedMap<NodeId, u16>,
    ballot: election::Ballot,
}

impl Member {
    pub(super) fn new(id: NodeId, config: Arc<Config>, view: View) -> Self {
        Self {
            id,
            config,
            phase: Phase::Outside,
            view,
            prober: probe::Prober::default(),
            arrivals: OrderedMap::new(),
            suspicions: OrderedMap::new(),
            deaths: OrderedMap::new(),
            rumours: rumours::Queue::default(),
            partners: anti_entropy::Partners::default(),
            catalog: OrderedMap::new(),
            ballot: election::Ballot::default(),
        }
    }

    pub(super) fn is_inside(&self) -> bool {
        self.phase != Phase::Outside
    }

    pub(super) fn view(&self) -> &View {
        &self.view
    }

    pub(super) fn own(&self) -> Record {
        self.view.get(self.id)
    }

    pub(super) fn health(&self) -> u32 {
        self.prober.health
    }

    pub(super) fn leader(&self) -> Option<NodeId> {
        self.ballot.leader
    }

    /// How many rumours it still spreads.
    pub(super) fn backlog(&self) -> usize {
        self.rumours.len()
    }

    pub(super) fn catalog(&self) -> &OrderedMap<NodeId, u16> {
        &self.catalog
    }

    fn is_live(&self, node: NodeId) -> bool {
        self.view.get(node).is_live()
    }
}

impl Actor<Msg> for Member {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.start(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Command(id, command) = message {
            return self.on_command(from, id, command.change, ctx);
        }
        if !self.is_inside() {
            return;
        }
        // Feedback comes before the rumours are applied. Afterwards all of them would be known.
        if let Msg::Push(rumours) = &message {
            self.give_feedback(from, rumours, ctx);
        }
        // Rumours come first, so that the answer carries a refutation.
        for rumour in message.rumours() {
            self.hear(*rumour, ctx);
        }
        match message {
            Msg::Ping(probe, _) => ctx.send(from, Msg::Ack(probe, self.packet())),
            Msg::PingRequest(probe, _) => self.on_ping_request(probe, ctx),
            Msg::Ack(probe, _) => self.on_ack(probe, ctx),
            Msg::Nack(probe) => self.on_nack(from, probe),
            Msg::Heartbeat(_) => self.on_heartbeat(from, ctx),
            Msg::Pull(_) => self.on_pull(from, ctx),
            Msg::Known(rumours) => self.lose_interest(&rumours, ctx),
            Msg::Sync(view) => self.on_sync(from, &view, ctx),
            Msg::SyncReply(view) => self.merge(&view, ctx),
            Msg::Report(tag) => _ = self.catalog.insert(from, tag),
            Msg::Challenge => ctx.send(from, if self.leads() { Msg::Elected } else { Msg::Objection }),
            Msg::Objection => ctx.disarm(Timer::Victory),
            Msg::Candidate(candidate) => self.on_candidate(candidate, ctx),
            Msg::Elected => self.on_elected(from, ctx),
            Msg::Push(_) | Msg::Command(..) | Msg::Done(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if !self.is_inside() {
            return;
        }
        match timer {
            Timer::Period if self.config.detector == Detector::Swim => self.next_probe(ctx),
            Timer::Period => self.send_heartbeats(ctx),
            Timer::Indirect => self.probe_indirectly(ctx),
            Timer::Nack(probe) => ctx.send(probe.origin, Msg::Nack(probe)),
            Timer::Silence(node) => self.suspect(node, self.view.get(node), ctx),
            Timer::Suspicion(node) => self.on_suspicion_timeout(node, ctx),
            Timer::Gossip => self.gossip(ctx),
            Timer::Sync => self.sync(ctx),
            Timer::Reconnect => self.reconnect(ctx),
            Timer::Catalog => self.sync_catalog(ctx),
            Timer::Depart => self.phase = Phase::Outside,
            Timer::Election => self.check_leader(ctx),
            Timer::Victory => self.win(ctx),
            Timer::Retry(_) => {}
        }
    }

    fn role(&self) -> &'static str {
        match self.phase {
            Phase::Outside => "outside",
            _ if self.own().status == Status::Left => "leaving",
            Phase::Joining => "joining",
            Phase::Joined if self.leads() => "leader",
            Phase::Joined => "member",
        }
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        lines.line("itself", self.own(), |words| words.shown(&self.own()));
        lines.line("view", &self.view, |words| words.shown(&self.view));
        lines.number("rumours to spread", self.backlog() as u64);
        lines.number("health score", self.health().into());
        if let Some(leader) = self.leader() {
            lines.line("leader", leader, |words| words.node(leader));
        }
        if let Some(target) = self.prober.target() {
            lines.line("probes", target, |words| words.node(target));
        }
    }
}
