//! What a cluster replicates.

use faultlab_core::actor::Data;

/// What is replicated. Two machines that apply the same commands in the same order must be equal, and must have
/// answered equally. `Sync`, because entries and snapshots are shared between messages and disks.
pub trait StateMachine: Data + Sync {
    /// What changes it.
    type Command: Data + Sync;
    /// What asks about it.
    type Query: Data;
    /// What it answers.
    type Output: Data + Sync;

    /// Carries out a command.
    fn apply(&mut self, command: &Self::Command) -> Self::Output;

    /// Answers a query.
    fn query(&self, query: &Self::Query) -> Self::Output;

    /// How many bytes the state takes on the wire, about.
    fn size(&self) -> u32;
}
