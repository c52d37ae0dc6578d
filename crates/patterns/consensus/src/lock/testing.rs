//! What a test sees of a lock and the storage that it guards.

use super::client::Client;
use super::server;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Lock;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A client that believes that it has the lock.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Holder<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `c1`.
    pub name: &'w str,
    /// The fencing token of its lease. Later leases have greater ones.
    pub token: u64,
}

/// What the storage has on its disk.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Storage {
    /// The number to which clients add.
    pub number: u64,
    /// How often it was written.
    pub writes: u64,
    /// The fencing token of the last write.
    pub last_token: u64,
}

/// The methods that a `World<Msg>` has in a test of `lock`.
pub trait View: AsRef<World<Msg>> {
    /// The clients whose leases have not ended by their own clocks.
    fn holders(&self) -> Vec<Holder<'_>> {
        let world = self.as_ref();
        let holders = world.running::<Client>().filter_map(|(id, client)| {
            let token = client.holds(world.local_clock(id), world.steady_clock(id))?;
            Some(Holder { id, name: world.name(id), token })
        });
        holders.collect()
    }

    /// The storage, whether it is running or not.
    fn storage(&self) -> Storage {
        let world = self.as_ref();
        let (id, _) = world.actors::<server::Storage>().next().expect("each cluster has a storage");
        let disk = world.confirmed(id);
        Storage { number: disk.number, writes: disk.writes, last_token: disk.writer }
    }
}

impl View for World<Msg> {}
