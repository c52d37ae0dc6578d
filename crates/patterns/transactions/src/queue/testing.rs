//! What a test sees of a queue.

use super::message::{BROKER, Write};
use faultlab_core::sim::World;

pub use super::Queue;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// The methods that a `World<Msg>` has in a test of `queue`.
pub trait View: AsRef<World<Msg>> {
    /// How many messages the broker has stored in the whole run.
    fn stored(&self) -> u64 {
        self.as_ref().confirmed(BROKER).last_id
    }

    /// How many messages are in the queue, those in flight included.
    fn backlog(&self) -> u64 {
        self.as_ref().confirmed(BROKER).queue.len() as u64
    }

    /// How many messages are in the dead-letter queue.
    fn dead_letters(&self) -> u64 {
        self.as_ref().confirmed(BROKER).dead_letters.len() as u64
    }

    /// How many messages workers have processed. One that was processed twice counts twice.
    fn processed(&self) -> u64 {
        let world = self.as_ref();
        world.ids().map(|node| world.confirmed(node).processed).sum()
    }

    /// The numbers of the messages whose processing has taken effect in the last event. Collect them to see whether one runs twice.
    fn just_processed(&self) -> Vec<u64> {
        let world = self.as_ref();
        let writes = world.changed().iter().flat_map(|node| world.became_confirmed(*node));
        writes.filter_map(|write| if let Write::Process(id) = write { Some(*id) } else { None }).collect()
    }
}

impl View for World<Msg> {}
