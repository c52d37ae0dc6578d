//! The watchers of the key-value service as one value, which a model checker can copy and compare.

use super::answers::Answers;
use super::members::Members;
use super::watch::{Look, Servers, Watcher};
use super::{Safety, Snapshots};
use crate::raft::server::core_of;
use crate::raft::{Config, Msg, Store};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::sim::World;

/// Does what a [`Watch`](super::watch::Watch) with these four watchers does.
#[derive(Clone, Hash)]
pub(crate) struct Watchers {
    servers: Servers,
    safety: Safety,
    snapshots: Snapshots<Store>,
    members: Members,
    answers: Answers,
}

impl Watchers {
    pub(crate) fn new(config: &Config) -> Self {
        let mut snapshots = Snapshots::new(Store::default(), config.snapshot_after > 0);
        if config.has_background_snapshots() {
            snapshots = snapshots.taken_within(config.snapshot_work);
        }
        Self {
            servers: Servers::default(),
            safety: Safety::default(),
            snapshots: snapshots.taken_after(config.snapshot_after, config.snapshot_keep),
            members: Members::new(config.check_quorum.then_some(config.election_timeout.min)),
            answers: Answers::new(config.reads),
        }
    }

    /// Few events change a server, so this is kept out of `step`.
    #[inline(never)]
    fn show(&mut self, look: &Look<Msg, Store>, findings: &mut Findings) {
        self.safety.look(look, findings);
        self.snapshots.look(look, findings);
        self.members.look(look, findings);
        self.answers.look(look, findings);
    }
}

impl Monitor<Msg> for Watchers {
    fn claims(&self) -> Vec<Property> {
        let all: [&dyn Watcher<Msg, Store>; 4] = [&self.safety, &self.snapshots, &self.members, &self.answers];
        all.iter().flat_map(|watcher| watcher.claims()).collect()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.acted() {
            if let Some(look) = self.servers.look(core_of, world, *node) {
                self.show(&look, findings);
            }
        }
        if !world.history().is_empty() {
            self.answers.listen(world, findings);
        }
    }
}
