//! Follows what each controller proposes, and the map that it has applied.

use crate::shards::controller::{Command, Controller};
use crate::shards::message::Msg;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::text;

const LEASES: Property = Property::always(
    "new-leaders-respect-leases",
    "A controller that becomes the leader replaces no primary for a node timeout",
    "The primary may hold a lease of the last leader, and still serve.",
);
const ADVANCES: Property = Property::always(
    "controllers-keep-the-layout",
    "A running controller never returns to an earlier layout of the slots",
    "A late request of a migration must not undo its end. Servers that missed the end would never learn of it.",
);

pub(super) struct Controllers {
    node_timeout: Span,
    /// For each running controller since when it leads, by its own clock, and the version of its layout.
    seen: OrderedMap<NodeId, (Option<LocalTime>, u32)>,
}

impl Controllers {
    pub(super) fn new(node_timeout: Span) -> Self {
        Self { node_timeout, seen: OrderedMap::new() }
    }
}

impl Monitor<Msg> for Controllers {
    fn claims(&self) -> Vec<Property> {
        vec![LEASES, ADVANCES]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for &node in world.acted() {
            let Some(Controller { core, .. }) = world.actor(node) else { continue };
            let (name, now, log) = (&world.info(node).name, world.steady_clock(node), &world.node(node).disk().raft);
            let (leads_since, version) = self.seen.entry(node).or_default();
            let before = std::mem::replace(version, core.machine().layout.version);
            if *version < before && world.is_up(node) {
                findings.violated(&ADVANCES, text!("{name} went back from layout {before} to layout {version}"));
            }
            *leads_since = leads_since.or(Some(now)).filter(|_| core.leads());
            let proposed =
                log.entries().last().filter(|entry| entry.term == log.term).and_then(|entry| entry.command());
            if let Some(led) = leads_since.map(|since| now.since(since)).filter(|led| *led < self.node_timeout)
                && let Some(Command::Promote(replaced, _)) = proposed.map(|proposal| &proposal.command)
            {
                let primary = &world.info(replaced.primary).name;
                findings.violated(&LEASES, text!("{name} replaces {primary} only {led} after it became the leader"));
            }
        }
    }
}
