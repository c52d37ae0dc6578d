//! What the controller decides: which brokers are alive, which one leads a partition, and which are in sync.

use super::set::Set;
use super::{Epoch, Msg, Partition};
use crate::log::Config;
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId};
use std::sync::Arc;

/// One life of a node, from a start to a crash. Later ones are greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Incarnation {
    /// When the disk was first used. It tells a new disk from the old one.
    pub(crate) formatted: LocalTime,
    pub(crate) starts: u32,
}

/// The state of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Metadata {
    pub(crate) version: u32,
    /// The brokers whose sessions have not expired.
    pub(crate) live: Set,
    pub(crate) registered: Vec<Option<Incarnation>>,
    pub(crate) partitions: Vec<Leadership>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Leadership {
    pub(crate) leader: Option<NodeId>,
    pub(crate) epoch: Epoch,
    /// Grows with every change, so that the controller can refuse a request that is based on an older state.
    pub(crate) version: u32,
    /// The in-sync replicas, the leader included.
    pub(crate) isr: Set,
    /// Replicas outside of the ISR that still have all committed records.
    pub(crate) eligible: Set,
}

impl Metadata {
    /// A new topic: the first replica of each partition leads it.
    pub(crate) fn initial(config: &Config) -> Self {
        let new = |partition| Leadership {
            leader: config.replicas(partition).next().map(NodeId),
            epoch: 1,
            version: 1,
            isr: config.replicas(partition).collect(),
            eligible: Set::EMPTY,
        };
        Self {
            version: 0,
            live: (0..config.brokers).collect(),
            registered: vec![None; config.brokers as usize],
            partitions: (0..config.partitions).map(new).collect(),
        }
    }
}

/// What a client of the brokers knows about the leaders. It may be out of date.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Routes {
    controller: NodeId,
    known: Arc<Metadata>,
}

impl Routes {
    pub(crate) fn new(config: &Config) -> Self {
        Self { controller: config.controller(), known: Arc::new(Metadata::initial(config)) }
    }

    pub(crate) fn leader(&self, partition: Partition) -> Option<NodeId> {
        self.known.partitions[partition as usize].leader
    }

    /// Sends a message to the leader of a partition, if it has one.
    pub(crate) fn send(&self, partition: Partition, message: Msg, ctx: &mut Context<Msg>) {
        if let Some(leader) = self.leader(partition) {
            ctx.send(leader, message);
        }
    }

    pub(crate) fn refresh(&self, ctx: &mut Context<Msg>) {
        ctx.send(self.controller, Msg::Describe(self.known.version));
    }

    /// Takes newer metadata over, and returns the partitions whose leaders have changed.
    pub(crate) fn learn(&mut self, metadata: Arc<Metadata>) -> Set {
        if metadata.version <= self.known.version {
            return Set::EMPTY;
        }
        let old = std::mem::replace(&mut self.known, metadata);
        let moved = (0..).zip(&old.partitions).filter(|(partition, old)| old.leader != self.leader(*partition));
        moved.map(|(partition, _)| partition).collect()
    }
}
