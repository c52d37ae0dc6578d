//! Who acts as the primary, and how far each replica is.

use super::Store;
use crate::narration::Once;
use crate::replication::Replicated;
use crate::replication::log::Term;
use crate::replication::message::{Call, Reply};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;

pub(super) const TITLE: &str = "The servers, and how far their logs go";

/// So many servers have a row from the beginning. Others get one when they take part in a failover.
const FIRST_ROWS: usize = 9;

/// A healthy replica is often so many entries behind.
const USUAL_LAG: u64 = 2;

/// A server as it was after the last step.
#[derive(Default)]
struct Server {
    group: usize,
    has_row: bool,
    is_primary: bool,
    /// The latest term in which it took part.
    term: Option<Term>,
    /// Whether it refuses writes because it misses its replicas.
    misses_replicas: bool,
    is_stopped: bool,
}

pub(super) struct Servers {
    groups: Vec<Vec<NodeId>>,
    servers: OrderedMap<NodeId, Server>,
    /// The greatest term that a primary of each group has begun.
    newest: Vec<Option<Term>>,
    has_begun: bool,
    once: Once,
}

impl Servers {
    pub(super) fn new(groups: Vec<Vec<NodeId>>) -> Self {
        let mut servers = OrderedMap::new();
        for (group, members) in groups.iter().enumerate() {
            for node in members {
                let has_row = servers.len() < FIRST_ROWS;
                servers.insert(*node, Server { group, has_row, ..Server::default() });
            }
        }
        Self { newest: vec![None; groups.len()], groups, servers, has_begun: false, once: Once::default() }
    }

    pub(super) fn set_stopped(&mut self, node: NodeId, is_stopped: bool) -> bool {
        let Some(server) = self.servers.get_mut(&node) else { return false };
        std::mem::replace(&mut server.is_stopped, is_stopped) != is_stopped
    }

    pub(super) fn step<P: Replicated, S: Store<P>>(&mut self, _: &S, world: &World<P>, step: &mut Step) {
        if !std::mem::replace(&mut self.has_begun, true) {
            // This fixes the order of the rows, so that those of a group stay together.
            for node in self.groups.iter().flatten().take(FIRST_ROWS) {
                step.show(TITLE, node.to_string(), Vec::new());
            }
        }
        if let Some((node, exchange)) = finished_exchange(world) {
            self.follow_calls::<P, S>(world, node, exchange, step);
        }
        for &node in world.changed() {
            let Some(group) = self.servers.get(&node).map(|server| server.group) else { continue };
            self.follow_role(world, node, S::term(world.node(node).disk(), group), step);
            for &member in &self.groups[group] {
                self.show(world, member, S::term(world.node(member).disk(), group), step);
            }
        }
        // A pause changes no node.
        if world.has_fault_changed() {
            for (&node, server) in self.servers.iter() {
                self.show(world, node, S::term(world.node(node).disk(), server.group), step);
            }
        }
    }

    fn follow_role<P: Replicated>(&mut self, world: &World<P>, node: NodeId, term: Option<Term>, step: &mut Step) {
        let Some(server) = self.servers.get_mut(&node) else { return };
        let is_primary = world.is_up(node) && world.node(node).role() == "primary";
        let was_primary = std::mem::replace(&mut server.is_primary, is_primary);
        let before = server.term;
        server.term = term.or(before);
        server.misses_replicas &= is_primary;
        let group = server.group;
        if is_primary {
            self.newest[group] = self.newest[group].max(term);
        }
        let starts = finished_exchange(world).is_some_and(|(_, exchange)| exchange.input == Input::Start);
        match (was_primary, is_primary, term) {
            (false, true, _) if starts && world.incarnation(node) == 0 => {
                step.routine(text!("{node} starts as the primary."));
            }
            (false, true, _) if starts => {
                step.key(text!("{node} restarts as the primary, because it knows of no successor."));
            }
            (false, true, _) => self.promote(world, node, group, before.map_or(node, |term| term.primary), step),
            (true, false, _) if !world.is_up(node) => {}
            (true, false, Some(Term { primary, .. })) => {
                step.key(text!("{node} learns that {primary} has replaced it, and becomes a replica."));
            }
            (true, false, None) => step.key(text!("{node} is fenced for a failover, so it stops being the primary.")),
            _ => {}
        }
    }

    fn promote<P: Replicated>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        group: usize,
        predecessor: NodeId,
        step: &mut Step,
    ) {
        let serves = |server: &Server| server.is_primary && !server.is_stopped;
        let is_rival = |other: &&NodeId| **other != node && serves(&self.servers[*other]);
        step.key(match self.groups[group].iter().find(is_rival) {
            Some(rival) if world.is_paused(*rival) => {
                text!("{node} is promoted while the primary {rival} is paused.")
            }
            Some(rival) => text!("{node} is promoted, but {rival} still acts as primary too. This is a split brain."),
            None if predecessor == node => text!("{node} is promoted, and is the primary again."),
            None => text!("{node} is promoted, and replaces {predecessor} as the primary."),
        });
        for involved in [predecessor, node] {
            if let Some(server) = self.servers.get_mut(&involved) {
                server.has_row = true;
            }
        }
    }

    fn follow_calls<P: Replicated, S: Store<P>>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        exchange: &Exchange<P>,
        step: &mut Step,
    ) {
        if let Some(server) = self.servers.get_mut(&node).filter(|server| server.misses_replicas)
            && S::primary(world, node).is_some_and(|primary| primary.has_replicas(world.steady_clock(node)))
        {
            server.misses_replicas = false;
            step.key(text!("{node} hears from enough replicas again, so it accepts writes."));
        }
        for (to, message) in exchange.sent() {
            match (S::call(message), self.servers.get_mut(&node)) {
                (Some(Call::Request(..)), _) => {
                    let Some(new) = self.successor(world, to) else { continue };
                    let sentence = text!("Clients still send requests to {to}, although {new} is the primary now.");
                    self.once.key(world, step, sentence);
                }
                (Some(Call::Response(_, Reply::Refused("NOREPLICAS"))), Some(server)) if !server.misses_replicas => {
                    server.misses_replicas = true;
                    step.key(text!("{node} has not heard from enough replicas lately, so it refuses writes."));
                }
                _ => {}
            }
        }
    }

    /// The primary that has replaced this server, unless this one runs as a replica and so can turn clients away.
    fn successor<P: Replicated>(&self, world: &World<P>, node: NodeId) -> Option<NodeId> {
        let server = self.servers.get(&node).filter(|server| server.is_primary || !world.is_up(node))?;
        self.newest[server.group].map(|term| term.primary).filter(|primary| *primary != node)
    }

    fn show<P: Replicated>(&self, world: &World<P>, node: NodeId, term: Option<Term>, step: &mut Step) {
        let server = &self.servers[&node];
        let is_replaced = server.is_primary && self.successor(world, node).is_some();
        let trouble = match server {
            Server { is_stopped: true, .. } => Some("refuses requests"),
            Server { misses_replicas: true, .. } => Some("refuses writes"),
            _ => is_replaced.then_some("does not know that it is replaced"),
        };
        step.trouble(node, trouble);
        if !server.has_row {
            return;
        }
        let mut cells = Vec::new();
        if self.groups.len() > 1 {
            cells.push(Cell::new(text!("shard {}", server.group + 1), Ink::Series(server.group)));
        }
        cells.push(match term {
            _ if !world.is_up(node) => Cell::new("down", Ink::Quiet),
            _ if is_replaced => Cell::new("old primary", Ink::Pending),
            _ if server.is_primary => Cell::new("primary", Ink::Done),
            Some(term) => Cell::new(text!("replica of {}", term.primary), Ink::Plain),
            None => Cell::new("fenced", Ink::Pending),
        });
        if world.is_up(node) && world.is_paused(node) {
            cells.push(Cell::new("paused", Ink::Pending));
        }
        let end = |node| P::log(world.node(node).disk()).position();
        let own = end(node);
        cells.push(Cell::new(text!("offset {}", own.offset), Ink::Plain));
        // Offsets can be compared only within one term.
        let ahead = term.map(|term| end(term.primary)).filter(|ahead| ahead.term == own.term);
        let lag = ahead.map_or(0, |ahead| ahead.offset.saturating_sub(own.offset));
        if lag > USUAL_LAG {
            cells.push(Cell::new(text!("{lag} behind"), Ink::Pending));
        }
        cells.extend(
            trouble.filter(|_| server.is_stopped || server.misses_replicas).map(|it| Cell::new(it, Ink::Pending)),
        );
        step.show(TITLE, node.to_string(), cells);
    }
}
