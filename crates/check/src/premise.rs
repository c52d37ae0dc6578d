//! A premise that only the answers to clients can show.

use crate::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::sim::World;

/// Reports another monitor's property as untested unless a client gets a certain answer. If that monitor remembered the answer itself,
/// the model checker would have more states.
pub struct NeedsAnswer<P: Protocol> {
    property: &'static str,
    lack: &'static str,
    is_needed: fn(&P::Ret) -> bool,
    has_come: bool,
}

impl<P: Protocol> NeedsAnswer<P> {
    /// `lack` is the reason for [`Findings::untested`].
    pub fn boxed(property: &'static str, lack: &'static str, is_needed: fn(&P::Ret) -> bool) -> Box<dyn Monitor<P>> {
        Box::new(Self { property, lack, is_needed, has_come: false })
    }
}

impl<P: Protocol> Monitor<P> for NeedsAnswer<P> {
    fn claims(&self) -> Vec<Property> {
        Vec::new()
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        if self.has_come { Interest::NONE } else { Interest::OPERATIONS }
    }

    fn step(&mut self, world: &World<P>, _: &mut Findings) {
        for event in world.history() {
            self.has_come |=
                matches!(event, HistoryEvent::Return { ret: Some(answer), .. } if (self.is_needed)(answer));
        }
    }

    fn end(&mut self, _: &World<P>, findings: &mut Findings) {
        if !self.has_come {
            findings.untested(self.property, self.lack);
        }
    }
}
