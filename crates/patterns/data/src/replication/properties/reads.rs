//! Looks for traces of a client on the disks of the servers while it has only read.

use crate::replication::Replicated;
use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::World;
use faultlab_core::text;

const NO_TRACE: Property = Property::always(
    "reads-are-not-recorded",
    "A server saves no request of a client that has only read",
    "Each read would wait for a sync, and its retry would be dropped as a copy.",
);

#[derive(Clone, Default, Hash)]
pub(super) struct Reads {
    writers: OrderedSet<NodeId>,
}

impl<P: Replicated> Monitor<P> for Reads {
    fn claims(&self) -> Vec<Property> {
        vec![NO_TRACE]
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::of(self)
    }

    fn interest(&self) -> Interest {
        Interest::OPERATIONS
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { client, op, .. } if op.written().is_some() => {
                    self.writers.insert(*client);
                }
                HistoryEvent::Return { client, .. } if !self.writers.contains(client) => {
                    if let Some(server) = world.ids().find(|id| P::received(world.confirmed(*id)).knows(*client)) {
                        let [server, client] = [server, *client].map(|id| &world.info(id).name);
                        findings.violated(&NO_TRACE, text!("{server} has saved a read of {client}"));
                    }
                }
                _ => {}
            }
        }
    }
}
