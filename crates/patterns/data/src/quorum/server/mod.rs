//! A server. It is a coordinator for the clients that ask it, and a replica for some ranges of the ring.
//!
//! | file | what it does |
//! |---|---|
//! | `coordinator` | accepts or refuses a request, and chooses the servers to ask |
//! | `round` | collects their answers: quorums, timeouts and read repair |
//! | `storage` | merges objects into the disk, and purges tombstones |
//! | `handoff` | keeps and delivers hints |
//! | `anti_entropy` | compares Merkle trees |
//! | `reaper` | removes tombstones that all replicas have |
//! | `join` | takes ranges over from other servers |
//! | `detector` | knows which servers do not answer |

mod anti_entropy;
mod coordinator;
mod detector;
mod handoff;
mod join;
mod reaper;
mod round;
mod storage;

use super::disk::{Disk, Record};
use super::merkle::Trees;
use super::message::{Msg, Timer, listed};
use super::object::Object;
use super::{Bug, Config};
use crate::keyspace::Key;
use detector::Detector;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::kit::client::numbers_after;
pub(super) use round::Round;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    pub(super) config: Arc<Config>,
    pub(super) trees: Trees,
    pub(super) rounds: OrderedMap<u64, Round>,
    last_round: u64,
    /// The last request of each client that was sent to replicas. A copy of it can no longer be refused.
    accepted: OrderedMap<NodeId, u64>,
    pub(super) detector: Detector,
    /// How many requests it has refused since its start.
    pub(super) refusals: u64,
    /// How many exchanges of anti-entropy it has begun, if it takes them in turn.
    exchanged: usize,
    /// The tombstones that it is about to remove.
    reaping: OrderedMap<Key, Object>,
    pub(super) step: Option<join::Step>,
}

impl Server {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        let rounds = OrderedMap::new();
        let accepted = OrderedMap::new();
        let detector = Detector::default();
        Self {
            config: config.clone(),
            trees: Trees::default(),
            rounds,
            last_round: 0,
            accepted,
            detector,
            refusals: 0,
            exchanged: 0,
            reaping: OrderedMap::new(),
            step: None,
        }
    }

    /// How often a timer fires, if it does so regularly.
    fn period(&self, timer: Timer) -> Option<Span> {
        let period = match timer {
            Timer::Handoff => self.config.handoff_every,
            Timer::AntiEntropy => self.config.anti_entropy,
            Timer::Sync => self.config.sync_every,
            Timer::Round(_) | Timer::Retry | Timer::GiveUp | Timer::Reap(_) | Timer::Join => Span::ZERO,
        };
        Some(period).filter(|period| !period.is_zero())
    }
}

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Record::Start);
        self.last_round = numbers_after(ctx.disk().starts);
        for (key, object) in &ctx.disk().objects {
            self.trees.update(*key, Some(object), &self.config);
        }
        for timer in [Timer::Handoff, Timer::AntiEntropy, Timer::Sync] {
            if let Some(period) = self.period(timer) {
                ctx.arm(timer, period / 2..=period);
            }
        }
        self.schedule_join(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.detector.heard(from);
        match message {
            Msg::Request { number, key, write } => self.on_request(from, number, key, write, ctx),
            Msg::Read { round, key } => ctx.send(from, Msg::Found { round, object: self.lookup(key, ctx.disk()) }),
            Msg::Found { round, object } => self.on_answer(round, from, object, ctx),
            Msg::Write { round, key, object, home } => {
                self.keep_for(home, key, &object, ctx);
                ctx.send(from, Msg::Stored { round });
            }
            Msg::Stored { round } => self.on_answer(round, from, Object::default(), ctx),
            Msg::Repair(key, object) if self.config.has(Bug::RepairOverwrites) => self.set(key, Some(object), ctx),
            Msg::Repair(key, object) => self.store(key, &object, ctx),
            Msg::Handoff(batch) => {
                self.store_all(&batch, ctx);
                ctx.send(from, Msg::HandedOff(batch));
            }
            Msg::HandedOff(batch) => self.drop_hints(from, &batch, ctx),
            Msg::Hashes(hashes) => self.on_hashes(from, &hashes, ctx),
            Msg::Differ(branches) => self.on_differ(from, &branches, ctx),
            Msg::Transfer(batch) => self.store_all(&batch, ctx),
            Msg::Reap(key, tombstone) => self.on_reap(key, tombstone, ctx),
            Msg::Ring(version) => self.on_ring(from, version, ctx),
            Msg::RingKnown(version) => self.on_progress(from, version, None, ctx),
            Msg::Fetch(version) => self.on_fetch(from, version, ctx),
            Msg::Stream(version, batch) => self.on_progress(from, version, Some(&batch), ctx),
            Msg::Ping => ctx.send(from, Msg::Pong),
            Msg::Pong | Msg::Reply { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Round(round) => self.on_timeout(round, ctx),
            Timer::Handoff => {
                self.detector.probe(ctx);
                self.hand_off(ctx);
                self.purge(ctx);
            }
            Timer::AntiEntropy => self.offer_roots(ctx),
            Timer::Sync => ctx.write(Record::Sync),
            Timer::Reap(key) => self.reap(key, ctx),
            Timer::Join => self.pursue_join(ctx),
            Timer::Retry | Timer::GiveUp => {}
        }
        if let Some(period) = self.period(timer) {
            ctx.arm(timer, period);
        }
    }

    fn role(&self) -> &'static str {
        "server"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let mut objects = disk.objects.iter().map(|(key, object)| format!("{key}={object}"));
        let mut hints = disk.hints.iter().map(|((home, key), object)| format!("{key}={object} for n{}", home.0 + 1));
        let mut lines = vec![
            Line::new("keys", listed(&mut objects, disk.objects.len())),
            Line::new("hints", listed(&mut hints, disk.hints.len())),
            Line::new("coordinates", listed(&mut self.rounds.values().map(Round::to_string), self.rounds.len())),
            Line::new("refused", self.refusals.to_string()),
            Line::new("waits for", self.detector.to_string()),
        ];
        if disk.ring != Default::default() {
            lines.push(Line::new("ring", disk.ring.to_string()));
        }
        lines
    }
}
