//! What the narrators of the stores share.

use faultlab_core::actor::Protocol;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_scenario::drawing::Step;

/// When the messages that are under way now will have arrived, unless a fault delays them. Until then, one of them may still save what a
/// crash has destroyed.
pub(crate) fn after_arrivals<P: Protocol>(world: &World<P>) -> Time {
    world.now() + Span::from_millis(50) + world.slowest_ever().times(2)
}

/// Tells a lasting condition once, and again only after a fault has begun or ended.
#[derive(Default)]
pub(crate) struct Once {
    since: Option<Time>,
    told: OrderedSet<Text>,
}

impl Once {
    pub(crate) fn key<P: Protocol>(&mut self, world: &World<P>, step: &mut Step, sentence: Text) {
        if self.since != world.last_fault_change() {
            self.since = world.last_fault_change();
            self.told.clear();
        }
        if self.told.insert(sentence.clone()) {
            step.key(sentence);
        }
    }
}
