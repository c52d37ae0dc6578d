//! Measures, on the clock of each replica, how long it waits for its turn and for its votes.

use crate::replication::log::Term;
use crate::replication::properties::Promises;
use crate::shards::Config;
use crate::shards::message::Msg;
use crate::shards::server::{Candidacy, Server};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;

const TURNS: Property = Property::always(
    "replicas-take-turns",
    "A replica asks for votes after the replicas that are ahead of it. It stops after four node timeouts, or when its shard has a primary again",
    "The voters do not compare logs, so only the order favours the best replica. A failed election must make room for the next one.",
);

/// A replica waits for its turn, or for votes.
struct Wait {
    has_asked: bool,
    replaces: Term,
    began: (Time, LocalTime),
    /// When its primary was last seen with a FAIL mark.
    needed: LocalTime,
    least: Span,
    most: Span,
}

pub(super) struct Turns {
    config: Config,
    promises: Promises,
    waits: OrderedMap<NodeId, Wait>,
}

impl Turns {
    pub(super) fn new(config: &Config, promises: &Promises) -> Self {
        Self { config: config.clone(), promises: promises.clone(), waits: OrderedMap::new() }
    }

    /// How long a replica must wait for its turn, and how long it may.
    fn turn(&self, world: &World<Msg>, node: NodeId, server: &Server, term: Term) -> (Span, Span) {
        let members = self.config.members(self.config.shard_of(node));
        let rivals = members.filter(|other| *other != node && !server.has_failed(*other));
        // It knows the positions of the others only if they have stood still for a round of gossip.
        let knows =
            !world.is_up(term.primary) && self.promises.healthy_for(world, world.now()) > self.config.node_timeout;
        let end = |id: NodeId| world.synced(id).log.position();
        let is_ahead = |other: &NodeId| {
            knows && world.is_up(*other) && end(*other).term <= term && (end(*other), node) > (end(node), *other)
        };
        let (ahead, all) = (rivals.clone().filter(is_ahead).count() as u64, rivals.count() as u64);
        (self.config.election_delay.times(2 * ahead + 1), self.config.election_delay.times(2 * all + 2))
    }

    /// Follows a step of a server, and says what is wrong with it.
    fn mistake(&mut self, world: &World<Msg>, node: NodeId) -> Option<String> {
        let before = self.waits.remove(&node);
        let server = world.actor::<Server>(node).filter(|_| world.is_up(node))?;
        let has_asked = *server.candidacy.as_ref()? != Candidacy::Waiting;
        let (now, term) = (world.steady_clock(node), world.node(node).disk().map.terms[self.config.shard_of(node)]);
        if let Some(wait) = &before {
            let (waited, slack) = (now.since(wait.began.1), world.slowest().times(2) + Span::from_millis(1));
            let is_fault_free = world.fault_free_since().is_some_and(|since| since < wait.began.0);
            if wait.replaces != term || is_fault_free && now.since(wait.needed) > self.config.tick().times(2) + slack {
                return Some("is still a candidate, although its shard has a primary".into());
            } else if has_asked && !wait.has_asked && waited + slack < wait.least {
                return Some(format!("asked for votes after {waited}, and its turn came after {}", wait.least));
            } else if is_fault_free && waited > wait.most + slack {
                return Some(format!("has waited {waited} in an election, and the limit is {}", wait.most));
            }
        }
        let mut wait = before.filter(|wait| wait.has_asked == has_asked).unwrap_or_else(|| {
            let (least, most) = match has_asked {
                true => (Span::ZERO, self.config.node_timeout.times(4)),
                false => self.turn(world, node, server, term),
            };
            Wait { has_asked, replaces: term, began: (world.now(), now), needed: now, least, most }
        });
        if server.has_failed(term.primary) {
            wait.needed = now;
        }
        self.waits.insert(node, wait);
        None
    }
}

impl Monitor<Msg> for Turns {
    fn claims(&self) -> Vec<Property> {
        vec![TURNS]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for &node in world.acted() {
            if let Some(text) = self.mistake(world, node) {
                findings.violated(&TURNS, format!("{} {text}", world.info(node).name));
            }
        }
    }
}
