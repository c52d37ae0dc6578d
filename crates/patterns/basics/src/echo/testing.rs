//! What a test sees of the server of `echo`.

use super::server::Server;
use faultlab_core::sim::World;

pub use super::Echo;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// The methods that a `World<Msg>` has in a test of `echo`.
pub trait View: AsRef<World<Msg>> {
    /// How many requests the server has executed in the whole run. A request that it has executed twice counts twice.
    fn executions(&self) -> u64 {
        let world = self.as_ref();
        world.actors::<Server>().map(|(id, _)| world.confirmed(id).executions).sum()
    }

    /// How many requests clients have been asked to make.
    fn requests(&self) -> u64 {
        let world = self.as_ref();
        world.stats().invoked
    }
}

impl View for World<Msg> {}
