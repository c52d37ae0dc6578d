//! What a test sees of the cores of a spiking network.

use super::processor;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use std::ops::Range;

pub use super::Spiking;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A core that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Core<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `core-1`.
    pub name: &'w str,
    /// The numbers of its neurons.
    pub neurons: Range<u32>,
    /// The time step of the model that it has reached.
    pub step: u64,
    /// Those of its neurons that fired in its last step.
    pub fired: &'w [u32],
}

/// The methods that a `World<Msg>` has in a test of `spiking`.
pub trait View: AsRef<World<Msg>> {
    /// The cores that are running.
    fn cores(&self) -> Vec<Core<'_>> {
        let world = self.as_ref();
        let cores = world.running::<processor::Core>().map(|(id, core)| Core {
            id,
            name: world.name(id),
            neurons: core.range(),
            step: core.step(),
            fired: core.log().last().map_or(&[], |fired| &fired.0),
        });
        cores.collect()
    }
}

impl View for World<Msg> {}
