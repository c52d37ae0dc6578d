//! What a test sees of instances and their configuration.

use super::instance;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Configuration;
pub use super::release::{Quality, Version};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// An instance of the application that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Instance<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `app-1`.
    pub name: &'w str,
    /// The version of the settings that it runs with, once it has any.
    pub version: Option<Version>,
    /// Whether these settings work.
    pub quality: Option<Quality>,
    /// Whether it answers requests.
    pub serves: bool,
}

/// The methods that a `World<Msg>` has in a test of `configuration`.
pub trait View: AsRef<World<Msg>> {
    /// The instances that are running.
    fn instances(&self) -> Vec<Instance<'_>> {
        let world = self.as_ref();
        let instances = world.running::<instance::Instance>().map(|(id, instance)| Instance {
            id,
            name: world.name(id),
            version: instance.running().map(|release| release.version),
            quality: instance.running().map(|release| release.quality()),
            serves: instance.serves(),
        });
        instances.collect()
    }

    /// The latest version that was released. Its rollout may not have reached all instances.
    fn released(&self) -> Option<Version> {
        let world = self.as_ref();
        world.ids().find_map(|id| Some(world.confirmed(id).book.as_ref()?.latest().version))
    }
}

impl View for World<Msg> {}
