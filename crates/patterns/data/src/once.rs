//! Keeps the narrators of the stores from repeating themselves.

use faultlab_core::actor::Protocol;
use faultlab_core::engine::Time;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::World;
use faultlab_scenario::drawing::Step;

/// Tells a lasting condition once, and again only after a fault has begun or ended.
#[derive(Default)]
pub(crate) struct Once {
    since: Option<Time>,
    told: OrderedSet<String>,
}

impl Once {
    pub(crate) fn key<P: Protocol>(&mut self, world: &World<P>, step: &mut Step, sentence: String) {
        if self.since != world.last_fault_change() {
            self.since = world.last_fault_change();
            self.told.clear();
        }
        if self.told.insert(sentence.clone()) {
            step.key(sentence);
        }
    }
}
