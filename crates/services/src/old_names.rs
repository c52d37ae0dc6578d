//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

use crate::calls::Calls;
use crate::message::Msg;
use crate::slab::{Slab, SlabKey};
use faultlab_core::actor::Context;

pub use crate::message::Timer as Alarm;

/// The path of this crate in version 0.1.0: `patterns::services::graph`.
#[doc(hidden)]
pub mod graph {
    pub use crate::*;
}

#[doc(hidden)]
pub mod deeds {
    pub use crate::events::NodeEvent as Deed;
}

#[doc(hidden)]
pub mod places {
    pub use crate::slab::{Slab as Places, SlabKey as Ticket};
}

#[doc(hidden)]
impl<T> Slab<T> {
    pub fn ticket(&self, place: u32) -> Option<SlabKey> {
        self.key_at(place)
    }
}

#[doc(hidden)]
impl<T: Copy> Calls<T> {
    pub fn ring(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        self.fire(alarm, ctx);
    }
}
