//! The longest that a participant was in doubt about one transaction. A sum would hide that among the votes of a healthy run.

use super::message::Msg;
use super::participant::Participant;
use super::txn::Txn;
use faultlab_check::{Findings, Memory, Monitor, Property, Remark};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;

/// Measures, and judges nothing.
#[derive(Default)]
pub(super) struct Blocking {
    since: OrderedMap<(NodeId, Txn), Time>,
    longest: Span,
}

impl Monitor<Msg> for Blocking {
    fn claims(&self) -> Vec<Property> {
        Vec::new()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, _: &mut Findings) {
        for &node in world.changed() {
            let Some(participant) = world.actor::<Participant>(node) else { continue };
            // The disk decides, because a crash ends no doubt.
            let branches = &world.node(node).disk().branches;
            self.since.retain(|&(owner, txn), since| {
                self.longest = self.longest.max(world.now().since(*since));
                owner != node || branches.get(txn).is_some_and(|branch| branch.state.in_doubt())
            });
            for (txn, _) in participant.doubts.iter() {
                self.since.entry((node, txn)).or_insert(world.now());
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let longest = self.since.values().map(|since| world.now().since(*since)).fold(self.longest, Span::max);
        findings.remark(Remark::new("Doubts", "").with_counts([("longest_ns", longest.as_nanos())]));
    }
}
