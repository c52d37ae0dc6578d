//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

use crate::actor::Protocol;
use crate::engine::{NodeId, Time};
use crate::sim::World;
use crate::sim::fault::Action;

pub use crate::actor::StateLines as Sheet;
pub use crate::engine::network::window::MessageFault as Treatment;
pub use crate::engine::trace::{Delivery as Passage, RecordKind as What};
pub use crate::sim::Injected as Inflicted;
pub use crate::sim::fault::Targets as Who;
pub use crate::sim::moment::NodeEvent as Deed;

#[doc(hidden)]
pub mod ailment {
    pub use crate::sim::node_fault::{NodeFault as Ailment, *};
}

#[doc(hidden)]
pub mod law {
    pub use crate::engine::distribution::{Distribution as Law, *};
}

#[doc(hidden)]
pub mod sheet {
    pub use crate::actor::state_lines::{StateLines as Sheet, *};
}

#[doc(hidden)]
impl<P: Protocol> World<P> {
    pub fn inflict(&mut self, action: Action) -> Inflicted {
        self.inject(action)
    }

    pub fn relieve(&mut self, fault: Inflicted) {
        self.clear(fault);
    }

    pub fn calm_since(&self) -> Option<Time> {
        self.fault_free_since()
    }

    pub fn alarms(&self, id: NodeId) -> impl Iterator<Item = (P::Timer, Option<Time>)> {
        self.timers(id)
    }
}
