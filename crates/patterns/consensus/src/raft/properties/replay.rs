//! What a log comes to, by the monitors' own reckoning.
//!
//! A monitor that replayed the log with the servers' table of sessions would share their mistakes. This one follows from what a client
//! may rely on: its commands take effect in the order of their numbers, each at its first place in the log.

use crate::raft::StateMachine;
use crate::raft::core::session::Replica;
use crate::raft::disk::{Index, Proposal};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;

/// The state after a part of the log.
#[derive(Clone, Debug, Hash)]
pub(super) struct Replay<S: StateMachine> {
    machine: S,
    /// The latest command of each client that took effect: its number, its answer and its place in the log.
    latest: OrderedMap<NodeId, (u64, S::Output, Index)>,
}

impl<S: StateMachine> Replay<S> {
    /// The state before the first entry.
    pub(super) fn new(machine: S) -> Self {
        Self { machine, latest: OrderedMap::new() }
    }

    pub(super) fn machine(&self) -> &S {
        &self.machine
    }

    /// The command at `index` comes next. Returns its answer if it takes effect, and `None` if a later command of its client has, or
    /// the same one.
    pub(super) fn apply(&mut self, index: Index, proposal: &Proposal<S::Command>) -> Option<S::Output> {
        let newest = self.latest.get(&proposal.client).map_or(0, |(number, ..)| number + 1);
        if proposal.sequence < newest {
            return None;
        }
        let output = self.machine.apply(&proposal.command);
        self.latest.insert(proposal.client, (proposal.sequence, output.clone(), index));
        Some(output)
    }

    /// Whether a server's state is this one.
    pub(super) fn equals(&self, replica: &Replica<S>) -> bool {
        let latest = self.latest.iter().map(|(client, (number, output, index))| (*client, *number, output, *index));
        self.machine == *replica.machine() && latest.eq(replica.sessions())
    }
}
