//! What servers learn of each other in a fault-free period, how soon, and with how many messages.

use super::has_majority;
use crate::replication::properties::{Promises, STEPS, all_up};
use crate::shards::Config;
use crate::shards::disk::Write;
use crate::shards::map::Map;
use crate::shards::message::Msg;
use crate::shards::server::Server;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use std::sync::Arc;

const DETECTED: Property = Property::always(
    "marks-become-true",
    "In a fault-free period, gossip marks exactly the servers that are down within a bound: as FAIL if a majority of the primaries runs",
    "A missing mark prevents a failover, and a wrong one makes servers refuse requests.",
);
const ANNOUNCED: Property = Property::always(
    "changes-are-announced",
    "In a fault-free period, a new map or FAIL mark reaches all running servers without waiting for a timer",
    "Until then they redirect clients to the wrong server, or refuse their votes.",
);
const EPOCHS: Property = Property::always(
    "epochs-spread",
    "In a fault-free period, all running servers learn the epoch of the latest election",
    "A replica that asks in an earlier epoch gets no votes.",
);
const BOUNDED: Property = Property::always(
    "gossip-is-bounded",
    "In a healthy cluster a server pings each other one at most twice in a node timeout, and never with controllers",
    "The number of pings grows with the square of the number of servers.",
);

/// Over how many node timeouts pings are counted.
const WINDOW: u64 = 4;

/// What one server knows, and all must learn.
enum Fact {
    Map(Arc<Map>),
    Failed(NodeId),
}

pub(super) struct News {
    config: Config,
    promises: Promises,
    /// A sample: one fact at a time is followed.
    spreading: Option<(Time, Fact)>,
    /// Whether any server had marked each one as FAIL at the last look.
    failed: Vec<bool>,
    /// When the window began, and how many pings and pongs had been sent by then.
    window: (Time, u64),
    /// The latest epoch that a running server knew then.
    epoch: u64,
    look_at: Time,
}

fn servers(world: &World<Msg>) -> impl Iterator<Item = (NodeId, &Server)> {
    world.ids().filter(|id| world.is_up(*id)).filter_map(|id| Some((id, world.actor::<Server>(id)?)))
}

impl News {
    pub(super) fn new(config: &Config, promises: &Promises) -> Self {
        let (config, promises, failed) = (config.clone(), promises.clone(), vec![false; config.servers() as usize]);
        Self { config, promises, spreading: None, failed, window: (Time::ZERO, 0), epoch: 0, look_at: Time::ZERO }
    }

    fn compare_marks(&mut self, world: &World<Msg>, healthy_for: Span, findings: &mut Findings) {
        let before = std::mem::replace(&mut self.failed, vec![false; self.config.servers() as usize]);
        // A copy of a FAIL message may arrive at any later time, and sets the mark again.
        let has_copies = || world.stats().kinds().get("fail").is_some_and(|counts| counts.duplicated > 0);
        for (node, server) in servers(world) {
            let map = &world.confirmed(node).map;
            let can_agree = has_majority(&self.config, world, map.primaries());
            for peer in self.config.server_ids() {
                let (is_up, failed) = (world.is_up(peer), server.has_failed(peer));
                self.failed[peer.index()] |= failed;
                if failed && !is_up && !before[peer.index()] && healthy_for > self.config.node_timeout {
                    self.spreading.get_or_insert((world.now(), Fact::Failed(peer)));
                }
                // Only a primary keeps its mark after a pong, and any server may have been one since the first failover.
                let is_replica = map.epoch() == 0 && peer.0 >= self.config.shards;
                let cleared = if is_replica { self.config.node_timeout.times(5) / 4 } else { self.promises.recovery };
                let (mistake, bound) = match (is_up, server.suspects(peer), failed) {
                    (true, true, _) => ("still suspects", self.config.node_timeout),
                    (true, _, true) if !has_copies() => ("still has a FAIL mark for", cleared),
                    (false, false, _) => ("does not suspect the crashed", self.promises.detection),
                    (false, _, false) if can_agree => ("has no FAIL mark for the crashed", self.promises.recovery),
                    _ => continue,
                };
                if healthy_for > bound {
                    let [name, other] = [node, peer].map(|id| &world.info(id).name);
                    findings.violated(&DETECTED, text!("{name} {mistake} {other} after {healthy_for} without a fault"));
                }
            }
        }
    }

    fn follow(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let due = self.spreading.take_if(|(at, _)| world.now().since(*at) > world.slowest().times(STEPS / 2));
        let Some((at, fact)) = due.filter(|(at, _)| self.promises.healthy_for(world, *at) > Span::ZERO) else { return };
        for (node, server) in servers(world) {
            let own = &world.node(node).disk().map;
            let is_news = |map: &Map| map.layout.version > own.layout.version || map.epoch() > own.epoch();
            let missed = match &fact {
                Fact::Map(map) if is_news(map) => text!("the {map:?}"),
                Fact::Failed(peer) if !server.has_failed(*peer) => {
                    text!("the FAIL mark of {}", world.info(*peer).name)
                }
                _ => continue,
            };
            let (name, age) = (&world.info(node).name, world.now().since(at));
            findings.violated(&ANNOUNCED, text!("{name} lacks {missed} after {age}"));
        }
    }

    fn compare_epochs(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let latest = servers(world).map(|(_, server)| server.epoch).max().unwrap_or(0);
        let (epoch, began) = (std::mem::replace(&mut self.epoch, latest), self.window.0);
        let knows = |node, server: &Server| server.epoch.max(world.confirmed(node).map.epoch()) >= epoch;
        if let Some((node, _)) = servers(world).find(|(node, server)| !knows(*node, server))
            && self.promises.healthy_for(world, began) > Span::ZERO
        {
            let (name, age) = (&world.info(node).name, world.now().since(began));
            findings.violated(&EPOCHS, text!("{name} has not heard of epoch {epoch} after {age}"));
        }
    }

    fn count_pings(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // A ping that the network has copied gets two pongs.
        let sent =
            world.stats().kinds().get("gossip").map_or(0, |counts| counts.sent.saturating_sub(counts.duplicated));
        let (began, before) = std::mem::replace(&mut self.window, (world.now(), sent));
        let pairs =
            u64::from(if self.config.gossips() { self.config.servers() * (self.config.servers() - 1) } else { 0 });
        // Half as many again allow for fast clocks and the ends of the window.
        let (sent, most) = (sent.saturating_sub(before), 2 * pairs * 3 * WINDOW);
        let is_healthy = all_up(world) && self.promises.healthy_for(world, began) > self.config.node_timeout;
        if sent > most && (pairs == 0 || is_healthy && world.slowest().times(STEPS / 2) < self.config.tick()) {
            let span = world.now().since(began);
            findings
                .violated(&BOUNDED, text!("the servers sent {sent} pings and pongs in {span}, and {most} are enough"));
        }
    }
}

impl Monitor<Msg> for News {
    fn claims(&self) -> Vec<Property> {
        [ANNOUNCED, BOUNDED]
            .into_iter()
            .chain([DETECTED, EPOCHS].into_iter().filter(|_| self.config.gossips()))
            .collect()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let (now, timeout) = (world.now(), self.config.node_timeout);
        self.follow(world, findings);
        // Until then servers may still be catching up with changes whose announcement was lost.
        let caught_up = if self.config.gossips() { timeout } else { self.promises.recovery };
        for write in world.changed().iter().flat_map(|node| world.became_confirmed(*node)) {
            if let Write::Map(map) = write
                && self.promises.healthy_for(world, now) > caught_up
            {
                self.spreading.get_or_insert((now, Fact::Map(map.clone())));
            }
        }
        if now >= self.look_at && self.config.gossips() {
            self.look_at = now + timeout / 8;
            let healthy_for = self.promises.healthy_for(world, now);
            if healthy_for > timeout / 2 {
                self.compare_marks(world, healthy_for, findings);
            }
        }
        if now.since(self.window.0) >= timeout.times(WINDOW) {
            self.compare_epochs(world, findings);
            self.count_pings(world, findings);
        }
    }
}
