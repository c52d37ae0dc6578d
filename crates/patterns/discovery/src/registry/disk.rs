//! What survives a crash: how often a node has started, the log of registries that share one, the records of a zone.

use super::automation::{Plan, Version};
use super::store::Catalog;
use faultlab_consensus::raft::disk::{RaftDisk, RaftWrite};
use faultlab_core::actor::Durable;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Disk {
    /// How often the node has started.
    pub boots: u32,
    /// Of a registry with a log: what its core promised.
    pub raft: RaftDisk<Catalog>,
    /// Of the zone: what each of its records says, and the plans that it knows.
    pub zone: Zone,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Zone {
    pub plans: BTreeMap<Version, Plan>,
    /// The plan that each record follows.
    pub records: BTreeMap<u32, Version>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Boot,
    /// A registry's core writes.
    Raft(RaftWrite<Catalog>),
    /// The zone gets a plan.
    Plan(Version, Plan),
    /// A record follows this plan from now on.
    Apply(u32, Version),
    /// A plan is deleted; records that follow it say nothing any more.
    Delete(Version),
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Boot => self.boots += 1,
            Write::Raft(write) => self.raft.apply(write),
            Write::Plan(version, plan) => {
                self.zone.plans.insert(*version, plan.clone());
            }
            Write::Apply(record, version) => {
                self.zone.records.insert(*record, *version);
            }
            Write::Delete(version) => {
                self.zone.plans.remove(version);
            }
        }
    }

    fn fits(&self, write: &Write) -> bool {
        match write {
            Write::Raft(write) => self.raft.fits(write),
            _ => true,
        }
    }
}
