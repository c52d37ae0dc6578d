//! Follows the maps and the votes on the disks of the servers.

use super::{CONSISTENT, has_all_data, newest};
use crate::replication::log::Term;
use crate::replication::properties::votes::{ELECTED, ONE_VOTE, Votes};
use crate::shards::Config;
use crate::shards::client::Client;
use crate::shards::disk::Write;
use crate::shards::map::{Layout, Map, Migration, SLOTS, Shard};
use crate::shards::message::Msg;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use std::sync::Arc;

const ADVANCE: Property = Property::always(
    "maps-only-advance",
    "A server never returns to an earlier primary of a shard or an earlier layout of the slots, and saves only maps that are newer",
    "Messages with old maps arrive at any time. They must not undo a failover or a migration.",
);
const ONE_OWNER: Property = Property::always(
    "one-owner-per-slot",
    "Servers with the same version of the layout agree on the owner of each slot, and only the slots of a requested migration change it",
    "Two shards that both own a slot hold different values for its keys.",
);
const COMMITTED: Property = Property::always(
    "maps-are-committed",
    "A server adopts a map only when a majority of the controllers has a durable log that is long enough for its changes",
    "Controllers that forget a change give its epoch or version to another one.",
);

pub(super) struct Maps {
    config: Config,
    maps: Vec<Arc<Map>>,
    layouts: OrderedMap<u32, Layout>,
    votes: Votes,
    /// How long the run has lasted.
    elapsed: Span,
}

impl Maps {
    pub(super) fn new(config: &Config) -> Self {
        let first = Arc::new(Map::new(config.shards));
        let maps = config.server_ids().map(|_| first.clone()).collect();
        Self { config: config.clone(), maps, layouts: OrderedMap::new(), votes: Votes::default(), elapsed: Span::ZERO }
    }

    fn changed(&mut self, (server, name): (NodeId, &str), map: &Arc<Map>, findings: &mut Findings) {
        let before = std::mem::replace(&mut self.maps[server.index()], map.clone());
        let terms = || map.terms.iter().zip(&before.terms);
        if map.layout.version < before.layout.version || terms().any(|(new, old)| new < old) {
            findings.violated(&ADVANCE, text!("{name} went back from the {before:?} to the {map:?}"));
        }
        if *map == before && (map.epoch(), map.layout.version) != (0, 0) {
            findings.violated(&ADVANCE, text!("{name} saved the {map:?} again"));
        }
        if !is_partition(&map.layout) {
            findings.violated(&ONE_OWNER, text!("the ranges of {name} in {:?} do not list each slot once", map.layout));
        }
        if *self.layouts.entry(map.layout.version).or_insert_with(|| map.layout.clone()) != map.layout {
            findings.violated(&ONE_OWNER, text!("{name} has a second layout with version {}", map.layout.version));
        }
        if map.layout.version == before.layout.version + 1 && !self.follows(&before.layout, &map.layout) {
            findings.violated(
                &ONE_OWNER,
                text!(
                    "{name} goes from {:?} to {:?}, which moves other slots than were requested",
                    before.layout,
                    map.layout
                ),
            );
        }
        if let Some((term, _)) = terms().find(|(new, old)| new > old && new.primary == server) {
            self.promoted(name, *term, findings);
        }
    }

    /// Whether a layout begins a requested migration or ends the one before it. It compares the owners around the ends of each request.
    fn follows(&self, before: &Layout, after: &Layout) -> bool {
        let requests = || self.config.reshard.iter();
        let is_requested = |it: Migration| {
            // The clock of the operator may run twice as fast.
            requests()
                .filter(|step| step.at <= self.elapsed.times(2))
                .any(|step| [step.first, it.first, it.last, step.last].is_sorted() && step.to as Shard == it.to + 1)
        };
        let moved_to = |slot| before.migration.filter(|it| (it.first..=it.last).contains(&slot)).map(|it| it.to);
        let mut ends =
            requests().flat_map(|step| [step.first.saturating_sub(1), step.first, step.last, (step.last + 1) % SLOTS]);
        after.migration.is_none_or(is_requested)
            && ends.all(|slot| after.owner(slot) == moved_to(slot).unwrap_or(before.owner(slot)))
    }

    fn is_committed(&self, world: &World<Msg>, map: &Map) -> bool {
        let changes = map.epoch() + u64::from(map.layout.version);
        let saved = self.config.map_owners().filter(|owner| world.confirmed(*owner).raft.last_index() >= changes);
        2 * saved.count() > self.config.controllers as usize
    }

    fn promoted(&self, name: &str, Term { epoch, primary }: Term, findings: &mut Findings) {
        let voters: OrderedSet<_> =
            self.votes.voters(epoch, primary).iter().map(|voter| self.config.shard_of(*voter)).collect();
        let (votes, shards) = (voters.len(), self.config.shards as usize);
        if self.config.gossips() && 2 * votes <= shards {
            findings
                .violated(&ELECTED, text!("{name} became a primary in epoch {epoch} with {votes} of {shards} votes"));
        }
    }
}

/// Whether the ranges follow each other from the first slot to the last, and none is empty.
fn is_partition(layout: &Layout) -> bool {
    layout.ranges().try_fold(0, |next, (first, last, _)| (first == next && first <= last).then(|| last + 1))
        == Some(SLOTS)
}

impl Monitor<Msg> for Maps {
    fn claims(&self) -> Vec<Property> {
        let elections = [ONE_VOTE, ELECTED].into_iter().filter(|_| self.config.gossips());
        [ADVANCE, ONE_OWNER].into_iter().chain(elections).chain((!self.config.gossips()).then_some(COMMITTED)).collect()
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.layouts.keys().all(|version| *version == 0) {
            findings.untested(ONE_OWNER.name, "no migration of slots began");
        }
        let map = newest(&self.config, world);
        let is_stuck = |client: &Client| {
            client.map().primaries().zip(map.primaries()).any(|(cached, new)| cached != new && !world.is_up(cached))
        };
        if !self.config.refresh_on_timeout && world.ids().filter_map(|node| world.actor::<Client>(node)).any(is_stuck) {
            findings.untested(
                "operations-succeed-when-healthy",
                "with refresh_on_timeout = false, clients go on asking a primary that is gone",
            );
        }
        // Lost writes are counted only now.
        if !has_all_data(world) {
            findings.untested(
                CONSISTENT.name,
                "it applies only until a failover or a crash that may lose data, and there was one",
            );
        }
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.elapsed = world.now().since(Time::ZERO);
        for &node in world.changed() {
            let name = world.info(node).name.as_str();
            for write in world.became_confirmed(node) {
                match write {
                    Write::Map(map) if !self.config.gossips() && !self.is_committed(world, map) => {
                        findings.violated(
                            &COMMITTED,
                            text!("{name} has the {map:?}, which most controllers have not saved"),
                        );
                    }
                    Write::Map(map) => self.changed((node, name), map, findings),
                    Write::Vote(epoch, _) if self.maps[node.index()].primaries().all(|primary| primary != node) => {
                        findings.violated(&ELECTED, text!("{name} votes in epoch {epoch}, although it is a replica"));
                    }
                    Write::Vote(epoch, candidate) => self.votes.cast((node, name), *epoch, *candidate, findings),
                    _ => {}
                }
            }
        }
    }
}
