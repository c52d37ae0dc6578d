//! Follows the PFAIL and FAIL marks of each server, and the votes and writes that depend on them. All times are on its own clock.

use crate::replication::log::Position;
use crate::shards::Config;
use crate::shards::disk::{Change, Write};
use crate::shards::map::Shard;
use crate::shards::message::Msg;
use crate::shards::server::{RESTART_DELAY, Server};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_core::sim::World;

const AGREED: Property = Property::always(
    "fail-needs-a-majority",
    "A server is marked as FAIL only after a majority of the shards has suspected it, and a primary keeps the mark for two node timeouts",
    "One bad link must not begin an election, and one late pong must not end it.",
);
const JUSTIFIED: Property = Property::always(
    "votes-need-a-failure",
    "A server votes only to replace a primary that it has marked as FAIL, and at most once in two node timeouts for each shard",
    "Each needless failover may lose writes.",
);
const WAITS: Property = Property::always(
    "restarted-primaries-wait",
    "A primary that restarts executes no write until it has had time to hear of a failover",
    "If it was replaced meanwhile, it discards these writes.",
);

/// A server since its last start.
#[derive(Default)]
struct Observer {
    incarnation: u32,
    started: LocalTime,
    /// Since when it has marked each server as FAIL.
    failed: Vec<Option<LocalTime>>,
    position: Position,
    /// When it voted in each epoch, and the primaries that it had marked as FAIL then.
    ballots: OrderedMap<u64, (LocalTime, Vec<NodeId>)>,
    voted_at: OrderedMap<Shard, LocalTime>,
}

pub(super) struct Flags {
    config: Config,
    observers: Vec<Observer>,
    /// The shards that have ever suspected each server. A report may be on its way for any length of time.
    suspected_by: Vec<OrderedSet<Shard>>,
    disk_failures: u64,
}

impl Flags {
    pub(super) fn new(config: &Config) -> Self {
        let (observers, suspected_by) = config.server_ids().map(|_| Default::default()).unzip();
        Self { config: config.clone(), observers, suspected_by, disk_failures: 0 }
    }

    fn acted(&mut self, world: &World<Msg>, node: NodeId, server: &Server, findings: &mut Findings) {
        let (disk, now, incarnation) = (world.node(node).disk(), world.steady_clock(node), world.incarnation(node));
        let observer = &mut self.observers[node.index()];
        if observer.failed.is_empty() || observer.incarnation != incarnation {
            let (failed, position) = (vec![None; self.suspected_by.len()], disk.log.position());
            *observer = Observer { incarnation, started: now, failed, position, ..Observer::default() };
        }
        let failed = || disk.map.primaries().filter(|primary| server.has_failed(*primary)).collect();
        observer.ballots.entry(disk.voted).or_insert_with(|| (now, failed()));
        // A server with no more than its first marker may have started with an empty disk.
        if observer.position.offset > 1
            && now.since(observer.started) < self.config.node_timeout.min(RESTART_DELAY)
            && let Some(entry) = disk.log.backlog.back()
            && entry.position > observer.position
            && entry.position.term.primary == node
            && let Some(Change::Write(op)) = entry.change
        {
            let (name, uptime) = (&world.info(node).name, now.since(observer.started));
            findings.violated(&WAITS, format!("{name} executed `{op}` {uptime} after its restart"));
        }
        for peer in self.config.server_ids() {
            if server.suspects(peer) {
                self.suspected_by[peer.index()].insert(self.config.shard_of(node));
            }
            if server.has_failed(peer) != self.observers[node.index()].failed[peer.index()].is_some() {
                self.mark_changed(world, node, peer, findings);
            }
        }
    }

    fn mark_changed(&mut self, world: &World<Msg>, node: NodeId, peer: NodeId, findings: &mut Findings) {
        let (mark, now) = (&mut self.observers[node.index()].failed[peer.index()], world.steady_clock(node));
        let [name, other] = [node, peer].map(|id| &world.info(id).name);
        if let Some(kept) = mark.take().map(|since| now.since(since)) {
            if kept < self.config.node_timeout.times(2) && world.node(node).disk().map.primaries().any(|id| id == peer)
            {
                findings.violated(&AGREED, format!("{name} cleared the FAIL mark of the primary {other} after {kept}"));
            }
            return;
        }
        *mark = Some(now);
        let (reports, shards) = (self.suspected_by[peer.index()].len(), self.config.shards as usize);
        if 2 * reports <= shards {
            findings.violated(
                &AGREED,
                format!("{name} marked {other} as FAIL, which {reports} of {shards} shards suspected"),
            );
        }
    }

    /// What is wrong with a vote for a replica of this shard.
    fn objection(&mut self, voter: NodeId, epoch: u64, shard: Shard) -> Option<String> {
        let observer = &mut self.observers[voter.index()];
        let (at, failed) = observer.ballots.get(&epoch)?;
        if failed.iter().all(|primary| self.config.shard_of(*primary) != shard) {
            return Some("against a primary that it had not marked as FAIL".into());
        }
        let pause = at.since(observer.voted_at.insert(shard, *at)?);
        (pause < self.config.node_timeout.times(2)).then(|| format!("only {pause} after its last vote for that shard"))
    }
}

impl Monitor<Msg> for Flags {
    fn claims(&self) -> Vec<Property> {
        vec![AGREED, JUSTIFIED, WAITS]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if std::mem::replace(&mut self.disk_failures, world.stats().disk_failures) != self.disk_failures {
            // A failed write stops a server in the middle of a step. It may have sent suspicions that its memory no longer shows.
            for &node in
                world.acted().iter().filter(|node| world.actor::<Server>(**node).is_some() && !world.is_up(**node))
            {
                let shard = self.config.shard_of(node);
                self.suspected_by.iter_mut().for_each(|shards| _ = shards.insert(shard));
            }
        }
        for &node in world.acted().iter().filter(|node| world.is_up(**node)) {
            if let Some(server) = world.actor::<Server>(node) {
                self.acted(world, node, server, findings);
            }
        }
        for &node in world.changed().iter().filter(|node| world.is_up(**node)) {
            for write in world.became_durable(node) {
                if let Write::Vote(epoch, candidate) = *write
                    && let Some(text) = self.objection(node, epoch, self.config.shard_of(candidate))
                {
                    findings.violated(&JUSTIFIED, format!("{} voted in epoch {epoch} {text}", world.info(node).name));
                }
            }
        }
    }
}
