//! Compares the disks of the servers with each other, and with what clients report.

use super::attempts::{ANSWER, Attempts, PERSIST};
use super::succession::{COMPLETE, Succession};
use super::{Promises, all_up, prevailing, surviving};
use crate::keyspace::Op;
use crate::replication::log::{Contents, Position, Term};
use crate::replication::{FAILOVERS, Replicated};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::World;
use faultlab_core::text;

const MATCH: Property = Property::always(
    "replicas-match",
    "A log has no gaps and goes back only to a saved state after a restart, and servers at the same position hold the same data",
    "A failover chooses a replica by its position, and the primary sends only what follows it.",
);
const COPIED: Property = Property::always(
    "writes-are-replicated",
    "An acknowledged write has reached its primary and `wait` replicas",
    "This is all that semi-synchronous replication promises. The write survives only if the failover chooses one of these servers.",
);
const ONCE: Property = Property::always(
    "writes-apply-once",
    "No write is executed twice, and a write that is reported as refused is never executed",
    "A late second execution overwrites newer values.",
);
const SUCCEEDS: Property = Property::sometimes(
    "an-operation-succeeds",
    "A read or a write succeeds",
    "A store that refuses everything loses nothing.",
);

/// All writes of the same value to the same key.
#[derive(Default)]
struct Writes {
    /// How many were begun and not refused.
    allowed: usize,
    executed: Vec<Position>,
}

#[derive(Default)]
pub(super) struct Copies {
    wait: usize,
    restarts_lose_data: bool,
    groups: Vec<Vec<NodeId>>,
    attempts: Attempts,
    /// Each group with its primaries; empty if a failover may lose writes.
    successions: Vec<(Vec<NodeId>, Succession)>,
    positions: OrderedMap<NodeId, Position>,
    /// How far each server has come in each term.
    reached: OrderedMap<Term, OrderedMap<NodeId, u64>>,
    open: OrderedMap<OpId, Op>,
    writes: OrderedMap<Op, Writes>,
    /// Whether one sync had more entries than a backlog holds, so that some were never seen.
    incomplete: bool,
}

/// Whether no server of a group has restarted, and those that are down take nothing with them.
fn misses_nothing_unsaved<P: Replicated>(world: &World<P>, group: &[NodeId]) -> bool {
    let servers = || group.iter().copied();
    servers().all(|server| world.incarnation(server) == u32::from(!world.is_up(server)))
        && surviving(world, servers(), true).position() == prevailing(world, servers()).position()
}

/// Whether a failover may be imminent, and would lose entries that only the primary has.
fn may_lose_last_writes<P: Replicated>(world: &World<P>, group: &[NodeId]) -> bool {
    let end = prevailing(world, group.iter().copied()).position();
    let positions = || group.iter().map(|server| P::log(world.confirmed(*server)).position());
    (!world.is_up(end.term.primary) || world.fault_free_since().is_none())
        && positions().filter(|position| *position == end).count() == 1
        && positions().any(|position| position < end && position.term.epoch == end.term.epoch)
}

impl Copies {
    pub(super) fn new(promises: &Promises) -> Self {
        let positions = promises.groups.iter().flatten().map(|server| (*server, Position::default())).collect();
        let lossless = promises.groups.iter().filter(|_| promises.lossless);
        let successions = lossless.map(|group| (group.clone(), Succession::default())).collect();
        Self {
            wait: promises.wait as usize,
            restarts_lose_data: promises.restarts_lose_data,
            groups: promises.groups.clone(),
            attempts: Attempts::new(promises),
            successions,
            positions,
            ..Self::default()
        }
    }

    fn succession(&mut self, term: Term) -> Option<&mut Succession> {
        self.successions.iter_mut().find(|(group, _)| group.contains(&term.primary)).map(|(_, succession)| succession)
    }

    fn read_disk<P: Replicated>(&mut self, world: &World<P>, server: NodeId, findings: &mut Findings) {
        let log = P::log(world.confirmed(server));
        let Some(known) = self.positions.get_mut(&server).filter(|known| **known != log.position()) else { return };
        let (before, name) = (std::mem::replace(known, log.position()), &world.info(server).name);
        let may_go_back = self.restarts_lose_data && world.incarnation(server) > 0;
        if log.position() < before && !may_go_back {
            findings.violated(&MATCH, text!("the log of {name} went back from {before} to {}", log.position()));
        }
        let mut expected = log.position();
        for entry in log.backlog.iter().rev().take_while(|entry| entry.position > before) {
            if entry.position != std::mem::replace(&mut expected, entry.after) {
                findings.violated(&MATCH, text!("the log of {name} has a gap after {}", entry.position));
            }
            let reached = self.reached.entry(entry.position.term).or_default().entry(server).or_default();
            *reached = entry.position.offset.max(*reached);
            if entry.after.term != entry.position.term
                && let Some(succession) = self.succession(entry.position.term)
            {
                succession.promoted(entry.position.term, entry.after, findings);
            }
            let op = entry.change.as_ref().and_then(P::Contents::op);
            if let Some(op) = op.filter(|_| entry.position.term.primary == server) {
                // A former primary that has lost its entries gets them back from its successor.
                let executed = &mut self.writes.entry(op).or_default().executed;
                if !executed.contains(&entry.position) {
                    executed.push(entry.position);
                }
                self.count(op, findings);
            }
        }
        self.incomplete |= expected > before && expected.term.primary == server;
    }

    fn count(&self, op: Op, findings: &mut Findings) {
        let Writes { allowed, executed } = &self.writes[&op];
        if executed.len() > *allowed {
            findings.violated(
                &ONCE,
                text!("`{op}` was executed at {executed:?}; requests that were not refused: {allowed}"),
            );
        }
    }

    fn acknowledged(&mut self, op: Op, findings: &mut Findings) {
        if let [at] = self.writes[&op].executed[..]
            && let Some(succession) = self.succession(at.term)
        {
            succession.acknowledged(at, op, findings);
        }
        let copies = |at: &Position| self.reached[&at.term].values().filter(|offset| **offset >= at.offset).count();
        if self.writes[&op].executed.iter().rev().any(|at| copies(at) > self.wait) {
            return;
        }
        match (self.incomplete, self.wait) {
            (true, _) => findings.unknown(COPIED.name, "one sync had more writes than the backlog holds"),
            (false, 0) => findings.violated(&COPIED, text!("`{op}` was acknowledged before its primary had it")),
            (false, wait) => findings.violated(
                &COPIED,
                text!("`{op}` was acknowledged before its primary and {wait} of the replicas had it"),
            ),
        }
    }
}

impl<P: Replicated> Monitor<P> for Copies {
    fn claims(&self) -> Vec<Property> {
        [MATCH, COPIED, ONCE, PERSIST, ANSWER, SUCCEEDS]
            .into_iter()
            .chain(self.successions.first().map(|_| COMPLETE))
            .collect()
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        for server in world.changed() {
            self.read_disk(world, *server, findings);
        }
        self.attempts.note_refusal(world);
        for event in world.history() {
            let was_executed = |op| self.incomplete || !self.writes[&op].executed.is_empty();
            self.attempts.observe(world, event, was_executed, findings);
            match event {
                HistoryEvent::Invoke { op: Op::Get(_), .. } => {}
                HistoryEvent::Invoke { id, op, .. } => {
                    self.open.insert(*id, *op);
                    self.writes.entry(*op).or_default().allowed += 1;
                }
                HistoryEvent::Return { id, outcome, .. } => {
                    match (self.open.remove(id), outcome) {
                        (Some(op), Outcome::Ok) => self.acknowledged(op, findings),
                        (Some(op), Outcome::Failed) => {
                            self.writes.entry(op).or_default().allowed -= 1;
                            self.count(op, findings);
                        }
                        _ => {}
                    }
                    if *outcome == Outcome::Ok {
                        findings.reached(&SUCCEEDS);
                    }
                }
            }
        }
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        let mut harmless = Vec::new();
        if self.groups.iter().all(|group| misses_nothing_unsaved(world, group)) {
            harmless.push("persistence");
        }
        // A primary that restarts overwrites whatever its replicas have.
        if world.stats().note(FAILOVERS.name) == 0 && all_up(world) {
            harmless.extend(["wait", "fencing"]);
        }
        findings.observations().harmless_settings.extend(harmless);
        if self.successions.is_empty() && self.groups.iter().any(|group| may_lose_last_writes(world, group)) {
            findings.untested("no-write-is-lost", "the run ended in a fault, and only the primary had its last writes");
        }
        let mut first = OrderedMap::new();
        for (server, position) in &self.positions {
            let other = *first.entry(*position).or_insert(*server);
            if P::log(world.confirmed(other)).contents != P::log(world.confirmed(*server)).contents {
                let [one, other] = [other, *server].map(|node| &world.info(node).name);
                findings.violated(&MATCH, text!("{one} and {other} are both at {position}, and hold different data"));
            }
        }
    }
}
