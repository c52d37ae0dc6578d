//! How long jobs wait, and how many run twice. Producers see none of this: for them a job has succeeded when the broker has stored it.

use super::message::{BROKER, MessageId, Msg, Write};
use faultlab_check::{Findings, Memory, Monitor, Property, Remark};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;

/// Measures, and judges nothing.
#[derive(Default)]
pub(super) struct Waits {
    /// When each message was stored that is still in the queue.
    stored: OrderedMap<MessageId, Time>,
    longest: Span,
    processed: OrderedSet<MessageId>,
    duplicates: u64,
}

impl Monitor<Msg> for Waits {
    fn claims(&self) -> Vec<Property> {
        Vec::new()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, _: &mut Findings) {
        for write in world.changed().iter().flat_map(|node| world.became_confirmed(*node)) {
            match *write {
                Write::Store { id, .. } => {
                    self.stored.insert(id, world.now());
                    // A broker that has lost its disk uses the same numbers again.
                    self.processed.remove(&id);
                }
                Write::Delete(id) | Write::DeadLetter(id) => {
                    let stayed = self.stored.remove(&id).map(|since| world.now().since(since));
                    self.longest = self.longest.max(stayed.unwrap_or_default());
                }
                Write::Process(id) => self.duplicates += u64::from(!self.processed.insert(id)),
                Write::Boot | Write::CountDelivery(_) => {}
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let left = world.confirmed(BROKER).queue.keys().filter_map(|id| self.stored.get(id));
        let longest = left.map(|since| world.now().since(*since)).fold(self.longest, Span::max);
        let counts = [("age_ns", longest.as_nanos()), ("duplicates", self.duplicates)];
        findings.remark(Remark::new("Jobs", "").with_counts(counts));
    }
}
