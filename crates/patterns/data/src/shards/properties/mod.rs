//! What a sharded store promises, and under which settings.

mod caches;
mod controllers;
mod flags;
mod lookahead;
mod maps;
mod news;
mod reports;

use super::map::{Map, Shard, slot};
use super::message::Msg;
use super::server::Server;
use super::{ASKED, Config, MOVED, SUSPICIONS, VOTE_REQUESTS};
use crate::keyspace::{Audit, Guarantee, Key, Load, Value};
use crate::replication::REFUSALS;
use crate::replication::properties::{Promises, Quorums, is_quick, lagging, running, surviving};
use faultlab_check::{Backlog, GoodPath, Monitor, Property, Service, Task};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const CONSISTENT: Property = Property::always(
    "only-failovers-lose-data",
    "Until a replica is promoted or a server restarts with a `persistence` other than \"always\", no read is stale and no acknowledged write is lost",
    "Resharding, restarts and maps that are out of date must not change what clients read.",
);

pub(super) fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
    let timeout = config.node_timeout;
    let election = timeout.times(4) + config.election_delay.times(2 * u64::from(config.replicas));
    let promises = Promises {
        groups: (0..config.shards as Shard).map(|shard| config.members(shard).collect()).collect(),
        wait: config.wait,
        lossless: config.wait == config.replicas && !config.persistence.is_lossy(),
        restarts_lose_data: config.persistence.is_lossy(),
        timeout: if config.gossips() { config.timeout() } else { config.timeout().min(config.controller_timeout()) },
        detection: timeout.times(3).max(config.max_lag.times(5) / 4),
        recovery: timeout.times(9) / 2,
        failover: timeout.times(3) + election.times(if config.gossips() { config.replicas.into() } else { 1 }),
        retry: config.retry,
        give_up: config.give_up,
        declined: &[REFUSALS, MOVED, ASKED],
    };
    let settings = config.clone();
    let audit = Audit::new(load, move |world, key| vec![held(&settings, world, key)])
        .promising(Guarantee::NoWriteIsLost, promises.lossless)
        .promising(Guarantee::Linearizable, config.replicas == 0 && promises.lossless)
        .consistent_while(CONSISTENT, has_all_data);
    let (settings, shortest) = (config.clone(), promises.timeout);
    let tasks =
        move |world: &World<Msg>| if is_quick(world, shortest) { unfinished(&settings, world) } else { Vec::new() };
    let own: [Box<dyn Monitor<Msg>>; 7] = [
        Box::new(audit),
        Box::new(maps::Maps::new(config)),
        Box::new(caches::Caches::new(config)),
        Box::new(news::News::new(config, &promises)),
        Box::new(GoodPath::default().zero(SUSPICIONS, timeout, 1).zero(VOTE_REQUESTS, timeout, 1)),
        Box::new(Service::new(config.give_up.times(2), 2).answered_by(|_| true)),
        Box::new(Backlog::new(timeout.times(3) / 2, tasks)),
    ];
    let failovers: Vec<Box<dyn Monitor<Msg>>> = match config.gossips() {
        true => vec![
            Box::new(lookahead::monitor()),
            Box::new(flags::Flags::new(config)),
            Box::new(reports::Reports::new(config, &promises)),
        ],
        false => vec![Box::new(controllers::Controllers::new(timeout))],
    };
    own.into_iter().chain(failovers).chain(promises.monitors(config.clone())).collect()
}

/// Whether nothing has happened yet that may lose writes.
fn has_all_data(world: &World<Msg>) -> bool {
    let has_forgotten = |node| {
        world.incarnation(node) > 0 && world.actor::<Server>(node).is_some_and(|it| it.config.persistence.is_lossy())
    };
    world.ids().all(|node| world.confirmed(node).map.epoch() == 0 && !has_forgotten(node))
}

/// The newest of each part of the servers' maps.
pub(super) fn newest(config: &Config, world: &World<Msg>) -> Map {
    let first = Map::new(config.shards);
    let maps = || config.server_ids().map(|server| &*world.confirmed(server).map);
    let term = |(shard, first)| *maps().filter_map(|map| map.terms.get(shard)).fold(first, Ord::max);
    Map {
        terms: first.terms.iter().enumerate().map(term).collect(),
        layout: maps().map(|map| &map.layout).fold(&first.layout, Ord::max).clone(),
    }
}

/// The value of a key at its owner, on its way, or at the target of its migration.
pub(super) fn held(config: &Config, world: &World<Msg>, key: Key) -> Option<Value> {
    let layout = newest(config, world).layout;
    let data = |shard| &surviving(world, config.members(shard), config.persistence.is_lossy()).contents;
    let owner = data(layout.owner(slot(key)));
    let migrated = || {
        let target = data(layout.migration.filter(|migration| migration.contains(key))?.to);
        owner.outgoing.as_ref().and_then(|batch| batch.values.get(&key)).or(target.values.get(&key))
    };
    owner.values.get(&key).or_else(migrated).copied()
}

/// Replicas that lag behind, maps that are out of date, and the migration that is due.
pub(super) fn unfinished(config: &Config, world: &World<Msg>) -> Vec<Task> {
    let map = newest(config, world);
    let mut tasks: Vec<_> = (0..map.terms.len()).flat_map(|shard| lagging(world, config.members(shard))).collect();
    for server in config.server_ids() {
        let own = &*world.confirmed(server).map;
        if *own != map {
            tasks.push(Task::new(server, text!("has the old {own:?}")));
        }
    }
    // The operator's tool, which is the last node, counts its times from its own start.
    let on_time = world.ids().last().is_some_and(|admin| world.is_up(admin) && world.incarnation(admin) == 0);
    let due = config.reshard.iter().take_while(|step| on_time && Time::ZERO + step.at <= world.now()).last();
    if let Some(migration) = map.layout.migration {
        let source = map.terms[migration.from].primary;
        let left = world.confirmed(source).log.contents.values.keys().filter(|key| migration.contains(**key)).count();
        tasks.push(Task::new(
            source,
            text!("has {left} keys left to move with {migration} in layout {}", map.layout.version),
        ));
    } else if let Some(step) = due {
        let asked = map.layout.ranges().filter(|(first, last, _)| *first <= step.last && *last >= step.first);
        for (.., owner) in asked.filter(|(.., owner)| owner + 1 != step.to as Shard) {
            let name = text!("still has slots for shard {} in layout {}", step.to, map.layout.version);
            tasks.push(Task::new(map.terms[owner].primary, name));
        }
    }
    tasks
}

/// Whether a majority of the nodes that decide on failovers runs.
fn has_majority(config: &Config, world: &World<Msg>, primaries: impl Iterator<Item = NodeId>) -> bool {
    match config.controllers {
        0 => 2 * running(world, primaries) > config.shards,
        controllers => 2 * running(world, config.map_owners()) > controllers,
    }
}

impl Quorums<Msg> for Config {
    fn can_replace(&self, world: &World<Msg>, primary: NodeId) -> bool {
        let map = newest(self, world);
        // The replicas of two shards can split the votes any number of times.
        let has_rivals = self.gossips() && running(world, map.primaries()) + 1 < self.shards;
        let is_fresh = |replica: &NodeId| {
            let server = world.actor::<Server>(*replica);
            !self.gossips() || server.is_some_and(|server| server.is_fresh(world.steady_clock(*replica)))
        };
        !has_rivals
            && has_majority(self, world, map.primaries())
            && running(world, self.members(self.shard_of(primary)).filter(is_fresh)) > 0
    }

    fn can_serve(&self, world: &World<Msg>, key: Key) -> bool {
        let map = newest(self, world);
        let serves = |shard: Shard| {
            let primary = map.terms[shard].primary;
            world.is_up(primary) && !self.must_refuse(world, primary) && running(world, self.members(shard)) > self.wait
        };
        let is_covered = !(self.gossips() && self.full_coverage) || running(world, map.primaries()) == self.shards;
        self.refresh_on_timeout
            && is_covered
            && serves(map.layout.owner(slot(key)))
            && map.layout.migration.is_none_or(|migration| !migration.contains(key) || serves(migration.to))
    }

    /// The key is on its way, or the servers are just changing the layout.
    fn may_defer(&self, world: &World<Msg>, key: Key) -> bool {
        let version = world.confirmed(NodeId(0)).map.layout.version;
        self.server_ids().map(|server| world.confirmed(server)).any(|disk| {
            disk.map.layout.version != version
                || disk.log.contents.outgoing.as_ref().is_some_and(|batch| batch.values.contains_key(&key))
        })
    }

    fn must_refuse(&self, world: &World<Msg>, primary: NodeId) -> bool {
        let map = &world.confirmed(primary).map;
        let is_gone = |shard| running(world, self.members(shard)) == 0;
        let uncovered = self.gossips() && self.full_coverage && (0..map.terms.len()).any(is_gone);
        uncovered
            || !has_majority(self, world, map.primaries())
            || running(world, self.members(self.shard_of(primary))) <= self.min_replicas
    }
}
