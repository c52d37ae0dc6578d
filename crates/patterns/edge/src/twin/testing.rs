//! What a test sees of devices and their shadows.

use super::shadow::Shadow;
use super::site;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Twin;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A device, and what its shadow says about it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Device<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `d1`.
    pub name: &'w str,
    /// The temperature that it steers towards.
    pub setpoint: i32,
    /// How often that was changed.
    pub revision: u64,
    /// The setpoint that its shadow has last heard of.
    pub reported_setpoint: Option<i32>,
    /// The revision of that report.
    pub reported_revision: Option<u64>,
    /// The setpoint that the app wants.
    pub desired_setpoint: Option<i32>,
}

/// The methods that a `World<Msg>` has in a test of `twin`.
pub trait View: AsRef<World<Msg>> {
    /// All devices, whether they are running or not.
    fn devices(&self) -> Vec<Device<'_>> {
        let world = self.as_ref();
        let (shadows, _) = world.actors::<Shadow>().next().expect("each site has a shadow service");
        let devices = (1..).zip(world.actors::<site::Device>()).map(|(number, (id, _))| {
            let state = &world.node(id).disk().state;
            let (shadow, _) = world.node(shadows).disk().shadow(number);
            Device {
                id,
                name: world.name(id),
                setpoint: state.setpoint,
                revision: state.revision,
                reported_setpoint: shadow.reported.map(|reported| reported.setpoint),
                reported_revision: shadow.reported.map(|reported| reported.revision),
                desired_setpoint: shadow.desired.map(|desired| desired.setpoint),
            }
        });
        devices.collect()
    }
}

impl View for World<Msg> {}
