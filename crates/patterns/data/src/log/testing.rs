//! What a test sees of brokers and their consumers.

use super::broker::Broker;
use super::consumer;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::{Answer, Log, Op};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::protocol::Msg;

/// A broker's copy of one partition.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Replica<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `b1`.
    pub name: &'w str,
    /// The number of the partition, from 0.
    pub partition: u32,
    /// Whether the broker takes itself for its leader.
    pub is_leader: bool,
    /// The latest epoch of a leader that it knows.
    pub epoch: u64,
    /// How many replicas are in sync as far as it knows, the leader included.
    pub in_sync: u32,
    /// The offset that its next record will get.
    pub end_offset: u64,
    /// All offsets below this one are committed, and consumers may read them.
    pub high_watermark: u64,
}

/// A consumer that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Consumer<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `c1`.
    pub name: &'w str,
    /// The latest generation of the group that it has joined.
    pub generation: u32,
    /// The partitions that it reads.
    pub partitions: Vec<u32>,
}

/// The methods that a `World<Msg>` has in a test of `log`.
pub trait View: AsRef<World<Msg>> {
    /// The replicas on the brokers that are running.
    fn replicas(&self) -> Vec<Replica<'_>> {
        let world = self.as_ref();
        let replicas = world.running::<Broker>().flat_map(|(id, broker)| {
            broker.replicas().map(move |replica| Replica {
                id,
                name: world.name(id),
                partition: replica.partition,
                is_leader: replica.state.leader == Some(id),
                epoch: replica.state.epoch,
                in_sync: replica.state.isr.len(),
                end_offset: world.node(id).disk().log(replica.partition).end().offset,
                high_watermark: replica.watermark,
            })
        });
        replicas.collect()
    }

    /// The consumers that are running.
    fn consumers(&self) -> Vec<Consumer<'_>> {
        let world = self.as_ref();
        let consumers = world.running::<consumer::Consumer>().map(|(id, consumer)| Consumer {
            id,
            name: world.name(id),
            generation: consumer.generation,
            partitions: consumer.owned.iter().collect(),
        });
        consumers.collect()
    }
}

impl View for World<Msg> {}
